/**
 * Finds the cluster's answer to one request. It asks one cosigner. If that one is late, goes away, or
 * gives a reply that proves nothing, it asks all, and also each that comes or gets free later.
 */

import type { Clock } from '@quorumsign/base';
import type { NodeReply } from '@quorumsign/privval';
import type { Link } from './link.js';

/** A node waits for 5 s. It asks again if the relay closes before that. */
const GIVE_UP_MS = 4000;
/** The others have this long to better a lone refusal, or to agree on a key. An election fits in. */
export const FALLBACK_MS = 1000;

/** An honest cosigner may say so, but nothing proves it. It is the answer if enough make the same claim. */
interface Claim {
  readonly kind: 'claim';
  readonly claim: string;
  readonly reply: NodeReply;
  /** For the log, if the answer is another. */
  readonly problem: string;
  /** It is also the answer if no better one comes. */
  readonly isFallback?: boolean;
}

export type Verdict =
  | { readonly kind: 'good'; readonly reply: NodeReply; readonly claim?: string }
  | Claim
  | { readonly kind: 'wrong'; readonly problem: string };

export interface Question {
  /** Undefined: all are asked at once. */
  readonly first: Link | undefined;
  readonly lateMs: number;
  readonly fallback?: NodeReply | undefined;
  send(link: Link, take: (reply: NodeReply) => void): void;
  judge(reply: NodeReply, link: Link): Verdict;
  /** Is called once, unless the poll is cancelled. @param prover - its reply was good by itself */
  done(answer: NodeReply | undefined, prover: Link | undefined): void;
}

export interface PollDeps {
  readonly clock: Clock;
  links(): readonly Link[];
  /** So many cosigners must make a claim. */
  witnesses(): number;
  rejected(name: string, problem: string): void;
}

export class Poll {
  readonly #question: Question;
  readonly #deps: PollDeps;
  /** By name, so that a cosigner that connects again has no second voice. */
  readonly #verdicts = new Map<string, Verdict>();
  readonly #cancelTimers: (() => void)[] = [];
  #fallback: NodeReply | undefined;
  #asksAll = false;
  #isOver = false;

  constructor(question: Question, deps: PollDeps) {
    this.#question = question;
    this.#deps = deps;
  }

  start(): void {
    const { first, lateMs } = this.#question;
    this.#after(GIVE_UP_MS, () => this.#end(this.#fallback));
    if (first === undefined) this.#askAll();
    else {
      this.#ask(first);
      this.#after(lateMs, () => this.#askAll());
    }
  }

  /** A link has come, gone or replied. */
  linksChanged(): void {
    if (this.#isOver) return;
    if (this.#asksAll || !this.#deps.links().some((link) => link === this.#question.first)) this.#askAll();
  }

  cancel(): void {
    this.#isOver = true;
    for (const cancel of this.#cancelTimers.splice(0)) cancel();
  }

  #askAll(): void {
    if (!this.#asksAll) {
      const { fallback } = this.#question;
      this.#asksAll = true;
      if (fallback !== undefined) this.#fallBackOn(fallback);
    }
    const silent = this.#deps.links().filter(({ name }) => !this.#verdicts.has(name));
    for (const link of silent) if (!link.isBusy) this.#ask(link);
    if (silent.length === 0 && this.#fallback !== undefined) this.#end(this.#fallback);
  }

  #ask(link: Link): void {
    this.#question.send(link, (reply) => {
      if (!this.#isOver) this.#hear(link, this.#question.judge(reply, link));
    });
  }

  #hear(link: Link, verdict: Verdict): void {
    this.#verdicts.set(link.name, verdict);
    if (verdict.kind === 'wrong') this.#deps.rejected(link.name, verdict.problem);
    else if (verdict.kind === 'good' || this.#isConfirmed(verdict)) {
      for (const [name, other] of this.#verdicts)
        if (other.kind === 'claim' && other.claim !== verdict.claim) this.#deps.rejected(name, other.problem);
      this.#end(verdict.reply, verdict.kind === 'good' ? link : undefined);
      return;
    } else if (verdict.isFallback) this.#fallBackOn(verdict.reply);
    this.#askAll();
  }

  #isConfirmed({ claim }: Claim): boolean {
    const alike = [...this.#verdicts.values()].filter((each) => each.kind === 'claim' && each.claim === claim);
    return alike.length >= this.#deps.witnesses();
  }

  #fallBackOn(reply: NodeReply): void {
    this.#fallback ??= reply;
    this.#after(FALLBACK_MS, () => this.#end(this.#fallback));
  }

  #after(ms: number, callback: () => void): void {
    this.#cancelTimers.push(this.#deps.clock.setTimer(ms, callback));
  }

  #end(answer: NodeReply | undefined, prover?: Link): void {
    this.cancel();
    this.#question.done(answer, prover);
  }
}

// How long the first cosigner has before the others are asked too. It follows the times that nobody
// could beat. So a far or overloaded cluster gets more time, and one slow cosigner does not.

/** Above a garbage collection or a slow sync, and well below an election, which a dead leader costs anyway. */
export const LATE_MS_MIN = 50;
/** The others still have half of the time before the relay gives up. */
const LATE_MS_MAX = 2000;
const TIMES_KEPT = 16;
const LATE_FACTOR = 1.5;
/** To ask the others was in vain unless the first reply took this much longer than the node has waited. */
const BEATEN_FACTOR = 1.25;
/** A cosigner that gets slower little by little is never late. So one vote in so many has the shortest time. */
const COMPARE_EVERY = 100;

export class Patience {
  readonly #timesMs: number[] = [];
  #requests = 0;

  get lateMs(): number {
    // One slow vote must not delay the next fail-over, so the slowest is left out.
    const slowMs = this.#timesMs.toSorted((a, b) => b - a)[1] ?? 0;
    return Math.min(LATE_MS_MAX, Math.max(LATE_MS_MIN, LATE_FACTOR * slowMs));
  }

  /** Call it once for each request for a signature. */
  nextMs(): number {
    return ++this.#requests % COMPARE_EVERY === 0 ? LATE_MS_MIN : this.lateMs;
  }

  /** The first cosigner has replied after `firstMs`, and the node had its signature after `nodeMs`. */
  learn({ firstMs, nodeMs }: { readonly firstMs: number; readonly nodeMs: number }): void {
    if (firstMs > BEATEN_FACTOR * nodeMs) return;
    this.#timesMs.push(firstMs);
    if (this.#timesMs.length > TIMES_KEPT) this.#timesMs.shift();
  }
}
