/**
 * Decides when a sick cosigner disconnects a node, so that a healthy one takes it (ADR 12).
 *
 * Perhaps no other cosigner reaches that node. It then comes back, and was without a signer for
 * nothing. So each further try waits much longer.
 */

import type { ClusterView } from '../cluster/cluster-view.js';
import type { Effect } from '../types.js';

const AGAIN_MS: readonly number[] = [2000, 15_000, 120_000];
const AGAIN_MS_MAX = 600_000;
/** A node that has not asked for this long has another cosigner. */
const TAKEN_MS = 30_000;

interface Node {
  readonly chainId: string;
  readonly name: string;
  askedMs: number;
  passedMs: number;
  tries: number;
}

export class NodePassing {
  readonly #self: string;
  readonly #view: Pick<ClusterView, 'isSidelined'>;
  readonly #emit: (effect: Effect) => void;
  /** The configuration names them, which bounds their number. */
  readonly #nodes = new Map<string, Node>();

  constructor(self: string, view: Pick<ClusterView, 'isSidelined'>, emit: (effect: Effect) => void) {
    this.#self = self;
    this.#view = view;
    this.#emit = emit;
  }

  /** A node of this cosigner has asked. */
  asked(chainId: string, name: string, nowMs: number): void {
    const key = `${chainId} ${name}`;
    const node = this.#nodes.get(key);
    if (node !== undefined && nowMs - node.askedMs < TAKEN_MS) node.askedMs = nowMs;
    else this.#nodes.set(key, { chainId, name, askedMs: nowMs, passedMs: Number.NEGATIVE_INFINITY, tries: 0 });
  }

  tick(nowMs: number): void {
    if (!this.#view.isSidelined(this.#self)) return;
    for (const node of this.#nodes.values()) {
      const { chainId, name, askedMs, passedMs, tries } = node;
      const isDue = askedMs > passedMs && nowMs - passedMs >= (AGAIN_MS[tries - 1] ?? AGAIN_MS_MAX);
      if (!isDue || !this.#view.isSidelined(this.#self, chainId)) continue;
      node.passedMs = nowMs;
      node.tries++;
      this.#emit({
        kind: 'disconnect-nodes',
        reason: 'other cosigners answer much faster',
        only: { chainId, node: name },
      });
    }
  }
}
