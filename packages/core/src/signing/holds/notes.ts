/**
 * Cosigners tell each other their chain records and the precommits that they have seen, so that the whole
 * cluster stops and goes on together. A note leaves only when what it says is on disk. The exception is an
 * *offer*: the record that a resume proposes. An offer is only in memory, so it expires.
 */

import { equalBytes, type MarkRecord, tryParseSignBytes } from '@quorumsign/sign-state';
import type { PauseNote, SignedPrecommit } from '../../gen/cosigner/cosigner.js';
import { isMarkError, readFromPeer } from '../errors.js';
import { SUSPECTED_VOTES_MAX } from '../readings/second-signer.js';
import { type ChainRecord, type Precommit, readRecord, sentPrecommit, sentRecord } from '../storage/chain-record.js';
import { markFromPeer, reportedMark } from '../wire/reported-mark.js';
import { type HoldContext, isUntried } from './context.js';
import { needsNumber, type Resume } from './resuming.js';

/** Asks for an answer that no command waits for. */
export const PLAIN_QUESTION = 1;
/** A command waits this long for t members. */
export const COMMAND_MS = 5000;
/** With a safety margin, the operator may have to give the same command on further machines. */
const NEXT_MACHINE_MS = 600_000;

/** A precommit and its signature have about 250 bytes. */
const PRECOMMIT_BYTES_MAX = 1024;

/** One for each endpoint that a chain can have, and one for a halt. */
const UNREAD_MAX = 9;

export function offerMs(margin: number): number {
  return margin === 0 ? COMMAND_MS : NEXT_MACHINE_MS;
}

/** What a peer has said last of a chain, on its current connection. */
export interface Note extends ChainRecord {
  readonly peer: string;
  readonly mark: MarkRecord | undefined;
  /** It gives no share now. */
  readonly holdsBack: boolean;
  /** It has the chain, and its epoch is open. */
  readonly serves: boolean;
  readonly isOffer: boolean;
  /** These two are of its resume that is under way. */
  readonly isRenumbered: boolean;
  readonly coveredClaim: MarkRecord | undefined;
  /** The last question of this cosigner that it had read. */
  readonly answers: number;
}

/** A command that is under way here. */
export interface Asking {
  readonly question: number;
  readonly offer: ChainRecord | undefined;
  readonly decided?: { readonly resume?: Resume };
}

interface Reported extends SignedPrecommit {
  readonly isDisowned: boolean;
}

interface Heard {
  readonly note: Note;
  /** Not verified yet: this cosigner may lack the chain's key. */
  readonly reported: readonly Reported[];
  readonly unreadBelow: readonly bigint[];
  /** Its last question, and when that first came. */
  readonly question: number;
  readonly askedMs: number;
}

export class Notes {
  readonly #context: HoldContext;
  readonly #asking: (chainId: string) => Asking | undefined;
  /** By peer, then by chain. */
  readonly #heard = new Map<string, Map<string, Heard>>();

  constructor(context: HoldContext, asking: (chainId: string) => Asking | undefined) {
    this.#context = context;
    this.#asking = asking;
  }

