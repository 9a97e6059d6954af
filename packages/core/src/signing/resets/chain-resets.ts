/**
 * The resets of a chain (docs/safety.md#resets-and-recoveries). A chain that begins again under the same id gets the next reset number.
 * It is 0 until the first `state reset`.
 *
 * A store has a mark for each reset number, and signs under one of them. A reset only chooses that one. So
 * under one reset number marks never fall, and the safety argument holds for each reset number by itself.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import type { CurrentLives } from '../../gen/cosigner/cosigner.js';
import type { CoreStore } from '../types.js';

/** A store keeps the marks of reset numbers up to this far from its own. So a closing stays small. */
export const RESETS_APART_MAX = 4;
/** Reset numbers are sent as 32 bits. */
export const RESET_NUMBER_MAX = 0xffff_ffff;

export interface ChainResets {
  /** The reset number under which this store signs. Its mark is among the ordinary marks. */
  readonly resetNumber: number;
  /** The marks of the other reset numbers. */
  readonly others: ReadonlyMap<number, MarkRecord>;
  /** When an operator last reset the chain here, ms since 1970; 0: never. */
  readonly resetMs: number;
  /** Height of the floor with which that reset began a reset number that had no mark; 0: none. */
  readonly floor: bigint;
  /** How many batches `state reset` has written for this chain. */
  readonly batches: number;
}

/** By chain. One that is missing was never reset, as far as the store knows. */
export type ResetsByChain = ReadonlyMap<string, ChainResets>;

export const NEVER_RESET: ChainResets = { resetNumber: 0, others: new Map(), resetMs: 0, floor: 0n, batches: 0 };

interface WithResets {
  readonly resets?: ResetsByChain | undefined;
}

/** The reset number under which a store signs a chain. */
export function resetNumberOf({ resets }: WithResets, chainId: string): number {
  return resets?.get(chainId)?.resetNumber ?? 0;
}

/** All marks of a chain in a store, by reset number. */
export function marksByResetNumber(
  store: WithResets & { readonly marks: readonly MarkRecord[] },
  chainId: string,
): Map<number, MarkRecord> {
  const { resetNumber, others } = store.resets?.get(chainId) ?? NEVER_RESET;
  const mark = store.marks.find((each) => each.chainId === chainId);
  return new Map(mark === undefined ? others : [...others, [resetNumber, mark]]);
}

export function isNear(resetNumber: number, other: number): boolean {
  return Math.abs(resetNumber - other) <= RESETS_APART_MAX;
}

/**
 * Of the marks of all reset numbers, those that a store under `resetNumber` keeps beside its own. The oldest one stands for
 * the numbers before it too, because an old file's floor is known by these marks.
 */
export function othersOf(marks: ReadonlyMap<number, MarkRecord>, resetNumber: number): Map<number, MarkRecord> {
  const others = new Map([...marks].filter(([other]) => other !== resetNumber && isNear(resetNumber, other)));
  const oldest = resetNumber - RESETS_APART_MAX;
  for (const [other, mark] of marks)
    if (other < oldest && mark.height > (others.get(oldest)?.height ?? 0n)) others.set(oldest, mark);
  return others;
}

/** A reset number as it is sent. The first one is left out, so a chain without a reset costs no byte. */
export function sentResetNumber(resetNumber: number): number | undefined {
  return resetNumber === 0 ? undefined : resetNumber;
}

/**
 * The store as the fence counts it. The batches of `state reset` do not count: with them, a store
 * that was put back by a vote could pass what the peers remember.
 */
export function withoutResets(store: CoreStore, restored: WithResets): CoreStore {
  const written = resetBatches(restored);
  if (written === 0n) return store;
  return { id: store.id, recovered: store.recovered - written, batches: () => store.batches() - written };
}

/** How many batches of a store `state reset` has written. */
export function resetBatches({ resets }: WithResets): bigint {
  return BigInt([...(resets?.values() ?? [])].reduce((sum, { batches }) => sum + batches, 0));
}

/** They stay the same while a core runs, whatever a peer says. */
export interface OwnResets {
  readonly all: ResetsByChain | undefined;
  /** What goes with each position of this store; undefined if no chain was reset. */
  readonly sent: CurrentLives | undefined;
  own(chainId: string): number;
}

export function ownResets(all: ResetsByChain | undefined): OwnResets {
  // A pause of the stopped cosigner counts its batch there too, and is no reset.
  const reset = [...(all ?? [])].filter(([, { resetNumber, resetMs }]) => resetNumber > 0 || resetMs > 0);
  const chains = reset.map(([chainId, { resetNumber, batches }]) => ({ chainId, life: resetNumber, resets: batches }));
  return {
    all,
    sent: chains.length === 0 ? undefined : { chains },
    own: (chainId) => resetNumberOf({ resets: all }, chainId),
  };
}
