/**
 * A new member receives the deals of all dealers, and makes its shares of the next epoch. When
 * these are on disk, the member holds them, and tells the others so.
 */

import { FrostError } from '@quorumsign/frost';
import type { Deal, Holders } from '../../gen/cosigner/cosigner.js';
import type { KeyShareSet } from '../../signing/types.js';
import { dealersOf, epochOf } from '../planning/epoch-change.js';
import { makeHolders } from '../proofs/known-holders.js';
import type { CeremonyDeps } from './ceremony-deps.js';
import type { CeremonyContext } from './ceremony-state.js';
import { combineDeals, type VerifiedDeal, verifyDeal } from './deals.js';
import type { Slices } from './sliced.js';

export class Receiver {
  readonly #deps: CeremonyDeps;
  readonly #context: CeremonyContext;
  readonly #identifier: number;
  /** By dealer. */
  readonly #received = new Map<string, VerifiedDeal>();
  /** Deals that are being verified, by dealer, in the order in which they came. */
  readonly #verifying = new Map<string, Slices<VerifiedDeal>>();
  #combining: Slices<KeyShareSet> | undefined;
  #isKeeping = false;
  #held: KeyShareSet | undefined;
  #statement: Holders | undefined;

  /**
   * @throws Error if this cosigner has reported to the others that it holds its shares, and they
   *   are gone
   */
  constructor(deps: CeremonyDeps, context: CeremonyContext, identifier: number) {
    this.#deps = deps;
    this.#context = context;
    this.#identifier = identifier;
    if (context.record().holds) this.#hold();
  }

  /** Dealers of which nothing more is needed. */
  get received(): readonly string[] {
    return this.#held === undefined ? [...this.#received.keys()] : this.#context.named.change.dealers;
  }

  /** The key share set of the next epoch, when it is on disk. */
  get held(): KeyShareSet | undefined {
    return this.#held;
  }

  /** What this member states when it holds its shares. */
  get statement(): Holders | undefined {
    return this.#statement;
  }

  /** A deal has come. @throws Problem `DEAL_REFUSED` */
  receive(dealer: string, deal: Deal): void {
    const { named } = this.#context;
    const from = dealersOf(named.change).find(({ name }) => name === dealer)?.identifier;
    if (from === undefined || this.#isKeeping || this.received.includes(dealer)) return;
    if (this.#verifying.has(dealer)) return;
    const parties = { dealer: from, member: this.#identifier };
    this.#verifying.set(dealer, verifyDeal(named, deal, parties, this.#deps.frost));
    this.#verify(dealer);
  }

  get hasWork(): boolean {
    return this.#verifying.size > 0 || this.#combining !== undefined;
  }

  /** The dealer whose deal {@link work} verifies next. */
  get verifies(): string | undefined {
    const [dealer] = this.#verifying.keys();
    return dealer;
  }

  /** Verifies a deal for one more key, or makes one more share. @throws Problem `DEAL_REFUSED` */
  work(): void {
    const dealer = this.verifies;
    if (dealer === undefined) this.#combine();
    else this.#verify(dealer);
  }

  #verify(dealer: string): void {
    let step: IteratorResult<void, VerifiedDeal> | undefined;
    try {
      step = this.#verifying.get(dealer)?.next();
    } finally {
      if (step?.done !== false) this.#verifying.delete(dealer);
    }
    if (step?.done !== true) return;
    this.#received.set(dealer, step.value);
    this.#context.changed();
  }

  /** Makes the shares as soon as every dealer has dealt. */
  advance(): void {
    const { named } = this.#context;
    const dealers = dealersOf(named.change);
    if (this.#held !== undefined || this.#isKeeping || this.#combining !== undefined) return;
    if (!dealers.every(({ name }) => this.#received.has(name))) return;
    const deals = new Map<number, VerifiedDeal>();
    for (const { name, identifier } of dealers) {
      const deal = this.#received.get(name);
      if (deal !== undefined) deals.set(identifier, deal);
    }
    this.#combining = combineDeals(named, this.#identifier, deals, this.#deps.frost);
    this.#combine();
  }

  #combine(): void {
    const { named } = this.#context;
    let step: IteratorResult<void, KeyShareSet> | undefined;
    try {
      step = this.#combining?.next();
    } catch (error) {
      if (!(error instanceof FrostError)) throw error;
      // Each deal is valid, but a dealer chose its own after it had seen the others. Nobody knows
      // which one.
      this.#combining = undefined;
      this.#received.clear();
      const peer = dealersOf(named.change)
        .map(({ name }) => name)
        .join(', ');
      const reason = `${error.message}; withdraw from this change, and make another one`;
      this.#deps.event({ kind: 'bad-ceremony', peer, reason });
      return;
    }
    if (step?.done !== true) return;
    this.#combining = undefined;
    this.#isKeeping = true;
    this.#deps.keepShareSet(step.value, named.change);
  }

  /** The shares of an epoch are on disk. */
  kept(epochName: string): void {
    const { named, record } = this.#context;
    if (!this.#isKeeping || epochOf(named.change, named.id).name !== epochName) return;
    this.#isKeeping = false;
    this.#received.clear();
    this.#context.write({ ...record(), holds: true }, () => this.#hold());
  }

  #hold(): void {
    const { change, id } = this.#context.named;
    const shareSet = this.#deps.shareSetNamed(epochOf(change, id).name);
    if (shareSet === undefined)
      throw new Error(
        `NO_SHARES: this cosigner has reported to the others that it holds its shares of epoch ${change.epoch}, and they are gone; put their files back`,
      );
    this.#held = shareSet;
    this.#statement = makeHolders(this.#context.named, this.#identifier, shareSet, this.#deps);
    this.#context.holders.hear(this.#identifier, this.#statement);
  }
}
