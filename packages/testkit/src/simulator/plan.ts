/** The plan of a schedule. It is plain data, so that it can be printed, shortened and run again. */

import type { Lie } from './liar.js';

export type Fault = { readonly atMs: number } & (
  | { readonly kind: 'kill'; readonly name: string; readonly afterEffects: number; readonly forMs: number }
  | { readonly kind: 'power-loss'; readonly name: string; readonly afterEffects: number; readonly forMs: number }
  | { readonly kind: 'pause'; readonly name: string; readonly forMs: number }
  | {
      readonly kind: 'cut';
      readonly from: string;
      readonly to: string;
      readonly oneWay: boolean;
      readonly forMs: number;
    }
  | { readonly kind: 'isolate'; readonly name: string; readonly forMs: number }
  | { readonly kind: 'slow-network'; readonly name: string; readonly byMs: number; readonly forMs: number }
  | { readonly kind: 'slow-disk'; readonly name: string; readonly byMs: number; readonly forMs: number }
  | { readonly kind: 'disk-fails'; readonly name: string }
  | { readonly kind: 'disk-full'; readonly name: string; readonly forMs: number }
  | { readonly kind: 'clock-jump'; readonly name: string; readonly byMs: number }
  | { readonly kind: 'transfer' }
  | { readonly kind: 'chain-removed'; readonly name: string; readonly chainId: string; readonly forMs: number }
  /**
   * The volume is empty from now on. This can happen to any cosigner. The safety margin does not
   * count it.
   */
  | { readonly kind: 'disk-lost'; readonly name: string }
  /** From here on: only for cosigners in `faulty`. */
  | { readonly kind: 'disk-lies'; readonly name: string }
  | { readonly kind: 'rot'; readonly name: string }
  | { readonly kind: 'keep-image'; readonly name: string }
  | { readonly kind: 'restore-image'; readonly name: string; readonly forMs: number }
  | { readonly kind: 'clone'; readonly name: string; readonly forMs: number }
);

export interface NodePlan {
  readonly name: string;
  readonly chainId: string;
  /** Cosigner that it is connected with first. */
  readonly home: string;
  /** How often it asks for another block than the other nodes, 0 to 1. */
  readonly contrary: number;
  readonly extensions: boolean;
  /** Milliseconds it waits for an answer before it asks again elsewhere. */
  readonly patienceMs: number;
  /** How often it goes on to another message instead of asking again, 0 to 1. */
  readonly fickle: number;
  /** Heights by which it is behind the chain; default 0. */
  readonly lag?: number;
  /** Old heights that it asks for before it skips to the tip; default 0. */
  readonly catchesUp?: number;
}

/** From here on, the chain has another speed. */
export interface Turn {
  readonly atMs: number;
  /** Time that passes at once by all wall clocks, and the heights that the chain makes in it. */
  readonly leapMs: number;
  readonly heights: number;
  readonly blockMs: number | 'halted';
}

export interface Resharing {
  /** Cosigners that were not members of the epoch before are new. */
  readonly members: readonly string[];
  readonly threshold: number;
  readonly dealers: readonly string[];
}

/** A change of epoch, authorised on every cosigner that has a part in it. */
export interface ChangePlan extends Resharing {
  readonly atMs: number;
  /**
   * The operators withdraw this much later, on each cosigner that still allows it; undefined:
   * never.
   */
  readonly withdrawAfterMs: number | undefined;
  /**
   * Dealers of another change to the same members. The operators authorise it after they have
   * withdrawn, if this change can never begin. Undefined: no other change.
   */
  readonly dealersAfter: readonly string[] | undefined;
  /**
   * A second change, from the epoch that this one begins. It starts as soon as every member is in
   * that epoch. Undefined: no second change.
   */
  readonly following: Resharing | undefined;
}

/** See `resets.ts`. */
export interface ResetPlan {
  /** The chain begins again at this time; undefined: it goes on, and the reset is a mistake. */
  readonly beginsMs: number | undefined;
  /** The height of the chain when the schedule begins. The new chain may or may not pass it. */
  readonly oldHeight: number;
  /** When each operator resets, and how often they type the command before the next start. */
  readonly visits: readonly { readonly name: string; readonly atMs: number; readonly times: number }[];
  /** Nobody ever resets this cosigner. */
  readonly forgotten: string | undefined;
}

export type EndpointKind = 'honest' | 'stale' | 'lying';

/** See `endpoints.ts`. */
export interface SightPlan {
  readonly endpoints: readonly EndpointKind[];
  /** From this time on another signer has the keys; undefined: never. */
  readonly secondSignerMs: number | undefined;
}

export type ActKind =
  | 'move'
  | 'pause'
  | 'outage'
  | 'snapshots'
  | 'unlist'
  | 'old-file'
  | 'typo'
  | 'routine'
  | 'reset'
  | 'rotate'
  | 'change'
  | 'recover';

