/**
 * Knows how high each chain can be, and decides whether this cosigner may sign a new height. A
 * chain is in one of three states:
 *
 * - Estimated (`height-budget.ts`). Nothing above the ceiling is signed.
 * - Open: its key is known never to have signed. The first height that a node asks for is signed.
 * - Unknown, with a new store. An emptied store looks like a new one, so the first height may have
 *   been signed before. It is left out, unless it is the next one above the floor.
 */

import { shellWord } from '@quorumsign/base';
import type { MarkRecord, ParsedSignBytes } from '@quorumsign/sign-state';
import { impossible } from '../errors.js';
import type { HeightBudget } from '../storage/records.js';
import { BLOCK_MS_MIN, beginBudget, DAY_MS, HeightEstimate } from './height-budget.js';

/** A lagging node is at most this many heights behind. A node that is further ahead is faulty. */
const LAG_MAX = 10_000n;
/** Made on a Friday, started on a Monday. An older copy of the store may have signed since. */
const NEVER_SIGNED_MS = 3 * DAY_MS;
/** A node makes its timestamps up. An old one counts as a pause, and so it lifts the ceiling. */
const BELIEVED_AGE_MS = 30 * DAY_MS;
/** If the clock is behind the stored time, the outage counts as this many times that difference. */
const WRONG_CLOCK_FACTOR = 10;

export interface ChainHeightsDeps {
  mark(chainId: string): MarkRecord | undefined;
  /** The highest message with a verified signature. */
  signed(chainId: string): ParsedSignBytes | undefined;
  /** `limits.heightJump` of the chain. */
  heightJump(chainId: string): number;
  wallMs(): number;
  monotonicMs(): number;
  /** The budget of a chain changed. It goes to disk with the next batch that is written anyway. */
  remember(chainId: string): void;
}

export type HeightVerdict =
  | { readonly kind: 'within' }
  /** The first height after a start with a new store. */
  | { readonly kind: 'left-out' }
  | { readonly kind: 'too-high'; readonly highest: bigint };

/** Chain and height of a message. Its round and step say nothing about the height of the chain. */
export interface ChainHeight {
  readonly chainId: string;
  readonly height: bigint;
}

/** The budget of a chain whose key has never signed. */
export function neverSignedBudget(nowMs: number): HeightBudget {
  return { ...beginBudget(0n, 0), openUntilMs: nowMs + NEVER_SIGNED_MS };
}

/**
 * When a message was made, as far as its node's clock is believed.
 *
 * @param waitsSinceMs - by its own clock, this cosigner has seen no signature since then
 */
export function timeOf({ timestamp }: ParsedSignBytes, wallMs: number, waitsSinceMs: number = wallMs): number {
  return Math.max(1, Math.min(wallMs - BELIEVED_AGE_MS, waitsSinceMs), Number(timestamp.seconds) * 1000);
}

export class ChainHeights {
  readonly #deps: ChainHeightsDeps;
  readonly #estimates = new Map<string, HeightEstimate>();
  readonly #open = new Map<string, HeightBudget>();
  /** For each unknown chain: the height that was left out last, and when. */
  readonly #leftOut = new Map<string, { readonly height: bigint; readonly atMs: number }>();
  /** By chain: the room that comes from an operator's height alone, and when it ends. */
  readonly #surplus = new Map<string, { readonly room: number; readonly untilMs: number }>();
  /** Chains whose mark is a signature that the chain showed, and not the last one that was made. */
  readonly #wentOn = new Set<string>();
  readonly #startedMs: number;
  #aheadMs = Number.NEGATIVE_INFINITY;

  constructor(deps: ChainHeightsDeps, restored: ReadonlyMap<string, HeightBudget>) {
    this.#deps = deps;
    this.#startedMs = this.nowMs();
    for (const [chainId, budget] of restored) this.#restore(chainId, budget);
  }

  /** A clock that never goes back, and that also counts the time in which the machine slept. */
  nowMs(): number {
    const monotonicMs = this.#deps.monotonicMs();
    this.#aheadMs = Math.max(this.#aheadMs, this.#deps.wallMs() - monotonicMs);
    return monotonicMs + this.#aheadMs;
  }

