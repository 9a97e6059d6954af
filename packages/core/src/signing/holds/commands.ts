/**
 * Carries out `pause` and `resume`. Each first asks the members for their records, then acts, and
 * succeeds when t of them have the result on disk.
 *
 * Any two sets of t members share one. So a pause finds a number above every hold that a resume has
 * ended, a resume finds every pause that has succeeded, and both find the mark of every signature.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import { keysOf } from '../keys/chain-keys.js';
import { FAR_HEIGHTS_MIN } from '../readings/height-readings.js';
import type { ChainRecord } from '../storage/chain-record.js';
import { highestOf, highestReachedBy } from './agreement.js';
import type { Evidence, MemberMark } from './claims.js';
import { type HoldContext, highestSigned, ownEvidence } from './context.js';
import { typedFloors, withoutFloors } from './floors.js';
import { isSameKey, lacksClaim } from './following.js';
import { askGate } from './gate.js';
import { holdText, refusalText } from './gate-words.js';
import { handedOver } from './hand-over.js';
import { HoldNumbers } from './hold-numbers.js';
import {
  type Asking,
  COMMAND_MS,
  hasAnswered,
  type Note,
  type Notes,
  offerMs,
  PLAIN_QUESTION,
  vouches,
} from './notes.js';
import {
  displaced,
  notServed,
  type Order,
  type OrderOutcome,
  type OrderRefused,
  type ResumeOrder,
  refused,
  tooFew,
} from './orders.js';
import { afterResume, isRefutedBelowFloor, needsNumber, type Resume, storeResume } from './resuming.js';

/** Once t members have answered, the others that are connected get this long. */
const STRAGGLERS_MS = 500;
const QUESTIONS = 2 ** 31;

interface Command extends Asking {
  readonly order: Order;
  readonly begunMs: number;
  offer: ChainRecord | undefined;
  /** Undefined once it was called. An offer may outlast that. */
  answer: ((outcome: OrderOutcome) => void) | undefined;
  /** What was decided when t members had answered. */
  decided?: { readonly number: number; readonly wasHeld: boolean; readonly atMs: number; readonly resume?: Resume };
}

export class Commands {
  readonly #context: HoldContext;
  readonly #notes: Notes;
  readonly #numbers: HoldNumbers;
  /** By chain. A later command takes the place of an earlier one. */
  readonly #commands = new Map<string, Command>();

  constructor(context: HoldContext, notes: Notes) {
    this.#context = context;
    this.#notes = notes;
    this.#numbers = new HoldNumbers(context, notes);
  }

  get isAwaited(): boolean {
    return this.#commands.size > 0 && [...this.#commands.values()].some(({ answer }) => answer !== undefined);
  }

  asking(chainId: string): Asking | undefined {
    return this.#commands.get(chainId);
  }

