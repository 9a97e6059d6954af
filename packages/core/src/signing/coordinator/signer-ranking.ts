/** Ranks members by how fast they answer. Signer sets take the fastest members first. */

import type { CoreMember } from '../types.js';

/** Weight of the newest answer in a member's usual time. */
const NEWEST = 0.2;
/** Limit for the blame of a member. From there, some dozens of fast answers make it first again. */
const BLAME_MS_MAX = 10_000;

/** A difference in speed that may be chance. */
const SLOWER_MS_MAX = 5;
/** A member that was too slow for its own nodes gets another chance after this time. */
const AGAIN_MS = 5000;

export class Ranking {
  readonly #self: string;
  /** Usual time for a member's share, ms. A member that was never asked has no entry. */
  readonly #usualMs = new Map<string, number>();
  /** By member: its quickest share on this connection. That shows its distance, whatever its load. */
  readonly #quickestMs = new Map<string, number>();
  /** By member: since when it has been too slow to sign for its own nodes. */
  readonly #slowSinceMs = new Map<string, number>();

  constructor(self: string) {
    this.#self = self;
  }

  usualMs(name: string): number {
    return this.#usualMs.get(name) ?? 0;
  }

  replied(name: string, afterMs: number): void {
    this.#usualMs.set(name, (1 - NEWEST) * (this.#usualMs.get(name) ?? afterMs) + NEWEST * afterMs);
    this.#quickestMs.set(name, Math.min(afterMs, this.#quickestMs.get(name) ?? afterMs));
  }

  /** The least time in which so many members answer; 0: fewer have answered. */
  quickestMs(count: number): number {
    return [...this.#quickestMs.values()].sort((a, b) => a - b)[count - 1] ?? 0;
  }

  lost(name: string): void {
    this.forget(name);
    this.#quickestMs.delete(name);
  }

  /** The member has not answered yet, after `ms`. */
  tookAtLeast(name: string, ms: number): void {
    this.#usualMs.set(name, Math.max(this.usualMs(name), ms));
  }

  /**
   * The member keeps a signature waiting. The blame adds up each time. So the next signature waits
   * for the member with the least blame.
   */
  waitedFor(name: string, ms: number): void {
    this.tookAtLeast(name, Math.min(BLAME_MS_MAX, this.usualMs(name) + ms));
  }

  forget(name: string): void {
    this.#usualMs.delete(name);
  }

  /** Whether a member answers much slower than the fastest of the others. */
  #lags(name: string, others: readonly string[]): boolean {
    const fastestMs = Math.min(...others.flatMap((each) => this.#usualMs.get(each) ?? []));
    return this.usualMs(name) > 2 * fastestMs + SLOWER_MS_MAX;
  }

  /** Sorts members: first this cosigner, whose share needs no network, then the fastest. */
  sorted(members: readonly CoreMember[]): CoreMember[] {
    const rank = ({ name }: CoreMember) => (name === this.#self ? -1 : this.usualMs(name));
    return [...members].sort((a, b) => rank(a) - rank(b) || a.identifier - b.identifier);
  }

  /**
   * Puts the member whose node waits before the other peers. That saves its node the time of one of
   * their shares, so it does not pay if the asker is much slower than they are.
   */
  withAsker(sorted: readonly CoreMember[], askerName: string | undefined, nowMs: number): readonly CoreMember[] {
    const asker = sorted.find(({ name }) => name === askerName);
    if (asker === undefined) return sorted;
    const others = sorted.flatMap(({ name }) => (name === asker.name || name === this.#self ? [] : name));
    if (this.#lags(asker.name, others)) {
      const slowSinceMs = this.#slowSinceMs.get(asker.name) ?? nowMs;
      this.#slowSinceMs.set(asker.name, slowSinceMs);
      if (nowMs - slowSinceMs < AGAIN_MS) return sorted;
      this.forget(asker.name);
    }
    this.#slowSinceMs.delete(asker.name);
    return [...new Set([...sorted.filter(({ name }) => name === this.#self), asker, ...sorted])];
  }
}