  /** All height budgets, for the store. */
  all(): ReadonlyMap<string, HeightBudget> {
    return new Map([...this.#open.keys(), ...this.#estimates.keys()].map((chainId) => [chainId, this.of(chainId)]));
  }

  /** The height budget of a chain. @throws Error if there is none */
  of(chainId: string): HeightBudget {
    const budget = this.#estimates.get(chainId)?.budget(this.#deps.wallMs() - this.nowMs()) ?? this.#open.get(chainId);
    if (budget === undefined) throw impossible(`nothing is known of the height of ${chainId}`);
    return budget;
  }

  /** The height of this cosigner's mark; 0n: none. */
  marked(chainId: string): bigint {
    return this.#deps.mark(chainId)?.height ?? 0n;
  }

  /** `limits.heightJump` of the chain. */
  jump(chainId: string): bigint {
    return BigInt(this.#deps.heightJump(chainId));
  }

  /** Decides whether the height of a message allows signing it. */
  judge(message: ChainHeight): HeightVerdict {
    const { chainId, height } = message;
    if (!this.#isNew(message)) return { kind: 'within' };
    const highest = this.highest(chainId);
    if (highest !== undefined) return height <= highest ? { kind: 'within' } : { kind: 'too-high', highest };
    const leftOut = this.#leftOut.get(chainId);
    const since = leftOut && BigInt(Math.floor((this.nowMs() - leftOut.atMs) / BLOCK_MS_MIN));
    const isNext = leftOut !== undefined && height > leftOut.height && height <= leftOut.height + 1n + (since ?? 0n);
    if ((height === this.marked(chainId) + 1n && !this.#wentOn.has(chainId)) || isNext) return { kind: 'within' };
    // A lagging node asks for heights that were signed long ago. So keep the highest one.
    if (leftOut === undefined || height > leftOut.height || height + LAG_MAX < leftOut.height)
      this.#leftOut.set(chainId, { height, atMs: this.nowMs() });
    return { kind: 'left-out' };
  }

  /** Whether the chain can be at this height. */
  canBeAt({ chainId, height }: ChainHeight): boolean {
    return height <= (this.highest(chainId) ?? height);
  }

  /**
   * Whether a signature of this message would count. A chain may begin again under the same id. An
   * old signature would then show a height that is far too high.
   */
  believes(message: ParsedSignBytes): boolean {
    const seenMs = this.#estimates.get(message.chainId)?.seenMs ?? 0;
    return this.canBeAt(message) || this.#deps.wallMs() - timeOf(message, this.#deps.wallMs()) < this.nowMs() - seenMs;
  }

  /** How a height compares with twice the chain's usual pace, plus `heightJump`. */
  byPace(message: ChainHeight): 'within' | 'ahead' | 'unknown' {
    const { chainId, height } = message;
    this.#isNew(message);
    const line = this.#estimates.get(chainId)?.atTwicePace(this.nowMs());
    if (line === undefined) return 'unknown';
    return height > line + this.jump(chainId) ? 'ahead' : 'within';
  }

  /** The mark has moved to a message. */
  moved(message: ParsedSignBytes, before: MarkRecord | undefined): void {
    const { chainId, height } = message;
    const estimate = this.#estimates.get(chainId);
    if (estimate === undefined) {
      // The node may be catching up. So the time in which this cosigner waited counts as a pause.
      const sinceMs = Math.min(
        this.#waitsSinceMs(chainId, before),
        timeOf(message, this.#deps.wallMs()),
        this.#deps.wallMs(),
      );
      this.#set(chainId, beginBudget(height, sinceMs));
    } else if (height < estimate.height) {
      // An operator has allowed more, perhaps by a typo. The rest counts as a pause, and so it ends.
      const budget = this.of(chainId);
      const rest = Math.max(0, Number(budget.height - height));
      const keptMs = Math.max(budget.keptMs ?? 0, Math.min(rest * BLOCK_MS_MIN, DAY_MS));
      this.#set(chainId, { ...budget, height, room: (budget.room ?? 0) + rest, keptMs });
      this.#surplus.set(chainId, { room: rest, untilMs: this.nowMs() + keptMs });
    } else this.#signed(chainId, height);
  }

  /**
   * Learns the height of a chain from its highest verified signature. Otherwise someone could push
   * the mark of a cosigner that is rarely asked far above the chain.
   */
  follow(chainId: string): void {
    const signed = this.#deps.signed(chainId);
    if (signed === undefined) return;
    const { height } = signed;
    // The signature may be weeks old, so its own time counts.
    if (!this.#estimates.has(chainId)) {
      const waitsSinceMs = this.#waitsSinceMs(chainId, this.#deps.mark(chainId));
      const timeMs = timeOf(signed, this.#deps.wallMs(), waitsSinceMs);
      this.#set(chainId, beginBudget(this.#atLeastMarked(chainId, height), timeMs));
    } else if (this.canBeAt({ chainId, height: height - 2n * this.jump(chainId) })) this.#signed(chainId, height);
    // t others know better. If a little more were enough for this, cosigners could lift each other.
    else this.raised(chainId, height);
  }

  /** A chain was added whose key has never signed. */
  added(chainId: string): void {
    if (!this.#estimates.has(chainId)) this.#set(chainId, neverSignedBudget(this.#deps.wallMs()));
  }

  /** The key has signed a precommit that this store lacks. It may have signed the next height too. */
  mayHaveGoneOn(chainId: string): void {
    this.#wentOn.add(chainId);
  }

  /** An operator and the live endpoints agree that the chain is at about this height. */
  confirmed(chainId: string, height: bigint): void {
    if (!this.#estimates.has(chainId)) this.#set(chainId, beginBudget(height, this.#deps.wallMs()));
  }

  /** A floor or a signature shows that the chain has passed this height. */
  raised(chainId: string, height: bigint): void {
    const estimate = this.#estimates.get(chainId);
    if (estimate !== undefined && height > estimate.height) this.#set(chainId, { ...this.of(chainId), height });
  }

  /** A mistyped floor gives way to this one, and takes its room with it. */
  lowered(chainId: string, height: bigint): void {
    if (this.#estimates.has(chainId)) this.#set(chainId, { ...this.of(chainId), height });
  }

  /**
   * An operator confirms that the chain is at this height. The time of a pause still counts, because
   * the height may be that of a node which catches up.
   */
  allow(chainId: string, height: bigint): void {
    const estimate = this.#estimates.get(chainId);
    const known = estimate === undefined ? beginBudget(0n, this.#deps.wallMs()) : this.of(chainId);
    // A young pace is easy to push up. So it is learned anew only if it has proved too slow.
    const isFaster = estimate?.isAheadOfPace === true || this.byPace({ chainId, height }) === 'ahead';
    // This height replaces a mistyped one.
    const surplus = this.#surplus.get(chainId);
    const room = (known.room ?? 0) - (surplus !== undefined && this.nowMs() < surplus.untilMs ? surplus.room : 0);
    this.#surplus.delete(chainId);
    const allowed = { height: this.#atLeastMarked(chainId, height), room: Math.max(0, room) };
    this.#set(chainId, { ...known, ...allowed, pace: isFaster ? 0 : known.pace });
  }

  /** Whether a height is above the mark. If it skips some, the others may have signed them. */
  #isNew({ chainId, height }: ChainHeight): boolean {
    const marked = this.marked(chainId);
    if (height > marked + 1n || (this.#wentOn.has(chainId) && !this.#estimates.has(chainId))) this.follow(chainId);
    return height > marked;
  }

  /** Since when nothing was signed, as far as a cosigner knows before its first signature. */
  #waitsSinceMs(chainId: string, floor: MarkRecord | undefined): number {
    const floorMs = floor?.signBytes === undefined ? floor?.timeMs : timeOf(floor.signBytes, this.#deps.wallMs());
    const createdMs = (this.#open.get(chainId)?.openUntilMs ?? NEVER_SIGNED_MS) - NEVER_SIGNED_MS;
    return floorMs || createdMs || this.#deps.wallMs() - (this.nowMs() - this.#startedMs);
  }

  #isOpen(chainId: string): boolean {
    const open = this.#open.get(chainId);
    // A floor that came later says that the key has signed after all.
    if (open === undefined || this.#deps.mark(chainId) !== undefined) return false;
    return this.#deps.wallMs() < (open.openUntilMs ?? Number.POSITIVE_INFINITY);
  }

  /** The highest height that may be signed now; undefined: the chain is unknown. */
  highest(chainId: string): bigint | undefined {
    // No chain began before 1970.
    if (this.#isOpen(chainId)) return BigInt(Math.floor(this.#deps.wallMs() / BLOCK_MS_MIN));
    const ceiling = this.#estimates.get(chainId)?.ceiling(this.nowMs());
    return ceiling === undefined ? undefined : ceiling + this.jump(chainId);
  }

  #atLeastMarked(chainId: string, height: bigint): bigint {
    return height > this.marked(chainId) ? height : this.marked(chainId);
  }

  #signed(chainId: string, height: bigint): void {
    const estimate = this.#estimates.get(chainId);
    if (estimate === undefined || height <= estimate.height) return;
    // Twice the jump, so that a mark that runs ahead stays visible between two blocks.
    estimate.signed(height, this.nowMs(), 2 * this.#deps.heightJump(chainId));
    this.#deps.remember(chainId);
  }

  #set(chainId: string, budget: HeightBudget): void {
    this.#restore(chainId, budget);
    this.#deps.remember(chainId);
  }

  #restore(chainId: string, budget: HeightBudget): void {
    for (const map of [this.#estimates, this.#open, this.#leftOut]) map.delete(chainId);
    const agoMs = this.#deps.wallMs() - budget.timeMs;
    // With a wrong clock nobody knows how much time has passed. A day is more than most outages.
    const passedMs = agoMs < 0 ? Math.min(DAY_MS, WRONG_CLOCK_FACTOR * -agoMs) : agoMs;
    if (budget.timeMs === 0) this.#open.set(chainId, budget);
    else this.#estimates.set(chainId, new HeightEstimate(budget, this.nowMs() - passedMs));
  }
}

/** Tells the requester why the height of its message does not allow signing it. */
export function heightProblem(
  verdict: Exclude<HeightVerdict, { kind: 'within' }>,
  { chainId, height }: ChainHeight,
): string {
  const remedy =
    `quorumsign state allow-jump ${shellWord(chainId)} --to ${height} on every cosigner. ` +
    'A node never repeats a refused vote: if the chain waits for this one, restart the node afterwards';
  return verdict.kind === 'left-out'
    ? `height ${height} was asked for with a new store, and is left out: it may have been signed before. ` +
        'The next one is signed, unless a node has asked for a higher one. ' +
        `If this key never signed at height ${height}, you can run ${remedy}`
    : `height ${height} is above ${verdict.highest}, the highest that ${chainId} can have reached at 10 blocks a second ` +
        `(a faster test chain needs a higher limits.heightJump). If the chain is really there, run ${remedy}`;
}
