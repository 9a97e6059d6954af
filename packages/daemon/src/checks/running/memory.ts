/** What the checks remember from one status to the next. It reads no clock, and a restart empties it. */

import type { ChainJson } from '../../status/status-schema.js';

export interface ChainMemory {
  /** The endpoint that told of an upgrade goes down for it, and has forgotten it afterwards. */
  upgrade?: { readonly name: string; readonly height: string } | undefined;
  /** Missed blocks up to this height belong to a move, a pause, or an outage that had its own message. */
  outageHeight?: bigint;
  /** The last known reason for which jail is near. */
  jailReason?: string | undefined;
  /** By node: when it asked this cosigner last. */
  readonly askedMs: Map<string, number>;
  /** By node: when any cosigner was first seen to serve it. */
  readonly servedMs: Map<string, number>;
}

export class Memory {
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

  /** A node asks one cosigner at a time, so only all of them together know that it is silent. */
  withAskedAges(chain: ChainJson, nowMs: number): ChainJson {
    const { askedMs } = this.#of(chain.chainId);
    const nodes = chain.nodes.map((node) => {
      const atMs = askedMs.get(node.address);
      return { ...node, askedAgeMs: atMs === undefined ? null : Math.max(0, nowMs - atMs) };
    });
    return { ...chain, nodes };
  }

  see({
    chainId,
    validator,
    onChain,
    pause,
  }: Pick<ChainJson, 'chainId' | 'validator' | 'onChain' | 'pause'>): ChainMemory {
    const memory = this.#of(chainId);
    const isCancelled = validator !== undefined && BigInt(validator.height) < BigInt(memory.upgrade?.height ?? 0);
    memory.upgrade = validator?.upgrade ?? (isCancelled ? undefined : memory.upgrade);
    if (!onChain?.height) return memory;
    const height = BigInt(onChain.height);
    // A chain that has gone back must not stay below the outage for ever.
    if (pause || height < (memory.outageHeight ?? 0n)) memory.outageHeight = height;
    return memory;
  }

  #of(chainId: string): ChainMemory {
    return this.#chains.getOrInsertComputed(chainId, () => ({ askedMs: new Map(), servedMs: new Map() }));
  }
}
