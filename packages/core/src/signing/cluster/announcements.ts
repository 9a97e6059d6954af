/**
 * When this cosigner tells its peers which chains it serves and holds: at a connection, at a
 * change, and as a reminder. A peer that has missed a frame is told everything again.
 *
 * Features and resets cannot change while a core runs, and need no rule. The features are in every
 * frame, and the resets go with every position of the store.
 */

import { Periodic } from '../periodic.js';
import type { CoreChain, Priority } from '../types.js';
import type { Outbox } from '../wire/outbox.js';

const REMINDER_MS = 1000;

/** The notes of `holds/`, which decides what they say and who believes them. */
export interface ChainNotes {
  tell(chainId: string, peers: Iterable<string>): void;
  /** The chain is held, or a command or a suspected vote is open. */
  isUnsettled(chainId: string): boolean;
  /** A peer that was away may have missed something about the chain. */
  hasHistory(chainId: string): boolean;
}

export interface AnnouncementsDeps {
  readonly chains: ReadonlyMap<string, Pick<CoreChain, 'priority'>>;
  /** By peer that the fence has let in. */
  readonly connections: ReadonlyMap<string, unknown>;
  readonly outbox: Pick<Outbox, 'frame' | 'has'>;
  readonly notes: ChainNotes;
}

export class Announcements {
  readonly #deps: AnnouncementsDeps;
  readonly #reminder: Periodic;
  /** These peers get the list with the next frame that leaves anyway. */
  readonly #listDue = new Set<string>();
  readonly #missedFrame = new Set<string>();
  #unsettled: readonly string[] = [];

  constructor(deps: AnnouncementsDeps, nowMs: number) {
    this.#deps = deps;
    this.#reminder = new Periodic(REMINDER_MS, nowMs);
  }

  /** The list goes into the first frame. Without one, the peer would expect any chain here. */
  connected(peer: string): void {
    this.#sendList(peer);
  }

  /** The fence has let a peer in. */
  admitted(peer: string): void {
    const { chains, notes } = this.#deps;
    this.#sendList(peer);
    for (const chainId of chains.keys()) if (notes.hasHistory(chainId)) notes.tell(chainId, [peer]);
  }

  /** A chain was added or removed. */
  listChanged(): void {
    for (const peer of this.#deps.connections.keys()) this.#sendList(peer);
  }

  recordChanged(chainId: string): void {
    this.#deps.notes.tell(chainId, this.#deps.connections.keys());
  }

  /** The notes wait for the reminder, because they would add to a queue that is full. */
  frameLost(peer: string): void {
    if (!this.#deps.connections.has(peer)) return;
    this.#sendList(peer);
    this.#missedFrame.add(peer);
  }

  tick(nowMs: number): void {
    if (!this.#reminder.isDue(nowMs)) return;
    const { chains, connections, notes } = this.#deps;
    for (const peer of connections.keys()) {
      if (this.#missedFrame.delete(peer)) this.admitted(peer);
      else this.#listDue.add(peer);
    }
    // A hold can end without a change of its record, at the height of a next key. So one more note follows.
    const before = this.#unsettled;
    this.#unsettled = [...chains.keys()].filter((chainId) => notes.isUnsettled(chainId));
    for (const chainId of new Set([...before, ...this.#unsettled])) this.recordChanged(chainId);
  }

  /** Call it before frames leave. */
  addReminders(): void {
    for (const peer of this.#listDue) if (this.#deps.outbox.has(peer)) this.#sendList(peer);
  }

  #sendList(peer: string): void {
    this.#listDue.delete(peer);
    const { chains, outbox } = this.#deps;
    const having = (wanted: Priority): number[] =>
      [...chains.values()].flatMap(({ priority }, at) => (priority === wanted ? at : []));
    outbox.frame(peer).served = {
      chainIds: [...chains.keys()],
      priorities: { high: having('high'), low: having('low') },
    };
  }
}
