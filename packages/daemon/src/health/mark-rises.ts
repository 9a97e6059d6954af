/**
 * When the cluster last worked on a new vote of one chain. It reads no clock.
 *
 * Every new signature raises t marks, and a replay raises none. A cosigner that is ready hears t
 * cosigners, itself included, and t is above half. So it sees each new vote in some mark, whichever
 * cosigner the node asked.
 */

import { compareHrs, type Hrs } from '@quorumsign/sign-state';

export interface SeenMark {
  /** Undefined if there is none, or only a floor. */
  readonly mark: Hrs | undefined;
  /**
   * Time since the cosigner last saw a mark rise. Null: it never has, so its mark came from another
   * signer.
   */
  readonly quietMs: number | null;
}

export class MarkRises {
  /** By cosigner. */
  readonly #seen = new Map<string, { readonly mark: Hrs | undefined; readonly atMs: number }>();
  #lastMs: number | undefined;

  /** @param votedMs - when the validator voted last, if that is known from elsewhere */
  constructor(votedMs: number | undefined) {
    this.#lastMs = votedMs;
  }

  see(cosigner: string, { mark, quietMs }: SeenMark, nowMs: number): void {
    const before = this.#seen.get(cosigner);
    const known = [...this.#seen.values()].flatMap((each) => each.mark ?? []);
    this.#seen.set(cosigner, { mark, atMs: nowMs });
    // A change of epoch raises the marks of all cosigners to the highest one. That is no vote.
    if (mark === undefined || known.some((each) => compareHrs(each, mark) === 0)) return;
    if (before !== undefined) this.#rose(Math.max(before.atMs, nowMs - (quietMs ?? 0)));
    else if (quietMs !== null) this.#rose(nowMs - quietMs);
  }

  /** @returns null if the cluster has never voted */
  quietMs(nowMs: number): number | null {
    return this.#lastMs === undefined ? null : Math.max(0, Math.round(nowMs - this.#lastMs));
  }

  #rose(atMs: number): void {
    this.#lastMs = Math.max(this.#lastMs ?? atMs, atMs);
  }
}
