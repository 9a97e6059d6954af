/**
 * The standing rule (docs/safety.md#another-signer): a chain is held when it shows a precommit that neither the cluster nor an
 * operator's claim accounts for. It is the same at a start, after a resume and while the cluster signs.
 *
 * A member *disowns* a precommit that it cannot account for, and tells the others. A signature of this
 * cluster has shares of t members, and any t include an honest one of those. So t disowners prove
 * another signer.
 */

import { compareHrs, equalBytes, isFloor, type MarkRecord, type ParsedSignBytes } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import type { ReplicatedState } from '../replication/replicated-state.js';
import type { MarkedPrecommits } from '../signer/marked-precommits.js';
import type { ChainRecord, Precommit } from '../storage/chain-record.js';
import type { CoreDeps, CoreOptions } from '../types.js';
import { SignerClocks } from './signer-clocks.js';

/** For each chain; the highest are kept. A running signer makes a new one with every block. */
export const SUSPECTED_VOTES_MAX = 4;
/** A peer answers at once. This leaves room for one that has to connect again. */
const SUSPECT_MS = 10_000;

export interface SecondSignerDeps {
  readonly options: Pick<CoreOptions, 'name' | 'threshold'>;
  readonly deps: Pick<CoreDeps, 'wallMs' | 'monotonicMs'>;
  readonly keeper: {
    record(chainId: string): ChainRecord;
    mark(chainId: string): { readonly mark: MarkRecord | undefined; readonly covers?: ChainRecord['covers'] };
    holdsKeyOf(precommit: Precommit): boolean;
    secondSigner(proof: Precommit): void;
    write(chainId: string, record: ChainRecord): void;
    derive(chainId: string, record: ChainRecord): void;
  };
  readonly precommits: MarkedPrecommits;
  readonly state: Pick<ReplicatedState, 'result' | 'highestResult'>;
  /** Since when this core has the chain, ms since 1970. */
  begunMs(chainId: string): number;
  /** The peers have to hear of a chain. */
  changed(chainId: string): void;
}

interface SuspectedVote extends Precommit {
  readonly disownedBy: Set<string>;
  readonly untilMs: number;
}

export class SecondSigner {
  readonly #deps: SecondSignerDeps;
  readonly #suspectedVotes = new Map<string, SuspectedVote[]>();
  readonly #clocks: SignerClocks;

  constructor(deps: SecondSignerDeps) {
    this.#deps = deps;
    this.#clocks = new SignerClocks(deps.deps);
  }

  /** The precommits that this cosigner disowns. */
  suspectedVotes(chainId: string): readonly Precommit[] {
    return this.#current(chainId);
  }

  /** Whether this cosigner may have signed it, or knows that the cluster has. */
  mayBeOurs(message: ParsedSignBytes): boolean {
    if (this.#deps.precommits.hadPartIn(message) === 'maybe') return true;
    const result = this.#deps.state.result(message.chainId, message);
    return result !== undefined && equalBytes(result.message.bytes, message.bytes);
  }

  /** Whether it was signed below the floor that the cluster waits for, after the signer was said to have stopped. */
  isAfterClaim(message: ParsedSignBytes): boolean {
    const { keeper, begunMs } = this.#deps;
    const { chainId } = message;
    const { mark, covers } = keeper.mark(chainId);
    if (mark === undefined || !isFloor(mark) || !isAbove(message, covers?.mark)) return false;
    const { claimedMs = mark.timeMs, isUntried } = keeper.record(chainId);
    // A file may be written days before the start, and speaks of the start.
    return this.#clocks.isAfter(message, isUntried ? Math.max(claimedMs, begunMs(chainId)) : claimedMs);
  }

  /** @param disownedBy - a peer that disowns it */
  judge(precommit: Precommit, disownedBy?: string): void {
    const { keeper } = this.#deps;
    const { message } = precommit;
    if (this.mayBeOurs(message)) return;
    this.#clocks.shown(message);
    if (keeper.holdsKeyOf(precommit)) this.#keep(precommit);
    else if (!this.#isAccountedFor(message)) this.#disown(precommit, disownedBy);
  }

  /** The state that a stopped home hands out has to cover it. It is worth no write of its own. */
  #keep(suspectedVote: Precommit): void {
    const { keeper } = this.#deps;
    const { chainId } = suspectedVote.message;
    const record = keeper.record(chainId);
    if (
      isAbove(suspectedVote.message, record.suspectedVote?.message) &&
      isAbove(suspectedVote.message, keeper.mark(chainId).mark)
    )
      keeper.derive(chainId, { ...record, suspectedVote });
  }

  #isAccountedFor(message: ParsedSignBytes): boolean {
    const { keeper, precommits } = this.#deps;
    const { resumed, fileFloor } = keeper.record(message.chainId);
    const { mark } = keeper.mark(message.chainId);
    // A change of epoch can drop a file's far floor from the mark, and leave it in the record.
    const isClaimed = !isAbove(message, resumed) || !(isAbove(message, fileFloor) || isAbove(fileFloor, mark));
    const isUnexplained = precommits.hadPartIn(message) === 'no' && !isClaimed;
    return this.mayBeOurs(message) || !(isUnexplained || this.isAfterClaim(message));
  }

  #disown(precommit: Precommit, peer: string | undefined): void {
    const { options, deps, keeper } = this.#deps;
    const { chainId, bytes } = precommit.message;
    const suspectedVotes = this.#current(chainId);
    const known = suspectedVotes.find(({ message }) => equalBytes(message.bytes, bytes));
    const untilMs = deps.monotonicMs() + SUSPECT_MS;
    const suspectedVote = known ?? { ...precommit, disownedBy: new Set([options.name]), untilMs };
    if (peer !== undefined) suspectedVote.disownedBy.add(peer);
    if (suspectedVote.disownedBy.size >= options.threshold) keeper.secondSigner(precommit);
    if (known !== undefined) return;
    const kept = [...suspectedVotes, suspectedVote]
      .sort((a, b) => compareHrs(b.message, a.message))
      .slice(0, SUSPECTED_VOTES_MAX);
    this.#suspectedVotes.set(chainId, kept);
    const record = keeper.record(chainId);
    // After a restart, no endpoint may be there to show it again.
    if (isAbove(precommit.message, record.suspectedVote?.message))
      keeper.write(chainId, { ...record, suspectedVote: precommit });
    else if (kept.includes(suspectedVote)) this.#deps.changed(chainId);
  }

  /** One above the cluster's last vote does not expire, because the peers may come back much later. */
  #current(chainId: string): SuspectedVote[] {
    const { deps, state } = this.#deps;
    return (this.#suspectedVotes.get(chainId) ?? []).filter(
      ({ untilMs, message }) =>
        (deps.monotonicMs() < untilMs || isAbove(message, state.highestResult(chainId)?.message)) &&
        !this.#isAccountedFor(message),
    );
  }
}
