/** Picks the cause for which a chain gets no votes at this moment, and adds what is known of it. */

import { shellWord } from '@quorumsign/base';
import type { HeightAlarm } from '@quorumsign/core';
import { nodesByAddress, relayState, type SeenNode } from '../../status/node-view.js';
import { highest } from '../../status/on-chain.js';
import { SILENCE_CAUSES } from '../../status/status-schema.js';
import { CAUSES, type Cause, causeOf } from '../causes.js';
import type { Found } from '../check.js';
import type { ChainFacts, RunningFacts } from './facts.js';

export interface Diagnosis extends Cause {
  /** A label of the alerts: the kind of the silence, `paused` or `upgrade`. */
  readonly code: string;
}

const HEIGHT_SIGNS: Readonly<Record<HeightAlarm['sign'], string>> = {
  ceiling: 'a node asks for heights that the chain cannot have reached, and is refused',
  pace: 'the signed heights rise more than twice as fast as usual',
  endpoints: 'a node asks for heights above those of all live RPC endpoints',
  nodes: 'most nodes are below the signed height, and their votes are refused',
};

/** It does not wait for a silence. @returns undefined if nothing is known against the chain */
export function diagnoseNow(chain: ChainFacts, { canSign }: RunningFacts): Diagnosis | undefined {
  const { chainId, pause, lacksNode, silence } = chain;
  if (pause) return { code: 'paused', words: CAUSES.paused.words, next: endOfPause(chainId, pause) };
  if (!canSign) return diagnose(chain, 'no-quorum');
  if (lacksNode) return diagnose(chain, 'no-node');
  return silence ? diagnose(chain, silence.cause) : missedUpgrade(chain);
}

/** @param code - the kind of a silence */
export function diagnose(chain: ChainFacts, code: string): Diagnosis {
  const kind = SILENCE_CAUSES.find((each) => each === code);
  // A later release may have more kinds.
  if (kind === undefined) return { code, words: code, next: 'See docs/problems.md' };
  const closer = {
    'no-quorum': () => withExplain(chain, CAUSES['no-quorum']),
    refused: () => whyRefused(chain),
    'no-node': () => whyNoNode(chain),
    'not-asked': () => missedUpgrade(chain) ?? whyNotAsked(chain),
  };
  return { code, ...closer[kind]() };
}

/** What to do about a pause. The rarer ones need their whole text. */
export function endOfPause(chainId: string, { cause, text }: NonNullable<ChainFacts['pause']>): string {
  if (cause === 'operator' || cause === 'standby') return causeOf('paused', chainId).next;
  if (cause !== 'second-signer') return text;
  return `Find the other signer and stop it for good, then run quorumsign resume ${shellWord(chainId)}`;
}

function whyRefused(chain: ChainFacts): Cause {
  const { chainId, signed, isFloor, tip } = chain;
  const asked = highestUnsigned(chain);
  // An endpoint near the mark shows that the mark is right.
  if (asked === 0n || asked >= signed || tip >= signed - 1n) {
    const alarm = heightAlarm(chain);
    return alarm === undefined ? withExplain(chain, CAUSES.refused) : { ...CAUSES.refused, next: alarm.next };
  }
  const where = `its nodes are at height ${asked}`;
  if (!isFloor) return { ...CAUSES['below-mark'], words: `${where}, and the cluster has signed up to ${signed}` };
  return {
    words: `${where}, and its floor is ${signed}`,
    next: `If the floor is a mistake, run quorumsign resume ${shellWord(chainId)} --floor HEIGHT --replaces ${signed}. Otherwise let the nodes catch up`,
  };
}

function whyNoNode(chain: ChainFacts): Cause {
  const nodes = nodesByAddress(chain.seen);
  const { next } = CAUSES['relay-away'];
  if (hasLostAllRelays(chain)) {
    const names = nodes.map(([address]) => address).join(' and ');
    return { words: nodes.length === 1 ? `the relay ${names} is away` : `the relays ${names} are away`, next };
  }
  const plain = CAUSES['no-node'];
  return missedUpgrade(chain) ?? (nodes.some(([, alike]) => isRelayAway(alike)) ? { ...plain, next } : plain);
}

/** The endpoints only choose the words. The silence was found without them, so none can hide it. */
function whyNotAsked({ live, onChain, signed, tip }: ChainFacts): Cause {
  const plain = CAUSES['not-asked'];
  if (live?.active === false) return CAUSES['outside-set'];
  if (live?.active === true && tip > signed)
    return { ...CAUSES['node-stuck'], words: `${plain.words}, although the chain is at height ${tip}` };
  const stale = highest(onChain?.endpoints.filter(({ state }) => state === 'stale') ?? []);
  // An endpoint below the last vote only lags.
  if (live !== undefined || stale === 0n || stale < signed - 1n) return plain;
  return { ...CAUSES.halted, words: `${plain.words}, and no RPC endpoint has a block above height ${stale}` };
}

/** The last vote was for the block of an upgrade. Ask only if the cluster itself has failed no request since. */
function missedUpgrade({ memory: { upgrade }, signed, tip }: ChainFacts): Diagnosis | undefined {
  if (upgrade === undefined) return undefined;
  const height = BigInt(upgrade.height);
  if (signed < height - 1n || signed > height || tip <= height) return undefined;
  return { ...CAUSES.upgrade, code: 'upgrade', words: `${CAUSES.upgrade.words} ${JSON.stringify(upgrade.name)}` };
}

function withExplain(chain: ChainFacts, cause: Cause): Cause {
  const asked = highestUnsigned(chain);
  if (asked === 0n) return cause;
  return { ...cause, next: `${cause.next}. See also quorumsign explain ${asked} --chain ${shellWord(chain.chainId)}` };
}

/** @returns 0 if no request is known to have failed */
function highestUnsigned({ seen }: ChainFacts): bigint {
  return highest(seen.flatMap(({ progress }) => progress?.unsigned?.asked ?? []));
}

/** Every height that a racing node takes is a lost vote. */
export function heightAlarm({ chainId, core }: ChainFacts): (Found & { readonly next: string }) | undefined {
  if (core?.heightAlarm === undefined) return undefined;
  const { sign, height, nodes } = core.heightAlarm;
  const asking = [...nodes].map(([node, asked]) => `${node} at ${asked}`).sort();
  const remedy =
    sign === 'nodes' || sign === 'endpoints'
      ? `Otherwise fix the ${sign} that lag`
      : `If the chain is really there, run quorumsign state allow-jump ${shellWord(chainId)} --to HEIGHT on every cosigner`;
  return {
    reason: sign,
    cause: `${chainId}: ${HEIGHT_SIGNS[sign]}`,
    next: `Compare height ${height} with the chain, and stop a node that is ahead of it at once. ${remedy}. Nodes: ${asking.join(', ') || 'none asks'}`,
  };
}

/** Every node is behind a relay that is away, so nothing is known against the nodes. */
export function hasLostAllRelays(chain: ChainFacts): boolean {
  return chain.lacksNode && nodesByAddress(chain.seen).every(([, alike]) => relayState(alike) === 'away');
}

export function isRelayAway(alike: readonly SeenNode[]): boolean {
  return ['away', 'waiting'].includes(relayState(alike) ?? '');
}