  of(chainId: string): Note[] {
    const { deps, margin } = this.#context;
    return [...this.#heard.values()].flatMap((ofPeer) => {
      const heard = ofPeer.get(chainId);
      const hasExpired = heard?.note.isOffer && deps.monotonicMs() - heard.askedMs >= offerMs(margin);
      return heard === undefined || hasExpired ? [] : heard.note;
    });
  }

  /** For each peer, as `Coverage.unreadBelow`. */
  unreadBelow(chainId: string): (readonly bigint[])[] {
    return [...this.#heard.values()].map((ofPeer) => ofPeer.get(chainId)?.unreadBelow ?? []);
  }

  forget(peer: string): void {
    this.#heard.delete(peer);
  }

  tell(chainId: string, peers: Iterable<string> = this.#context.connections.keys()): void {
    const question = this.#asking(chainId)?.question ?? (isUntried(this.#context, chainId) ? PLAIN_QUESTION : 0);
    for (const peer of peers) this.#send(peer, chainId, question);
  }

  /** The note of such a chain is repeated. A peer that knows better answers. */
  isUnsettled(chainId: string): boolean {
    const { keeper, readings } = this.#context;
    return (
      (keeper.of(chainId) ?? this.#asking(chainId) ?? readings.secondSigner.suspectedVotes(chainId)[0]) !== undefined
    );
  }

  /** Whether a peer may have missed a command while it was away, or what the endpoints show. */
  hasHistory(chainId: string): boolean {
    const { keeper, readings } = this.#context;
    const { number, hold, provenVote, resumed, isUntried } = keeper.record(chainId);
    return (
      readings.heightReadings.coverage(chainId).unreadBelow.length > 0 ||
      number > 0 ||
      isUntried ||
      (hold ?? provenVote ?? resumed ?? readings.secondSigner.suspectedVotes(chainId)[0]) !== undefined
    );
  }

  /**
   * @param follow - acts on what is known of a chain now
   * @throws Problem `FRAME_MALFORMED`, `MARK_REFUSED`
   */
  heard(peer: string, notes: readonly PauseNote[], follow: (chainId: string) => void): void {
    const { chains, keeper, readings, deps } = this.#context;
    for (const [chainId, sent] of new Map(notes.map((each) => [each.pause?.chainId ?? '', each]))) {
      const note = keeper.all.has(chainId) ? this.#read(peer, sent) : undefined;
      if (note === undefined) continue;
      const ofPeer = this.#heard.get(peer) ?? new Map<string, Heard>();
      const { question = 0 } = sent;
      const { unreadBelow = [], wanted } = sent.lookBack ?? {};
      const before = ofPeer.get(chainId) ?? { question: 0, askedMs: Number.NEGATIVE_INFINITY };
      const isNew = question > PLAIN_QUESTION && question !== before.question;
      const asked = isNew ? { question, askedMs: deps.monotonicMs() } : before;
      ofPeer.set(chainId, {
        ...asked,
        note,
        reported: reportedIn(sent),
        unreadBelow: unreadBelow.slice(0, UNREAD_MAX),
      });
      this.#heard.set(peer, ofPeer);
      this.#see(peer, chainId);
      if (chains.has(chainId)) follow(chainId);
      if (wanted !== undefined) readings.lookBack(chainId, wanted);
      if (question > 0 || (note.holdsBack && keeper.of(chainId) === undefined)) this.#send(peer, chainId, 0);
    }
  }

  /** A chain is served again. What the peers have seen meanwhile counts before its first vote. */
  added(chainId: string): void {
    for (const peer of this.#heard.keys()) this.#see(peer, chainId);
  }

  #see(peer: string, chainId: string): void {
    for (const each of this.#heard.get(peer)?.get(chainId)?.reported ?? []) {
      const precommit = this.#verified(chainId, each);
      if (precommit !== undefined) this.#context.readings.seen(precommit, each.isDisowned ? peer : undefined);
    }
  }

  #send(peer: string, chainId: string, question: number): void {
    const { keeper, readings, chains, signer, batches, outbox, connections, deps } = this.#context;
    const [asking, heard] = [this.#asking(chainId), this.#heard.get(peer)?.get(chainId)];
    // A peer that hangs could read an offer long after the command has failed.
    const offer = heard !== undefined && hasAnswered(heard.note, asking) ? asking?.offer : undefined;
    const record = offer ?? keeper.record(chainId);
    const { mark, covers } = keeper.mark(chainId);
    // Peers take this floor as the word to sign above it, so a held or removed chain names none.
    const resumed = record.hold === undefined && chains.has(chainId) ? record.resumed : undefined;
    const resume = asking?.decided?.resume;
    const shownVote = readings.shownVotes.precommit(chainId);
    const claimedMs = offer ? resume?.claimedMs : record.claimedMs;
    const note: PauseNote = {
      pause: sentRecord(chainId, { ...record, resumed, covers }),
      suspects: readings.secondSigner.suspectedVotes(chainId).map(sentPrecommit),
      sighting: shownVote && sentPrecommit(shownVote),
      lookBack: {
        unreadBelow: [...readings.heightReadings.coverage(chainId).unreadBelow],
        wanted: readings.leftBehind.wanted(chainId),
      },
      claimAgeMs: claimedMs === undefined ? undefined : BigInt(Math.max(0, Math.floor(deps.wallMs() - claimedMs))),
      holdsBack: keeper.of(chainId) !== undefined,
      serves: chains.has(chainId) && !signer.closing.isClosed,
      isOffer: offer !== undefined,
      isRenumbered: resume && needsNumber(resume),
      coveredClaim: resume?.coveredClaim && reportedMark(resume.coveredClaim, true),
      mark: mark && reportedMark(mark, true),
      answers: heard?.question,
    };
    const connection = connections.get(peer);
    batches.waiting.callbacks.push(() => {
      if (connection === undefined || connections.get(peer) !== connection) return;
      const frame = outbox.urgentFrame(peer);
      const all = frame.pauses?.notes ?? [];
      const earlier = all.find(({ pause }) => pause?.chainId === chainId);
      const others = all.filter((each) => each !== earlier);
      frame.pauses = { notes: [...others, { ...note, question: question || earlier?.question }] };
    });
  }

  /** @returns undefined if it is of another reset number of the chain */
  #read(
    peer: string,
    {
      pause,
      mark,
      holdsBack,
      serves = true,
      isOffer = false,
      answers = 0,
      isRenumbered = false,
      coveredClaim,
      claimAgeMs,
    }: PauseNote,
  ): Note | undefined {
    if (pause === undefined || pause.life !== this.#context.resets.own(pause.chainId)) return undefined;
    const record = readFromPeer('FRAME_MALFORMED', isMarkError, () =>
      readRecord({ ...pause, foreign: undefined, suspect: undefined }),
    );
    return {
      ...record,
      provenVote: pause.foreign && this.#verified(pause.chainId, pause.foreign),
      mark: mark?.chainId === pause.chainId ? markFromPeer(mark) : undefined,
      // Without its sign bytes it can be corrected, so one peer's word is enough for it.
      coveredClaim:
        coveredClaim?.chainId === pause.chainId ? { ...markFromPeer(coveredClaim), signBytes: undefined } : undefined,
      claimedMs: claimAgeMs === undefined ? undefined : this.#context.deps.wallMs() - Number(claimAgeMs),
      isRenumbered,
      peer,
      holdsBack,
      serves,
      isOffer,
      answers,
    };
  }

  #verified(chainId: string, { signBytes, signature }: SignedPrecommit): Precommit | undefined {
    const { readings, keeper } = this.#context;
    // The notes of a held chain come every second, mostly with the same precommits.
    const known = [readings.shownVotes.precommit(chainId), ...readings.secondSigner.suspectedVotes(chainId)].find(
      (each) => each && equalBytes(each.signature, signature) && equalBytes(each.message.bytes, signBytes),
    );
    if (known !== undefined) return keeper.keyOf(known) && known;
    const message = tryParseSignBytes(Uint8Array.from(signBytes));
    if (message?.chainId !== chainId || message.step !== 'precommit') return undefined;
    return this.#context.verify(chainId, signBytes, signature)
      ? { message, signature: Uint8Array.from(signature) }
      : undefined;
  }
}

/** Bounded copies, so that no frame stays in memory. */
function reportedIn({ suspects: suspectedVotes, sighting: shownVote }: PauseNote): Reported[] {
  return [...suspectedVotes.slice(0, SUSPECTED_VOTES_MAX), ...(shownVote ? [shownVote] : [])]
    .filter(({ signBytes, signature }) => signBytes.length + signature.length <= PRECOMMIT_BYTES_MAX)
    .map((each) => ({
      signBytes: Uint8Array.from(each.signBytes),
      signature: Uint8Array.from(each.signature),
      isDisowned: each !== shownVote,
    }));
}

export function hasAnswered({ answers }: Note, asking: Asking | undefined): boolean {
  return answers === asking?.question;
}

/** Whether the peer signs, or has an operator's word to do so. */
export function vouches({ serves, hold, holdsBack, isOffer }: Note): boolean {
  return serves && hold === undefined && (isOffer || !holdsBack);
}
