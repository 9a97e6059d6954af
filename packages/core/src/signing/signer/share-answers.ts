/**
 * Handles share requests of coordinators. A request passes the gates of `share-release.ts`, and its
 * mark goes to disk. Then the answer leaves.
 */

import type { BoundSession } from '@quorumsign/frost';
import { type RawShareRequest, Refusal, type ShareReply, type ShareRequest } from '../../gen/cosigner/cosigner.js';
import type { ReplicatedLog } from '../replication/replicated-log.js';
import type { Batches } from '../storage/batches.js';
import type { Connection } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import type { MarkReporter } from './mark-reporter.js';
import type { NonceIssuer } from './nonce-issuer.js';
import { refused } from './nonce-use.js';
import { MESSAGES_MAX, type PendingRelease, type ShareAnswer, type ShareRelease } from './share-release.js';

/** Maximum number of share requests that wait for their log entry, or for the fence: two of each chain. */
const EARLY_MAX = 512;
/** Of them, so many may bring megabytes. */
const EARLY_LARGE_MAX = 64;
const SMALL_BYTES_MAX = 4096;
export const NOT_ADMITTED = 'not admitted by the others yet';

export interface ShareAnswersDeps {
  /** The connection that this cosigner uses to ask itself. */
  readonly own: Connection;
  readonly release: ShareRelease;
  readonly nonces: NonceIssuer;
  readonly reporter: MarkReporter;
  readonly batches: Batches;
  readonly outbox: Outbox;
  log(): ReplicatedLog;
  isConnection(connection: Connection): boolean;
  /** Whether shares may leave; `soon`: within a moment. */
  releases(): 'yes' | 'soon' | 'no';
  /** Takes the reply when this cosigner asked itself. */
  answerSelf(reply: ShareReply): void;
  /** Shares have left for the leader, who wants a copy of them sent to a signer. */
  copy(released: PendingRelease, shares: readonly Uint8Array[]): void;
}

export class ShareAnswers {
  readonly #deps: ShareAnswersDeps;
  #early: (() => void)[] = [];
  /** Shares to compute while their batch is on its way to the disk. */
  #toCompute: PendingRelease[] = [];
  /** Number of share requests that wait for the disk. */
  #waiting = 0;

  constructor(deps: ShareAnswersDeps) {
    this.#deps = deps;
  }

  /**
   * A coordinator asks for shares.
   *
   * @param bound - the opened sessions of the messages, if this cosigner asks itself
   */
  asked(from: Connection, request: ShareRequest, bound?: readonly (() => BoundSession)[]): void {
    this.#whenOpen(from, request, () => this.#prepare(from, request, bound));
  }

