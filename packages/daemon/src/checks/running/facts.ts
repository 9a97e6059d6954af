/** What the checks of a running cosigner are given: its status, and what the others last said. */

import type { CosignerStatus } from '../../cosigner/cosigner-status.js';
import type { Other } from '../../peer-questions/others.js';
import { seenByChain } from '../../status/cluster-view.js';
import { hasUnheardPeer, isServed } from '../../status/node-view.js';
import { bestReading, hasLiveEndpoint, highest } from '../../status/on-chain.js';
import {
  type ChainJson,
  FLOOR_ROUND,
  type OnChain,
  type Seen,
  type StatusJson,
  type WarningJson,
} from '../../status/status-schema.js';
import { bestValidator } from '../../status/validator-view.js';
import { type ChainMemory, Memory } from './memory.js';

type CoreChain = Pick<CosignerStatus['chains'][number], 'chainId' | 'heightAlarm' | 'resetProblem' | 'leaderProblem'>;

/** What only the process itself knows. */
export interface Inside {
  readonly chains?: readonly CoreChain[];
  readonly redisProblem?: string | undefined;
  readonly notifyProblems?: readonly Readonly<Record<'cosigner' | 'service' | 'problem', string>>[] | undefined;
  /** The chains whose outage has had its message, and is still open. The empty id stands for all. */
  readonly toldOutages?: readonly string[];
  readonly backupProblems?: readonly WarningJson[];
  readonly keyProblems?: readonly WarningJson[];
  readonly oldSharesProblem?: string | undefined;
}

/** This cosigner's chain, with `onChain` and `validator` of the cosigner that sees best. */
export interface ChainFacts
  extends Omit<
    ChainJson,
    'publicKey' | 'rotation' | 'round' | 'step' | 'resetNumber' | 'priority' | 'proposals' | 'refusals' | 'outageHeight'
  > {
  /** What each cosigner says of it, this one first. */
  readonly seen: readonly Seen[];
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
  const byId = seenByChain(reports);
  const cores = new Map(inside.chains?.map((chain) => [chain.chainId, chain]));
  const told = new Set(inside.toldOutages);
  memory.begin(nowMs, new Set(own.chains.map(({ chainId }) => chainId)));
  const chains = own.chains.map((chain): ChainFacts => {
    const seen = byId.get(chain.chainId) ?? [];
    const [onChain, validator] = [bestReading(seen)?.onChain, bestValidator(seen)];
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
      memory: memory.see({ chainId, onChain, validator }, Boolean(pause) || told.has(chainId) || told.has(''), seen),
      live: onChain && hasLiveEndpoint(onChain) ? onChain : undefined,
      signed,
      isFloor: seen.some(({ height, round }) => round === FLOOR_ROUND && height === String(signed)),
      tip: highest(endpoints.filter(({ state }) => state !== 'other-chain')),
      lacksNode: hearsAll && !isServed(seen),
    };
  });
  return { own, others, chains, inside, memory, nowMs, hearsAll, canSign: reports.some(({ ready }) => ready) };
}
