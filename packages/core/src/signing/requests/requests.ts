/**
 * The requests of nodes. Each is held until it is signed, denied, or given up at the deadline.
 *
 * A denial is final for a node. So a request is denied only if a verified result, n - t + 1 marks
 * on disk, the limits, a pause or the chain's newer blocks rule it out. Everything else is held.
 *
 * A follower forwards a request that its own verified results cannot answer. If that leader is
 * gone, the follower asks the next one.
 */

import {
  checkSign,
  compareHrs,
  equalBytes,
  equalExceptTimestamp,
  formatHrs,
  type Mark,
  type ParsedSignBytes,
} from '@quorumsign/sign-state';
import type { AskedHeight } from '../../gen/cosigner/cosigner.js';
import { NOTHING } from '../bytes.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import type { MarkReports } from '../coordinator/mark-reports.js';
import type { VoteSigning } from '../coordinator/vote-signing.js';
import { keyAt, noSuchKey, withKey } from '../keys/chain-keys.js';
import { exceededRound } from '../limits.js';
import { type LeftBehind, leftBehindProblem } from '../readings/left-behind.js';
import type { ReplicatedState, VerifiedResult } from '../replication/replicated-state.js';
import { type ChainHeights, heightProblem } from '../signer/chain-heights.js';
import type { Connection, CoreChain, CoreDeps, CoreOptions, HeldRequest, Outcome, RefusalCode } from '../types.js';
import type { AskedBy, HeightSigns } from './height-signs.js';
import { HeldRequests } from './held-requests.js';
import { mismatchProblem } from './mismatch-problem.js';
import { StartQueue } from './start-queue.js';

/** Requests held at once; a node has one outstanding, so this is far above any honest number. */
export const REQUESTS_MAX = 4096;
/**
 * A request waits this long for peers that have this cosigner's reset number of the chain. Then it is
 * given up, so that its node turns to a cosigner that can sign.
 */
const OUTVOTED_MS = 300;

const OVERLOADED = 'the leader is overloaded, and other votes went first';

export interface RequestsDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly state: ReplicatedState;
  readonly reports: MarkReports;
  readonly heights: ChainHeights;
  readonly signs: HeightSigns;
  readonly leftBehind: LeftBehind;
  readonly votes: VoteSigning;
  readonly view: ClusterView;
  /** Whether this cosigner has just started, and not heard all its peers yet. */
  isHearing(): boolean;
  whyPaused(message: ParsedSignBytes, key: Uint8Array): string | undefined;
  chain(chainId: string): CoreChain | undefined;
  isLeader(): boolean;
  roundTripMs(): number;
  term(): bigint;
  /** The connection to the leader of this term, when there is one. */
  leaderConnection(): Connection | undefined;
  /** Why nothing was signed in time, in words for the log. */
  whyNot(chainId: string): string;
  forward(request: HeldRequest, to: Connection): void;
  /**
   * Reports to the peers what a node of this cosigner asks for. This goes with the next frame to
   * each.
   */
  tellHeight(asked: AskedHeight): void;
}

interface Problem {
  readonly code: RefusalCode;
  readonly text: string;
}

export class Requests {
  readonly #deps: RequestsDeps;
  readonly #held = new HeldRequests();
  readonly #starts: StartQueue;
  readonly #withheld = new WeakSet<HeldRequest>();
  #answered = 0;

