/**
 * The coordinator's pool of published commitments. It has one queue for each signer set and member,
 * which serves all chains. The queues are filled in advance, so that a signature takes one
 * round trip. A session takes one commitment from every queue at once. Nothing is ever put back.
 */

import type { NonceCommitment as CommitmentPoints } from '@quorumsign/frost';
import { NONCES_PER_BATCH_MAX } from '../signer/commitment-batch.js';

export interface PooledCommitment {
  readonly number: bigint;
  readonly points: CommitmentPoints;
  /** 64 bytes as published. */
  readonly bytes: Uint8Array;
}

/** The commitments that were requested of a member, and have not arrived. */
interface Coming {
  count: number;
  /** Since when no whole batch has arrived; undefined: one just has. */
  sinceMs: number | undefined;
  /** When they were last requested for a signature that waits. */
  urgentMs: number | undefined;
  /** Some have arrived, and none has counted as lost since. */
  delivers?: boolean;
}

interface Pool {
  readonly queues: Map<number, PooledCommitment[]>;
  readonly coming: Map<number, Coming>;
}

export interface Wanted {
  readonly signerSet: readonly number[];
  readonly members: readonly number[];
  readonly target: number;
}

/** A signature that waits asks again after this time. */
const ASK_AGAIN_MS = 200;
/**
 * Commitments count as lost if none has come for so long. A member that delivers is far more likely to
 * be busy. It would make all that are asked for again, and so be later still.
 */
const LOST_MS = 10_000;
/** Any other may not have its key shares yet. It is asked again sooner, but for few. */
const LOST_OF_SILENT_MS = 1000;
const COMING_OF_SILENT_MAX = 2 * NONCES_PER_BATCH_MAX;
/** Half of what a member keeps for one reservation, so that it never drops a pair that is queued here. */
export const QUEUE_MAX = 256;
/** Above this, the pool that was filled longest ago is dropped. */
const POOLS_MAX = 1024;

export class CommitmentPool {
  readonly #pools = new Map<string, Pool>();

  /** One commitment of every member, or undefined when a queue is empty. */
  take(signerSet: readonly number[]): Map<number, PooledCommitment> | undefined {
    const pool = this.#pools.get(signerSet.join());
    if (pool === undefined || signerSet.some((member) => (pool.queues.get(member)?.length ?? 0) === 0))
      return undefined;
    const taken = new Map<number, PooledCommitment>();
    for (const member of signerSet) {
      const next = pool.queues.get(member)?.shift();
      if (next !== undefined) taken.set(member, next);
    }
    return taken;
  }

  /** Sessions that could be had now. */
  available(signerSet: readonly number[]): number {
    const pool = this.#pools.get(signerSet.join());
    if (pool === undefined) return 0;
    return Math.min(...signerSet.map((member) => pool.queues.get(member)?.length ?? 0));
  }

  /** Members of a set that have no commitment in the pool. */
  lacking(signerSet: readonly number[]): number[] {
    const queues = this.#pools.get(signerSet.join())?.queues;
    return signerSet.filter((member) => (queues?.get(member)?.length ?? 0) === 0);
  }

  /**
   * Computes how many commitments to request from each member, in whole batches, to reach the
   * target. Records these requests.
   */
  due({ signerSet, members, target }: Wanted, nowMs: number): Map<number, number> {
    return this.#request(signerSet, members, (queued, coming) => {
      const lostMs = coming.delivers ? LOST_MS : LOST_OF_SILENT_MS;
      if (coming.count > 0 && coming.sinceMs !== undefined && nowMs - coming.sinceMs >= lostMs) {
        coming.count = 0;
        coming.delivers = false;
      }
      if (coming.count === 0 || coming.sinceMs === undefined) coming.sinceMs = nowMs;
      const missing = Math.min(target - queued, coming.delivers ? target : COMING_OF_SILENT_MAX) - coming.count;
      return missing - (missing % NONCES_PER_BATCH_MAX);
    });
  }

  /**
   * The same while a signature waits. Members put off whole batches while they sign, so those that
   * are under way do not count.
   */
  dueNow({ signerSet, members, target }: Wanted, nowMs: number): Map<number, number> {
    return this.#request(signerSet, members, (queued, coming) => {
      if (queued >= target || (coming.urgentMs !== undefined && nowMs - coming.urgentMs < ASK_AGAIN_MS)) return 0;
      coming.urgentMs = nowMs;
      return target - queued;
    });
  }

  #request(
    signerSet: readonly number[],
    members: readonly number[],
    countOf: (queued: number, coming: Coming) => number,
  ): Map<number, number> {
    const due = new Map<number, number>();
    const pool = this.#pool(signerSet);
    for (const member of members) {
      const coming = pool.coming.get(member) ?? { count: 0, sinceMs: undefined, urgentMs: undefined };
      pool.coming.set(member, coming);
      const count = countOf(pool.queues.get(member)?.length ?? 0, coming);
      if (count <= 0) continue;
      coming.count += count;
      due.set(member, count);
    }
    return due;
  }

  add(signerSet: readonly number[], member: number, commitments: readonly PooledCommitment[]): void {
    const pool = this.#pool(signerSet);
    const before = pool.coming.get(member);
    const count = Math.max(0, (before?.count ?? 0) - commitments.length);
    // Those for a waiting signature overtake the whole batches, and say nothing of them.
    const sinceMs = commitments.length < NONCES_PER_BATCH_MAX ? before?.sinceMs : undefined;
    pool.coming.set(member, { count, sinceMs, urgentMs: undefined, delivers: true });
    const queue = pool.queues.get(member) ?? [];
    queue.push(...commitments.slice(0, Math.max(0, QUEUE_MAX - queue.length)));
    pool.queues.set(member, queue);
  }

  /** Drops what `member` published. Its connection is gone, or it no longer knows the numbers. */
  drop(member: number, signerSet?: readonly number[]): void {
    for (const [key, pool] of this.#pools) {
      if (signerSet !== undefined && key !== signerSet.join()) continue;
      pool.queues.delete(member);
      pool.coming.delete(member);
    }
  }

  #pool(signerSet: readonly number[]): Pool {
    const key = signerSet.join();
    const pool = this.#pools.get(key) ?? { queues: new Map(), coming: new Map() };
    this.#pools.delete(key);
    this.#pools.set(key, pool);
    const [oldest] = this.#pools.keys();
    if (this.#pools.size > POOLS_MAX && oldest !== undefined) this.#pools.delete(oldest);
    return pool;
  }
}
