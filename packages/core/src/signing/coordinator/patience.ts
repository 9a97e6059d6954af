/** Decides when a task has waited long enough for its sessions, so that another one begins. */

import type { CoreOptions } from '../types.js';
import type { Ranking } from './signer-ranking.js';
import type { SigningSession, SigningTask } from './signing-task.js';

/** If a session takes this many times the usual time, a second set is asked, within the limits below. */
const HEDGE_FACTOR = 4;
export const HEDGE_MS_MIN = 25;
export const HEDGE_MS_MAX = 250;
/** No member is excused for longer because it is behind. */
const BEHIND_MS_MAX = 500;
/** A full connection drops frames. So a session counts as lost after this time for each one that its task has. */
const LOST_MS = 1000;

export class Patience {
  readonly #options: CoreOptions;
  readonly #ranking: Ranking;
  /** By member: the latest session that it has answered, and when. */
  readonly #answered = new Map<string, { readonly session: bigint; readonly atMs: number }>();

  constructor(options: CoreOptions, ranking: Ranking) {
    this.#options = options;
    this.#ranking = ranking;
  }

  answered(member: string, session: bigint, atMs: number): void {
    this.#answered.set(member, { session, atMs });
  }

  isOver({ sessions, lastSessionMs }: SigningTask, nowMs: number): boolean {
    if (nowMs - lastSessionMs < HEDGE_MS_MIN) return false;
    if (sessions.size === 0) return true;
    const missing = [...sessions.values()].flatMap((session) =>
      this.silent(session).map((name) => ({ name, session })),
    );
    // Only this cosigner's own share is missing. The other members cannot give it.
    if (missing.length === 0) return nowMs - lastSessionMs >= HEDGE_MS_MAX;
    // Members answer in order. While they still answer earlier sessions, they are only behind. A
    // second set would then add work where there is too much already.
    const movedMs = missing.map(({ name, session }) => {
      const answered = this.#answered.get(name);
      return answered !== undefined && answered.session < session.id ? answered.atMs : lastSessionMs;
    });
    const stuckSinceMs = Math.max(lastSessionMs, Math.min(lastSessionMs + BEHIND_MS_MAX, ...movedMs));
    const usualMs = Math.max(...missing.map(({ name }) => this.#ranking.usualMs(name)));
    return nowMs - stuckSinceMs >= Math.min(HEDGE_MS_MAX, Math.max(HEDGE_MS_MIN, HEDGE_FACTOR * usualMs));
  }

  /**
   * Who holds up the incomplete sessions of a task: their silent peers, or else this cosigner. Members
   * answer in order, so another request to one of them would only add to its work.
   */
  awaited({ sessions }: SigningTask, nowMs: number): string[] {
    return [...sessions.values()]
      .filter(({ startedMs }) => nowMs - startedMs < LOST_MS * sessions.size)
      .map((session) => this.silent(session))
      .flatMap((silent) => (silent.length > 0 ? silent : this.#options.name));
  }

  /**
   * Peers whose shares are missing in a session. This cosigner is not in the list: its own share
   * waits for its disk, and says nothing about the peers.
   */
  silent(session: SigningSession): string[] {
    const { members, name: own } = this.#options;
    return members
      .filter(({ identifier }) => session.signerSet.includes(identifier) && !session.shares.has(identifier))
      .map(({ name }) => name)
      .filter((name) => name !== own);
  }
}
