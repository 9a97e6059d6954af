/**
 * The three signs of a node that races ahead of its chain, below the ceiling:
 *
 * - The height is far above twice the chain's usual pace. So it is after an upgrade to faster
 *   blocks.
 * - Most of the validator's nodes are live, and more than a height lower. So they are when they
 *   lag.
 * - All live RPC endpoints are more than a height lower. So they are when they lag or lie.
 *
 * Each sign has an honest cause. So a leader holds a request back only if it shows two, and no live
 * endpoint confirms its height. One sign alone raises an alarm, if it lasts.
 */

import { pinnedIdOf, shellWord } from '@quorumsign/base';
import type { HeightReadings, LiveHeights } from '../readings/height-readings.js';
import type { ChainHeight, ChainHeights } from '../signer/chain-heights.js';
import type { HeightAlarm } from '../status-types.js';

/** Where a request comes from. */
export interface AskedBy {
  /** The cosigner that the node asked. */
  readonly cosigner: string;
  /** Names the node. It keeps its name when it moves to another cosigner. */
  readonly node: string;
}

interface Node extends AskedBy {
  readonly height: bigint;
  readonly round: number;
  /** When the node came to this height. */
  readonly sinceMs: number;
  readonly liveUntilMs: number;
  /** It has raced ahead of the endpoints. */
  distrustedUntilMs: number;
}

/** Nodes kept for a chain: many times the sentries of one validator. */
const NODES_MAX = 64;
/** A node is live until it has made no progress for three times as long as its last height took. */
const LIVE_HEIGHTS = 3;
const LIVE_MS_MIN = 3000;
const LIVE_MS_MAX = 120_000;
const ALARM_AFTER_MS = 60_000;
/** For this long after it has raced, a node gets only what other nodes have had signed. */
const DISTRUST_MS = 60_000;

export class HeightSigns {
  readonly #heights: ChainHeights;
  readonly #hasMargin: boolean;
  readonly #heightReadings: Pick<HeightReadings, 'of'> | undefined;
  readonly #nodes = new Map<string, Map<string, Node>>();
  /** By chain: the sign that every look has found since a time. */
  readonly #found = new Map<string, { readonly alarm: HeightAlarm; readonly sinceMs: number }>();

  /** @param toleratesLiars - whether a cosigner may lie, and so invent nodes */
  constructor(heights: ChainHeights, hasMargin: boolean, heightReadings?: Pick<HeightReadings, 'of'>) {
    this.#heightReadings = heightReadings;
    this.#heights = heights;
    this.#hasMargin = hasMargin;
  }

  /** Records what a node asks for. @returns whether the height or round is new for this node */
  asked({ chainId, height, round }: ChainHeight & { readonly round: number }, { cosigner, node }: AskedBy): boolean {
    const nodes = this.#nodes.get(chainId) ?? new Map<string, Node>();
    this.#nodes.set(chainId, nodes);
    const key = `${cosigner}/${node}`;
    const before = nodes.get(key);
    if (before?.height === height && before.round === round) return false;
    const nowMs = this.#heights.nowMs();
    const sinceMs = before?.height === height ? before.sinceMs : nowMs;
    // A relay asks its spare cosigners only now and then. That says nothing of the node's pace.
    const isSpare = pinnedIdOf(node) !== undefined && height > (before?.height ?? -1n) + 1n;
    const liveMs = isSpare ? 0 : LIVE_HEIGHTS * (nowMs - (before?.sinceMs ?? Number.NEGATIVE_INFINITY));
    const liveUntilMs = Math.max(
      nowMs + Math.min(LIVE_MS_MAX, Math.max(LIVE_MS_MIN, liveMs)),
      before?.height === height ? before.liveUntilMs : 0,
    );
    // The first node of the map is the one that was heard of longest ago.
    nodes.delete(key);
    nodes.set(key, {
      cosigner,
      node,
      height,
      round,
      sinceMs,
      liveUntilMs,
      distrustedUntilMs: before?.distrustedUntilMs ?? 0,
    });
    const oldest = nodes.size > NODES_MAX ? nodes.keys().next().value : undefined;
    if (oldest !== undefined) nodes.delete(oldest);
    return true;
  }

  /** Whether a request shows two signs. It then waits until the others have come closer. */
  isRacing(message: ChainHeight, by: AskedBy): boolean {
    const live = this.#heightReadings?.of(message.chainId);
    return live === undefined ? this.#outrunsPaceAndNodes(message, by) : this.#outrunsEndpoints(message, by, live);
  }

  /** Tells the operator why a racing request was not signed. */
  racingProblem({ chainId, height }: ChainHeight): string {
    const live = this.#heightReadings?.of(chainId);
    if (live === undefined)
      return (
        `height ${height} is far ahead of the usual pace of ${chainId}, and most nodes are below it. ` +
        `If the chain is really there, run quorumsign state allow-jump ${shellWord(chainId)} --to ${height} on every cosigner`
      );
    return (
      `height ${height} was asked for by a node that has raced ahead of ${chainId}: its RPC endpoints are at ${live.highest}. ` +
      'Stop that node. If it is right, fix the endpoints, or add its own RPC address to chains[].rpc'
    );
  }

