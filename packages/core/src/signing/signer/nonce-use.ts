/**
 * Takes this cosigner's nonce pairs out of the pool for one session. Refuses a request that could
 * use a pair twice.
 *
 * A pair leaves the pool synchronously, before anything is computed, and never comes back. It is
 * valid only for the signer set, the coordinator and the connection for which it was published. The
 * session's list must repeat its commitment exactly. The list must not contain another member's
 * commitment that this coordinator has used before. This stops the clone of a member, because the
 * other members remember the used commitments (`core/src/signing/README.md`, 'Nonces').
 */

import type { BoundSession, Frost, NonceCommitment, NoncePair, NoncePool, SigningSession } from '@quorumsign/frost';
import { equalBytes } from '@quorumsign/sign-state';
import type { NonceCommitment as ListedCommitment } from '../../gen/cosigner/cosigner.js';
import { bytesKey } from '../bytes.js';
import { impossible } from '../errors.js';
import { lazily } from '../lazily.js';
import type { Connection, CoreChain } from '../types.js';

/** Commitments of other members remembered as used, per coordinator. */
const COMMITMENTS_REMEMBERED_MAX = 8192;

export interface NonceUseDeps {
  readonly self: number;
  readonly frost: Frost;
  readonly nonces: NoncePool<NoncePair>;
}

/** One message, and the list of commitments for its session. */
export interface WantedNonce {
  readonly message: Uint8Array;
  readonly commitments: readonly ListedCommitment[];
  /**
   * The session, if this cosigner coordinates it and has already opened it. Undefined for a peer's
   * session, which is opened and checked here.
   */
  readonly bound: (() => BoundSession) | undefined;
}

export interface TakenNonce {
  readonly bound: () => BoundSession;
  readonly pair: NoncePair;
}

export interface Refusal {
  readonly kind: 'refused';
  readonly reason: string;
  /**
   * Set if this cosigner does not have the pair. The coordinator then needs fresh commitments for
   * this set.
   */
  readonly unknownNonces?: { readonly signerSet: number[] };
  readonly unknownChain?: true;
  /** Set if `chain-heights.ts` refused the height. */
  readonly height?: 'left-out' | 'too-high';
}

export function refused(reason: string): Refusal {
  return { kind: 'refused', reason };
}

/** The coordinator binds its own session. A bug there must not get other bytes past the rule. */
function boundTo(message: Uint8Array, session: BoundSession): BoundSession {
  if (!equalBytes(session.message, message)) throw impossible('a session of bytes that the rule has not seen');
  return session;
}

export class NonceUse {
  readonly #deps: NonceUseDeps;
  readonly #used = new Map<string, Set<string>>();

  constructor(deps: NonceUseDeps) {
    this.#deps = deps;
  }

  /**
   * Takes the nonce pairs for all messages. If one message is refused, the pairs taken before it
   * are destroyed.
   */
  take(from: Connection, chain: CoreChain, messages: readonly WantedNonce[]): readonly TakenNonce[] | Refusal {
    const taken: TakenNonce[] = [];
    for (const wanted of messages) {
      const next = this.#takeOne(from, chain, wanted);
      if ('kind' in next) {
        for (const { pair } of taken) pair.destroy();
        return next;
      }
      taken.push(next);
    }
    return taken;
  }

  /**
   * The connection to a coordinator is gone. Drops its nonce pairs, and the list of commitments
   * that it used.
   */
  connectionLost(peer: string): void {
    this.#deps.nonces.voidCoordinator(peer);
    this.#used.delete(peer);
  }

  #takeOne(from: Connection, chain: CoreChain, wanted: WantedNonce): TakenNonce | Refusal {
    const { self, nonces } = this.#deps;
    const signerSet = wanted.commitments.map((each) => each.identifier);
    const own = wanted.commitments.find((each) => each.identifier === self);
    const reservation = { signerSet, coordinator: from.peer, connectionId: from.connectionId };
    const pair = own && nonces.take(reservation, own.number);
    if (own === undefined || pair === undefined) {
      return { ...refused('unknown nonce'), unknownNonces: { signerSet } };
    }
    const published = pair.commitment;
    const matches =
      equalBytes(own.commitment.subarray(0, 32), published.hiding) &&
      equalBytes(own.commitment.subarray(32), published.binding);
    if (!matches) {
      pair.destroy();
      return refused('a commitment is not the published one');
    }
    if (!this.#firstUse(from.peer, wanted.commitments)) {
      pair.destroy();
      return refused('a commitment was used before');
    }
    // Checking the others' points is slow. So it is done with the curve work, during the sync.
    const open = wanted.bound ?? (() => this.#open(chain, wanted.commitments, published).bind(wanted.message));
    return { bound: lazily(() => boundTo(wanted.message, open())), pair };
  }

  /** @throws FrostError naming who sent a bad commitment */
  #open(chain: CoreChain, list: readonly ListedCommitment[], published: NonceCommitment): SigningSession {
    const { frost, self } = this.#deps;
    const commitments = list.map(({ identifier, commitment }) => ({
      identifier,
      commitment: identifier === self ? published : frost.parseCommitment(commitment, identifier),
    }));
    return frost.openSession(chain.group, commitments);
  }

  /**
   * Whether this coordinator uses all commitments of the list for the first time. If so, remembers
   * them as used.
   */
  #firstUse(coordinator: string, list: readonly ListedCommitment[]): boolean {
    let used = this.#used.get(coordinator);
    if (used === undefined) {
      used = new Set();
      this.#used.set(coordinator, used);
    }
    if (list.some(({ commitment }) => commitment.length !== 64)) return false;
    const keys = list.map(({ identifier, commitment }) => `${identifier}:${bytesKey(commitment)}`);
    if (keys.some((key) => used.has(key))) return false;
    for (const key of keys) used.add(key);
    for (const oldest of used) {
      if (used.size <= COMMITMENTS_REMEMBERED_MAX) break;
      used.delete(oldest);
    }
    return true;
  }
}
