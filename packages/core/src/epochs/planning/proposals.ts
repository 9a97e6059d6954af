/**
 * Changes that operators have proposed, here or on another cosigner. A proposal does nothing. It
 * lets an operator authorise the change by its id, without copying a file to each machine.
 */

import type { EpochChange } from '../../gen/cosigner/cosigner.js';
import { badInput } from '../../signing/errors.js';
import { type NamedChange, nameChange, problemOf } from './epoch-change.js';

interface ProposalDeps {
  readonly cluster: string;
  sha256(bytes: Uint8Array): Uint8Array;
  /** Passes the change on to a peer. */
  send(peer: string, named: NamedChange): void;
}

export class Proposals {
  readonly #deps: ProposalDeps;
  /** The latest proposal made here. */
  #own: NamedChange | undefined;
  /** The latest one of each peer. So a liar cannot fill the memory. */
  readonly #byPeer = new Map<string, NamedChange>();

  constructor(deps: ProposalDeps) {
    this.#deps = deps;
  }

  get all(): readonly NamedChange[] {
    const known = [...this.#byPeer.values(), ...(this.#own === undefined ? [] : [this.#own])];
    return [...new Map(known.map((named) => [named.id, named])).values()];
  }

  /** An operator proposes a change on this cosigner. */
  propose(change: EpochChange, peers: Iterable<string>): NamedChange {
    this.#own = nameChange(change, this.#deps.sha256);
    for (const peer of peers) this.connected(peer);
    return this.#own;
  }

  connected(peer: string): void {
    if (this.#own !== undefined) this.#deps.send(peer, this.#own);
  }

  /** @throws Problem `PROPOSAL_REFUSED` */
  hear(peer: string, change: EpochChange): void {
    const expected = this.#deps.cluster;
    const problem =
      change.cluster === expected ? problemOf(change) : `expected one of ${expected}, found one of ${change.cluster}`;
    if (problem !== undefined) throw badInput('PROPOSAL_REFUSED', problem);
    this.#byPeer.set(peer, nameChange(change, this.#deps.sha256));
  }

  /** These begin an epoch that has begun or is over. */
  forgetUntil(epoch: number): void {
    if ((this.#own?.change.epoch ?? 0) <= epoch) this.#own = undefined;
    for (const [peer, { change }] of this.#byPeer) if (change.epoch <= epoch) this.#byPeer.delete(peer);
  }
}
