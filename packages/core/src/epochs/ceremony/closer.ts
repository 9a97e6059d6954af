/**
 * A member of the old epoch closes it. From then on it releases no share of the old epoch. The
 * others hear of it when that is on disk.
 *
 * The members decide on that in their log. Each of them then agrees, and with t agreements all of
 * them close the epoch. Without these, a lying leader could make some members close it for one
 * change and some for another.
 */

import type { EpochMember, Holders } from '../../gen/cosigner/cosigner.js';
import { makeAgreement } from '../proofs/agreements.js';
import { makeClosing } from '../proofs/closings.js';
import type { CeremonyDeps } from './ceremony-deps.js';
import { aboutChange } from './ceremony-frames.js';
import { holdersNeeded, mayEnd } from './ceremony-rules.js';
import { type CeremonyContext, presentOf } from './ceremony-state.js';

/** How long the old members wait for new ones that do not hold their shares yet. */
const WAITERS_MS = 10_000;
/** Time after which the end of the epoch is proposed again. */
const AGAIN_MS = 200;

export class Closer {
  readonly #deps: CeremonyDeps;
  readonly #context: CeremonyContext;
  readonly #identifier: number;
  #isClosing = false;
  #proposedMs = Number.NEGATIVE_INFINITY;
  /** Since when enough new members hold their shares. */
  #enoughSinceMs: number | undefined;

  constructor(deps: CeremonyDeps, context: CeremonyContext, identifier: number) {
    this.#deps = deps;
    this.#context = context;
    this.#identifier = identifier;
  }

  advance(): void {
    const { named, holders, agreements, closings, isBegun, record, write, changed } = this.#context;
    const { proof } = holders;
    if (isBegun() || this.#isClosing) return;
    if (this.#deps.closedFor() === named.id) {
      this.#tellClosed();
      return;
    }
    if (proof === undefined || this.#deps.closedFor() !== '') return;
    if (this.#isDue()) this.#propose(proof);
    if (!this.#deps.mayClose()) return;
    this.#agree();
    // The news of this agreement may have closed it already.
    if (this.#isClosing) return;
    // Members that have closed the epoch had the agreements.
    if (!agreements.areEnough && closings.size < named.change.fromThreshold) return;
    this.#isClosing = true;
    // First the record keeps the proof, so that nobody has to prove it again after a restart.
    write({ ...record(), holders: proof, agreements: agreements.all });
    this.#deps.event({ kind: 'epoch', what: 'closed', epoch: named.change.epoch - 1 });
    this.#deps.closeEpoch(named.id, () => {
      this.#isClosing = false;
      changed();
    });
  }

  /** The log says that the epoch ends with this change. */
  #agree(): void {
    const { named, agreements, hasAgreed, agree, changed } = this.#context;
    if (!hasAgreed()) {
      if (this.#deps.end() !== undefined && this.#canFollow()) agree();
      return;
    }
    const [first] = named.change.chains;
    const share = this.#deps.shareSet()?.chains.find(({ chainId }) => chainId === first?.chainId)?.share;
    if (share === undefined || agreements.has(this.#identifier)) return;
    agreements.add(makeAgreement(named, this.#identifier, share, this.#deps));
    changed();
  }

  /**
   * Whether enough new members are there with their shares to sign. The log may be old, and the new
   * machines may be gone since operators have withdrawn from the change.
   */
  #canFollow(): boolean {
    const { named, peers, record } = this.#context;
    const { members, threshold } = named.change;
    const holds = ({ name }: EpochMember) =>
      name === this.#deps.name ? record().holds : peers.of(name)?.holds !== undefined;
    return members.filter(holds).length >= threshold;
  }

  /** The leader's operator may not have authorised the change. So anybody asks the leader. */
  #propose(holders: Holders): void {
    const nowMs = this.#deps.monotonicMs();
    if (nowMs - this.#proposedMs < AGAIN_MS) return;
    this.#proposedMs = nowMs;
    const { change, idBytes } = this.#context.named;
    const end = { change, holders };
    const leader = this.#deps.leader();
    if (leader === this.#deps.name) this.#deps.proposeEnd(end);
    else if (leader !== undefined) this.#deps.send(leader, aboutChange(idBytes, { end }));
  }

  /** Whether it is time to end the old epoch. */
  #isDue(): boolean {
    const { named, record } = this.#context;
    const present = presentOf(this.#context, this.#deps.name);
    if (present.holding < holdersNeeded(named.change)) this.#enoughSinceMs = undefined;
    else this.#enoughSinceMs ??= this.#deps.monotonicMs();
    const sinceMs = this.#enoughSinceMs;
    const hasWaited = sinceMs !== undefined && this.#deps.monotonicMs() - sinceMs >= WAITERS_MS;
    return record().authorised && mayEnd(named.change, present, hasWaited);
  }

  /** The old epoch is closed on this disk. */
  #tellClosed(): void {
    const { named, closings, agreements } = this.#context;
    if (closings.of(this.#identifier) !== undefined) return;
    const [first] = named.change.chains;
    const share = this.#deps.shareSet()?.chains.find(({ chainId }) => chainId === first?.chainId)?.share;
    const position = this.#deps.position();
    if (share === undefined || position === undefined) return;
    const { marks, ceiling, results, peerStores } = this.#deps;
    const { chainRecords, wasRecovered } = this.#deps.records();
    const closing = makeClosing(
      named,
      {
        identifier: this.#identifier,
        position,
        peerStores: peerStores(),
        marks: marks(),
        ceiling,
        resets: this.#deps.resets(),
        chainRecords,
        wasRecovered,
        results: results(),
        share,
      },
      this.#deps,
    );
    closings.add(closing);
    // Others may not have had enough agreements when this cosigner restarted.
    if (!agreements.has(this.#identifier)) agreements.add(makeAgreement(named, this.#identifier, share, this.#deps));
    this.#context.changed();
  }
}
