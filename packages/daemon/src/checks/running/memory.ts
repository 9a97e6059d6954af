/** What the checks remember from one status to the next. It reads no clock, and a restart empties it. */

import type { ChainJson } from '../../status/status-schema.js';

/** As in the alert `MissingBlocks`. */
export const PAGED_IN_A_ROW = 5;
/** By then such a run of missed blocks has raised that alert. */
const PAGED_MS = 75_000;

export interface ChainMemory {
  /** The endpoint that told of an upgrade goes down for it, and has forgotten it afterwards. */
  upgrade?: { readonly name: string; readonly height: string } | undefined;
  /** Missed blocks up to this height belong to a move, a pause, or an outage that had its own alert. */
  outageHeight?: bigint;
  /** The last known reason for which jail is near. */
  jailReason?: string | undefined;
  /** By node: when it asked last, and its highest height. */
  readonly asked: Map<string, { readonly height: bigint; readonly atMs: number }>;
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

  asked(chainId: string, node: string, height: bigint, atMs: number): void {
    const { asked } = this.#of(chainId);
    const before = asked.get(node)?.height ?? 0n;
    asked.set(node, { height: height > before ? height : before, atMs });
  }

  see({
    chainId,
    validator,
    onChain,
    silence,
    pause,
  }: Pick<ChainJson, 'chainId' | 'validator' | 'onChain' | 'silence' | 'pause'>): ChainMemory {
    const memory = this.#of(chainId);
    const isCancelled = validator !== undefined && BigInt(validator.height) < BigInt(memory.upgrade?.height ?? 0);
    memory.upgrade = validator?.upgrade ?? (isCancelled ? undefined : memory.upgrade);
    if (!onChain?.height) return memory;
    const height = BigInt(onChain.height);
    const hasPaged = onChain.missedInARow >= PAGED_IN_A_ROW && this.note(`missing ${chainId}`) >= PAGED_MS;
    // A chain that has gone back must not stay below the outage for ever.
    if (silence || pause || hasPaged || height < (memory.outageHeight ?? 0n)) memory.outageHeight = height;
    return memory;
  }

  #of(chainId: string): ChainMemory {
    const memory = this.#chains.get(chainId) ?? { asked: new Map() };
    this.#chains.set(chainId, memory);
    return memory;
  }
}
