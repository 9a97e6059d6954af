/**
 * Limits the connections of a port. Each connection takes one place. When all places are taken, one
 * connection has to go.
 *
 * It must not be the new one. Otherwise silent connections of a stranger could keep a probe, a node
 * or a cosigner out until they time out, again and again.
 *
 * Instead, a connection goes that has not proved yet who it is. It is the oldest of the address
 * that has the most such connections. An honest client is safe there: it has one or two
 * connections, needs its place for milliseconds, and came last.
 *
 * A connection that has proved who it is stays. If all others have done so, the new one goes.
 *
 * One address can prove only a part of the places. Otherwise an admitted client, such as a lying
 * cosigner, could take them all.
 */

/** The part of a socket (`net.Socket`) that is needed here. */
export interface Guest {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  destroy(): unknown;
  once(event: 'close', listener: () => void): unknown;
}

/**
 * One address can prove at most the number of places divided by this. Several cosigners or nodes
 * may share an address.
 */
const PROVED_DIVISOR = 4;

interface Place {
  /** The remote address. It stays known after the connection has closed. */
  readonly from: string;
  readonly key: string;
  proved: boolean;
}

/** The remote end of a socket as `address:port`. A gRPC call names its peer in the same way. */
export function peerKey({ remoteAddress, remotePort }: Pick<Guest, 'remoteAddress' | 'remotePort'>): string {
  return `${remoteAddress}:${remotePort}`;
}

export class ConnectionPlaces {
  readonly #max: number;
  readonly #sentAway: (from: string) => void;
  /** In the order of arrival. */
  readonly #places = new Map<Guest, Place>();

  /** @param sentAway - called with the address of each connection that had to go */
  constructor(max: number, sentAway: (from: string) => void = () => {}) {
    this.#max = max;
    this.#sentAway = sentAway;
  }

  /** Gives a new connection a place. The place is free again when the connection closes. */
  take(guest: Guest): void {
    this.#places.set(guest, { from: guest.remoteAddress ?? '', key: peerKey(guest), proved: false });
    guest.once('close', () => this.#places.delete(guest));
    if (this.#places.size <= this.#max) return;
    const [leaving, { from }] = this.#whoLeaves();
    this.#places.delete(leaving);
    leaving.destroy();
    this.#sentAway(from);
  }

  /**
   * This connection has proved who it is. That has no effect if its address has already proved its
   * part of the places.
   *
   * @param key - see {@link peerKey}
   */
  prove(key: string): void {
    const places = [...this.#places.values()];
    const place = places.find((each) => each.key === key);
    if (place === undefined || place.proved) return;
    const proved = places.filter((each) => each.proved && each.from === place.from).length;
    place.proved = proved < this.#max / PROVED_DIVISOR;
  }

  /** Ends every connection. */
  clear(): void {
    for (const guest of [...this.#places.keys()]) guest.destroy();
  }

  #whoLeaves(): readonly [Guest, Place] {
    const strangers = [...this.#places].filter(([, { proved }]) => !proved);
    const counts = new Map<string, number>();
    for (const [, { from }] of strangers) counts.set(from, (counts.get(from) ?? 0) + 1);
    const most = Math.max(...counts.values());
    const leaving = strangers.find(([, { from }]) => counts.get(from) === most);
    if (leaving === undefined) throw new Error('impossible: the newcomer has proved nothing yet');
    return leaving;
  }
}
