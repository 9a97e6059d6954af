/**
 * Lets the follower whose node waits put the signature together itself. The leader names
 * it in its share requests, and each signer sends it a copy of what it has released to the leader.
 *
 * This adds no way for a share to leave: a copy is made only of shares that have passed both checks
 * of `share-release.ts`. A copy that is wrong or missing does no harm, because the signature is
 * verified, and the leader answers too.
 */

import { compareHrs, equalBytes } from '@quorumsign/sign-state';
import type { ShareCopy } from '../../gen/cosigner/cosigner.js';
import { NOTHING } from '../bytes.js';
import { verifiedAggregate } from '../coordinator/aggregate.js';
import type { ReplicatedState } from '../replication/replicated-state.js';
import { MESSAGES_MAX, type PendingRelease } from '../signer/share-release.js';
import type { CoreDeps, CoreMember, CoreOptions, HeldRequest } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import type { Requests } from './requests.js';

/** Sessions of one signer whose shares wait for those of the others: two of each chain. */
const WAITING_MAX = 512;
const SHARE_BYTES = 32;

export interface ShareCopiesDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly self: CoreMember;
  readonly outbox: Outbox;
  readonly state: ReplicatedState;
  readonly requests: Pick<Requests, 'get' | 'ofChain' | 'advanceHeight'>;
  isConnected(peer: string): boolean;
  /** A signature was put together. */
  signed(): void;
}

/** What this cosigner has released for a request of its own node. */
interface OwnShares {
  readonly pending: PendingRelease;
  readonly asked: HeldRequest;
}

export class ShareCopies {
  readonly #deps: ShareCopiesDeps;
  /** By signer, so that none can push out the shares of another. Then by term and session. */
  readonly #shares = new Map<number, Map<string, readonly Uint8Array[]>>();
  /** By term and session. One for each request at most, so a leader cannot fill the memory. */
  readonly #own = new Map<string, OwnShares>();

  constructor(deps: ShareCopiesDeps) {
    this.#deps = deps;
  }

  /** This cosigner has released shares for a request that names a signer. */
  released(pending: PendingRelease, shares: readonly Uint8Array[]): void {
    const { options, self, outbox } = this.#deps;
    const { term, session, copyTo } = pending.request;
    const copy = { term, session, shares: [...shares] };
    const to = options.members.find(({ identifier }) => identifier === copyTo);
    if (to?.name === self.name) {
      this.#keepOwn(keyOf(copy), pending);
      this.received(self, copy);
    } else if (to !== undefined && this.#deps.isConnected(to.name)) {
      const frame = outbox.urgentFrame(to.name);
      frame.shareCopies ??= { copies: [] };
      frame.shareCopies.copies.push(copy);
    }
  }

  /** A copy may come before the leader's request. */
  received({ identifier }: CoreMember, copy: ShareCopy): void {
    if (copy.shares.length > MESSAGES_MAX || copy.shares.some(({ length }) => length !== SHARE_BYTES)) return;
    const key = keyOf(copy);
    const ofSigner = this.#shares.get(identifier) ?? new Map<string, readonly Uint8Array[]>();
    this.#shares.set(identifier, ofSigner);
    ofSigner.set(key, copy.shares);
    const [oldest] = ofSigner.keys();
    if (ofSigner.size > WAITING_MAX && oldest !== undefined) ofSigner.delete(oldest);
    const own = this.#own.get(key);
    if (own !== undefined) this.#tryFinish(key, own);
  }

  #keepOwn(key: string, pending: PendingRelease): void {
    const { requests } = this.#deps;
    const extensionBytes = pending.request.messages[1]?.extensionSignBytes ?? NOTHING;
    const asked = requests
      .ofChain(pending.message.chainId)
      .find(
        ({ message, extension }) =>
          compareHrs(message, pending.message) === 0 && equalBytes(extension?.bytes ?? NOTHING, extensionBytes),
      );
    for (const [other, own] of this.#own) {
      if (own.asked === asked || requests.get(own.asked.id) === undefined) this.#own.delete(other);
    }
    if (asked !== undefined) this.#own.set(key, { pending, asked });
  }

  #tryFinish(key: string, own: OwnShares): void {
    const signers = own.pending.request.messages[0]?.commitments.map(({ identifier }) => identifier) ?? [];
    const shares = new Map(signers.map((signer) => [signer, this.#shares.get(signer)?.get(key)]));
    if ([...shares.values()].includes(undefined)) return;
    this.#own.delete(key);
    for (const signer of signers) this.#shares.get(signer)?.delete(key);
    if (this.#deps.requests.get(own.asked.id) !== undefined) this.#finish(own, shares);
  }

  #finish({ pending, asked }: OwnShares, shares: ReadonlyMap<number, readonly Uint8Array[] | undefined>): void {
    const { deps, state, requests } = this.#deps;
    const signatureOf = (at: number, message: Uint8Array): Uint8Array | undefined => {
      const bound = pending.taken[at]?.bound();
      const each = new Map([...shares].map(([signer, list]) => [signer, list?.[at] ?? NOTHING]));
      return bound && verifiedAggregate(bound, each, { key: pending.key, message }, deps);
    };
    const { extension } = asked;
    const signature = signatureOf(0, pending.message.bytes);
    const extensionSignature = extension === undefined ? NOTHING : signatureOf(1, extension.bytes);
    if (signature === undefined || extensionSignature === undefined) return;
    state.addOwn(pending.message, signature, extension?.hash ?? '', extensionSignature);
    this.#deps.signed();
    requests.advanceHeight(pending.message);
  }
}

function keyOf({ term, session }: ShareCopy): string {
  return `${term} ${session}`;
}
