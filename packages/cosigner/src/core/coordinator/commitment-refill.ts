/**
 * Keeps commitments of all members ready for the signer sets that this cosigner would use as
 * leader. A follower does this too, because it may become leader.
 *
 * A leader forwards each commitment to the other members of its signer set, so that they check and
 * prepare it in their idle time.
 */

import type { NonceBatch, NonceRequest } from '../../gen/cosigner/cosigner.js';
import { concat } from '../bytes.js';
import type { IdleWork } from '../idle-work.js';
import { checkPoints, isSignerSet, NONCES_PER_BATCH_MAX, othersIn } from '../signer/commitment-batch.js';
import type { NonceIssuer } from '../signer/nonce-issuer.js';
import type { Connection, CoreChain, CoreDeps, CoreMember, CoreOptions } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import type { CommitmentPool, PooledCommitment } from './commitment-pool.js';
import { signerSets } from './signer-sets.js';

const NONCES_READY = 16;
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
  chain(chainId: string): CoreChain | undefined;
  chainIds(): Iterable<string>;
  connected(): Iterable<string>;
  isConnection(connection: Connection): boolean;
  isConnected(peer: string): boolean;
  isLeader(): boolean;
  /** Candidates for a signer set, the preferred first. */
  preferred(names: readonly string[]): readonly CoreMember[];
  /** A commitment of a peer is ready for use. */
  added(chainId: string): void;
}

export class CommitmentRefill {
  readonly #deps: CommitmentRefillDeps;

  constructor(deps: CommitmentRefillDeps) {
    this.#deps = deps;
  }

  keepReady(): void {
    const target = this.#target();
    for (const set of this.#sets(SETS_READY_MAX)) {
      for (const chainId of this.#deps.chainIds()) this.#refill(chainId, set, target, false);
    }
  }

  /** A session has used commitments of a set, or waits for some. */
  used(chainId: string, signerSet: readonly number[], isUrgent: boolean): void {
    this.#refill(chainId, signerSet, isUrgent ? 2 : this.#target(), isUrgent);
  }

  /** Number of sessions for which the preferred signer set has commitments now. */
  available(chainId: string): number {
    const [first] = this.#sets(1);
    return first === undefined ? 0 : this.#deps.pool.available(chainId, first);
  }

  /**
   * A peer publishes commitments for sessions of this cosigner.
   *
   * @param isUrgent - a signature waits for them
   */
  published(from: Connection, member: CoreMember, batch: NonceBatch, isUrgent: boolean): void {
    const { options, deps, self, idle } = this.#deps;
    const { chainId, signerSet } = batch;
    if (this.#deps.chain(chainId) === undefined || !isSignerSet(signerSet, options)) return;
    for (const each of othersIn(batch, self.identifier)) {
      if (each.identifier !== member.identifier) continue;
      if (idle.isFull) return;
      const take = () => {
        // A reconnect voids what was published before it.
        if (!this.#deps.isConnection(from)) return;
        const points = checkPoints(each, member, deps);
        if (points === undefined) return;
        this.#add(chainId, signerSet, member, [{ number: each.number, points, bytes: each.commitment }]);
        this.#deps.added(chainId);
      };
      if (isUrgent) take();
      else idle.add(take);
    }
  }

  /** Number of commitments to keep ready from each member of a set. */
  #target(): number {
    const ready = this.#deps.options.noncesReady ?? NONCES_READY;
    return this.#deps.isLeader() ? ready : Math.ceil(ready / 4);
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

  /**
   * Fills the pool for a set up to `target`.
   *
   * @param isUrgent - a signature waits, so this cosigner makes its own pairs at once
   */
  #refill(chainId: string, signerSet: readonly number[], target: number, isUrgent: boolean): void {
    const { options, deps, self, pool, idle, outbox } = this.#deps;
    const reachable = options.members.filter(
      ({ name, identifier }) => signerSet.includes(identifier) && (name === self.name || this.#deps.isConnected(name)),
    );
    const members = reachable.map(({ identifier }) => identifier);
    const atLeast = isUrgent ? 1 : NONCES_PER_BATCH_MAX;
    const due = pool.due({ chainId, signerSet, members, target, atLeast, urgent: isUrgent }, deps.monotonicMs());
    for (const member of reachable) {
      const missing = due.get(member.identifier);
      if (missing === undefined) continue;
      const request = { chainId, signerSet: [...signerSet], count: Math.min(missing, NONCES_PER_BATCH_MAX) };
      if (member.name !== self.name) {
        (isUrgent ? outbox.urgentFrame(member.name) : outbox.frame(member.name)).nonceRequests.push(request);
      } else if (isUrgent) {
        this.#addOwn(request);
      } else {
        for (let i = 0; i < request.count; i++) idle.add(() => this.#addOwn({ ...request, count: 1 }));
      }
    }
  }

  #addOwn(request: NonceRequest): void {
    const { own, self, nonces } = this.#deps;
    const made = nonces.issue(own, request).map(({ number, pair }) => ({
      number,
      points: pair.commitment,
      bytes: concat(pair.commitment.hiding, pair.commitment.binding),
    }));
    this.#add(request.chainId, request.signerSet, self, made);
  }

  #add(chainId: string, signerSet: readonly number[], of: CoreMember, commitments: readonly PooledCommitment[]): void {
    const { options, self, pool, outbox } = this.#deps;
    pool.add(chainId, signerSet, of.identifier, commitments);
    if (!this.#deps.isLeader()) return;
    for (const { name, identifier } of options.members) {
      if (name === self.name || identifier === of.identifier || !signerSet.includes(identifier)) continue;
      if (!this.#deps.isConnected(name)) continue;
      const forwarded = commitments.map(({ number, bytes }) => ({
        identifier: of.identifier,
        number,
        commitment: bytes,
      }));
      outbox
        .frame(name)
        .nonceBatches.push({ chainId, signerSet: [...signerSet], commitments: forwarded, forwarded: true });
    }
  }
}
