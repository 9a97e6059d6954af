/**
 * Decides when a cosigner disconnects a node, so that a better one takes it. Either this
 * cosigner is sick, or its votes do not reach the blocks. Only the blocks can show a bad link to a node,
 * because a node answers no question.
 *
 * Perhaps no other cosigner reaches that node, or the node itself is slow. It then comes back, and was
 * without a signer for nothing. So each further try waits much longer.
 */

import { SLOW_MS_MIN } from '../cluster/block-times.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import type { Effect } from '../types.js';

const AGAIN_MS: readonly number[] = [2000, 15_000, 120_000];
const AGAIN_MS_MAX = 600_000;
/** A node that has not asked for this long has another cosigner. */
const TAKEN_MS = 30_000;
/** If this cosigner is well so long after its last try, a new sickness begins with the short pauses. */
const WELL_MS = 60_000;
/** A node's own timeout. */
const WAIT_MS_MAX = 5000;
/** So many of the last heights that were signed promptly must be missed. */
const LOST_MIN = 3;
const HEIGHTS_KEPT = 10;
/** A node that catches up asks for several missed heights within a shorter time. */
const LOST_FOR_MS_MIN = 1500;

const REASONS = {
  sick: 'other cosigners answer much faster',
  lost: 'its votes were signed at once, but are not in the blocks. The link to it may be bad',
} as const;

type Cause = keyof typeof REASONS;
type View = Pick<ClusterView, 'isSidelined' | 'isOutOfReach' | 'hasStandIn'>;

interface Node {
  readonly chainId: string;
  readonly name: string;
  askedMs: number;
  /** The heights since the last answer that was late, or no signature. */
  prompt: { readonly height: bigint; readonly atMs: number }[];
  /** Counted apart, so that a lying endpoint cannot use up the tries of a sick cosigner. */
  readonly tries: Map<Cause, { readonly count: number; readonly atMs: number }>;
}

export class NodePassing {
  readonly #self: string;
  readonly #view: View;
  readonly #emit: (effect: Effect) => void;
  /** The configuration names them, which bounds their number. */
  readonly #nodes = new Map<string, Node>();
  readonly #waiting = new Set<Node>();

  constructor(self: string, view: View, emit: (effect: Effect) => void) {
    this.#self = self;
    this.#view = view;
    this.#emit = emit;
  }

  /** A node of this cosigner has asked. @returns the function to call when it is answered */
  asked(
    { chainId, height }: { readonly chainId: string; readonly height: bigint },
    name: string,
    askedMs: number,
  ): (isSigned: boolean, nowMs: number) => void {
    const key = `${chainId} ${name}`;
    const known = this.#nodes.get(key);
    const node: Node =
      known && askedMs - known.askedMs < TAKEN_MS ? known : { chainId, name, askedMs, prompt: [], tries: new Map() };
    node.askedMs = askedMs;
    const passedMs = node.tries.get('sick')?.atMs ?? askedMs;
    if (askedMs - passedMs >= WELL_MS && !this.#view.isSidelined(this.#self)) node.tries.delete('sick');
    this.#nodes.set(key, node);
    this.#waiting.add(node);
    return (isSigned, atMs) => {
      this.#waiting.delete(node);
      if (!isSigned || atMs - askedMs >= SLOW_MS_MIN) node.prompt = [];
      else if (node.prompt.at(-1)?.height !== height) node.prompt.push({ height, atMs });
      if (node.prompt.length > HEIGHTS_KEPT) node.prompt.shift();
    };
  }

  /** Endpoints show that these blocks lack the validator's vote. */
  missed(chainId: string, heights: readonly bigint[], nowMs: number): void {
    if (heights.length < LOST_MIN || !this.#view.hasStandIn(chainId)) return;
    for (const node of this.#nodes.values()) {
      if (node.chainId !== chainId) continue;
      const lostMs = node.prompt.flatMap(({ height, atMs }) => (heights.includes(height) ? atMs : []));
      if (lostMs.length >= LOST_MIN && Math.max(...lostMs) - Math.min(...lostMs) >= LOST_FOR_MS_MIN)
        this.#pass(node, 'lost', nowMs);
    }
  }

  /** The longest time that a node has been waiting here. */
  waitsMs(nowMs: number): number {
    return Math.max(0, ...[...this.#waiting].map(({ askedMs }) => nowMs - askedMs));
  }

  tick(nowMs: number): void {
    for (const node of this.#waiting) {
      // A request whose node has left gets no answer.
      if (nowMs - node.askedMs >= WAIT_MS_MAX) this.#waiting.delete(node);
      else if (this.#view.isOutOfReach(node.chainId)) this.#pass(node, 'sick', nowMs);
    }
    if (!this.#view.isSidelined(this.#self)) return;
    for (const node of this.#nodes.values())
      if (isDue(node, 'sick', nowMs) && this.#view.isSidelined(this.#self, node.chainId))
        this.#pass(node, 'sick', nowMs);
  }

  #pass(node: Node, cause: Cause, nowMs: number): void {
    if (!isDue(node, cause, nowMs)) return;
    node.tries.set(cause, { count: (node.tries.get(cause)?.count ?? 0) + 1, atMs: nowMs });
    node.prompt = [];
    this.#emit({ kind: 'disconnect-nodes', reason: REASONS[cause], only: { chainId: node.chainId, node: node.name } });
  }
}

/** Whether the node has come back since the last try, and the pause after that try is over. */
function isDue({ tries, askedMs }: Node, cause: Cause, nowMs: number): boolean {
  const last = tries.get(cause);
  return last === undefined || (askedMs > last.atMs && nowMs - last.atMs >= (AGAIN_MS[last.count - 1] ?? AGAIN_MS_MAX));
}
