/** Checks whether the nodes of each chain get their votes. */

import type { HeightAlarm } from '@quorumsign/core';
import { shellWord } from '@quorumsign/home';
import { groupBy } from '../../status/names.js';
import { nodeLine, relayState } from '../../status/node-view.js';
import { CAUSE_WORDS, headlineOf } from '../../status/silence.js';
import type { RunningCheck } from '../check.js';
import type { Found } from '../found.js';
import { type ChainFacts, eachChain, highest, type RunningFacts } from './facts.js';

/** What follows from any lack of signatures. */
export const LOST_VOTES: readonly string[] = [
  'requests-refused',
  'proposals-lost',
  'votes-lost',
  'missing-blocks',
  'missed-with-others',
  'miss-rate',
];
/** A node that is refused hangs up, so these follow from a hold too. */
export const LOST_NODES: readonly string[] = ['no-node', 'node-away', 'relay-away'];
/** A node that votes sends several requests for each block. */
const SILENT_MS = 300_000;
const START_NODE = 'Start the node, or read its log';
const START_RELAY = "Start the relay on the node's machine, or read its log";

const NEXT_STEPS: Readonly<Record<string, string>> = {
  'no-node': START_NODE,
  'no-quorum': 'Start the cosigners that are away. If all are here, run quorumsign doctor on each',
  'not-asked': "Read the node's log. If the chain waits for a vote that the node did not get, restart the node",
  refused: 'Read the reason for the refusal, and the log of that node',
};

const HEIGHT_SIGNS: Readonly<Record<HeightAlarm['sign'], string>> = {
  ceiling: 'a node asks for heights that the chain cannot have reached, and is refused',
  pace: 'the signed heights rise more than twice as fast as usual',
  endpoints: 'a node asks for heights above those of all live RPC endpoints',
  nodes: 'most nodes are below the signed height, and their votes are refused',
};

export const VOTE_CHECKS: readonly RunningCheck[] = [
  {
    code: 'no-votes',
    severity: 'critical',
    needs: 'running',
    state: 'NO VOTES',
    hides: [...LOST_VOTES, ...LOST_NODES, 'heights'],
    next: 'See docs/operation/runbook.md',
    run: eachChain(noVotes),
  },
  {
    code: 'relay-away',
    severity: 'warning',
    needs: 'running',
    state: 'RELAY AWAY',
    failsDoctor: true,
    hides: ['no-node'],
    next: START_RELAY,
    run: eachChain((chain) => {
      // During a hold, the cosigners hang up after each refusal.
      if (chain.seen.some(({ pause }) => pause)) return undefined;
      const fault = lostRelays(chain);
      if (fault === undefined) return absentRelays(chain).map((found) => ({ ...found, hides: [] }));
      return { severity: 'critical', cause: `NO VOTES for ${chain.chainId}: ${fault.words}` };
    }),
  },
  {
    code: 'no-node',
    severity: 'critical',
    needs: 'running',
    state: 'NO NODE',
    next: START_NODE,
    run: eachChain((chain) => {
      // During a standby or a pause, the nodes may have another signer.
      if (!chain.lacksNode || chain.pause || chain.address === null) return undefined;
      const detail = unservedNodes(chain)
        .map(({ name, words }) => `${name}: ${words}`)
        .join('. ');
      return { cause: `NO VOTES for ${chain.chainId}: no node is connected`, detail, next: nextStep('no-node', chain) };
    }),
  },
  {
    code: 'heights',
    severity: 'critical',
    needs: 'running',
    kind: 'height',
    state: 'HEIGHTS',
    next: 'Stop a node that is ahead of the chain at once',
    run: eachChain(heights),
  },
  {
    code: 'no-key',
    severity: 'warning',
    needs: 'running',
    state: 'NO KEY',
    next: 'Run quorumsign keys generate',
    run: eachChain(({ chainId, address }, { own }) => {
      if (address !== null || own.epoch === 0) return undefined;
      const next = `Run quorumsign keys generate --chain-id ${shellWord(chainId)}`;
      if (own.chains.some((each) => each.address !== null)) return { cause: `${chainId} has no key yet`, next };
      return { severity: 'critical', cause: 'NO KEY yet, so nothing is signed', next };
    }),
  },
  {
    code: 'votes-lost',
    severity: 'warning',
    needs: 'running',
    next: 'Run quorumsign doctor on each cosigner',
    run: eachChain(({ chainId, progress }) => {
      if (progress?.unsigned?.outcome !== 'given-up') return undefined;
      return { cause: `the last request for ${chainId} was not signed in time`, detail: progress.unsigned.reason };
    }),
  },
  {
    code: 'node-away',
    severity: 'warning',
    needs: 'running',
    state: 'NODE AWAY',
    failsDoctor: true,
    next: START_NODE,
    run: eachChain((chain, { hearsAll }) =>
      (hearsAll && !chain.lacksNode && !chain.pause ? unservedNodes(chain) : [])
        .filter(({ isRelayAway }) => !isRelayAway)
        .map(({ name, words }) => ({
          subject: name,
          cause: `no cosigner serves ${name} of ${chain.chainId}`,
          detail: words,
        })),
    ),
  },
  {
    code: 'node-silent',
    severity: 'warning',
    needs: 'running',
    kind: 'node',
    next: 'Look at its log',
    run: eachChain(silentNodes),
  },
];

