/** What one endpoint has said, and the times by which it is judged. */

import type { Clock } from '@quorumsign/base';
import type { EndpointState, SeenPrecommit } from './chain-watch.js';
import type { Trouble } from './trouble.js';

/** At the start, this many commits below the newest one are read. */
export const READ_BACK = 20n;
/** After a gap, at most this many. It is also the number of blocks in a view. */
export const CATCH_UP_MAX = 100n;
/** Behind a load balancer, a request may reach a node that is this far behind. */
export const LAG_MAX = 2n;
/** Stands for the block time until it is known. */
export const BLOCK_MS_DEFAULT = 1000;
export const BLOCK_MS_MAX = 600_000;

export interface Clocks {
  readonly clock: Clock;
  /** Milliseconds since 1970, to compare with the times of blocks. */
  wallMs(): number;
}

export type Precommit = Pick<SeenPrecommit, 'publicKey' | 'signBytes' | 'signature'>;

/** Only `ValidatorKeys.verify` makes one. */
export interface VerifiedPrecommit extends Precommit {
  readonly isNil: boolean;
  /** The time in the vote. It is signed, so an endpoint cannot make an old vote look new. */
  readonly timeMs: number;
}

export type Absence = 'missed' | 'outside';

/** What one commit says of the validator. */
export interface CommitReading {
  readonly height: bigint;
  /** The chain counts this commit. Otherwise it is one node's seen commit, and gives no verdict. */
  readonly isCanonical: boolean;
  readonly precommits: readonly VerifiedPrecommit[];
  /** Only of a canonical commit without a precommit, and only if the validator set is known. */
  readonly absence: Absence | undefined;
  /** Far more of the other validators are absent than usual. */
  readonly lacksMany?: boolean | undefined;
}

/** An endpoint's word that a commit lacks the validator. */
export interface ClaimedAbsence extends Pick<CommitReading, 'lacksMany'> {
  readonly absence: Absence;
  readonly atMs: number;
}

export interface Reading {
  readonly state: EndpointState;
  readonly problem: Trouble | undefined;
  readonly height: bigint | undefined;
  /** The time in the header of that block. */
  readonly timeMs: number;
  /** When the request for `height` began, by the monotonic clock. */
  readonly askedMs: number;
  readonly blockMs: number | undefined;
  /** No more canonical commits will come up to this height. */
  readonly readTo: bigint | undefined;
}

export function unknownReading(nowMs: number): Reading {
  const none = { problem: undefined, height: undefined, blockMs: undefined, readTo: undefined };
  return { state: 'unknown', timeMs: 0, askedMs: nowMs, ...none };
}

/** Whether it answers well, on a chain that runs or is halted. */
export function isUsable({ state }: Reading): boolean {
  return state === 'live' || state === 'stale';
}

/** @returns undefined if it owes no more than any balancer does */
export function unreadOf({ height, readTo }: Reading): number | undefined {
  const unread = (height ?? 0n) - 1n - (readTo ?? 0n);
  return unread > LAG_MAX ? Number(unread) : undefined;
}

/** Without a new block for this long, an endpoint is stale. A failed round alone takes some seconds. */
export function staleMs(blockMs: number = BLOCK_MS_DEFAULT): number {
  return Math.max(10_000, 5 * blockMs);
}

/** A block of this age is still recent. A header has the time of the block before, and clocks differ. */
export function recentMs(blockMs: number = BLOCK_MS_DEFAULT): number {
  return 60_000 + 5 * blockMs;
}

/** The highest height that a chain can have `sinceMs` after `height`: 10 blocks a second, or twice its pace. */
export function ceiling(height: bigint, sinceMs: number, blockMs: number = BLOCK_MS_DEFAULT): bigint {
  return height + 1000n + BigInt(Math.ceil(Math.max(0, sinceMs) / Math.min(100, blockMs / 2)));
}

/** Of an even number, the lower one. So one of two liars cannot raise it. */
export function lowerMedian<T>(values: readonly T[], size: (value: T) => number | bigint): T | undefined {
  return values.toSorted((a, b) => (size(a) < size(b) ? -1 : 1))[(values.length - 1) >> 1];
}
