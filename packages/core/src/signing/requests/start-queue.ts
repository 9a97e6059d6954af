/**
 * Paces a leader that is asked for many votes at once, and chooses which go first (docs/design.md#who-leads). A few begin
 * in each turn, and the next turn comes when the process has done what had arrived before. So votes that
 * are under way go first, and heartbeats never wait behind the work of hundreds.
 *
 * It only orders, and refuses nothing. A leader with time to spare empties it at once.
 */

import type { HeldRequest, Priority } from '../types.js';

export const STARTS_PER_TURN = 8;
/**
 * If another member is the slow one, more would only wait there, where nothing orders them. Votes that
 * cannot be back yet do not count.
 */
export const UNDER_WAY_MAX = 64;
/** A vote that takes longer waits for a member that is gone, and must not keep its place from others. */
const UNDER_WAY_MS_MAX = 500;
/** With this wait at each of its steps, a vote still makes a block of one second. */
export const FRESH_MS = 150;
/** This long before its deadline, a vote that was passed over begins, because its chain may wait for it. */
export const LAST_CALL_MS = 500;
/** A megabyte is hashed and sent several times, and costs as much as dozens of votes. */
const SMALL_BYTES_MAX = 64 * 1024;

export interface StartQueueDeps {
  nowMs(): number;
  /** What a signature takes when no member is busy. */
  roundTripMs(): number;
  isHeld(request: HeldRequest): boolean;
  priorityOf(chainId: string): Priority | undefined;
}

export class StartQueue {
  readonly #deps: StartQueueDeps;
  readonly #perTurn: number;
  /** In the order in which they came. */
  readonly #waiting = new Set<HeldRequest>();
  /** When each began. */
  readonly #underWay = new Map<HeldRequest, number>();

  constructor(deps: StartQueueDeps, perTurn: number = STARTS_PER_TURN) {
    this.#deps = deps;
    this.#perTurn = perTurn;
  }

  get wantsTurn(): boolean {
    return this.#waiting.size > 0 && this.#hasRoom();
  }

  /**
   * @param held - number of requests that this cosigner holds, with this one
   * @returns whether the request waits for a turn now
   */
  defers(request: HeldRequest, held: number): boolean {
    if (this.#waiting.size === 0 && held <= this.#perTurn) return false;
    this.#waiting.add(request);
    return true;
  }

  has(request: HeldRequest): boolean {
    return this.#waiting.has(request);
  }

  /** Takes the requests of one turn. */
  take(): HeldRequest[] {
    const nowMs = this.#deps.nowMs();
    for (const request of this.#waiting) if (!this.#deps.isHeld(request)) this.#waiting.delete(request);
    const waiting = [...this.#waiting];
    const chosen = new Set<string>();
    const ordered = this.#inOrder(waiting, nowMs);
    const large = ordered.find(isLarge);
    for (const request of ordered) {
      if (request === large || !isLarge(request)) chosen.add(request.message.chainId);
      if (chosen.size === this.#perTurn) break;
    }
    // Within a chain the order stays, because a later step rules out an earlier one.
    const taken = waiting.filter(({ message }) => chosen.has(message.chainId));
    for (const request of taken) {
      this.#waiting.delete(request);
      this.#underWay.set(request, nowMs);
    }
    return taken;
  }

  #inOrder(waiting: readonly HeldRequest[], nowMs: number): HeldRequest[] {
    const of = (priority: Priority): HeldRequest[] =>
      waiting.filter(({ message }) => (this.#deps.priorityOf(message.chainId) ?? 'normal') === priority);
    const [high, normal, low] = [of('high'), of('normal'), of('low')];
    // Half a turn at most, or with enough chains every vote would be a late one.
    const lastCalls = (requests: readonly HeldRequest[]): HeldRequest[] =>
      requests.filter(({ deadlineMs }) => deadlineMs - nowMs <= LAST_CALL_MS).slice(0, Math.ceil(this.#perTurn / 2));
    return [
      // One place each, so that a halted chain goes on however much the chains above it ask.
      ...lastCalls(low).slice(0, 1),
      ...lastCalls(normal).slice(0, 1),
      ...lastCalls(high),
      ...byChance(high, nowMs),
      ...lastCalls([...normal, ...low]),
      ...byChance(normal, nowMs),
      ...byChance(low, nowMs),
    ];
  }

  #hasRoom(): boolean {
    const nowMs = this.#deps.nowMs();
    for (const [request, begunMs] of this.#underWay)
      if (!this.#deps.isHeld(request) || nowMs - begunMs > UNDER_WAY_MS_MAX) this.#underWay.delete(request);
    if (this.#underWay.size < UNDER_WAY_MAX) return true;
    const dueMs = nowMs - this.#deps.roundTripMs();
    return [...this.#underWay.values()].filter((begunMs) => begunMs <= dueMs).length < UNDER_WAY_MAX;
  }
}

/**
 * The oldest first, while all are fresh. Otherwise the newest, or every vote would be signed just after
 * its block. Prevotes then wait for the other steps, because a chain counts precommits.
 */
function byChance(requests: readonly HeldRequest[], nowMs: number): HeldRequest[] {
  const isFresh = ({ arrivedMs }: HeldRequest): boolean => nowMs - arrivedMs <= FRESH_MS;
  const isPressing = (request: HeldRequest): boolean => isFresh(request) && request.message.step !== 'prevote';
  const small = requests.filter((each) => !isLarge(each));
  const first = small.every(isFresh)
    ? small
    : [...small.filter(isPressing), ...small.filter((each) => !isPressing(each)).reverse()];
  const large = requests.filter(isLarge);
  // A large one yields for a time that grows with its size.
  const isDue = (request: HeldRequest): boolean => nowMs - request.arrivedMs >= FRESH_MS * weightOf(request);
  return [...large.filter(isDue), ...first, ...large];
}

function isLarge(request: HeldRequest): boolean {
  return weightOf(request) > 1;
}

function weightOf({ extension }: HeldRequest): number {
  return (extension?.bytes.length ?? 0) / SMALL_BYTES_MAX;
}