  #outrunsEndpoints(message: ChainHeight, by: AskedBy, { highest, reach }: LiveHeights): boolean {
    const { chainId, height } = message;
    const nowMs = this.#heights.nowMs();
    const live = this.#live(chainId);
    const asker = this.#nodes.get(chainId)?.get(`${by.cosigner}/${by.node}`);
    const isAhead = height > reach && height > this.#heights.marked(chainId);
    if (
      isAhead &&
      (this.#heights.byPace(message) === 'ahead' || this.#areMostBelow([...live, { height, ...by }], height - 1n))
    ) {
      if (asker !== undefined) asker.distrustedUntilMs = nowMs + DISTRUST_MS;
      return true;
    }
    // Its request would otherwise be signed as soon as the chain is near, before the honest ones.
    if (asker === undefined || !this.#isDistrusted(chainId, asker)) return false;
    return live.some(
      (node) => identityOf(node) !== identityOf(by) && node.height >= highest && !this.#isDistrusted(chainId, node),
    );
  }

  /** A relay cannot escape by asking another cosigner. But a Byzantine cosigner must not speak for it. */
  #isDistrusted(chainId: string, node: Node): boolean {
    const nowMs = this.#heights.nowMs();
    const id = this.#hasMargin ? undefined : pinnedIdOf(node.node);
    if (id === undefined) return nowMs < node.distrustedUntilMs;
    return [...(this.#nodes.get(chainId)?.values() ?? [])].some(
      (each) => nowMs < each.distrustedUntilMs && identityOf(each) === id,
    );
  }

  #outrunsPaceAndNodes(message: ChainHeight, by: AskedBy): boolean {
    const { chainId, height } = message;
    const marked = this.#heights.marked(chainId);
    if (height <= marked) return false;
    const byPace = this.#heights.byPace(message);
    if (byPace === 'within') return false;
    const nodes = [...this.#live(chainId), { height, ...by }];
    if (byPace === 'ahead') return this.#areMostBelow(nodes, height - 1n);
    // Before the first signature there is no pace. The request waits only for nodes that can be
    // signed for, and whose signature will show where the chain is.
    const signable = nodes.filter((node) => node.height > marked);
    return this.#areMostBelow(signable, height - this.#heights.jump(chainId));
  }

  /**
   * Looks for signs. Call it every few seconds.
   *
   * @param signed - the highest height that the cluster has signed
   */
  look(signed: ChainHeight): void {
    const { chainId, height } = signed;
    const nodes = this.#live(chainId);
    const sign = this.#sign(signed, nodes);
    const sinceMs = this.#found.get(chainId)?.sinceMs ?? this.#heights.nowMs();
    const heights = new Map(nodes.map((each) => [each.node, each.height]));
    if (sign === undefined) this.#found.delete(chainId);
    else this.#found.set(chainId, { sinceMs, alarm: { sign, height, nodes: heights } });
  }

  /** The sign that has lasted, if any. */
  alarm(chainId: string): HeightAlarm | undefined {
    const found = this.#found.get(chainId);
    return found !== undefined && this.#heights.nowMs() - found.sinceMs >= ALARM_AFTER_MS ? found.alarm : undefined;
  }

  #sign(signed: ChainHeight, nodes: readonly Node[]): HeightAlarm['sign'] | undefined {
    if (nodes.some(({ height }) => !this.#heights.canBeAt({ ...signed, height }))) return 'ceiling';
    const reach = this.#heightReadings?.of(signed.chainId)?.reach;
    if (reach === undefined && this.#heights.byPace(signed) === 'ahead') return 'pace';
    if (reach !== undefined && [signed, ...nodes].some(({ height }) => height > reach)) return 'endpoints';
    return this.#areMostBelow(nodes, signed.height - 1n) ? 'nodes' : undefined;
  }

  #live(chainId: string): Node[] {
    const nowMs = this.#heights.nowMs();
    return [...(this.#nodes.get(chainId)?.values() ?? [])].filter(({ liveUntilMs }) => nowMs <= liveUntilMs);
  }

  /** Invented nodes could outvote the real ones. So where a liar is possible, cosigners vote too. */
  #areMostBelow(nodes: readonly (AskedBy & { readonly height: bigint })[], height: bigint): boolean {
    const by = (voter: (node: AskedBy) => string): boolean => {
      const all = new Set(nodes.map(voter));
      const there = new Set(nodes.filter((node) => node.height >= height).map(voter));
      return 2 * there.size < all.size;
    };
    return by(identityOf) || (this.#hasMargin && by(({ cosigner }) => cosigner));
  }
}

/** A relay is one node, also if the cosigners reach it at different addresses. */
function identityOf({ node }: AskedBy): string {
  return pinnedIdOf(node) ?? node;
}