  /** @param answer - called once */
  begin(order: Order, answer: (outcome: OrderOutcome) => void): void {
    const { deps } = this.#context;
    const { chainId } = order;
    if (!this.#serves(chainId)) {
      answer(notServed(chainId));
      return;
    }
    const earlier = this.#commands.get(chainId);
    earlier?.answer?.(displaced(chainId, this.#failure(earlier).code));
    const question = PLAIN_QUESTION + 1 + deps.randomInteger(QUESTIONS);
    this.#commands.set(chainId, { order, question, begunMs: deps.monotonicMs(), offer: undefined, answer });
    // It holds here even if nobody answers.
    if (order.kind === 'pause') this.#numbers.pause(chainId, []);
    else this.#numbers.withdraw(chainId);
    this.#notes.tell(chainId);
    this.advance(chainId);
  }

  tick(): void {
    for (const chainId of this.#commands.keys()) this.advance(chainId);
  }

  /** This core ends. */
  abandon(): void {
    for (const command of this.#commands.values()) this.#fail(command);
    this.#commands.clear();
  }

  advance(chainId: string): void {
    this.#numbers.second(chainId);
    const command = this.#commands.get(chainId);
    if (command === undefined) return;
    const ageMs = this.#context.deps.monotonicMs() - command.begunMs;
    const isOver = !this.#serves(chainId) || ageMs >= (command.offer ? offerMs(this.#context.margin) : COMMAND_MS);
    if (isOver || ageMs >= COMMAND_MS) this.#fail(command);
    const outcome = isOver ? undefined : (this.#decide(command) ?? this.#confirm(command));
    if (outcome !== undefined) {
      command.answer?.(outcome);
      command.answer = undefined;
    }
    if (!isOver && outcome === undefined) return;
    this.#commands.delete(chainId);
    if (command.offer ?? command.decided?.resume?.coveredClaim) this.#notes.tell(chainId);
  }

  /** Holds a resume against what this cosigner and these peers know. It changes nothing. */
  #judge(order: ResumeOrder, answers: readonly Note[]): Resume | OrderRefused {
    const { keeper, chains } = this.#context;
    const { chainId, claim, hold = this.#numbers.last(chainId, answers) } = order;
    const chain = chains.get(chainId);
    if (chain === undefined) return notServed(chainId);
    const own = keeper.record(chainId);
    const isSigning = this.#isSigning(chainId, answers);
    const keys = keeper.hasWrongKey(chainId) ? keysOf(chain) : undefined;
    if (keys !== undefined && !isSameKey(order.key, keys[0]))
      return refused('WRONG_KEY', holdText(chainId, 'wrong-key'));
    const later = answers.filter((note) => note.hold !== undefined && note.number > hold);
    if (own.number > hold || later.length > this.#context.margin || (claim === undefined && !isSigning))
      return heldAgain(chainId);
    const joinsSigningCluster = isSigning && [own, ...answers].some((record) => record.hold !== undefined);
    const replaces = claim?.replaces;
    let floor = claim?.floor;
    // A member that joins a signing cluster needs its floor too, unless that floor is being corrected.
    if (joinsSigningCluster && replaces === undefined) floor = highestOf([floor, this.#floorOfPeers(answers)]);
    const evidence = ownEvidence(this.#context, chainId);
    const verdict = askGate(
      { ...claim, floor, chainId, by: 'operator' },
      {
        ...evidence,
        isSigning,
        own: withoutOtherTypos(keeper.mark(chainId), claim, evidence),
        peers: answers.map((note) => withoutOtherTypos(note, claim, evidence)),
        signed: highestSigned(this.#context, chainId),
        chain: { ...order.chain, ...evidence.chain },
      },
    );
    if (verdict.kind === 'refused') return refused(verdict.refusal.code, refusalText(chainId, verdict.refusal));
    // A member has that floor as a mark that no correction lowers. So the correction would change nothing.
    if (replaces !== undefined && verdict.floor?.height === replaces && isAbove(verdict.floor, claim?.floor))
      return refused('NOT_CORRECTABLE', refusalText(chainId, { code: 'NOT_CORRECTABLE', height: replaces }));
    const isCovered = [keeper.mark(chainId), ...answers]
      .flatMap(typedFloors)
      .some((each) => each.height !== replaces && isAbove(each, floor));
    const followsRefuted = [own, ...answers].some(isRefutedBelowFloor);
    const resume = { grant: verdict, keys, followsRefuted, coveredClaim: isCovered ? floor : undefined };
    return { ...resume, number: hold + Number(needsNumber(resume)), claimedMs: this.#context.deps.wallMs() };
  }

  /** The highest floor above which an honest peer signs. */
  #floorOfPeers(answers: readonly Note[]): MarkRecord | undefined {
    const floors = answers.filter(vouches).map(({ resumed, fileFloor }) => highestOf([resumed, fileFloor]));
    return highestReachedBy(this.#context.margin + 1, floors);
  }

  #decide(command: Command): OrderRefused | undefined {
    const { order } = command;
    const { chainId } = order;
    const answers = this.#answers(command);
    if (command.decided !== undefined || !this.#areEnough(answers, command.begunMs)) return undefined;
    const atMs = this.#context.deps.monotonicMs();
    const wasHeld = !this.#isSigning(chainId, answers);
    if (order.kind !== 'resume') {
      const number =
        order.kind === 'pause' ? this.#numbers.pause(chainId, answers) : this.#numbers.last(chainId, answers);
      command.decided = { number, wasHeld, atMs };
      return undefined;
    }
    const resume = this.#judge(order, answers);
    if ('code' in resume) return resume;
    command.decided = { number: resume.number, wasHeld, atMs, resume };
    command.offer = afterResume(this.#context.keeper.record(chainId), resume);
    this.#notes.tell(chainId);
    return undefined;
  }

  #confirm(command: Command): OrderOutcome | undefined {
    const { keeper, readings, options } = this.#context;
    const { order, decided } = command;
    const { chainId } = order;
    if (decided === undefined) return undefined;
    const { number, wasHeld, resume } = decided;
    const own = keeper.record(chainId);
    const isOvertaken = resume ? own.number > number && own.hold !== undefined : order.kind === 'pause' && !own.hold;
    if (isOvertaken) return this.#failure(command);
    const agreed = this.#agreed(command);
    if (resume !== undefined && command.offer !== undefined && agreed.length + 1 >= options.threshold) {
      command.offer = undefined;
      storeResume(this.#context, chainId, resume);
    }
    const stored = order.kind === 'survey' ? agreed : agreed.filter(({ isOffer }) => !isOffer);
    if (order.kind !== 'survey' && !this.#areEnough(stored, decided.atMs)) return undefined;
    if (resume !== undefined && keeper.of(chainId) !== undefined) return this.#failure(command);
    const missing = this.#missing(stored);
    // Each answer has brought that member's highest sighting.
    const seen = [readings.shownVotes.precommit(chainId), ...[own, ...stored].map(({ provenVote }) => provenVote)];
    return {
      kind: 'done',
      hold: number,
      wasHeld,
      mark: handedOver(
        [keeper.mark(chainId).mark, ...stored.map(({ mark }) => mark)],
        order.kind === 'pause' ? seen : [],
      ),
      missing,
      stillHeld: this.#answers(command).flatMap(({ peer, holdsBack }) =>
        holdsBack && missing.includes(peer) ? peer : [],
      ),
      warnings: resume?.grant.warnings ?? [],
    };
  }

  /** The peers that have the command's result, or offer it themselves. */
  #agreed(command: Command): Note[] {
    const { order, decided } = command;
    const answers = this.#answers(command).filter(({ serves }) => serves);
    if (decided === undefined || order.kind === 'survey') return answers;
    const { resume } = decided;
    if (resume !== undefined)
      return answers.filter(
        (note) =>
          vouches(note) &&
          this.#numbers.counts(order.chainId, note, resume) &&
          (note.isOffer || !lacksClaim(note, resume.coveredClaim)) &&
          !isAbove(resume.grant.floor, highestOf([note.resumed, note.mark])),
      );
    // A lower hold does not count, because a resume that names it may be under way.
    return answers.filter(({ number, hold }) => hold === 'operator' && number >= decided.number);
  }

  #isSigning(chainId: string, answers: readonly Note[]): boolean {
    const pause = this.#context.keeper.of(chainId);
    const signing =
      answers.filter(({ serves, holdsBack }) => serves && !holdsBack).length + Number(pause === undefined);
    return signing >= this.#context.options.threshold && pause?.cause !== 'second-signer';
  }

  #answers(command: Command): Note[] {
    return this.#notes.of(command.order.chainId).filter((note) => hasAnswered(note, command));
  }

  #areEnough(notes: readonly Note[], sinceMs: number): boolean {
    const { options, connections, deps } = this.#context;
    if (notes.filter(({ serves }) => serves).length + 1 < options.threshold) return false;
    return notes.length >= connections.size || deps.monotonicMs() - sinceMs >= STRAGGLERS_MS;
  }

  /** What is stored after the closing would not get into the next epoch. */
  #serves(chainId: string): boolean {
    return this.#context.chains.has(chainId) && !this.#context.signer.closing.isClosed;
  }

  #missing(notes: readonly Note[]): string[] {
    const { members, name: own } = this.#context.options;
    return members.flatMap(({ name }) => (name === own || notes.some(({ peer }) => peer === name) ? [] : name));
  }

  #failure(command: Command): OrderRefused {
    const { order, decided } = command;
    const { options, margin } = this.#context;
    const counts = { missing: this.#missing(this.#agreed(command)), threshold: options.threshold, margin };
    return tooFew(order, counts, order.kind === 'pause' || decided !== undefined);
  }

  #fail(command: Command): void {
    command.answer?.(this.#failure(command));
    command.answer = undefined;
  }
}

/**
 * While one mistyped floor is corrected, other floors far above the chain are ignored. Otherwise each
 * would block the other's correction.
 */
function withoutOtherTypos(member: MemberMark, claim: ResumeOrder['claim'], { chain }: Evidence): MemberMark {
  if (claim?.replaces === undefined) return member;
  const farAbove = chain?.farAbove ?? (claim.floor?.height ?? 0n) + BigInt(FAR_HEIGHTS_MIN);
  return withoutFloors(member, (height) => height !== claim.replaces && height > farAbove);
}

function heldAgain(chainId: string): OrderRefused {
  const text = `${chainId} was paused again while this command ran. See quorumsign status for the reason, and then run this again`;
  return refused('HELD_AGAIN', text);
}