interface Fault {
  readonly code: string;
  readonly words: string;
  readonly next: string;
}

/** Why the cluster does not sign a chain at this moment. Undefined: it knows of no fault. */
export function knownFault(chain: ChainFacts, { canSign }: RunningFacts): Fault | undefined {
  if (chain.pause) return { code: 'paused', words: 'signing is paused', next: endOfPause(chain.chainId, chain.pause) };
  const reason = !canSign ? 'no-quorum' : chain.lacksNode ? 'no-node' : chain.silence?.cause;
  const known = causeBehind(chain, reason);
  if (known !== undefined || reason === undefined) return known;
  return {
    code: reason,
    words: CAUSE_WORDS.get(reason) ?? reason,
    next: belowMark(chain)?.next ?? nextStep(reason, chain),
  };
}

/** Why no node is there or asks, where more is known than that. */
function causeBehind(chain: ChainFacts, code: string | undefined): Fault | undefined {
  const known = (code === 'no-node' ? lostRelays(chain) : undefined) ?? missedUpgrade(chain, code);
  if (known !== undefined || code !== 'not-asked' || chain.live?.active !== false) return known;
  return {
    code,
    words: 'the validator is not in the active set',
    next: 'See in an explorer whether it is jailed, or has too little stake',
  };
}

/** Every node is behind a relay that is away, so nothing is known against the nodes. */
function lostRelays(chain: ChainFacts): Fault | undefined {
  const all = chain.lacksNode ? byAddress(chain) : [];
  if (all.length === 0 || all.some(([, alike]) => relayState(alike) !== 'away')) return undefined;
  const names = all.map(([address]) => address).join(' and ');
  return {
    code: 'no-node',
    words: all.length === 1 ? `the relay ${names} is away` : `the relays ${names} are away`,
    next: START_RELAY,
  };
}

/** The last vote was for the block of an upgrade, and the cluster itself has failed no request since. */
function missedUpgrade({ memory: { upgrade }, signed, tip }: ChainFacts, code = 'not-asked'): Fault | undefined {
  if (upgrade === undefined || (code !== 'not-asked' && code !== 'no-node')) return undefined;
  const height = BigInt(upgrade.height);
  if (signed < height - 1n || signed > height || tip <= height) return undefined;
  return {
    code: 'upgrade',
    words: `the chain has gone on without us after the upgrade ${JSON.stringify(upgrade.name)}`,
    next: 'Start the node with the new program, or read its log',
  };
}

/** What to do about a pause. The rarer ones need their whole text. */
export function endOfPause(chainId: string, { cause, text }: NonNullable<ChainFacts['pause']>): string {
  const resume = `run quorumsign resume ${shellWord(chainId)}`;
  if (cause === 'second-signer') return `Find the other signer and stop it for good, then ${resume}`;
  return cause === 'operator' || cause === 'standby'
    ? `Make sure that no other signer has the key, then ${resume}`
    : text;
}

function nextStep(code: string, chain: ChainFacts): string {
  if (code === 'no-node' && unservedNodes(chain).some(({ isRelayAway }) => isRelayAway)) return START_RELAY;
  return NEXT_STEPS[code] ?? 'See docs/operation/runbook.md';
}

