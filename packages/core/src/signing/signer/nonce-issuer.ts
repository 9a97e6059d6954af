/** This cosigner's own nonce pairs, issued to the cosigner that coordinates. */

import { type NoncePair, NoncePool } from '@quorumsign/frost';
import type { NonceRequest } from '../../gen/cosigner/cosigner.js';
import { concat } from '../bytes.js';
import type { IdleWork } from '../idle-work.js';
import type { Connection, CoreChain, CoreDeps, CoreMember, CoreOptions } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import { isSignerSet, NONCES_PER_BATCH_MAX } from './commitment-batch.js';

/**
 * Maximum number of requests in a frame that are served at once. The others wait for a moment
 * without signatures. Otherwise one short frame could keep this cosigner busy for seconds.
 */
const URGENT_MAX = 16;

export interface IssuedPair {
  readonly number: bigint;
  readonly pair: NoncePair;
}

export interface NonceIssuerDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly self: CoreMember;
  readonly idle: IdleWork;
  readonly outbox: Outbox;
  readonly chains: ReadonlyMap<string, CoreChain>;
  isConnection(connection: Connection): boolean;
}

export class NonceIssuer {
  /** Issued and not used. */
  readonly pairs = new NoncePool<NoncePair>();
  readonly #deps: NonceIssuerDeps;

  constructor(deps: NonceIssuerDeps) {
    this.#deps = deps;
  }

  /** A coordinator asks for commitments, with all requests of one frame. */
  requested(from: Connection, requests: readonly NonceRequest[]): void {
    const { idle } = this.#deps;
    let urgent = 0;
    for (const request of requests) {
      // A coordinator asks for less than a whole batch only when a signature waits.
      if (request.count < NONCES_PER_BATCH_MAX && urgent++ < URGENT_MAX) this.publish(from, request);
      else if (!idle.isFull) idle.add(() => this.#deps.isConnection(from) && this.publish(from, request));
    }
  }

  /** Sends a coordinator fresh commitments. */
  publish(to: Connection, request: NonceRequest): void {
    const issued = this.issue(to, request);
    if (issued.length === 0) return;
    const { self, outbox } = this.#deps;
    const { signerSet, count } = request;
    const commitments = issued.map(({ number, pair }) => ({
      identifier: self.identifier,
      number,
      commitment: concat(pair.commitment.hiding, pair.commitment.binding),
    }));
    const frame = count < NONCES_PER_BATCH_MAX ? outbox.urgentFrame(to.peer) : outbox.frame(to.peer);
    frame.nonceBatches.push({ signerSet, commitments });
  }

  /**
   * Makes nonce pairs for one coordinator and one connection. They serve any chain. Makes
   * none if there is no chain or the signer set is invalid.
   */
  issue(coordinator: Connection, { signerSet, count }: NonceRequest): IssuedPair[] {
    const { deps, options, chains } = this.#deps;
    // The share only stands in for a weak source of random numbers. Any chain's share does that.
    const [chain] = chains.values();
    if (chain === undefined || !isSignerSet(signerSet, options)) return [];
    const reservation = { signerSet, coordinator: coordinator.peer, connectionId: coordinator.connectionId };
    return this.pairs.issue(reservation, Math.min(count, NONCES_PER_BATCH_MAX), deps.monotonicMs(), () =>
      deps.frost.generateNonces(chain.share, (length) => deps.randomBytes(length)),
    );
  }
}
