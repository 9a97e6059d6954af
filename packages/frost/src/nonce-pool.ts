/**
 * A signer's own unused nonce pairs, each reserved for one use.
 *
 * When its commitment is published, a pair is reserved for one signer set, coordinator and
 * connection. It can be taken only for these, and only once. Taking removes it at once, before
 * anything is computed. Pairs are never written to disk, so none of them outlives a restart. When a
 * connection is lost, the pairs reserved for it are destroyed. So a cloned machine cannot use a
 * pair a second time, unless the same members meet again over the same connection.
 *
 * See `core/src/signing/README.md`, 'Nonces'.
 */

/** What a pair is reserved for. `connectionId` is new for every connection. */
export interface Reservation {
  /** Identifiers of the signer set, ascending. */
  readonly signerSet: readonly number[];
  readonly coordinator: string;
  readonly connectionId: string;
}

interface Destroyable {
  destroy(): void;
}

interface Shelf<Pair> {
  readonly signerSet: readonly number[];
  readonly connectionId: string;
  readonly coordinator: string;
  readonly pairs: Map<bigint, { readonly pair: Pair; readonly madeMs: number }>;
  next: bigint;
}

/** Most pairs kept for one reservation. New pairs replace the oldest. */
export const PAIRS_PER_RESERVATION_MAX = 512;
/**
 * Most reservations kept. At the limit no new ones are made, so a peer that always asks for new
 * signer sets gets nothing.
 */
export const RESERVATIONS_MAX = 4096;

export class NoncePool<Pair extends Destroyable> {
  readonly #shelves = new Map<string, Shelf<Pair>>();

  /**
   * Makes pairs for a reservation and numbers them.
   *
   * @param make - draws one fresh pair
   * @returns the new pairs with their numbers, ascending; fewer than `count` if a limit is reached
   */
  issue(reservation: Reservation, count: number, nowMs: number, make: () => Pair): { number: bigint; pair: Pair }[] {
    const key = shelfKey(reservation);
    let shelf = this.#shelves.get(key);
    if (shelf !== undefined && shelf.connectionId !== reservation.connectionId) {
      empty(shelf);
      shelf = undefined;
    }
    if (shelf === undefined) {
      if (this.#shelves.size >= RESERVATIONS_MAX) return [];
      const { signerSet, connectionId, coordinator } = reservation;
      shelf = { signerSet, connectionId, coordinator, pairs: new Map(), next: 1n };
      this.#shelves.set(key, shelf);
    }
    const issued: { number: bigint; pair: Pair }[] = [];
    // Destroys the oldest pairs to make room. A coordinator that asks again has lost or dropped
    // them.
    while (shelf.pairs.size > PAIRS_PER_RESERVATION_MAX - count) {
      const oldest = shelf.pairs.entries().next().value;
      if (oldest === undefined) break;
      oldest[1].pair.destroy();
      shelf.pairs.delete(oldest[0]);
    }
    for (let i = 0; i < Math.min(count, PAIRS_PER_RESERVATION_MAX); i++) {
      const number = shelf.next++;
      const pair = make();
      shelf.pairs.set(number, { pair, madeMs: nowMs });
      issued.push({ number, pair });
    }
    return issued;
  }

  /**
   * Takes a pair out for good.
   *
   * @returns undefined if it is not there, was taken, or is reserved for something else
   */
  take(reservation: Reservation, number: bigint): Pair | undefined {
    const shelf = this.#shelves.get(shelfKey(reservation));
    if (shelf === undefined || shelf.connectionId !== reservation.connectionId) return undefined;
    const found = shelf.pairs.get(number);
    shelf.pairs.delete(number);
    return found?.pair;
  }

  /** Destroys everything reserved for a coordinator whose connection is gone. */
  voidCoordinator(coordinator: string): void {
    this.#void((shelf) => shelf.coordinator === coordinator);
  }

  /**
   * Destroys pairs made before `beforeMs`. So an old pool in a paused or cloned machine is worth
   * nothing.
   */
  expire(beforeMs: number): void {
    for (const shelf of this.#shelves.values()) {
      for (const [number, { pair, madeMs }] of shelf.pairs) {
        if (madeMs >= beforeMs) break;
        pair.destroy();
        shelf.pairs.delete(number);
      }
    }
  }

  #void(isVoid: (shelf: Shelf<Pair>) => boolean): void {
    for (const [key, shelf] of this.#shelves) {
      if (!isVoid(shelf)) continue;
      empty(shelf);
      this.#shelves.delete(key);
    }
  }

  /** Unused pairs in all reservations. */
  size(): number {
    let size = 0;
    for (const { pairs } of this.#shelves.values()) size += pairs.size;
    return size;
  }
}

function shelfKey({ signerSet, coordinator }: Reservation): string {
  // The signer set has no spaces, so two different reservations never have the same key.
  return `${signerSet.join()} ${coordinator}`;
}

function empty<Pair extends Destroyable>(shelf: Shelf<Pair>): void {
  for (const { pair } of shelf.pairs.values()) pair.destroy();
  shelf.pairs.clear();
}
