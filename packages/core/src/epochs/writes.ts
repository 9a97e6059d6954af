/**
 * Batches under way to the disk, those of every epoch's core and of the ceremony, in one row of
 * tickets.
 */

import type { CoreDeps, CoreRecord } from '../signing/types.js';

export class Writes {
  readonly #emit: CoreDeps['emit'];
  readonly #underWay: { readonly ticket: bigint; readonly durable: () => void }[] = [];
  #ticket = 1n;

  constructor(emit: CoreDeps['emit']) {
    this.#emit = emit;
  }

  /** @param durable - called when the records are on disk */
  write(records: readonly CoreRecord[], durable: () => void): void {
    const ticket = this.#ticket++;
    this.#underWay.push({ ticket, durable });
    this.#emit({ kind: 'persist', ticket, records });
  }

  /** Batches up to `ticket` are on disk. */
  persisted(ticket: bigint): void {
    while (this.#underWay[0] !== undefined && this.#underWay[0].ticket <= ticket) this.#underWay.shift()?.durable();
  }
}
