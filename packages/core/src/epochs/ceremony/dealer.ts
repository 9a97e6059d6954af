/**
 * A dealer gives each new member its part of the next epoch's shares. The old epoch signs
 * meanwhile.
 *
 * A dealer remembers on disk to which store of a member it dealt, and deals to no other store of
 * that member. It deals until every member has begun, also when it is in the next epoch itself. A
 * deal that it repeats is the same (`packages/frost`, `resharing.ts`).
 */

import { equalBytes } from '@quorumsign/sign-state';
import type { CeremonyState, Deal, EpochMember } from '../../gen/cosigner/cosigner.js';
import { NOTHING } from '../../signing/bytes.js';
import { byChainId } from '../planning/epoch-change.js';
import type { CeremonyDeps } from './ceremony-deps.js';
import { aboutChange } from './ceremony-frames.js';
import { mayDeal } from './ceremony-rules.js';
import type { CeremonyContext } from './ceremony-state.js';
import { makeDeals } from './deals.js';
import type { Slices } from './sliced.js';

/** Time after which a deal is sent again if its member does not report it. */
const AGAIN_MS = 1000;

export class Dealer {
  readonly #deps: CeremonyDeps;
  readonly #context: CeremonyContext;
  #deals: ReadonlyMap<number, Deal> | undefined;
  #making: Slices<ReadonlyMap<number, Deal>> | undefined;
  /** When each member was sent its deal on the current connection. */
  readonly #sentMs = new Map<string, number>();
  #hasBegun: boolean;

  constructor(deps: CeremonyDeps, context: CeremonyContext) {
    this.#deps = deps;
    this.#context = context;
    this.#hasBegun = context.record().dealt.length > 0;
  }

  disconnected(peer: string): void {
    this.#sentMs.delete(peer);
  }

  /** Deals to every member that is connected and has nothing of this dealer yet. */
  advance(): void {
    const { named, peers } = this.#context;
    const { members } = named.change;
    if (!this.#hasBegun && !this.#isEverybodyReady()) return;
    this.#hasBegun = true;
    const record = this.#context.record();
    const waiting = members.filter(({ name }) => name !== this.#deps.name && this.#waits(name));
    const dealt = waiting
      .filter(({ name }) => record.dealt.every(({ member }) => member !== name))
      .map(({ name: member }) => ({ member, store: storeOf(peers.of(member)) }));
    if (dealt.length > 0) this.#context.write({ ...record, dealt: [...record.dealt, ...dealt] });
    for (const member of waiting) this.#dealTo(member);
  }

  /**
   * The deal for one member. Undefined if the deals are not made yet, or if the shares of the old
   * epoch are gone.
   */
  dealFor(identifier: number): Deal | undefined {
    const { named } = this.#context;
    const old = this.#deps.shareSetNamed(named.change.from.toHex());
    if (!this.#hasBegun || old === undefined) return undefined;
    if (this.#deals === undefined && this.#making === undefined) {
      const chains = byChainId(old.chains);
      this.#making = makeDeals(named, this.#deps.frost, (chainId) => chains.get(chainId)?.share, this.#deps);
      this.work();
    }
    return this.#deals?.get(identifier);
  }

  get hasWork(): boolean {
    return this.#making !== undefined;
  }

  /** Makes the deals of one more key. */
  work(): void {
    const step = this.#making?.next();
    if (step?.done !== true) return;
    this.#making = undefined;
    this.#deals = step.value;
  }

  #isEverybodyReady(): boolean {
    const { named, peers } = this.#context;
    const isReady = (name: string) => peers.of(name)?.takesPart === true;
    const names = [...named.change.members.map(({ name }) => name), ...named.change.dealers];
    return mayDeal(named.change, new Set([this.#deps.name, ...names.filter(isReady)]));
  }

  #waits(member: string): boolean {
    const { peers } = this.#context;
    const state = peers.of(member);
    if (state?.takesPart !== true || peers.begun.has(member)) return false;
    return !state.received.includes(this.#deps.name);
  }

  #dealTo({ name, identifier }: EpochMember): void {
    const nowMs = this.#deps.monotonicMs();
    if (nowMs - (this.#sentMs.get(name) ?? Number.NEGATIVE_INFINITY) < AGAIN_MS) return;
    const dealt = this.#context.durable().dealt.find(({ member }) => member === name);
    // Another store of this member may have begun the epoch and signed in it. Its successor would
    // not know.
    if (dealt === undefined || !equalBytes(dealt.store, storeOf(this.#context.peers.of(name)))) return;
    const deal = this.dealFor(identifier);
    if (deal === undefined) return;
    this.#sentMs.set(name, nowMs);
    this.#deps.send(name, aboutChange(this.#context.named.idBytes, { deal }));
  }
}

function storeOf(state: CeremonyState | undefined): Uint8Array {
  return state?.position?.store ?? NOTHING;
}
