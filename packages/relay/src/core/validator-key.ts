/**
 * Which public key the node is told. A node asks after every commit, and silently stops voting if the
 * answer is wrong. So one cosigner can only repeat the key of the vote that it has just brought.
 * Any other answer must be confirmed.
 *
 * The request has no height. Around a rotation, a cosigner works it out from what it was asked before
 * (`node-height.ts`). So a cosigner that is asked to confirm first gets the requests that it has missed.
 */

import { encodeKeyRequest, KEY_BYTES, type NodeReply } from '@quorumsign/privval';
import { equalBytes } from '@quorumsign/sign-state';
import type { Link } from './link.js';
import type { Question, Verdict } from './poll.js';

/** From the second commit without a vote on, all cosigners are asked, and they miss nothing more. */
const TRAIL_MAX = 3;

export interface PublicKey {
  readonly bytes: Uint8Array;
  readonly address: Uint8Array;
  verifies(message: Uint8Array, signature: Uint8Array): boolean;
}

/** A request, and who has got it. */
export interface Sent {
  readonly message: Uint8Array;
  readonly to: Set<Link>;
}

export class ValidatorKey {
  readonly #request: Uint8Array;
  readonly #importKey: (bytes: Uint8Array) => PublicKey;
  #current: PublicKey | undefined;
  /** The last signed vote, and the requests for the key since. */
  #trail: Sent[] = [];

  constructor(chainId: string, importKey: (bytes: Uint8Array) => PublicKey) {
    this.#request = encodeKeyRequest(chainId);
    this.#importKey = importKey;
  }

  get current(): PublicKey | undefined {
    return this.#current;
  }

  /** @param vote - undefined if it was not signed. To repeat it could then have it signed after all */
  voted(vote: Sent | undefined): void {
    this.#trail = vote === undefined ? [] : [vote];
  }

  /** The question for one request of the node. Its answer must go to {@link take}. */
  question(preferred: Link | undefined): Omit<Question, 'done' | 'lateMs'> {
    const missed = this.#trail;
    const first = preferred && missed.length === 1 && missed[0]?.to.has(preferred) ? preferred : undefined;
    const sent: Sent = { message: this.#request, to: new Set() };
    this.#trail = missed.length === 0 || missed.length === TRAIL_MAX ? [] : [...missed, sent];
    return {
      first,
      fallback: this.#current && { kind: 'pub-key', publicKey: this.#current.bytes },
      send: (link, take) => {
        for (const each of [...missed, sent]) {
          if (!each.to.has(link)) link.ask(each.message, each === sent ? take : () => {});
          each.to.add(link);
        }
      },
      judge: (reply, link) => this.#judge(reply, link === first),
    };
  }

  /** @returns whether the key is new */
  take(bytes: Uint8Array): boolean {
    if (this.#isCurrent(bytes)) return false;
    this.#current = this.#importKey(Uint8Array.from(bytes));
    return true;
  }

  #judge(reply: NodeReply, isFirst: boolean): Verdict {
    if (reply.kind !== 'pub-key' || reply.publicKey.length !== KEY_BYTES)
      return { kind: 'wrong', problem: 'it gave no public key. Check that it dials the port of this chain' };
    const claim = reply.publicKey.join();
    if (isFirst && this.#isCurrent(reply.publicKey)) return { kind: 'good', claim, reply };
    return { kind: 'claim', claim, reply, problem: 'it named another public key than the others' };
  }

  #isCurrent(bytes: Uint8Array): boolean {
    return this.#current !== undefined && equalBytes(this.#current.bytes, bytes);
  }
}
