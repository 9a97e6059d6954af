/**
 * The proofs of how this epoch and earlier ones began. They are shown to a cosigner that was away,
 * or came back on an older disk. Such a cosigner closes its epoch, and begins the next if it has
 * its shares.
 */

import type { ChangeRecord } from '../../gen/cosigner/cosigner.js';
import { findChange } from '../planning/change-record.js';
import { nameChange } from '../planning/epoch-change.js';
import { isParty } from './authorisation.js';
import type { CeremonyDeps } from './ceremony-deps.js';
import { aboutChange } from './ceremony-frames.js';
import { endMessages } from './end-messages.js';

/** Time after which a peer is shown it again. */
const AGAIN_MS = 1000;

export class StartProof {
  readonly #deps: CeremonyDeps;
  /** As it is on disk. */
  readonly #record: () => ChangeRecord;
  readonly #shownMs = new Map<string, number>();

  constructor(deps: CeremonyDeps, record: () => ChangeRecord) {
    this.#deps = deps;
    this.#record = record;
  }

  connected(peer: string): void {
    this.#shownMs.delete(peer);
  }

  /** A peer takes part in a change that is over here. If it has begun that epoch, it needs no proof. */
  askedFor(peer: string, change: Uint8Array, hasBegun: boolean): void {
    this.#show(peer, ({ id }) => id === change.toHex(), hasBegun);
  }

  /** A peer is still in another epoch. */
  heardFrom(peer: string, epochName: string): void {
    if (this.#deps.shareSet()?.recoveredFrom?.some(({ name }) => name === epochName) === true && this.#isDue(peer))
      this.#deps.send(peer, aboutChange(new Uint8Array(), { recovered: { name: Uint8Array.fromHex(epochName) } }));
    this.#show(peer, ({ from }) => from === epochName);
  }

  /** Whether the peer is to be shown something now. */
  #isDue(peer: string): boolean {
    const nowMs = this.#deps.monotonicMs();
    if (nowMs - (this.#shownMs.get(peer) ?? Number.NEGATIVE_INFINITY) < AGAIN_MS) return false;
    this.#shownMs.set(peer, nowMs);
    return true;
  }

  /** @param isMeant - whether the peer should see this one. `from`: name of the epoch before */
  #show(
    peer: string,
    isMeant: (start: { readonly id: string; readonly from: string }) => boolean,
    hasBegun = false,
  ): void {
    const position = this.#deps.position();
    const nowMs = this.#deps.monotonicMs();
    if (nowMs - (this.#shownMs.get(peer) ?? Number.NEGATIVE_INFINITY) < AGAIN_MS || position === undefined) return;
    const { start, past, changes } = this.#record();
    for (const { end, closings, agreements } of start === undefined ? past : [start, ...past]) {
      if (end?.change === undefined || end.holders === undefined) continue;
      const named = nameChange(end.change, this.#deps.sha256);
      if (!isMeant({ id: named.id, from: end.change.from.toHex() }) || !isParty(named, peer)) continue;
      this.#shownMs.set(peer, nowMs);
      const known = { agreements: agreements.length, closings: closings.length };
      const complete = findChange({ changes }, named, this.#deps.sha256) === undefined;
      const part = { takesPart: true, received: [], holds: undefined, begun: true, over: true, complete };
      const state = { position, ...part, ...known };
      const proof = hasBegun ? [] : endMessages(named.idBytes, { end, closings, agreements });
      for (const message of proof) this.#deps.send(peer, message);
      this.#deps.send(peer, aboutChange(named.idBytes, { state }));
      return;
    }
  }
}
