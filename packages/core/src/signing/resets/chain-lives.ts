/**
 * The lives of a chain (ADR 25). A chain that begins again under the same id begins its next life.
 * Operators know a life as the "reset number": 0 until the first `state reset`.
 *
 * A store has a mark for each life, and signs in one of them. A reset only chooses that one. So
 * within a life marks never fall, and the safety argument holds for each life by itself.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import type { CoreStore } from '../types.js';

/** A store keeps the marks of lives up to this far from its own. So a closing stays small. */
export const LIVES_APART_MAX = 4;
/** Lives are sent as 32 bits. */
export const LIFE_MAX = 0xffff_ffff;

export interface ChainLives {
  /** The life in which this store signs. Its mark is among the ordinary marks. */
  readonly life: number;
  /** The marks of the other lives. */
  readonly others: ReadonlyMap<number, MarkRecord>;
  /** When an operator last reset the chain here, ms since 1970; 0: never. */
  readonly resetMs: number;
  /** Height of the floor with which that reset began a life that had no mark; 0: none. */
  readonly floor: bigint;
  /** How many batches `state reset` has written for this chain. */
  readonly batches: number;
}

/** By chain. One that is missing was never reset, as far as the store knows. */
export type Lives = ReadonlyMap<string, ChainLives>;

export const FIRST_LIFE: ChainLives = { life: 0, others: new Map(), resetMs: 0, floor: 0n, batches: 0 };

interface WithLives {
  readonly lives?: Lives | undefined;
}

/** The life of a chain in which a store signs. */
export function lifeOf({ lives }: WithLives, chainId: string): number {
  return lives?.get(chainId)?.life ?? 0;
}

/** All marks of a chain in a store, by life. */
export function marksByLife(
  store: WithLives & { readonly marks: readonly MarkRecord[] },
  chainId: string,
): Map<number, MarkRecord> {
  const { life, others } = store.lives?.get(chainId) ?? FIRST_LIFE;
  const mark = store.marks.find((each) => each.chainId === chainId);
  return new Map(mark === undefined ? others : [...others, [life, mark]]);
}

export function isNear(life: number, other: number): boolean {
  return Math.abs(life - other) <= LIVES_APART_MAX;
}

/**
 * Of the marks of all lives, those that a store in `life` keeps beside its own. The oldest one stands for
 * the lives before it too, because an old file's floor is known by these marks.
 */
export function othersOf(marks: ReadonlyMap<number, MarkRecord>, life: number): Map<number, MarkRecord> {
  const others = new Map([...marks].filter(([other]) => other !== life && isNear(life, other)));
  const oldest = life - LIVES_APART_MAX;
  for (const [other, mark] of marks)
    if (other < oldest && mark.height > (others.get(oldest)?.height ?? 0n)) others.set(oldest, mark);
  return others;
}

/** A life as it is sent. The first one is left out, so a chain without a reset costs no byte. */
export function sentLife(life: number): number | undefined {
  return life === 0 ? undefined : life;
}

/**
 * The store as the fence counts it. The batches of `state reset` do not count: with them, a store
 * that was put back by a vote could pass what the peers remember.
 */
export function withoutResets(store: CoreStore, restored: WithLives): CoreStore {
  const written = resetBatches(restored);
  if (written === 0n) return store;
  return { id: store.id, recovered: store.recovered - written, batches: () => store.batches() - written };
}

/** How many batches of a store `state reset` has written. */
export function resetBatches({ lives }: WithLives): bigint {
  return BigInt([...(lives?.values() ?? [])].reduce((sum, { batches }) => sum + batches, 0));
}