/** See `careless/`. */
export interface CarelessPlan {
  /** What the chain's first entry says. */
  readonly beginning: 'standby' | 'floor' | 'early-floor' | 'never-signed';
  /** For each endpoint: by how many blocks each node behind its balancer lags. */
  readonly endpoints: readonly (readonly number[])[];
  /** The endpoints prune all but so many blocks; default: none. */
  readonly keptBlocks?: number | undefined;
  /** These members have no endpoint. */
  readonly blind?: readonly string[];
  /** By how much each machine's clock is ahead; default 0. */
  readonly skewsMs: readonly number[];
  /** `mishaps`: so many things go wrong with machines meanwhile. */
  readonly acts: readonly { readonly kind: ActKind; readonly seed: number; readonly mishaps: number }[];
}

/** A fault that does not heal. */
export interface Illness {
  readonly kind:
    | 'slow-disk'
    | 'hung-disk'
    | 'stuttering-disk'
    | 'starved-cpu'
    | 'far'
    | 'far-from-node'
    | 'sends-nothing'
    | 'hears-nothing'
    | 'lossy'
    | 'mute-leader'
    | 'hiccups'
    | 'one-bad-link';
  /** The length of a write, a stall, a round trip or the first pause before a resend. */
  readonly ms: number;
  /** Whom it strikes. `node`: the cosigner that serves the node. */
  readonly at: 'leader' | 'follower' | 'node';
}

/** See `sick/`. Each illness strikes another member. */
export interface SicknessPlan {
  readonly atMs: number;
  readonly illnesses: readonly Illness[];
}

export interface Plan {
  readonly seed: number;
  readonly members: readonly string[];
  readonly threshold: number;
  readonly chains: readonly string[];
  /**
   * How long there are faults and votes, ms. Then everything is healed, and every request must be
   * answered.
   */
  readonly durationMs: number;
  readonly disk: 'records' | 'store';
  readonly curve: 'fast' | 'ed25519';
  readonly raft: 'sound' | 'broken';
  /**
   * Whether Raft's own events are checked too. This needs a sound Raft and honest cosigners only.
   */
  readonly isTraced: boolean;
  readonly network: { readonly latencyMs: number; readonly jitterMs: number; readonly datagrams: boolean };
  readonly clockRates: readonly number[];
  readonly blockMs: number;
  /** In the order of their times; default none. */
  readonly turns?: readonly Turn[];
  readonly nodes: readonly NodePlan[];
  readonly liars: readonly { readonly name: string; readonly lies: readonly Lie[] }[];
  /**
   * Cosigners that lie, are cloned or come back on an older disk: never more than the safety
   * margin.
   */
  readonly faulty: readonly string[];
  readonly faults: readonly Fault[];
  readonly change: ChangePlan | undefined;
  /** The cosigners start for the first time; otherwise they have been running. */
  readonly isFirstStart: boolean;
  /** Operators reset one more chain; default: they do not. */
  readonly reset?: ResetPlan | undefined;
  /** The chains replace their keys at this height (`next-keys.ts`); default: they do not. */
  readonly nextKeysFrom?: number | undefined;
  /** The chains have RPC endpoints; default: they have none. */
  readonly sight?: SightPlan | undefined;
  /** How often too few machines are left, and the operators recover (`disasters/`); default: never. */
  readonly disasters?: number;
  /** The schedule is that of a careless operator (`careless/`); default: it is not. */
  readonly careless?: CarelessPlan;
  /** All but t members fall sick for good (`sick/`); default: none does. */
  readonly sickness?: SicknessPlan;
}

/** One seed of this many has a rush, because a rush takes longer than a schedule. */
const RUSHED_SEEDS = 16;

/**
 * Whether the prober ends with a rush. This needs fast networks and disks. Then any waiting is the
 * cosigners' own fault.
 */
export function endsInRush(plan: Plan): boolean {
  const { seed, raft, network, disk, faulty, change } = plan;
  if (seed % RUSHED_SEEDS !== 0 || change !== undefined || raft === 'broken' || faulty.length > 0 || disk === 'store')
    return false;
  if (struckBy(plan, 'disk-lost').size > 0 || plan.sickness !== undefined) return false;
  // A disk that was slow still has old writes to finish, and votes wait behind them.
  const isQuick = struckBy(plan, 'slow-disk').size === 0;
  return isQuick && network.latencyMs <= 1 && network.jitterMs <= 2 && !network.datagrams;
}

/**
 * Whether a cosigner may not know the height of a chain for which nobody has signed yet. It then
 * leaves out the first height that it is asked for.
 */
export function mayLeaveFirstOut(plan: Plan): boolean {
  return plan.isFirstStart || plan.change !== undefined || mayReplace(plan);
}

/** Whether a cosigner may lose its store, so that the operators replace it by a change of epoch. */
export function mayReplace(plan: Plan): boolean {
  return plan.faulty.length > 0 || struckBy(plan, 'disk-lost').size > 0;
}

/** Cosigners that a kind of fault happens to. */
export function struckBy({ faults }: Plan, kind: Fault['kind']): ReadonlySet<string> {
  return new Set(faults.flatMap((fault) => (fault.kind === kind && 'name' in fault ? fault.name : [])));
}