function noVotes(chain: ChainFacts, { own }: RunningFacts): Found | undefined {
  // A newcomer cannot judge a silence, so it shows that of a member.
  const silence = own.epoch > 0 ? chain.silence : chain.seen.find((each) => each.silence)?.silence;
  if (!silence) return undefined;
  const { cause: reason, text: detail } = silence;
  const known = causeBehind(chain, reason);
  const cause = known === undefined ? headlineOf(silence) : `NO VOTES for ${chain.chainId}: ${known.words}`;
  const found = { reason, detail, cause, next: known?.next ?? nextStep(reason, chain) };
  if (silence.cause !== 'refused') return { ...found, hides: [...LOST_VOTES, ...LOST_NODES] };
  return { ...found, next: heights(chain)?.next ?? found.next, ...belowMark(chain) };
}

/** The nodes ask for heights that a floor or the cluster's own votes forbid. */
function belowMark({ chainId, seen, signed, isFloor, tip }: ChainFacts): { cause: string; next: string } | undefined {
  const asked = highest(seen.flatMap(({ progress }) => progress?.unsigned?.asked ?? []));
  if (asked === 0n || asked >= signed || tip >= signed - 1n) return undefined;
  const where = `NO VOTES for ${chainId}: its nodes are at height ${asked}`;
  if (isFloor)
    return {
      cause: `${where}, and its floor is ${signed}`,
      next: `If the floor is a mistake, run quorumsign resume ${shellWord(chainId)} --floor HEIGHT --replaces ${signed}. Otherwise let the nodes catch up`,
    };
  return {
    cause: `${where}, and the cluster has signed up to ${signed}`,
    next: `Compare height ${signed} with an explorer. Let nodes that lag catch up, and stop one that is ahead at once. If the whole chain was rolled back or has begun again, see docs/operation/a-chain-begins-again.md`,
  };
}

/** Every height that a racing node takes is a lost vote. */
function heights({ chainId, core }: ChainFacts): Found | undefined {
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

function byAddress({ seen }: ChainFacts): [string, Parameters<typeof nodeLine>[1]][] {
  const nodes = seen.flatMap(({ cosigner, nodes: list }) => list.map((node) => ({ cosigner, ...node })));
  return [...groupBy(nodes, ({ address }) => address)];
}

function unservedNodes(chain: ChainFacts): { name: string; words: string; isRelayAway: boolean }[] {
  return byAddress(chain)
    .map(([address, alike]) => ({
      ...nodeLine(address, alike, !chain.lacksNode, false),
      isRelayAway: ['away', 'waiting'].includes(relayState(alike) ?? ''),
    }))
    .filter(({ isFine }) => !isFine);
}

/** Also if only some cosigners lack it. That costs nothing until the others fail, so nothing else would show it. */
function absentRelays(chain: ChainFacts): Found[] {
  return byAddress(chain).flatMap(([subject, alike]) => {
    const cut = alike.filter(({ connected, relay = 'away' }) => !connected && relay === 'away');
    if (relayState(alike) === undefined || cut.length === 0) return [];
    const relay = `the relay ${subject} of ${chain.chainId}`;
    if (cut.length === alike.length) return { subject, cause: `${relay} is away` };
    const cause = `${relay} runs, but has no connection with ${cut.map(({ cosigner }) => cosigner).join(', ')}`;
    // The node is served, so no other alert tells of this.
    return {
      subject,
      cause,
      kind: 'node',
      next: "Read the relay's log. Check the ids in its relay.yaml, and the firewall",
    };
  });
}

function silentNodes({ chainId, height, nodes, memory }: ChainFacts, { nowMs }: RunningFacts): Found[] {
  return nodes.flatMap(({ address, connected }) => {
    const asked = connected ? memory.asked.get(address) : undefined;
    if (asked === undefined || nowMs - asked.atMs < SILENT_MS || BigInt(height ?? 0) <= asked.height) return [];
    const minutes = Math.floor((nowMs - asked.atMs) / 60_000);
    const cause = `${address} has asked for nothing for ${minutes} min, since height ${asked.height}, and ${chainId} is at ${height}`;
    return { subject: address, cause };
  });
}