  /** The same for raw bytes, which have no entry and no mark. */
  askedRaw(from: Connection, request: RawShareRequest, bound?: () => BoundSession): void {
    this.#whenOpen(from, request, () =>
      this.#reply(from, request.session, this.#deps.release.releaseRaw(from, request, bound)),
    );
  }

  /** New entries arrived, or the fence opened. Tries the early requests again. */
  retryEarly(): void {
    if (this.#early.length === 0) return;
    const early = this.#early;
    this.#early = [];
    for (const again of early) again();
  }

  /** Whether a request waits for its log entry, or for the fence. */
  get hasEarly(): boolean {
    return this.#early.length > 0;
  }

  get hasWork(): boolean {
    return this.#toCompute.length > 0;
  }

  /** Whether a share is under way: its sync may end at any moment. */
  get isBusy(): boolean {
    return this.#waiting > 0;
  }

  /** The curve work of shares whose sync is under way. */
  compute(): void {
    if (this.#toCompute.length === 0) return;
    const pending = this.#toCompute;
    this.#toCompute = [];
    for (const each of pending) this.#deps.release.compute(each);
  }

  /** Nothing is signed before the fence says so. */
  #whenOpen(from: Connection, request: ShareRequest | RawShareRequest, answer: () => void): void {
    const releases = this.#deps.releases();
    if (releases === 'yes') answer();
    else if (releases === 'soon' && this.#mayWait(request))
      this.#early.push(() => this.#whenOpen(from, request, answer));
    else this.#reply(from, request.session, refused(NOT_ADMITTED));
  }

  #mayWait(request: ShareRequest | RawShareRequest): boolean {
    const isSmall =
      'messages' in request &&
      request.messages.length <= MESSAGES_MAX &&
      request.messages.every(
        ({ extensionSignBytes, commitments }) =>
          commitments.reduce((bytes, each) => bytes + 64 + each.commitment.length, extensionSignBytes.length) <=
          SMALL_BYTES_MAX,
      );
    return this.#early.length < (isSmall ? EARLY_MAX : EARLY_LARGE_MAX);
  }

  #prepare(from: Connection, request: ShareRequest, bound: readonly (() => BoundSession)[] | undefined): void {
    const { release, batches, reporter } = this.#deps;
    const pending = release.request(from, request, bound);
    if ('kind' in pending) {
      if (this.#comesEarly(from, request)) this.#early.push(() => this.asked(from, request));
      else this.#reply(from, request.session, pending);
      return;
    }
    if (pending.moved !== undefined) {
      batches.writeMark(pending.moved);
      reporter.changed(pending.moved.chainId);
    }
    batches.waiting.releases.push(() => this.#synced(pending));
    this.#waiting++;
    // This cosigner computes its own share after the sync. Before that, the peers' frames and the
    // disk need the processor. An earlier share would not help, because the peers' shares are not
    // there yet. But it does help a peer that waits for a copy.
    if (bound === undefined || request.copyTo !== undefined) this.#toCompute.push(pending);
  }

  /** The batch of a request is on disk. */
  #synced(pending: PendingRelease): void {
    this.#waiting--;
    const { from, request } = pending;
    const answer = this.#deps.release.release(pending);
    this.#reply(from, request.session, answer);
    if (answer.kind === 'shares' && request.copyTo !== undefined) this.#deps.copy(pending, answer.shares);
  }

  /**
   * Whether a request arrived before its log entry. A new leader first probes a follower's log, and
   * only then streams entries. So its first share request can overtake the entry.
   */
  #comesEarly(from: Connection, request: ShareRequest): boolean {
    const { own } = this.#deps;
    const log = this.#deps.log();
    const isNext = request.term === log.term && request.index > log.current.lastIndex;
    return isNext && from.peer === log.leader && from.peer !== own.peer && this.#mayWait(request);
  }

  #reply(to: Connection, session: bigint, answer: ShareAnswer): void {
    const { own, nonces, outbox, reporter } = this.#deps;
    const reply = replyOf(session, answer);
    if (to === own) {
      this.#deps.answerSelf(reply);
      return;
    }
    if (!this.#deps.isConnection(to)) return;
    if (answer.kind === 'refused' && answer.unknownNonces !== undefined) {
      nonces.publish(to, { ...answer.unknownNonces, count: 2 });
    }
    const frame = outbox.urgentFrame(to.peer);
    frame.shareReplies.push(reply);
    // A coordinator that asks for a forbidden message does not know the mark, so send it a report.
    // A report promises that its term is on disk. Without that, this cosigner could restart in an
    // older term, and accept an intent of that term's leader.
    const { term, durableTerm } = this.#deps.log().current;
    if (answer.kind === 'refused' && durableTerm === term) frame.marks = reporter.report(to.peer, term, frame.marks);
  }
}

function replyOf(session: bigint, answer: ShareAnswer): ShareReply {
  if (answer.kind === 'shares') return { session, shares: answer.shares, refused: '', refusal: Refusal.UNSAID };
  return { session, shares: [], refused: answer.reason, refusal: codeOf(answer) };
}

function codeOf({ unknownNonces, unknownChain, height }: Exclude<ShareAnswer, { kind: 'shares' }>): Refusal {
  if (unknownNonces !== undefined) return Refusal.UNKNOWN_NONCES;
  if (unknownChain === true) return Refusal.UNKNOWN_CHAIN;
  if (height === 'left-out') return Refusal.HEIGHT_LEFT_OUT;
  return height === 'too-high' ? Refusal.HEIGHT_TOO_HIGH : Refusal.BY_RULE;
}
