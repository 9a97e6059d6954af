/**
 * Decides when a cosigner that serves all nodes of a chain disconnects one of them, so that another
 * cosigner takes it.
 *
 * When a node's signer dies, the node has no signer for 0.2 to 0.5 s. It needs two or three tries,
 * with pauses of its own, and a handshake. If one cosigner serves every node of the validator, its
 * death stops them all at once. On a chain with a short `timeout_commit`, that costs a vote. If two
 * cosigners serve them, the vote goes out over the other node.
 *
 * A node takes the cosigner that dialled first. So it is chance whether one cosigner serves them
 * all.
 */

/**
 * A node must have used its connection for this long. While a node starts, it drops connections and
 * takes others.
 */
const SETTLED_MS = 5_000;
/**
 * If another cosigner has kept the node for this long, it signs for the node. A cosigner that hangs
 * or has no leader loses the node within seconds.
 */
const TAKEN_MS = 10_000;
/**
 * Time until the next try, if no other cosigner kept the node and none has connected since. The
 * node was then without a signer for a moment, in vain. That must not happen often.
 */
const AGAIN_MS = 600_000;

export interface SpreadNode {
  /**
   * Time since the node's first request on this connection. Undefined before that, and without a
   * connection.
   */
  readonly inUseForMs: number | undefined;
  /** Number of running requests. */
  readonly pending: number;
}

export class NodeSpread {
  /**
   * By chain id: when a node was last disconnected. Deleted once another cosigner has kept the
   * node, or could keep it now.
   */
  readonly #lastGivenMs = new Map<string, number>();
  #peers: readonly string[] = [];

  /**
   * Call it about once a second.
   *
   * @param nodes the nodes of the chain that this cosigner dials
   * @param peers the other cosigners that are connected, and could take one
   * @returns the node to disconnect now
   */
  toGiveUp<Node extends SpreadNode>(
    chainId: string,
    nodes: readonly Node[],
    { nowMs, peers }: { readonly nowMs: number; readonly peers: readonly string[] },
  ): Node | undefined {
    // A peer has connected. It may have taken the node and then restarted, so allow a new try.
    if (peers.some((peer) => !this.#peers.includes(peer))) this.#lastGivenMs.clear();
    this.#peers = peers;
    const sinceMs = nowMs - (this.#lastGivenMs.get(chainId) ?? Number.NEGATIVE_INFINITY);
    if (nodes.some(({ inUseForMs }) => inUseForMs === undefined)) {
      if (sinceMs >= TAKEN_MS) this.#lastGivenMs.delete(chainId);
      return undefined;
    }
    const haveSettled = nodes.every(({ inUseForMs = 0 }) => inUseForMs >= SETTLED_MS);
    if (peers.length === 0 || nodes.length < 2 || !haveSettled || sinceMs < AGAIN_MS) return undefined;
    const idle = nodes.findLast(({ pending }) => pending === 0);
    if (idle !== undefined) this.#lastGivenMs.set(chainId, nowMs);
    return idle;
  }
}
