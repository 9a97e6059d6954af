/**
 * The part of the view that says which members are sick.
 *
 * A member is sick if its delay is too long for the chains, and t others are known to be much quicker.
 * So a cluster that is slow everywhere has no sick member, and neither has a view that lacks members.
 * A wait behind a member's own work is no sickness, because that work would move with its lead and its nodes.
 */

import type { Ailment, SickMember } from '../status-types.js';
import type { CoreOptions } from '../types.js';
import type { Delays } from './vitals.js';

/** The others must be this many times quicker for a verdict to begin, and for it to go on. */
const QUICKER_TO_BEGIN = 4;
const QUICKER_TO_STAY = 2;
/** A verdict goes on down to this part of the limit. */
const STILL_SLOW = 0.75;
/** A verdict outlasts its last sign by this time. */
const RECOVERY_MS = 10_000;
/** Twice as long as a meter remembers one bad moment. */
const LASTING_MS = 10_000;
/** A write that takes longer than any node waits needs no comparison. */
export const HUNG_MS = 5000;
/** An echo is overdue after this many times the delay that costs votes: about half a block. */
const OVERDUE_FACTOR = 3;

export interface AilmentsDeps {
  readonly options: Pick<CoreOptions, 'members' | 'threshold'>;
  nowMs(): number;
  /** Undefined: they are not known, or the member does not take part. */
  delays(member: string): Delays | undefined;
}

export interface Circumstances {
  /** The delay that costs votes. */
  readonly slowMs: number;
  /** For how long this cosigner has waited for quick echoes of t − 1 peers. */
  readonly unheardMs?: number;
  /** And for any pulse of theirs. */
  readonly pulselessMs?: number;
  /** The delay that its links have shown by turns. */
  readonly scatteredMs?: number;
  /** The leader, if requests have waited too long for any signature. */
  readonly silent?: { readonly name: string; readonly delayMs: number } | undefined;
  /** By follower that answers no request: for how long. */
  readonly muteMs?: ReadonlyMap<string, number>;
}

export class Ailments {
  readonly #deps: AilmentsDeps;
  readonly #verdicts = new Map<
    string,
    { readonly ailment: Ailment; readonly sinceMs: number; readonly seenMs: number }
  >();
  #overdueMs: number | undefined;

  constructor(deps: AilmentsDeps) {
    this.#deps = deps;
  }

  of(member: string): Ailment | undefined {
    return this.#verdicts.get(member)?.ailment;
  }

  all(): Omit<SickMember, 'needed'>[] {
    return [...this.#verdicts].map(([name, { ailment, sinceMs, seenMs }]) => ({
      name,
      ...ailment,
      lasting: seenMs - sinceMs >= LASTING_MS,
    }));
  }

  /** The members that would sign much quicker than a sick one; none if it is well. */
  standIns(member: string): string[] {
    const ailment = this.of(member);
    return ailment === undefined
      ? []
      : this.#within(Math.min(ailment.delayMs, HUNG_MS) / QUICKER_TO_STAY, member, longestMs);
  }

  /** The members that were quick at their last pulse; none unless this cosigner's links stall. */
  beyondReach(self: string): string[] {
    return this.#overdueMs === undefined ? [] : this.#within(this.#overdueMs / QUICKER_TO_BEGIN, self, worstMs);
  }

  /** What a vote would wait for if this member led; undefined: not known. */
  delayMs(member: string): number | undefined {
    const delays = this.#deps.delays(member);
    return delays?.linkMs === undefined ? undefined : longestMs(delays);
  }

  /** It may come back on another machine. If it is still sick, its first pulses say so. */
  forget(member: string): void {
    this.#verdicts.delete(member);
  }

  judge({ slowMs, silent, muteMs, unheardMs = 0, pulselessMs = 0, scatteredMs = 0 }: Circumstances): void {
    const limitMs = OVERDUE_FACTOR * slowMs;
    const { members } = this.#deps.options;
    // Work at either end holds up an echo, and the last pulses do not show that yet. But it stops no pulses.
    const isAnyBusy = members.some(({ name }) => this.#deps.delays(name)?.isBusy);
    if ((isAnyBusy ? pulselessMs : unheardMs) >= limitMs) this.#overdueMs = limitMs;
    else this.#overdueMs = scatteredMs >= slowMs && !isAnyBusy ? scatteredMs : undefined;
    const nowMs = this.#deps.nowMs();
    for (const { name } of members) {
      const delays = this.#deps.delays(name);
      const symptoms = delays === undefined ? [] : symptomsOf(delays);
      if (silent?.name === name) symptoms.push({ cause: 'silent', delayMs: Math.round(silent.delayMs) });
      if (muteMs?.has(name)) symptoms.push({ cause: 'mute', delayMs: muteMs.get(name) ?? 0 });
      const ailment = symptoms.find((symptom) => this.#isSick(name, symptom, slowMs));
      if (ailment !== undefined)
        this.#verdicts.set(name, { ailment, sinceMs: this.#verdicts.get(name)?.sinceMs ?? nowMs, seenMs: nowMs });
      else if (nowMs - (this.#verdicts.get(name)?.seenMs ?? nowMs) >= RECOVERY_MS) this.forget(name);
    }
  }

  #isSick(member: string, { cause, delayMs }: Ailment, slowMs: number): boolean {
    if (cause === 'disk' && delayMs >= HUNG_MS) return true;
    const wasSick = this.#verdicts.has(member);
    if (delayMs < (wasSick ? STILL_SLOW : 1) * slowMs) return false;
    // If all fall sick together, one meter shows it first. The latest waits of the others are long by then.
    const quicker = wasSick
      ? this.#within(delayMs / QUICKER_TO_STAY, member, longestMs)
      : this.#within(delayMs / QUICKER_TO_BEGIN, member, worstMs);
    return quicker.length >= this.#deps.options.threshold;
  }

  #within(limitMs: number, except: string, read: (delays: Delays) => number): string[] {
    return this.#deps.options.members.flatMap(({ name }) => {
      const delays = name === except || this.of(name)?.cause === 'mute' ? undefined : this.#deps.delays(name);
      return delays?.linkMs !== undefined && read(delays) <= limitMs ? name : [];
    });
  }
}

function longestMs({ diskMs, cpuMs, linkMs = 0 }: Delays): number {
  return Math.max(diskMs, cpuMs, linkMs);
}

function worstMs(delays: Delays): number {
  return Math.max(longestMs(delays), delays.latestMs);
}

/** A process that lacks CPU time also sees its writes and its round trips end late. */
function symptomsOf(delays: Delays): Ailment[] {
  const delayMs = longestMs(delays);
  if (3 * delays.cpuMs >= delayMs) return delays.isBusy ? [] : [{ cause: 'cpu', delayMs }];
  return [{ cause: delays.diskMs === delayMs ? 'disk' : 'link', delayMs }];
}
