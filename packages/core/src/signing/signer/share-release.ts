/**
 * The only place that releases signature shares, for peers and for this cosigner's own sessions.
 *
 * There are two checks, with a disk sync between them.
 *
 * `request` is the first check, and one synchronous step. The intent's entry must be in this
 * cosigner's log with the leader's current term. The rule (`sign-state`) must allow the bytes, read
 * strictly from that entry. Then the nonce pair leaves the pool, and the mark moves. The caller,
 * `share-answers.ts`, writes the record of the mark in the same step, so the mark is never on disk
 * before the entry.
 *
 * `release` is the second check, after that batch is synced. The term must be the same, the entry
 * must still be there, and the epoch must not be closed. The mark on disk must be exactly these
 * bytes. Only then do the shares leave. Otherwise the mark stays, the nonce pair is destroyed, and
 * no share leaves.
 *
 * Raw bytes have no height, no entry and no mark. So `releaseRaw` has only one check: this cosigner
 * must be allowed to release shares, and the rule of `raw-bytes.ts` in `sign-state` must allow the
 * bytes. That rule uses this cosigner's own configuration. It refuses raw bytes that could be a
 * vote or a proposal. Their nonces are guarded like all others.
 */

import type { BoundSession } from '@quorumsign/frost';
import {
  assertExtensionOf,
  checkRawBytes,
  checkSign,
  formatHrs,
  type MarkRecord,
  type ParsedSignBytes,
  parseSignBytes,
  RAW_BYTES_KINDS,
  SignStateError,
} from '@quorumsign/sign-state';
import type { MessageToSign, RawShareRequest, ShareRequest } from '../../gen/cosigner/cosigner.js';
import { isFrostErrorByPeer } from '../errors.js';
import { noSuchKey, withKey } from '../keys/chain-keys.js';
import { exceededRound } from '../limits.js';
import type { LoggedIntent } from '../replication/replicated-state.js';
import type { Connection, CoreChain } from '../types.js';
import { type ChainHeights, heightProblem } from './chain-heights.js';
import type { Marks } from './marks.js';
import { NonceUse, type NonceUseDeps, type Refusal, refused, type TakenNonce } from './nonce-use.js';

/** Signatures asked for in one request: a vote and its extension. */
export const MESSAGES_MAX = 2;

export interface ShareReleaseDeps extends NonceUseDeps {
  readonly marks: Marks;
  readonly heights: ChainHeights;
  chain(chainId: string): CoreChain | undefined;
  /** This member's view now: term, leader, and the log. */
  term(): bigint;
  leader(): string | undefined;
  termAt(index: bigint): bigint | undefined;
  intentAt(index: bigint): LoggedIntent | undefined;
  /**
   * Why this cosigner releases no shares now: its epoch is closed, or the others have not admitted
   * it. Undefined: it may release shares.
   */
  whyNoShares(): string | undefined;
  /** The same for one message: its chain is held for this key, or was resumed above it. */
  whyPaused(message: ParsedSignBytes, key: Uint8Array): string | undefined;
  /** The mark has moved to this message. */
  marked?(message: ParsedSignBytes): void;
  wallMs(): number;
}

export type ShareAnswer = { readonly kind: 'shares'; readonly shares: Uint8Array[] } | Refusal;

export interface PendingRelease {
  readonly from: Connection;
  readonly request: ShareRequest;
  readonly message: ParsedSignBytes;
  /** The public key whose share signs. */
  readonly key: Uint8Array;
  readonly taken: readonly TakenNonce[];
  /** The mark that joins this step's batch; undefined when the mark was there before. */
  readonly moved: MarkRecord | undefined;
  shares: Uint8Array[] | undefined;
  /** Why no share could be made of the request. */
  failure: string | undefined;
}

export class ShareRelease {
  readonly #deps: ShareReleaseDeps;
  readonly #nonces: NonceUse;

  constructor(deps: ShareReleaseDeps) {
    this.#deps = deps;
    this.#nonces = new NonceUse(deps);
  }

