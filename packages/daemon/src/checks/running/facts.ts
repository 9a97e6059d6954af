/** What the checks of a running cosigner are given: its status, and what the others last said. */

import type { Other } from '../../cluster/others.js';
import type { CosignerStatus } from '../../cosigner/cosigner-status.js';
import { hasUnheardPeer } from '../../health/unheard.js';
import { FLOOR_ROUND } from '../../status/chain-table.js';
import { groupBy } from '../../status/names.js';
import { isServed } from '../../status/node-view.js';
import { bestSight, hasLiveEndpoint, type OnChain } from '../../status/on-chain.js';
import type { ConsoleWarning, StatusJson } from '../../status/status.js';
import { bestValidator } from '../../status/validator-view.js';
import type { Found } from '../found.js';
import { type ChainMemory, Memory } from './memory.js';

type Chain = StatusJson['chains'][number];
type CoreChain = Pick<CosignerStatus['chains'][number], 'chainId' | 'heightAlarm' | 'resetProblem' | 'leaderProblem'>;

/** What only the process itself knows. */
export interface Inside {
  readonly chains?: readonly CoreChain[];
  readonly redisProblem?: string | undefined;
  readonly notifyProblems?: readonly Readonly<Record<'cosigner' | 'service' | 'problem', string>>[] | undefined;
  readonly backupProblems?: readonly ConsoleWarning[];
  readonly keyProblems?: readonly ConsoleWarning[];
  readonly oldSharesProblem?: string | undefined;
}

/** This cosigner's chain, with `onChain` and `validator` of the cosigner that sees best. */
export interface ChainFacts
  extends Omit<
    Chain,
    'publicKey' | 'rotation' | 'round' | 'step' | 'resetNumber' | 'priority' | 'proposals' | 'refusals'
  > {
  /** What each cosigner says of it, this one first. */
  readonly seen: readonly (Chain & { readonly cosigner: string })[];
  readonly core: CoreChain | undefined;
  readonly memory: ChainMemory;
  /** `onChain`, while an endpoint shows new blocks. */
  readonly live: OnChain | undefined;
  /** The height of the highest high-water mark, or 0. */
  readonly signed: bigint;
  readonly isFloor: boolean;
  /** The newest block of any endpoint, or 0. */
  readonly tip: bigint;
  /** False while a cosigner that has not answered may have a node. */
  readonly lacksNode: boolean;
}

export interface RunningFacts {
  readonly own: StatusJson;
  readonly others: readonly Other[];
  readonly chains: readonly ChainFacts[];
  readonly inside: Inside;
  readonly memory: Memory;
  /** Since 1970. */
  readonly nowMs: number;
  /** Any cosigner is ready. */
  readonly canSign: boolean;
  /** Every cosigner that is known to run has given its status. */
  readonly hearsAll: boolean;
}

export function runningFacts(
  given: Pick<RunningFacts, 'own' | 'others' | 'nowMs'> & Partial<Pick<RunningFacts, 'inside' | 'memory'>>,
): RunningFacts {
  const { own, nowMs, inside = {}, memory = new Memory() } = given;
  // An answer may be some seconds old, and its sender gone.
  const connected = own.peers.flatMap((peer) => (peer.connected ? peer.name : []));
  const others = given.others.filter(({ name }) => connected.includes(name) || own.epoch === 0);
  const reports = [own, ...others.flatMap(({ name, status }) => (status ? { ...status, cosigner: name } : []))];
  const hearsAll = !hasUnheardPeer(reports);
  const told = reports.flatMap(({ cosigner, chains }) => chains.map((chain) => ({ cosigner, ...chain })));
  const byId = groupBy(told, ({ chainId }) => chainId);
  const cores = new Map(inside.chains?.map((chain) => [chain.chainId, chain]));
  memory.begin(nowMs, new Set(own.chains.map(({ chainId }) => chainId)));
  const chains = own.chains.map((chain): ChainFacts => {
    const seen = byId.get(chain.chainId) ?? [];
    const [onChain, validator] = [bestSight(seen)?.onChain, bestValidator(seen)];
    const signed = highest(seen);
    const endpoints = seen.flatMap((each) => each.onChain?.endpoints ?? []);
    // Spreading the chain would take several times as long, and votes wait meanwhile.
    const { chainId, address, height, nodes, nonces, pause, progress, silence } = chain;
    return {
      chainId,
      address,
      height,
      nodes,
      nonces,
      pause,
      progress,
      silence,
      onChain,
      validator,
      seen,
      core: cores.get(chain.chainId),
      memory: memory.see({ chainId, silence, pause, onChain, validator }),
      live: onChain && hasLiveEndpoint(onChain) ? onChain : undefined,
      signed,
      isFloor: seen.some(({ height, round }) => round === FLOOR_ROUND && height === String(signed)),
      tip: highest(endpoints.filter(({ state }) => state !== 'other-chain')),
      lacksNode: hearsAll && !isServed(seen),
    };
  });
  return { own, others, chains, inside, memory, nowMs, hearsAll, canSign: reports.some(({ ready }) => ready) };
}

/** Makes a check of all chains from the check of one. */
export function eachChain(
  check: (chain: ChainFacts, facts: RunningFacts) => Found | readonly Found[] | undefined,
): (facts: RunningFacts) => Found[] {
  return (facts) => {
    const all: Found[] = [];
    for (const chain of facts.chains) {
      const found = check(chain, facts);
      if (found === undefined) continue;
      for (const each of 'cause' in found ? [found] : found) all.push({ chainId: chain.chainId, ...each });
    }
    return all;
  };
}

/** @returns 0 if none has a height */
export function highest(all: readonly { readonly height: string | null }[]): bigint {
  return all.map(({ height }) => BigInt(height ?? 0)).reduce((a, b) => (a > b ? a : b), 0n);
}
