/**
 * Tracks the heights that the validator's nodes ask for. So one faulty node cannot move the marks
 * far above the heights that the other nodes ask for.
 *
 * Nodes of one chain are within one height of each other. So a leader holds a request back while
 * most of the other nodes are further behind. The node that sent it is then suspect for an hour.
 * During that hour its requests wait until a node that is not suspect has reached the same height.
 *
 * A lying cosigner may invent nodes. So the nodes of each other cosigner count as one node, when a
 * request is compared with them. The nodes of the cosigner that passed the request on cannot
 * outvote them.
 */

/** Where a request comes from. */
export interface AskedBy {
  /** The cosigner that the node asked. */
  readonly cosigner: string;
  /** Names the node, among those of that cosigner. */
  readonly node: string;
}

interface Node extends AskedBy {
  height: bigint;
  round: number;
  /**
   * When the node first asked for this height and round. While new rounds come, the chain is still
   * there.
   */
  sinceMs: number;
  suspectUntilMs: number;
}

/** Nodes kept for a chain: many times the sentries of one validator. */
export const NODES_MAX = 64;
const SUSPECT_MS = 3_600_000;
/** A node that has reached no new height or round for this long no longer counts. */
const SILENT_MS = 120_000;
const HOUR_MS = 3_600_000;

export class AskedHeights {
  readonly #chains = new Map<string, Map<string, Node>>();
  readonly #liars: number;

  /**
   * @param liars - number of cosigners that may lie; alone they never outvote the nodes of another
   *   one
   */
  constructor(liars: number) {
    this.#liars = liars;
  }

  /** Records what a node asks for. @returns whether the height or round is new for this node */
  asked({ chainId, height, round }: ChainHeight & { readonly round: number }, by: AskedBy, nowMs: number): boolean {
    const nodes = this.#chains.get(chainId) ?? new Map<string, Node>();
    this.#chains.set(chainId, nodes);
    const key = this.#keyOf(by);
    const before = nodes.get(key);
    const isNew = before?.height !== height || before.round !== round;
    // Keep the nodes in the order of their last requests. The first one is the one to forget.
    nodes.delete(key);
    nodes.set(key, {
      cosigner: by.cosigner,
      node: by.node,
      height,
      round,
      sinceMs: isNew ? nowMs : before.sinceMs,
      suspectUntilMs: before?.suspectUntilMs ?? 0,
    });
    for (const oldest of nodes.keys()) {
      if (nodes.size <= NODES_MAX) break;
      nodes.delete(oldest);
    }
    return isNew;
  }

  /** Whether a new height has to wait until other nodes have come closer to it. */
  isAhead({ chainId, height }: ChainHeight, by: AskedBy, { nowMs, pace }: Time): boolean {
    const nodes = [...(this.#chains.get(chainId)?.values() ?? [])];
    const own = this.#chains.get(chainId)?.get(this.#keyOf(by));
    const others = othersOf(
      by,
      nodes.filter((each) => each !== own && nowMs - each.sinceMs <= SILENT_MS),
    );
    const chainOf = (node: Node) => chainBy(node, { nowMs, pace });
    const behindOf = (nodes: readonly Node[]) => nodes.filter((node) => chainOf(node) + 1n < height).length;
    const isMostBehind = (nodes: readonly Node[]) => behindOf(nodes) > nodes.length - behindOf(nodes) + 1;
    if (isMostBehind(others)) {
      if (own !== undefined) own.suspectUntilMs = nowMs + SUSPECT_MS;
      return true;
    }
    // Only the nodes of other cosigners are behind, and they may lag. So this node does not become
    // suspect. Otherwise all nodes of this cosigner could become suspect, and none could speak for
    // the others later.
    const elsewhere = others.filter(({ cosigner }) => cosigner !== by.cosigner);
    if (isMostBehind(elsewhere) && behindOf(elsewhere) > this.#liars) return true;
    if (own === undefined || nowMs >= own.suspectUntilMs || others.length < 2) return false;
    return others.every((other) => chainOf(other) < height || nowMs < other.suspectUntilMs);
  }

  /**
   * A node that moves to another cosigner keeps its name, and must not count twice. But where a
   * cosigner may lie, a name proves nothing: the liar could speak for the nodes of the others.
   */
  #keyOf({ cosigner, node }: AskedBy): string {
    return this.#liars === 0 ? node : `${cosigner}/${node}`;
  }
}

interface Time {
  readonly nowMs: number;
  /**
   * Heights that the chain makes in an hour. So a node that stands still does not hold the others
   * up.
   */
  readonly pace: number;
}

/** Estimates where the chain is now, from the last request of a node. */
function chainBy({ height, sinceMs }: Node, { nowMs, pace }: Time): bigint {
  return height + BigInt(Math.floor(((nowMs - sinceMs) * pace) / HOUR_MS));
}

interface ChainHeight {
  readonly chainId: string;
  readonly height: bigint;
}

/**
 * The nodes to compare a request with: each node of the same cosigner, and the highest node of each
 * other cosigner. A node that moves from one cosigner to the next leaves old heights behind. Those
 * count as one node.
 */
function othersOf(by: AskedBy, nodes: readonly Node[]): Node[] {
  const furthest = new Map<string, Node>();
  for (const node of nodes) {
    const isHere = node.cosigner === by.cosigner;
    const key = isHere || node.node === by.node ? `/${node.node}` : node.cosigner;
    const before = furthest.get(key);
    if (before === undefined || node.height > before.height) furthest.set(key, node);
  }
  return [...furthest.values()];
}