  /**
   * The first check. It is synchronous: the mark and the nonces change before any other code can
   * run.
   *
   * @param sessions - already opened, if this cosigner asks itself; a peer's request is opened and
   *   checked here
   */
  request(
    from: Connection,
    request: ShareRequest,
    sessions?: readonly (() => BoundSession)[],
  ): PendingRelease | Refusal {
    const { marks } = this.#deps;
    const closed = this.#deps.whyNoShares();
    if (closed !== undefined) return refused(closed);
    const intent = this.#deps.intentAt(request.index);
    if (request.term !== this.#deps.term() || this.#deps.leader() !== from.peer)
      return refused('not the leader of this term');
    if (intent === undefined || intent.term !== request.term || this.#deps.termAt(request.index) !== request.term) {
      return refused('no such entry in this term');
    }
    // With its own reading and copy of the bytes, the rule trusts neither the log nor a cache.
    const message = parseSignBytes(intent.message.bytes);
    const known = this.#deps.chain(message.chainId);
    if (known === undefined) return { ...refused(`unknown chain ${message.chainId}`), unknownChain: true };
    const chain = withKey(known, request.key, message.height);
    if (chain === undefined) return refused(noSuchKey(message.chainId));
    const problem = this.#deps.whyPaused(message, chain.group.groupKey) ?? checkMessages(request.messages, message);
    if (problem !== undefined) return refused(problem);

    const mark = marks.latest(message.chainId);
    const verdict = checkSign(mark, message);
    if (verdict.kind === 'denied' || verdict.kind === 'timestamp-only') {
      const reason = verdict.kind === 'denied' ? verdict.reason : 'another timestamp is marked';
      return refused(`${reason}: the mark is at ${mark === undefined ? 'none' : formatHrs(mark)}`);
    }
    if (verdict.kind === 'new') {
      const round = exceededRound(chain.limits, message);
      if (round !== undefined) return refused(round);
      const height = this.#deps.heights.judge(message);
      if (height.kind !== 'within') return { ...refused(heightProblem(height, message)), height: height.kind };
    }
    const wanted = request.messages.map(({ extensionSignBytes, commitments }, at) => ({
      message: extensionSignBytes.length > 0 ? extensionSignBytes : message.bytes,
      commitments,
      bound: sessions?.[at],
    }));
    const taken = this.#nonces.take(from, chain, wanted);
    if ('kind' in taken) return taken;
    let moved: MarkRecord | undefined;
    if (verdict.kind === 'new') {
      const { height, round, step, chainId } = message;
      moved = { height, round, step, chainId, signBytes: message, timeMs: this.#deps.wallMs() };
      marks.move(moved);
      this.#deps.marked?.(message);
      this.#deps.heights.moved(message, mark);
    }
    return { from, request, message, key: chain.group.groupKey, taken, moved, shares: undefined, failure: undefined };
  }

  /**
   * Computes the shares. Callers do this during the sync, if they can. The nonce pair is used up,
   * even if this fails.
   */
  compute(pending: PendingRelease): void {
    if (pending.shares !== undefined || pending.failure !== undefined) return;
    const known = this.#deps.chain(pending.message.chainId);
    // An operator may have removed the key or the chain since the first check.
    const chain = known && withKey(known, pending.key, pending.message.height);
    if (chain === undefined) {
      pending.failure = noSuchKey(pending.message.chainId);
      return;
    }
    try {
      pending.shares = pending.taken.map(({ bound, pair }) => bound().signShare(chain.share, pair));
    } catch (error) {
      if (!isFrostErrorByPeer(error)) throw error;
      pending.failure = error.message;
    }
  }

  /**
   * The second check, after the batch is synced. Checks again that shares may leave, and that term,
   * leader and entry are the same. The mark on disk must be exactly this message.
   */
  release(pending: PendingRelease): ShareAnswer {
    const { request, message, from } = pending;
    const closed = this.#deps.whyNoShares() ?? this.#deps.whyPaused(message, pending.key);
    if (closed !== undefined) return discard(pending, closed);
    if (this.#deps.chain(message.chainId) === undefined) return discard(pending, `unknown chain ${message.chainId}`);
    if (this.#deps.term() !== request.term || this.#deps.leader() !== from.peer)
      return discard(pending, 'the term has moved');
    if (this.#deps.termAt(request.index) !== request.term) return discard(pending, 'the entry is gone');
    if (!this.#deps.marks.isDurably(message)) return discard(pending, 'the mark has moved on');
    this.compute(pending);
    if (pending.shares === undefined) return discard(pending, `bad commitments: ${pending.failure}`);
    return { kind: 'shares', shares: pending.shares };
  }

  /**
   * The only check for raw bytes. Returns the share at once, because nothing has to be on disk
   * first.
   *
   * @param session - already opened, if this cosigner asks itself
   */
  releaseRaw(from: Connection, request: RawShareRequest, session?: () => BoundSession): ShareAnswer {
    const { chainId, rawBytes, commitments } = request;
    const closed = this.#deps.whyNoShares();
    if (closed !== undefined) return refused(closed);
    const known = this.#deps.chain(chainId);
    if (known === undefined) return refused(`unknown chain ${chainId}`);
    const chain = withKey(known, request.key, this.#deps.marks.latest(chainId)?.height ?? 0n);
    if (chain === undefined) return refused(noSuchKey(chainId));
    const kind = RAW_BYTES_KINDS.find((each) => each === request.kind);
    if (kind === undefined) return refused(`raw bytes of an unknown kind, ${request.kind}`);
    const reason = checkRawBytes(kind, rawBytes, { chainId, policy: chain.rawBytes });
    if (reason !== undefined) return refused(reason);
    const taken = this.#nonces.take(from, chain, [{ message: rawBytes, commitments, bound: session }]);
    if ('kind' in taken) return taken;
    try {
      return { kind: 'shares', shares: taken.map(({ bound, pair }) => bound().signShare(chain.share, pair)) };
    } catch (error) {
      for (const { pair } of taken) pair.destroy();
      if (!isFrostErrorByPeer(error)) throw error;
      return refused(`bad commitments: ${error.message}`);
    }
  }

  /**
   * The connection to a coordinator is gone. Drops its nonce pairs, and the list of commitments
   * that it used.
   */
  connectionLost(peer: string): void {
    this.#nonces.connectionLost(peer);
  }
}

/**
 * Checks that a request has at most one vote and one extension. An extension is allowed only if
 * `message` is its precommit, and is not nil.
 *
 * @returns the problem, if any
 */
function checkMessages(messages: readonly MessageToSign[], message: ParsedSignBytes): string | undefined {
  if (messages.length === 0 || messages.length > MESSAGES_MAX)
    return `expected 1 to ${MESSAGES_MAX} messages, found ${messages.length}`;
  let votes = 0;
  for (const each of messages) {
    if (each.extensionSignBytes.length === 0) {
      votes++;
      continue;
    }
    try {
      assertExtensionOf(message, each.extensionSignBytes);
    } catch (error) {
      if (!(error instanceof SignStateError)) throw error;
      return error.message;
    }
  }
  return votes > 1 || messages.length - votes > 1 ? 'one message asked for twice' : undefined;
}

function discard(pending: PendingRelease, reason: string): Refusal {
  // `compute` may still be called. It must then do nothing, because the nonces are gone.
  pending.failure ??= reason;
  for (const { pair } of pending.taken) pair.destroy();
  pending.shares?.forEach((share) => {
    share.fill(0);
  });
  return refused(reason);
}
