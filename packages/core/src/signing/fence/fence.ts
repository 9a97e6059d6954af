/**
 * Applies the rollback fence (`fence-rule.ts`) to connections. At the start of a connection, each
 * end reports the position of its store, and what it remembers of the other end's store. It does so
 * again when it has heard the other end, which may not have been in this epoch before. Until a
 * peer has done so, this cosigner ignores everything else that it sends. A peer that comes back on
 * an older disk stays ignored.
 *
 * The fence is an additional protection, on top of the safety margin. The remembered store position
 * of a peer goes to disk with the next batch that is written anyway. So after a crash, it may have
 * forgotten the last positions that its peers reported. That of a peer that has gone is written
 * soon, and passed on to the others (`hearsay.ts`).
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import type { Frame, KnownStores, StorePosition } from '../../gen/cosigner/cosigner.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import type { OwnResets } from '../resets/chain-resets.js';
import type { HeardStores } from '../storage/records.js';
import type { Connection, CoreEvent } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import { reportedMark } from '../wire/reported-mark.js';
import { followPosition, judgePosition } from './fence-rule.js';
import { Hearsay, saysMore } from './hearsay.js';
import type { OwnStore } from './own-store.js';

export interface FenceDeps {
  /** This cosigner's name. */
  readonly name: string;
  readonly own: OwnStore;
  readonly outbox: Outbox;
  /** They travel with the positions. So they are known of every peer that is admitted. */
  readonly resets: OwnResets;
  readonly view: Pick<ClusterView, 'heardResets' | 'hasSameResetNumber'>;
  /** This cosigner's own marks. A peer whose store was recovered may have forgotten more. */
  marks(): readonly MarkRecord[];
  /** The fence lets a peer in. */
  admitted(connection: Connection): void;
  /**
   * The remembered position of a peer changed. It goes to disk with the next batch that is written
   * anyway.
   */
  remember(peer: string, position: StorePosition): void;
  /** What is remembered of a peer goes to disk now, if it is not there yet. */
  flush(peer: string): void;
  /** Whether a peer is connected and admitted. */
  isConnected(peer: string): boolean;
  /** A peer has reset a chain since it was last heard. */
  wasReset(peer: string, chainId: string): void;
  event(event: CoreEvent): void;
}

export class Fence {
  readonly #deps: FenceDeps;
  readonly #stores: Map<string, StorePosition>;
  /**
   * Connected peers that are not admitted. `fenced`: why the peer was refused; undefined: its
   * position has not come yet.
   */
  readonly #outside = new Map<string, { readonly connection: Connection; fenced: string | undefined }>();
  /** Peers that have not yet reported on this connection what they remember. */
  readonly #unheard = new Set<string>();
  readonly #hearsay: Hearsay;
  /** Whether a position was remembered since they were last passed on. */
  #hasNews = false;
  #reportedBatches = new Map<string, bigint>();

  constructor(deps: FenceDeps, remembered: ReadonlyMap<string, StorePosition>, hearsay?: HeardStores) {
    this.#deps = deps;
    this.#hearsay = new Hearsay(hearsay);
    this.#stores = new Map(remembered);
  }

  connected(connection: Connection): void {
    const { peer } = connection;
    this.#outside.set(peer, { connection, fenced: undefined });
    this.#unheard.add(peer);
    this.#tell(peer);
  }

