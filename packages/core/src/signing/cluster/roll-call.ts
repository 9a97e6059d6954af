/**
 * Finds a follower that sends pulses, but answers no request for a share. Votes do not show that, because
 * they go to the quickest members. So the leader also asks each one for a share of no term. Every
 * release refuses that at once, before it looks at a nonce, a mark or its disk.
 */

import { Periodic } from '../periodic.js';
import type { Outbox } from '../wire/outbox.js';

const CALL_MS = 4000;
/** A full connection drops frames, so one missed call says little. */
const MISSED_MIN = 3;
/** No signature has this session. */
export const ROLL_CALL_SESSION = 0n;

export interface RollCallDeps {
  readonly options: { readonly threshold: number };
  readonly outbox: Pick<Outbox, 'urgentFrame'>;
  readonly vitals: { hasRead(peer: string, sentMs: number): boolean };
  nowMs(): number;
}

export class RollCall {
  readonly #deps: RollCallDeps;
  readonly #call: Periodic;
  /** By follower: the calls in a row that it has missed. */
  readonly #missed = new Map<string, number>();
  readonly #answered = new Set<string>();
  #calledMs: number = Number.POSITIVE_INFINITY;

  constructor(deps: RollCallDeps) {
    this.#deps = deps;
    this.#call = new Periodic(CALL_MS, deps.nowMs());
  }

  /** A share has come, or a refusal. */
  answered(peer: string): void {
    this.#answered.add(peer);
    this.#missed.set(peer, 0);
  }

  /** @param followers - none unless this cosigner leads @returns by mute follower: for how long it has been so */
  tick(followers: readonly string[], nowMs: number): Map<string, number> {
    for (const peer of this.#missed.keys()) if (!followers.includes(peer)) this.#missed.delete(peer);
    if (this.#call.isDue(nowMs)) this.#callAll(followers, nowMs);
    return new Map([...this.#missed].flatMap(([peer, calls]) => (calls < MISSED_MIN ? [] : [[peer, calls * CALL_MS]])));
  }

  #callAll(followers: readonly string[], nowMs: number): void {
    const { options, outbox, vitals } = this.#deps;
    // If too few have answered, the fault may be here.
    const counts = this.#answered.size >= options.threshold - 1;
    for (const peer of followers) {
      const isMissed = counts && !this.#answered.has(peer) && vitals.hasRead(peer, this.#calledMs);
      if (isMissed) this.#missed.set(peer, (this.#missed.get(peer) ?? 0) + 1);
      const request = { session: ROLL_CALL_SESSION, index: 0n, term: 0n, messages: [], anyChain: true };
      outbox.urgentFrame(peer).shareRequests.push(request);
    }
    this.#answered.clear();
    this.#calledMs = nowMs;
  }
}
