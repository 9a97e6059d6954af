/** Finds the number that a resume has to name, and gives a pause one that no earlier resume can end. */

import { CLOCK_SLACK_MS } from '../readings/signer-clocks.js';
import { believed } from './agreement.js';
import type { HoldContext } from './context.js';
import { typedFloors } from './floors.js';
import { isLoneCorrection } from './following.js';
import { type Note, type Notes, offerMs } from './notes.js';
import { needsNumber, type Resume } from './resuming.js';

/** A correction takes the number after the hold that it ends, so a pause leaves that one out. */
const PAUSE_STEP = 2;

/** The clock puts a pause that nobody has heard of after the holds that it has missed. */
export function pauseNumber(last: number, wallMs: number): number {
  return Math.max(last + PAUSE_STEP, Math.floor(wallMs));
}

export class HoldNumbers {
  readonly #context: HoldContext;
  readonly #notes: Notes;
  /** By chain: when the operator has paused it on this machine. */
  readonly #pausedMs = new Map<string, number>();

  constructor(context: HoldContext, notes: Notes) {
    this.#context = context;
    this.#notes = notes;
  }

  /** The number of the last hold. */
  last(chainId: string, answers: readonly Note[]): number {
    const { keeper, margin } = this.#context;
    const own = keeper.record(chainId);
    const holds = answers.filter(namesHold);
    // The same correction, given on a second machine, must name the same hold.
    const reached = answers.map((note) => ({ number: note.number - Number(isLoneCorrection(note, answers, margin)) }));
    return Math.max(own.number, believed(reached, margin)?.number ?? 0, this.#highest(holds));
  }

  pause(chainId: string, answers: readonly Note[]): number {
    const { keeper, deps } = this.#context;
    const number = pauseNumber(this.last(chainId, answers), deps.wallMs());
    keeper.hold(chainId, 'operator', number);
    this.#pausedMs.set(chainId, deps.monotonicMs());
    return number;
  }

  /**
   * With a safety margin, the operator runs `pause` on several machines, and each picks its own number.
   * The others follow only a number that several members have. So a machine that was paused by hand
   * adopts a peer's higher one. It stops after a while, or a Byzantine member could outbid every resume.
   */
  second(chainId: string): void {
    const { keeper, deps, margin } = this.#context;
    const pausedMs = this.#pausedMs.get(chainId);
    if (pausedMs === undefined) return;
    const own = keeper.record(chainId);
    const number = this.#highest(this.#notes.of(chainId).filter(({ hold }) => hold === 'operator'));
    if (own.hold !== 'operator' || deps.monotonicMs() - pausedMs >= offerMs(margin)) this.withdraw(chainId);
    else if (number > own.number) keeper.hold(chainId, 'operator', number);
  }

  /**
   * Whether a peer's number is good enough to confirm a resume. With a safety margin, no peer takes the
   * number that a fast clock has given this member's own hold. It is then enough that the peer signs.
   */
  counts(chainId: string, note: Note, resume: Resume): boolean {
    const { keeper, margin } = this.#context;
    const uncorrected = typedFloors(note).filter(({ height }) => resume.grant.correctedFloors.includes(height));
    // A high number may come from a fast clock, and then says nothing about this correction.
    if (note.number >= resume.number) return uncorrected.every(({ height }) => note.correctedFloors.includes(height));
    const hold = resume.number - Number(needsNumber(resume));
    const isOnlyHere = margin > 0 && note.number < hold && hold <= keeper.record(chainId).number;
    return isOnlyHere && !note.isOffer && uncorrected.length === 0 && resume.keys === undefined;
  }

  /** This machine adopts no further number. The hold stays. */
  withdraw(chainId: string): void {
    this.#pausedMs.delete(chainId);
  }

  /** One member's number counts only up to the clock. A resume that named a higher one could end a later pause. */
  #highest(notes: readonly Note[]): number {
    const limit = this.#context.deps.wallMs() + CLOCK_SLACK_MS;
    return Math.max(0, ...notes.map(({ number }) => number).filter((number) => number <= limit));
  }
}

/** An offer has the number of the hold that it would end, unless it replaces a floor or a key. */
function namesHold({ hold, isOffer, isRenumbered }: Note): boolean {
  return isOffer ? !isRenumbered : hold !== undefined;
}