  disconnected({ peer, connectionId }: Connection): void {
    if (this.#outside.get(peer)?.connection.connectionId === connectionId) this.#outside.delete(peer);
    this.#reportedBatches.delete(peer);
    this.#unheard.delete(peer);
  }

  isOutside({ peer, connectionId }: Connection): boolean {
    return this.#outside.get(peer)?.connection.connectionId === connectionId;
  }

  /** Peers that are connected and refused. */
  fenced(): readonly string[] {
    return [...this.#outside].filter(([, { fenced }]) => fenced !== undefined).map(([peer]) => peer);
  }

  /** Reads what a frame says about the stores. @returns whether the rest of the frame counts */
  take(connection: Connection, { position, remembered, lives: resets, stores }: Frame): boolean {
    const { peer } = connection;
    if (stores !== undefined) this.#hear(peer, stores);
    // This peer's report may be the last one that this cosigner has waited for.
    const takesPart = !this.#deps.own.isJoining;
    if (position !== undefined)
      for (const chainId of this.#deps.view.heardResets(peer, resets)) this.#deps.wasReset(peer, chainId);
    if (position !== undefined && remembered !== undefined) {
      this.#unheard.delete(peer);
      const marks = remembered.marks.filter(({ chainId }) => this.#deps.view.hasSameResetNumber(peer, chainId));
      this.#deps.own.heard(peer, position.admission, { ...remembered, marks });
    }
    const outside = this.#outside.get(peer);
    const known = this.#stores.get(peer);
    if (outside === undefined) {
      if (position !== undefined && known !== undefined) this.#remember(peer, followPosition(known, position));
      return true;
    }
    if (position === undefined || outside.fenced !== undefined) return false;
    const refusal = judgePosition(known, position, takesPart);
    if (refusal !== undefined) {
      outside.fenced = refusal;
      this.#deps.event({ kind: 'fenced', peer, reason: refusal });
      this.#tell(peer);
      return false;
    }
    this.#outside.delete(peer);
    this.#remember(peer, position);
    this.#deps.admitted(connection);
    this.#tell(peer);
    return true;
  }

  /** Whether these peers know where this store stands now, and have reported what they remember. */
  hasReported(connected: Iterable<string>): boolean {
    if (this.#unheard.size > 0) return false;
    const { batches } = this.#deps.own;
    for (const peer of connected) if (this.#reportedBatches.get(peer) !== batches) return false;
    return true;
  }

  /**
   * Reports this store's new position to peers that get a frame anyway.
   *
   * @param isDue - report it to all peers now, and repeat the full report to those that may wait
   *   for it
   */
  tick(connected: readonly string[], isDue: boolean): void {
    this.#deps.own.tryJoin();
    if (isDue) for (const peer of this.#unheard) this.#tell(peer);
    const position = this.#deps.own.position();
    for (const peer of connected) {
      if (this.#reportedBatches.get(peer) === position.batches || !(isDue || this.#deps.outbox.has(peer))) continue;
      this.#reportedBatches.set(peer, position.batches);
      const frame = this.#deps.outbox.frame(peer);
      frame.position = position;
      frame.lives = this.#deps.resets.sent;
    }
  }

  /**
   * This cosigner now takes part. Tells all peers at once what it knows by now, because some may
   * wait for that.
   */
  announce(connected: Iterable<string>): void {
    for (const peer of new Set([...connected, ...this.#outside.keys()])) this.#tell(peer);
  }

  /**
   * Passes on what is new of the peers' stores, and writes what is known of those that are away. No
   * vote waits for it, so it is called only now and then.
   */
  passOn(connected: readonly string[]): void {
    for (const peer of this.#stores.keys()) if (!connected.includes(peer)) this.#deps.flush(peer);
    if (this.#hasNews) for (const peer of connected) this.#deps.outbox.frame(peer).stores = this.#storesFor(peer);
    this.#hasNews = false;
  }

  /** Writes again what is remembered of one peer. That changes nothing. */
  rewrite(): void {
    const [first] = this.#stores;
    if (first === undefined) return;
    this.#deps.remember(...first);
    this.#deps.flush(first[0]);
  }

  /** What witnesses have passed on of the stores of its peers. */
  get hearsay(): HeardStores {
    return this.#hearsay.all;
  }

  #hear(witness: string, { positions }: KnownStores): void {
    const { name, own, outbox, isConnected, remember } = this.#deps;
    for (const { cosigner: owner, position } of positions) {
      if (position === undefined) continue;
      if (owner === name) own.shown(witness, position);
      const known = this.#stores.get(owner);
      if (known === undefined || owner === witness || !saysMore(known, position, isConnected(owner))) continue;
      if (!this.#hearsay.add(owner, witness, position)) continue;
      remember(owner, known);
      if (isConnected(owner)) outbox.urgentFrame(owner).stores = this.#storesFor(owner);
    }
  }

  #storesFor(peer: string): KnownStores {
    const others = [...this.#stores].flatMap(([cosigner, position]) =>
      cosigner === peer ? [] : { cosigner, position },
    );
    const heard = [...(this.#hearsay.of(peer)?.values() ?? [])].map((position) => ({ cosigner: peer, position }));
    return { positions: [...heard, ...others] };
  }

  /** The store positions of its peers that this cosigner remembers. */
  stores(): ReadonlyMap<string, StorePosition> {
    return this.#stores;
  }

  #tell(peer: string): void {
    const position = this.#deps.own.position();
    this.#reportedBatches.set(peer, position.batches);
    const frame = this.#deps.outbox.urgentFrame(peer);
    frame.position = position;
    frame.lives = this.#deps.resets.sent;
    frame.stores = this.#storesFor(peer);
    frame.remembered = {
      position: this.#stores.get(peer),
      marks: this.#deps.marks().map((mark) => reportedMark(mark, true)),
    };
  }

  #remember(peer: string, position: StorePosition): void {
    if (this.#stores.get(peer) === position) return;
    this.#stores.set(peer, position);
    this.#hasNews = true;
    this.#deps.remember(peer, position);
  }
}
