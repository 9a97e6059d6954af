/**
 * Keeps commitments of all members ready for the signer sets that this cosigner would use as
 * leader. A follower does this too, because it may become leader.
 */

import type { NonceBatch, NonceRequest } from '../../gen/cosigner/cosigner.js';
import { concat } from '../bytes.js';
import type { IdleWork } from '../idle-work.js';
import { checkPoints, isSignerSet, NONCES_PER_BATCH_MAX, publishedBy } from '../signer/commitment-batch.js';
import type { NonceIssuer } from '../signer/nonce-issuer.js';
import type { Connection, CoreChain, CoreDeps, CoreMember, CoreOptions } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import { type CommitmentPool, type PooledCommitment, QUEUE_MAX } from './commitment-pool.js';
import { signerSets } from './signer-sets.js';

const NONCES_READY = 16;
/**
 * Many chains ask at once, so a pool for all of them is larger: by this much for each. A spare set has
 * no more until it is used. Votes would wait for all that work after each election and each new epoch.
 */
const READY_PER_CHAIN = 0.5;
/** A vote and its extension. */
const NONCES_OF_TASK = 2;
/** Signer sets kept ready. */
const SETS_READY_MAX = 4;

export interface CommitmentRefillDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly self: CoreMember;
  /** The connection that this cosigner uses to ask itself. */
  readonly own: Connection;
  readonly pool: CommitmentPool;
  readonly nonces: NonceIssuer;
  readonly idle: IdleWork;
  readonly outbox: Outbox;
  readonly chains: ReadonlyMap<string, CoreChain>;
  connected(): Iterable<string>;
  isConnection(connection: Connection): boolean;
  isConnected(peer: string): boolean;
  isLeader(): boolean;
  /** Candidates for a signer set, the preferred first. */
  preferred(names: readonly string[]): readonly CoreMember[];
  /** Commitments are ready for use. */
  added(): void;
}

export class CommitmentRefill {
  readonly #deps: CommitmentRefillDeps;

  constructor(deps: CommitmentRefillDeps) {
    this.#deps = deps;
  }

  keepReady(): void {
    if (this.#deps.chains.size === 0) return;
    for (const [at, set] of this.#sets(SETS_READY_MAX).entries()) this.#topUp(set, at > 0);
  }

  /** A session has used commitments of a set, or waits for some. */
  used(signerSet: readonly number[], isUrgent: boolean): void {
    if (isUrgent) this.#askNow(signerSet);
    else this.#topUp(signerSet);
  }

  /** The number of sessions for which the preferred signer set has commitments now. */
  available(): number {
    const [first] = this.#sets(1);
    return first === undefined ? 0 : this.#deps.pool.available(first);
  }

  /**
   * A peer publishes commitments for sessions of this cosigner.
   *
   * @param isUrgent - a signature waits for them
   */
  published(from: Connection, member: CoreMember, batch: NonceBatch, isUrgent: boolean): void {
    const { options, deps, pool, idle } = this.#deps;
    const { signerSet } = batch;
    if (!isSignerSet(signerSet, options) || idle.isFull) return;
    const take = (): void => {
      // A reconnect voids what was published before it.
      if (!this.#deps.isConnection(from)) return;
      const checked = publishedBy(batch, member.identifier).flatMap((each): PooledCommitment[] => {
        const points = checkPoints(each, member, deps);
        return points === undefined ? [] : [{ number: each.number, points, bytes: each.commitment }];
      });
      if (checked.length === 0) return;
      pool.add(signerSet, member.identifier, checked);
      this.#deps.added();
    };
    if (isUrgent) take();
    else idle.add(take);
  }

  /** Number of commitments to keep ready from each member of a set. */
  #target(isForMany: boolean): number {
    const { options, chains } = this.#deps;
    const ready = (options.noncesReady ?? NONCES_READY) + (isForMany ? chains.size * READY_PER_CHAIN : 0);
    return Math.min(QUEUE_MAX, Math.ceil(this.#deps.isLeader() ? ready : ready / 4));
  }

  #sets(setsMax: number): readonly (readonly number[])[] {
    const { options } = this.#deps;
    const candidates = this.#deps.preferred([options.name, ...this.#deps.connected()]);
    return signerSets(
      candidates.map((member) => member.identifier),
      options.threshold,
      setsMax,
    );
  }

  /** Fills the pool of a set in idle moments, and with frames that leave anyway. */
  #topUp(signerSet: readonly number[], isSpare = false): void {
    const { deps, self, pool, idle, outbox } = this.#deps;
    const reachable = this.#reachable(signerSet);
    const target = this.#target(!isSpare);
    const wanted = { signerSet, members: reachable.map(identifierOf), target };
    const due = pool.due(wanted, deps.monotonicMs());
    for (const { name, identifier } of reachable) {
      for (let left = due.get(identifier) ?? 0; left > 0; left -= NONCES_PER_BATCH_MAX) {
        const request = { signerSet: [...signerSet], count: NONCES_PER_BATCH_MAX };
        if (name !== self.name) outbox.frame(name).nonceRequests.push(request);
        else
          idle.add(() => {
            this.#addOwn(request);
            this.#deps.added();
          });
      }
    }
  }

  /** A signature waits, so this cosigner makes its own pairs at once. */
  #askNow(signerSet: readonly number[]): void {
    const { deps, self, pool, outbox } = this.#deps;
    const reachable = this.#reachable(signerSet);
    const wanted = { signerSet, members: reachable.map(identifierOf), target: NONCES_OF_TASK };
    const due = pool.dueNow(wanted, deps.monotonicMs());
    for (const { name, identifier } of reachable) {
      const count = due.get(identifier);
      if (count === undefined) continue;
      const request = { signerSet: [...signerSet], count };
      if (name === self.name) this.#addOwn(request);
      else outbox.urgentFrame(name).nonceRequests.push(request);
    }
  }

  #reachable(signerSet: readonly number[]): CoreMember[] {
    const { options, self } = this.#deps;
    return options.members.filter(
      ({ name, identifier }) => signerSet.includes(identifier) && (name === self.name || this.#deps.isConnected(name)),
    );
  }

  #addOwn(request: NonceRequest): void {
    const { own, self, nonces, pool } = this.#deps;
    const made = nonces.issue(own, request).map(({ number, pair }) => ({
      number,
      points: pair.commitment,
      bytes: concat(pair.commitment.hiding, pair.commitment.binding),
    }));
    pool.add(request.signerSet, self.identifier, made);
  }
}

function identifierOf({ identifier }: CoreMember): number {
  return identifier;
}
