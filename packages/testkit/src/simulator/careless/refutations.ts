/**
 * Takes the excuse from a false claim when the cluster could have known better: a member's live endpoint
 * has a second signer's vote that refutes the claim, and the members had time to talk. It does not matter whether they read it.
 */

import type { Excuse } from './excuses.js';
import { BLOCK_MS, type Stage } from './stage.js';

/** Healthy members need a few round trips and syncs. */
const TALK_MS = BLOCK_MS;
/** A vote this long after a claim refutes it, if the clocks are right. */
const AFTER_CLAIM_MS = 3000 + TALK_MS;
/** For this long after a reset, a vote may be of the old chain. */
const AFTER_RESET_MS = 60_000;

interface Vote {
  readonly height: bigint;
  readonly timeMs: number;
}

/** All times are true ones, in ms since 1970. */
export class Refutations {
  readonly #stage: Stage;
  readonly #floors = new Set<{ readonly height: bigint; readonly atMs: number }>();
  #shown: { readonly member: string; readonly vote: Vote; readonly atMs: number }[] = [];
  /** By member: the highest vote of a second signer that its endpoints have now, however old, and since when. */
  readonly #had = new Map<string, { readonly vote: Vote; readonly atMs: number }>();
  /** The cluster's shares, oldest first. */
  #shares: { readonly height: bigint; readonly atMs: number }[] = [];
  /** A restarted member cannot tell votes up to its mark from its own. */
  #forgotten = 0n;
  #resetMs = Number.NEGATIVE_INFINITY;
  #troubles = 0;
  #troubledMs = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** A command, a file or a recovery gives a floor. @returns what to call if it is refused */
  floor(height: bigint): () => void {
    const floor = { height, atMs: this.#stage.wallMs };
    this.#floors.add(floor);
    return () => void this.#floors.delete(floor);
  }

  has(member: string, vote: Vote | undefined): void {
    if (vote === undefined) this.#had.delete(member);
    else if (vote !== this.#had.get(member)?.vote) this.#had.set(member, { vote, atMs: this.#stage.wallMs });
  }

  /** @param vote - a second signer's, in the newest blocks. It counts against a vote at any height */
  shown(member: string, vote: Vote): void {
    this.#shown.push({ member, vote, atMs: this.#stage.wallMs });
  }

  shared(height: bigint): void {
    this.#shares.push({ height, atMs: this.#stage.wallMs });
  }

  /** A member's process, its epoch or its entry of the chain ends or begins. */
  forget(member: string): void {
    this.#shown = this.#shown.filter((each) => each.member !== member);
    this.#had.delete(member);
    this.#forgotten = this.#shares.reduce((max, { height }) => (height > max ? height : max), 0n);
    this.trouble()();
  }

  forgetSince(sinceMs: number): void {
    this.#shares = this.#shares.filter(({ atMs }) => atMs < sinceMs);
  }

  /** The members may be unable to talk. @returns what to call when that is over */
  trouble(): () => void {
    this.#troubles++;
    return () => {
      this.#troubles--;
      this.#troubledMs = this.#stage.wallMs;
    };
  }

  beginAgain(): void {
    this.#floors.clear();
    this.#had.clear();
    [this.#shown, this.#shares, this.#forgotten] = [[], [], 0n];
    this.#resetMs = this.#stage.wallMs;
  }

  /** @returns what is left of an excuse for a vote that the cluster begins now */
  judge(excuse: Excuse, height: bigint): Excuse | undefined {
    const { wallMs, plan } = this.#stage;
    if (this.#troubles > 0 || wallMs - this.#troubledMs < TALK_MS) return excuse;
    const skewMs = Math.max(0, ...(plan.careless?.skewsMs ?? []).map(Math.abs));
    const above = [...this.#had.values()].filter(({ vote }) => vote.height >= height);
    const refuting = (slackMs: number): Vote[] =>
      [...this.#shown, ...above]
        .filter(({ vote, atMs }) => wallMs - atMs >= TALK_MS && vote.height > this.#forgotten)
        .filter(({ vote, atMs }) => this.#refutes(vote, { shownMs: atMs, slackMs, height }))
        .map(({ vote }) => vote);
    if (refuting(0).length === 0) return excuse;
    const sure = refuting(2 * skewMs);
    if (sure.length === 0) return 'WRONG_CLOCK';
    return sure.some(({ timeMs }) => timeMs > this.#resetMs + AFTER_RESET_MS + skewMs) ? undefined : 'JUST_RESET';
  }

  #refutes(vote: Vote, seen: { readonly shownMs: number; readonly slackMs: number; readonly height: bigint }): boolean {
    // A floor that the cluster signs below is not in force.
    const floors = [...this.#floors].filter(({ height }) => height < seen.height);
    if (floors.every(({ height }) => vote.height > height)) return true;
    // Below a floor only the date counts, and only until the cluster signs.
    return (
      floors.every(({ atMs }) => vote.timeMs > atMs + AFTER_CLAIM_MS + seen.slackMs) &&
      this.#shares.every(({ height, atMs }) => height < vote.height || atMs >= seen.shownMs + TALK_MS)
    );
  }
}
