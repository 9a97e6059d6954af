/**
 * Changes that this cosigner has left for another one. The old members may still end their epoch
 * with one of them, because their log says so. They do it only when enough new members have their
 * shares. So this cosigner tells them that it has its own.
 */

import { equalBytes } from '@quorumsign/sign-state';
import type { ChangeRecord } from '../../gen/cosigner/cosigner.js';
import { epochOf, nameChange } from '../planning/epoch-change.js';
import { makeHolders } from '../proofs/known-holders.js';
import { isParty } from './authorisation.js';
import type { CeremonyDeps } from './ceremony-deps.js';
import { aboutChange } from './ceremony-frames.js';

/** The time after which the report to a peer is repeated. */
const AGAIN_MS = 1000;

export class FormerChanges {
  readonly #deps: CeremonyDeps;
  /** As it is on disk. */
  readonly #record: () => ChangeRecord;
  readonly #reportedMs = new Map<string, number>();

  constructor(deps: CeremonyDeps, record: () => ChangeRecord) {
    this.#deps = deps;
    this.#record = record;
  }

  /** A peer takes part in a change that is not the current one here. */
  askedFor(peer: string, change: Uint8Array): void {
    const { name, sha256 } = this.#deps;
    const nowMs = this.#deps.monotonicMs();
    const position = this.#deps.position();
    if (position === undefined || nowMs - (this.#reportedMs.get(peer) ?? Number.NEGATIVE_INFINITY) < AGAIN_MS) return;
    const named = this.#record()
      .changes.flatMap((known) => (known.holds && known.change !== undefined ? nameChange(known.change, sha256) : []))
      .find(({ idBytes }) => equalBytes(idBytes, change));
    if (named === undefined || !isParty(named, peer)) return;
    const self = named.change.members.find((member) => member.name === name);
    const shareSet = this.#deps.shareSetNamed(epochOf(named.change, named.id).name);
    if (self === undefined || shareSet === undefined) return;
    this.#reportedMs.set(peer, nowMs);
    const holds = makeHolders(named, self.identifier, shareSet, this.#deps);
    // `over`: it needs no answer.
    const known = { agreements: 0, closings: 0, begun: false, over: true, complete: false };
    const state = { position, takesPart: false, received: [], holds, ...known };
    this.#deps.send(peer, aboutChange(named.idBytes, { state }));
  }
}
