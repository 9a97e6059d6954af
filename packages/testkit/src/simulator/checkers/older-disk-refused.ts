/**
 * The rollback fence. A peer may remember that a cosigner had more batches than it found at its
 * start. Then the cosigner never gives that peer a share again. Neither does a cosigner that comes
 * back on an empty disk, however often it is started. Operators replace it.
 *
 * Cloned cosigners are not checked. Two processes have copies of one store, and either may be the
 * older one.
 */

import {
  type CoreRecord,
  PeerStoreRecord,
  RECORD_EPOCH,
  RECORD_PEER_STORE,
  type StorePosition,
} from '@quorumsign/core';
import { type Plan, struckBy } from '../plan.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { isAdmitted } from './admissions.js';

export class OlderDiskRefused implements Checker {
  readonly #cloned: ReadonlySet<string>;
  /** The store position at which each cosigner started. */
  readonly #started = new Map<string, StorePosition>();
  /**
   * The store positions of its peers that each cosigner has on its disk: by its name, then by the
   * peer's name.
   */
  readonly #remembered = new Map<string, Map<string, StorePosition>>();

  /** Cosigners on an emptied disk, which no operator has replaced yet. */
  readonly #emptied = new Set<string>();

  constructor(plan: Plan) {
    this.#cloned = struckBy(plan, 'clone');
  }

  observe(event: WorldEvent): void {
    switch (event.kind) {
      case 'recovered':
        this.#started.set(event.cosigner, event.position);
        this.#remember(event.cosigner, event.records, new Map());
        return;
      case 'compacted':
        this.#remember(event.cosigner, event.records, new Map());
        return;
      case 'emptied':
        this.#emptied.add(event.cosigner);
        return;
      case 'rolled-back':
        // The cosigner has its older state again. `#check` compares its batches with what the peers
        // know.
        this.#emptied.delete(event.cosigner);
        return;
      case 'replaced':
        this.#emptied.delete(event.cosigner);
        return;
      case 'synced':
        if (isAdmitted(event.records)) this.#admitted(event.cosigner);
        this.#remember(event.cosigner, event.records, this.#remembered.get(event.cosigner) ?? new Map());
        return;
      case 'share-left':
        this.#check(event.cosigner, event.to);
    }
  }

  #remember(cosigner: string, records: readonly CoreRecord[], positions: Map<string, StorePosition>): void {
    this.#remembered.set(cosigner, positions);
    for (const { type, payload } of records) {
      if (type === RECORD_EPOCH) positions.clear();
      if (type !== RECORD_PEER_STORE) continue;
      const { peer, position } = PeerStoreRecord.decode(payload);
      // A fence that lets an older disk in also writes its position down. That must not excuse it.
      if (position !== undefined && !isOlder(position, positions.get(peer))) positions.set(peer, position);
    }
  }

  #admitted(cosigner: string): void {
    if (this.#emptied.has(cosigner))
      throw new Violation('who came back on an empty disk takes no part', `${cosigner} was admitted`);
  }

  #check(cosigner: string, to: string): void {
    if (this.#emptied.has(cosigner) && !this.#cloned.has(cosigner))
      throw new Violation('who comes back on an empty disk signs nothing', `${cosigner} gave ${to} a share`);
    const [started, known] = [this.#started.get(cosigner), this.#remembered.get(to)?.get(cosigner)];
    if (started === undefined || known === undefined || this.#cloned.has(cosigner) || this.#cloned.has(to)) return;
    if (!isOlder(started, known)) return;
    throw new Violation(
      'a cosigner on an older disk signs nothing',
      `${cosigner} gave ${to} a share; it started at batch ${started.recovered}, ${to} knows of ${known.batches}`,
    );
  }
}

/** Whether another process of the same store has found fewer batches than were known of it. */
function isOlder({ store, boot, recovered }: StorePosition, known: StorePosition | undefined): boolean {
  return (
    known !== undefined && hex(store) === hex(known.store) && hex(boot) !== hex(known.boot) && recovered < known.batches
  );
}