  constructor(deps: RequestsDeps) {
    this.#deps = deps;
    this.#starts = new StartQueue(
      {
        nowMs: () => deps.deps.monotonicMs(),
        roundTripMs: () => deps.roundTripMs(),
        isHeld: ({ id }) => this.#held.has(id),
        priorityOf: (chainId) => deps.chain(chainId)?.priority,
      },
      deps.options.startsPerTurn,
    );
  }

  add(request: HeldRequest): void {
    if (this.#held.size >= REQUESTS_MAX) {
      request.answer({ kind: 'gave-up', reason: `more than ${REQUESTS_MAX} requests are waiting` });
      return;
    }
    this.#held.add(request);
    this.#noteHeight(request);
    this.advance(request);
  }

  /**
   * A peer reports what its nodes ask for. Every cosigner needs to know, because it may lead next.
   */
  askedOfPeer(cosigner: string, asked: AskedHeight): void {
    if (!this.#deps.view.hasSameResetNumber(cosigner, asked.chainId)) return;
    if (this.#deps.chain(asked.chainId) === undefined) return;
    this.#deps.signs.asked(asked, { cosigner, node: asked.node });
    this.#deps.leftBehind.asked(asked);
  }

  #noteHeight(request: HeldRequest): void {
    const { message, node, origin } = request;
    const { chainId, height, round } = message;
    if (node === undefined || this.#deps.chain(chainId) === undefined) return;
    this.#deps.leftBehind.asked(message);
    const isNew = this.#deps.signs.asked(message, this.#askedBy(request));
    if (isNew && origin === undefined) this.#deps.tellHeight({ chainId, node, height, round });
  }

  isEmpty(): boolean {
    return this.#held.size === 0;
  }

  get hasForwarded(): boolean {
    for (const { forwardedTo } of this.#held.values()) if (forwardedTo !== undefined) return true;
    return false;
  }

  get(id: number): HeldRequest | undefined {
    return this.#held.get(id);
  }

  /** The node is gone, or the follower that forwarded the request withdrew it. */
  remove(id: number): HeldRequest | undefined {
    const request = this.#held.get(id);
    this.#held.delete(id);
    return request;
  }

  removeOrigin(peer: string): void {
    for (const request of this.#held.values()) if (request.origin?.peer === peer) this.#held.delete(request.id);
  }

  /** Something changed that may matter to every request. */
  advanceAll(): void {
    for (const request of [...this.#held.values()]) this.advance(request);
  }

  /** Something changed that may matter to the requests of a chain. */
  advanceChain(chainId: string): void {
    for (const request of this.#held.ofChain(chainId)) this.advance(request);
  }

  /** A signature of this height has come. */
  advanceHeight({ chainId, height }: ParsedSignBytes): void {
    for (const request of this.#held.ofChain(chainId)) if (request.message.height === height) this.advance(request);
  }

  /**
   * Gives up requests that reached their deadline. Also gives up requests of this cosigner's own
   * nodes if `givesUp` says so.
   */
  expire(now: number, givesUp: (request: HeldRequest) => boolean): void {
    for (const request of [...this.#held.values()]) {
      const outvoted = now - request.arrivedMs >= OUTVOTED_MS ? this.#outvoted(request) : undefined;
      if (outvoted !== undefined) this.settle(request, { kind: 'gave-up', reason: outvoted });
      else if (now >= request.deadlineMs) this.#expire(request);
      else if (request.origin === undefined && givesUp(request))
        this.settle(request, { kind: 'gave-up', reason: 'no leader' });
    }
  }

  /** Why this cosigner cannot have the chain signed, if too few peers have its reset number. */
  #outvoted({ message }: HeldRequest): string | undefined {
    const mismatch = this.#deps.view.mismatch(message.chainId);
    return mismatch?.signsHere === false ? mismatchProblem(mismatch) : undefined;
  }

  #expire(request: HeldRequest): void {
    const { message } = request;
    const chain = this.#deps.chain(message.chainId);
    const problem = chain && this.#problem(chain, request);
    if (problem !== undefined) {
      this.#denyFor(request, problem);
      return;
    }
    const { view, signs, whyNot } = this.#deps;
    const shortage = view.shortage(message.chainId);
    if (this.#isRacing(request) && shortage === undefined)
      this.settle(request, { kind: 'gave-up', code: 'RACING', reason: signs.racingProblem(message) });
    else
      this.settle(request, {
        kind: 'gave-up',
        reason: shortage ?? (this.#isQueued(request) ? OVERLOADED : whyNot(message.chainId)),
      });
  }

  get size(): number {
    return this.#held.size;
  }

  /** Number of requests that were held and then answered. */
  get answered(): number {
    return this.#answered;
  }

  all(): IterableIterator<HeldRequest> {
    return this.#held.values();
  }

  ofChain(chainId: string): readonly HeldRequest[] {
    return this.#held.ofChain(chainId);
  }

  /** Whether a node still waits for something at the height, round and step of a message. */
  hasWaiters(signed: ParsedSignBytes): boolean {
    return this.#held.ofChain(signed.chainId).some(({ message }) => compareHrs(message, signed) === 0);
  }

  /** Whether this cosigner leads, and keeps a request waiting on purpose. */
  withholds(): boolean {
    return this.#deps.isLeader() && [...this.#held.values()].some((request) => this.#withheld.has(request));
  }

  /** Whether a request waits for a chain that both the leader and this cosigner can sign. */
  waitsFor(leader: string): boolean {
    const { options, view } = this.#deps;
    for (const request of this.#held.values()) {
      const { chainId } = request.message;
      // A former leader keeps what was forwarded to it, but nobody waits for that here.
      if (request.origin !== undefined && leader !== options.name) continue;
      if (view.isSignable(options.name, chainId) && view.canSign(leader, chainId).ok) return true;
    }
    return false;
  }

  settle(request: HeldRequest, outcome: Outcome): void {
    if (!this.#held.delete(request.id)) return;
    this.#answered++;
    request.answer(outcome);
  }

  get wantsTurn(): boolean {
    return this.#starts.wantsTurn;
  }

  /** Begins some of the votes that wait in the {@link StartQueue}. */
  takeTurn(): void {
    if (!this.wantsTurn) return;
    for (const request of this.#starts.take()) this.advance(request, true);
  }

  advance(request: HeldRequest, hasTurn = false): void {
    if (!this.#held.has(request.id) || this.#isQueued(request)) return;
    const known = this.#deps.chain(request.message.chainId);
    if (known === undefined) {
      this.#denyFor(request, {
        code: 'NOT_SERVED',
        text: `this signer has no key for chain ${request.message.chainId}`,
      });
      return;
    }
    const chain = withKey(known, request.key, request.message.height);
    if (chain === undefined) {
      this.#denyFor(request, { code: 'NOT_SERVED', text: noSuchKey(known.chainId) });
      return;
    }
    // If this cosigner has missed a reset, its old signatures must not refuse votes of the new chain.
    if (this.#outvoted(request) !== undefined) return;
    if (this.#answeredByResult(request, chain)) return;
    // No other leader would help, and the search for one would cost the other chains votes.
    if (this.#deps.view.shortage(chain.chainId) !== undefined) return;
    if (this.#deps.isLeader()) this.#lead(request, chain, hasTurn);
    else this.#follow(request);
  }

  /** A former leader forwards its queue at once. */
  #isQueued(request: HeldRequest): boolean {
    return this.#starts.has(request) && this.#deps.isLeader();
  }

  #follow(request: HeldRequest): void {
    if (request.origin !== undefined) return; // Forwarded to a leader that is none any more; its follower asks the next.
    const to = this.#deps.leaderConnection();
    if (to === undefined || !this.#deps.view.hasSameResetNumber(to.peer, request.message.chainId)) return;
    const before = request.forwardedTo;
    if (before?.connection.connectionId === to.connectionId && before.term === this.#deps.term()) return;
    request.forwardedTo = { connection: to, term: this.#deps.term() };
    this.#deps.forward(request, to);
  }

  /** Replay and refusal on verified results. */
  #answeredByResult(request: HeldRequest, chain: CoreChain): boolean {
    const { state, votes } = this.#deps;
    const { message, extension } = request;
    const result = state.result(message.chainId, message);
    if (result !== undefined) {
      const verdict = checkSign(markOf(result), message);
      if (verdict.kind === 'denied') {
        this.#deny(request, `${verdict.reason}: other data was signed at ${formatHrs(result.message)}`, result);
        return true;
      }
      if (
        chain.next !== undefined &&
        !this.#deps.deps.verify(chain.group.groupKey, result.message.bytes, result.signature)
      ) {
        this.#deny(request, `${formatHrs(result.message)} was signed with the other key of ${chain.chainId}`, result);
        return true;
      }
      const extensionSignature = extension && this.#extensionSignature(result, extension, chain);
      if (extension === undefined || extensionSignature !== undefined) {
        const { signature, message: signed } = result;
        this.settle(request, { kind: 'signed', signature, timestamp: signed.timestamp, extensionSignature });
        return true;
      }
      // A valid signature from elsewhere may be for another message than this leader has proposed.
      const proposed = votes.proposedAt(result.message) ?? result.message;
      const isOurs = equalBytes(proposed.bytes, result.message.bytes);
      const isRunning = votes.hasTask(result.message, extension.hash);
      if (this.#deps.isLeader() && isOurs && !isRunning && this.#allowed(result.message)) {
        votes.start(chain, { message: result.message, wantsVote: false, extension });
      }
      if (this.#deps.isLeader()) {
        if (this.#ruledOut(result.message)) this.#deny(request, 'the extension came too late: later votes are signed');
        return true;
      }
      return false;
    }
    const highest = state.resultAbove(message.chainId, message);
    if (highest === undefined) return false;
    const verdict = checkSign(markOf(highest), message);
    const reason = verdict.kind === 'denied' ? verdict.reason : 'regression';
    this.#deny(request, `${reason}: last signed ${formatHrs(highest.message)}`, highest);
    return true;
  }

  /**
   * The stored signature of an extension, if it verifies. The log has only the extension's hash, so
   * a signature from there could not be checked before.
   */
  #extensionSignature(
    result: VerifiedResult,
    extension: NonNullable<HeldRequest['extension']>,
    chain: CoreChain,
  ): Uint8Array | undefined {
    const stored = result.extensions.get(extension.hash);
    if (stored === undefined || stored === result.ownExtension) return stored;
    if (this.#deps.deps.verify(chain.group.groupKey, extension.bytes, stored)) return stored;
    result.extensions.delete(extension.hash);
    return undefined;
  }

  #lead(request: HeldRequest, chain: CoreChain, hasTurn: boolean): void {
    const { options, view, votes, state, reports } = this.#deps;
    const { message } = request;
    const problem = this.#problem(chain, request);
    const proposed = votes.proposedAt(message);
    // The others may sign a height that only this cosigner leaves out.
    if (problem !== undefined && problem.code !== 'HEIGHT_LEFT_OUT') {
      // A leader that alone holds a chain must not refuse what the others can sign.
      if (!view.needsOtherLeader(options.name, message.chainId)) this.#denyFor(request, problem);
      return;
    }
    if (proposed !== undefined) {
      // There is one message for each HRS and term. This request gets its result, or is denied by
      // it.
      if (this.#denyIfRuledOut(message, [proposed, ...reports.messagesAt(message.chainId, message)], request)) return;
      if (votes.isLeftOut(proposed, request.arrivedMs)) {
        this.#denyFor(request, { code: 'HEIGHT_LEFT_OUT', text: heightProblem({ kind: 'left-out' }, message) });
        return;
      }
      if (!votes.hasTask(proposed, undefined))
        votes.start(chain, {
          message: proposed,
          wantsVote: true,
          extension: this.#extensionFor(request, proposed),
          origin: request.origin,
        });
      return;
    }
    // A later tick looks at this request again.
    if (this.#isRacing(request)) return;
    const intent = state.latestIntent(message.chainId, message)?.message;
    const found = reports.messagesAt(message.chainId, message);
    const variants = message.step === 'proposal' ? [] : found.filter((each) => equalExceptTimestamp(each, message));
    const candidates = [...(intent === undefined ? [] : [intent]), message, ...variants, ...found];
    const chosen = candidates.find((candidate) => this.#allowed(candidate));
    if (chosen !== undefined) {
      if (this.#isLeftBehind(request)) return;
      if (!hasTurn && this.#starts.defers(request, this.#held.size)) return;
      const extension = this.#extensionFor(request, chosen);
      votes.start(chain, { message: chosen, wantsVote: true, extension, origin: request.origin });
      return;
    }
    this.#denyIfRuledOut(message, found, request);
  }

  /**
   * Denies a request if its message can never be signed, and no marked variant of it either. A
   * variant differs only in its timestamp.
   *
   * @returns whether it did
   */
  #denyIfRuledOut(message: ParsedSignBytes, marked: readonly ParsedSignBytes[], request: HeldRequest): boolean {
    const { options } = this.#deps;
    const own = [message, ...marked.filter((each) => equalExceptTimestamp(each, message))];
    if (!own.every((each) => this.#ruledOut(each))) return false;
    const needed = options.members.length - options.threshold + 1;
    this.#deny(
      request,
      `${needed} cosigners have signed other data at or above ${formatHrs(message)}, or have a floor there`,
    );
    return true;
  }

  /** t cosigners have reported in this term that they can sign exactly this. */
  #allowed(message: ParsedSignBytes): boolean {
    return this.#deps.reports.willing(message).length >= this.#deps.options.threshold;
  }

  /** n - t + 1 marks on disk rule it out: no t can ever sign it. */
  #ruledOut(message: ParsedSignBytes): boolean {
    const { options, reports } = this.#deps;
    return reports.blocked(message).length >= options.members.length - options.threshold + 1;
  }

  #extensionFor(request: HeldRequest, chosen: ParsedSignBytes): HeldRequest['extension'] {
    const same = equalBytes(chosen.bytes, request.message.bytes) || equalExceptTimestamp(chosen, request.message);
    return same ? request.extension : undefined;
  }

  /**
   * Denies a request if this cosigner itself finds a reason.
   *
   * @returns whether the request is answered
   */
  denyHere(request: HeldRequest): boolean {
    this.advance(request);
    if (!this.#held.has(request.id)) return true;
    const chain = this.#deps.chain(request.message.chainId);
    const behind = this.#deps.leftBehind.isBehind(request.message) ? leftBehindProblem(request.message) : undefined;
    const problem = chain && (this.#problem(chain, request) ?? behind);
    if (problem !== undefined) this.#denyFor(request, problem);
    return problem !== undefined;
  }

  /** Why a hold or the limits forbid a message. */
  #problem(chain: CoreChain, request: HeldRequest): Problem | undefined {
    const { message } = request;
    const key = request.key ?? keyAt(chain, message.height);
    const held = this.#deps.whyPaused(message, key);
    if (held !== undefined) return { code: 'HELD', text: held };
    const round = exceededRound(chain.limits, message);
    if (round !== undefined) return { code: 'ROUND_TOO_HIGH', text: round };
    // With a new store the first height is left out. A faulty node's height must not count as that
    // one.
    if (this.#isRacing(request) && this.#deps.heights.canBeAt(message)) return undefined;
    const verdict = this.#deps.heights.judge(message);
    if (verdict.kind === 'within') return undefined;
    return {
      text: heightProblem(verdict, message),
      code: verdict.kind === 'too-high' ? 'HEIGHT_TOO_HIGH' : 'HEIGHT_LEFT_OUT',
    };
  }

  /** Whether a request for a new height has to wait for the other nodes. */
  #isRacing(request: HeldRequest): boolean {
    const isRacing = request.node !== undefined && this.#deps.signs.isRacing(request.message, this.#askedBy(request));
    if (isRacing) this.#withheld.add(request);
    return isRacing;
  }

  /** Whether a request waits for the chain's old commits, or is denied for want of them. */
  #isLeftBehind(request: HeldRequest): boolean {
    const verdict = this.#deps.leftBehind.judge(request.message);
    if (verdict === 'waits') this.#withheld.add(request);
    if (verdict === 'refused') this.#denyFor(request, leftBehindProblem(request.message));
    return verdict !== 'free';
  }

  #askedBy({ origin, node = '' }: HeldRequest): AskedBy {
    return { cosigner: origin?.peer ?? this.#deps.options.name, node };
  }

  #denyFor(request: HeldRequest, { code, text }: Problem): void {
    this.settle(request, { kind: 'denied', code, message: text });
  }

  #deny(request: HeldRequest, message: string, because?: VerifiedResult): void {
    // The peers may show in a moment that this signature is of a chain that has begun again.
    if (because !== undefined && this.#deps.isHearing()) return;
    const proof = because && {
      signBytes: because.message.bytes,
      signature: because.signature,
      extensionHash: NOTHING,
      extensionSignature: NOTHING,
      life: this.#deps.state.resetNumberOf(because.message),
    };
    this.settle(request, { kind: 'denied', message, proof });
  }
}

/** Turns a signed message into a mark, so that the rule can judge a request by it. */
function markOf({ message }: VerifiedResult): Mark {
  const { height, round, step } = message;
  return { height, round, step, signBytes: message };
}
