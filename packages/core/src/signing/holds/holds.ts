/**
 * Holds: connects the chain records with the three sources of claims, which are
 * the configuration (`loads.ts`), the operator (`commands.ts`) and the peers (`following.ts`).
 */

import { maxHeight, type ParsedSignBytes } from '@quorumsign/sign-state';
import type { PauseNote } from '../../gen/cosigner/cosigner.js';
import { Readings } from '../readings/readings.js';
import { safetyMargin } from '../safety-margin.js';
import type { RestoredCore } from '../storage/records.js';
import { Commands } from './commands.js';
import type { HoldContext } from './context.js';
import { follow } from './following.js';
import { Loads } from './loads.js';
import { Notes } from './notes.js';
import { notServed, type Order, type OrderOutcome, refused } from './orders.js';
import { RecordKeeper } from './record-keeper.js';

export interface HoldsDeps extends Omit<HoldContext, 'readings' | 'keeper' | 'margin'> {
  /** Whether the others have admitted this cosigner's store. */
  isAdmitted(): boolean;
  /** The peers have to hear of a chain. */
  changed(chainId: string): void;
}

export class Holds {
  readonly keeper: RecordKeeper;
  readonly readings: Readings;
  readonly loads: Loads;
  readonly notes: Notes;
  readonly commands: Commands;
  readonly #context: HoldContext;
  /** Answers that wait for this cosigner's own disk. */
  readonly #unsynced = new Map<(outcome: OrderOutcome) => void, string>();

  constructor(given: HoldsDeps, restored: Pick<RestoredCore, 'chainRecords' | 'wasRecovered'>) {
    const { options, chains, resets, signer, state, changed } = given;
    const height = (chainId: string): bigint =>
      maxHeight(
        0n,
        signer.marks.latest(chainId)?.height,
        state.highestResult(chainId)?.message.height,
        this.readings.heightReadings.of(chainId)?.highest,
      );
    const keeper = new RecordKeeper(
      {
        ...given,
        chain: (chainId) => chains.get(chainId),
        resetNumber: (chainId) => resets.own(chainId),
        height,
        changed,
      },
      restored.chainRecords,
    );
    this.keeper = keeper;
    const margin = safetyMargin(options.threshold, options.members.length);
    this.readings = new Readings({ ...given, keeper, margin, peers: (chainId) => this.notes.unreadBelow(chainId) });
    this.#context = { ...given, keeper, readings: this.readings, margin };
    this.notes = new Notes(this.#context, (chainId) => this.commands.asking(chainId));
    this.commands = new Commands(this.#context, this.notes);
    this.loads = new Loads(this.#context, restored.wasRecovered === true);
  }

  /** @returns why a message gets no share; undefined: the chain's record and its endpoints allow it */
  refusal(message: ParsedSignBytes, key: Uint8Array): string | undefined {
    return this.keeper.refusal(message, key) ?? this.readings.resetCheck.refusal(message);
  }

  /** @throws Problem `peer-input` */
  heard(peer: string, notes: readonly PauseNote[]): void {
    this.notes.heard(peer, notes, (chainId) => this.follow(chainId));
  }

  /** Something new is known of a chain. */
  follow(chainId: string): void {
    if (!this.#context.chains.has(chainId)) return;
    follow(this.#context, chainId, this.notes.of(chainId));
    this.commands.advance(chainId);
  }

  /** @param answer - called once, when what it says is on disk here */
  order(order: Order, answer: (outcome: OrderOutcome) => void): void {
    this.commands.begin(order, (outcome) => {
      const settle = (given: OrderOutcome): void => {
        if (this.#unsynced.delete(settle)) answer(given);
      };
      this.#unsynced.set(settle, order.chainId);
      this.#context.batches.waiting.callbacks.push(() => settle(outcome));
    });
  }

  /** The next epoch begins, and no sync of this core is reported any more. */
  abandon(): void {
    this.commands.abandon();
    for (const [settle, chainId] of this.#unsynced) settle(refused('UNCONFIRMED', notServed(chainId).text));
  }
}
