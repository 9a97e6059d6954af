/**
 * What the checks remember from one status to the next. It reads no clock. A restart empties it, so the status carries
 * what the other cosigners must know, and what they must hand back.
 */

import { highest } from '../../status/on-chain.js';
import type { ChainJson, Seen, StatusJson } from '../../status/status-schema.js';

export interface ChainMemory {
  /** The endpoint that told of an upgrade goes down for it, and has forgotten it afterwards. */
  upgrade?: { readonly name: string; readonly height: string } | undefined;
  /** Missed blocks up to this height belong to a move, a pause, or an outage that had its own message. */
  outageHeight?: bigint;
  /** The last known reason for which jail is near. */
  jailReason?: string | undefined;
  /** By node: when it asked this cosigner last. */
  readonly askedMs: Map<string, number>;
  /** By node: when any cosigner served it last, and since when it has asked none. */
  readonly nodes: Map<string, { servedMs: number; quietSinceMs: number }>;
}

export class Memory {
  /** From when to when the cluster had no spare cosigner. */
  noSpare: { readonly sinceMs: number; readonly lastMs: number } | undefined;
  readonly #chains = new Map<string, ChainMemory>();
  #sinceMs = new Map<string, number>();
  #beforeMs = new Map<string, number>();
  #nowMs = 0;

  /** Begins a run of the checks. */
  begin(nowMs: number, chainIds: ReadonlySet<string>): void {
    this.#nowMs = nowMs;
    this.#beforeMs = this.#sinceMs;
    this.#sinceMs = new Map();
    for (const chainId of this.#chains.keys()) if (!chainIds.has(chainId)) this.#chains.delete(chainId);
  }

  /** Notes that a condition holds. @returns for how long every run has noted it */
  note(condition: string): number {
    const sinceMs = this.#beforeMs.get(condition) ?? this.#nowMs;
    this.#sinceMs.set(condition, sinceMs);
    return this.#nowMs - sinceMs;
  }

  asked(chainId: string, node: string, atMs: number): void {
    this.#of(chainId).askedMs.set(node, atMs);
  }

  /** Writes into the status, because a copy of many chains would hold up the votes. */
  addTo(status: StatusJson, nowMs: number): StatusJson {
    for (const chain of status.chains) {
      const { askedMs, outageHeight } = this.#of(chain.chainId);
      Object.assign(chain, { outageHeight: outageHeight?.toString() });
      for (const node of chain.nodes) {
        const atMs = askedMs.get(node.address);
        Object.assign(node, { askedAgeMs: atMs === undefined ? null : Math.max(0, nowMs - atMs) });
      }
    }
    return Object.assign(status, { noSpareMs: this.noSpare && nowMs - this.noSpare.sinceMs });
  }

  see(
    { chainId, validator, onChain }: Pick<ChainJson, 'chainId' | 'validator' | 'onChain'>,
    areMissesKnown: boolean,
    seen: readonly Seen[],
  ): ChainMemory {
    const memory = this.#of(chainId);
    const isCancelled = validator !== undefined && BigInt(validator.height) < BigInt(memory.upgrade?.height ?? 0);
    memory.upgrade = validator?.upgrade ?? (isCancelled ? undefined : memory.upgrade);
    if (!onChain?.height) return memory;
    const height = BigInt(onChain.height);
    // A chain that has gone back must not stay below the outage for ever.
    if (areMissesKnown || height < (memory.outageHeight ?? 0n)) memory.outageHeight = height;
    // Another cosigner may lie, so its word counts only for the blocks before this process.
    const start = height - BigInt(Object.values(seen[0]?.onChain?.counts ?? {}).reduce((sum, count) => sum + count, 0));
    const told = highest(seen.slice(1).map(({ outageHeight = null }) => ({ height: outageHeight })));
    const before = told < start ? told : start;
    if (before > (memory.outageHeight ?? 0n)) memory.outageHeight = before;
    return memory;
  }

  #of(chainId: string): ChainMemory {
    return this.#chains.getOrInsertComputed(chainId, () => ({ askedMs: new Map(), nodes: new Map() }));
  }
}
