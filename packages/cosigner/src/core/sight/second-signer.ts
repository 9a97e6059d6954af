/**
 * Judges the validator's precommits that the chain shows (ADR 27).
 *
 * A signature of this cluster has shares of t members. So a precommit is foreign if t members each
 * *disown* it: they know that they gave no share for its bytes. Any t include an honest signer.
 *
 * A precommit from before this core had its chain proves no running signer. It only raises the mark,
 * unless it refutes the file that has released the chain.
 */

import { compareHrs, equalBytes, type Hrs, type MarkRecord, type ParsedSignBytes } from '@quorumsign/sign-state';
import type { MarkedPrecommits } from '../signer/marked-precommits.js';
import type { ChainRecord, Precommit } from '../storage/chain-record.js';
import type { CoreDeps, CoreOptions } from '../types.js';
import type { Witnesses } from './witnesses.js';

/** For each chain; the highest are kept. A running signer makes a new one with every block. */
export const SUSPECTS_MAX = 4;
/** A peer answers at once. This leaves room for one that has to connect again. */
const SUSPECT_MS = 10_000;
/**
 * After a reset, an endpoint may replay the old chain. The clocks of its nodes may have been this
 * far ahead of this cosigner's.
 */
const CLOCKS_APART_MS = 60_000;

export interface SecondSignerDeps {
  readonly options: Pick<CoreOptions, 'name' | 'threshold'>;
  readonly deps: Pick<CoreDeps, 'wallMs' | 'monotonicMs'>;
  readonly permits: {
    record(chainId: string): ChainRecord;
    holdsKeyOf(precommit: Precommit): boolean;
    isSettled(chainId: string, signed: Hrs): boolean;
    secondSigner(proof: Precommit): void;
  };
  /** When the chain was last reset here, ms since 1970; 0: not known. */
  resetMs(chainId: string): number;
  /** A file says that the key has not signed this far, and this store has given no share since. */
  refutesFile(message: ParsedSignBytes): boolean;
  readonly witnesses: Witnesses;
  readonly precommits: MarkedPrecommits;
  /** Whether the cluster is known to have signed these bytes. */
  isResult(message: ParsedSignBytes): boolean;
  /** False while others may sign without this core: its store is not admitted, or its epoch is closed. */
  isCurrent(): boolean;
  /** The key has signed this before, here or elsewhere. */
  signedBefore(mark: MarkRecord): void;
  /** The peers have to hear of a chain. */
  changed(chainId: string): void;
}

export interface Sighting extends Hrs {
  /** By the clock of its signer, ms since 1970. */
  readonly timeMs: number;
}

interface Suspect extends Precommit {
  readonly disownedBy: Set<string>;
  readonly untilMs: number;
}

export class SecondSigner {
  readonly #deps: SecondSignerDeps;
  readonly #begunMs: number;
  /** When each chain came that this core did not begin with. */
  readonly #addedMs = new Map<string, number>();
  readonly #suspects = new Map<string, Suspect[]>();
  /** By chain. `earlier`: of those from before this core had it. */
  readonly #highest = { earlier: new Map<string, Sighting>(), since: new Map<string, Sighting>() };

  constructor(deps: SecondSignerDeps) {
    this.#deps = deps;
    this.#begunMs = deps.deps.monotonicMs();
  }

  added(chainId: string): void {
    this.#addedMs.set(chainId, this.#deps.deps.monotonicMs());
  }

  /** Takes over what the epoch before has seen. An endpoint shows each precommit only once. */
  inherit(before: SecondSigner): void {
    const isSameLife = (chainId: string): boolean =>
      before.#deps.permits.record(chainId).life === this.#deps.permits.record(chainId).life;
    for (const kind of ['earlier', 'since'] as const)
      for (const [chainId, sighting] of before.#highest[kind])
        if (isSameLife(chainId)) this.#highest[kind].set(chainId, sighting);
  }

  /** The highest precommit that was seen, whoever made it. */
  highest(chainId: string): Sighting | undefined {
    const [earlier, since] = [this.#highest.earlier.get(chainId), this.#highest.since.get(chainId)];
    if (earlier === undefined || this.#isOutdated(chainId, earlier)) return since;
    return since !== undefined && compareHrs(since, earlier) > 0 ? since : earlier;
  }

  /** Whether an earlier precommit may be from before the chain began again under its id. */
  #isOfOldChain(chainId: string, { height }: Hrs): boolean {
    const reach = this.#deps.witnesses.of(chainId)?.reach;
    return reach === undefined ? this.#deps.permits.record(chainId).life > 0 : height > reach;
  }

  /** The same for one that has counted. Behind a balancer, a lagging node may have answered since. */
  #isOutdated(chainId: string, earlier: Hrs): boolean {
    const { witnesses, permits } = this.#deps;
    const farAbove = permits.record(chainId).life > 0 ? undefined : witnesses.evidence(chainId)?.farAbove;
    return farAbove === undefined ? this.#isOfOldChain(chainId, earlier) : earlier.height > farAbove;
  }

  /** The precommits that this cosigner disowns, and that are not decided yet. */
  suspects(chainId: string): readonly Precommit[] {
    return this.#current(chainId);
  }

  /** Whether this cosigner may have signed it, or knows that the cluster has. */
  mayBeOurs(message: ParsedSignBytes): boolean {
    return this.#deps.precommits.hadPartIn(message) === 'maybe' || this.#deps.isResult(message);
  }

  /** @param disownedBy - the peer that reports it; undefined: an endpoint shows it */
  seen(precommit: Precommit, disownedBy?: string): void {
    const { deps, permits, precommits } = this.#deps;
    const { message } = precommit;
    const { chainId, height, round, step, timestamp } = message;
    const wasReset = permits.record(chainId).life > 0;
    const signedMs = Number(timestamp.seconds) * 1000 + timestamp.nanos / 1e6;
    // By the clock as it is now, because it may have been wrong at the start.
    const begunMs = deps.wallMs() - (deps.monotonicMs() - (this.#addedMs.get(chainId) ?? this.#begunMs));
    const isEarlier = signedMs < begunMs + (wasReset ? CLOCKS_APART_MS : 0);
    const sighting = { height, round, step, timeMs: signedMs };
    if (isEarlier && this.#isOfOldChain(chainId, sighting)) return;
    const highest = this.#highest[isEarlier ? 'earlier' : 'since'];
    const before = highest.get(chainId);
    if (before === undefined || compareHrs(sighting, before) > 0 || (isEarlier && this.#isOutdated(chainId, before)))
      highest.set(chainId, sighting);
    if (permits.holdsKeyOf(precommit) || this.mayBeOurs(message)) return;
    if (isEarlier && wasReset && signedMs < (this.#deps.resetMs(chainId) || begunMs) + CLOCKS_APART_MS) return;
    // The old chain may have gone on after this cosigner's reset, and a mark never falls again.
    if (isEarlier && !wasReset) this.#deps.signedBefore({ ...sighting, chainId, signBytes: message });
    const hadNoPart = !isEarlier && precommits.hadPartIn(message) === 'no' && this.#deps.isCurrent();
    if (hadNoPart || this.#deps.refutesFile(message)) this.#disown(precommit, disownedBy);
  }

  #disown(precommit: Precommit, peer: string | undefined): void {
    const { options, deps, permits } = this.#deps;
    const { chainId, bytes } = precommit.message;
    const suspects = this.#current(chainId);
    const known = suspects.find(({ message }) => equalBytes(message.bytes, bytes));
    const untilMs = deps.monotonicMs() + SUSPECT_MS;
    const suspect = known ?? { ...precommit, disownedBy: new Set([options.name]), untilMs };
    if (peer !== undefined) suspect.disownedBy.add(peer);
    if (suspect.disownedBy.size >= options.threshold) permits.secondSigner(precommit);
    if (known !== undefined) return;
    const kept = [...suspects, suspect].sort((a, b) => compareHrs(b.message, a.message)).slice(0, SUSPECTS_MAX);
    this.#suspects.set(chainId, kept);
    if (kept.includes(suspect)) this.#deps.changed(chainId);
  }

  #current(chainId: string): Suspect[] {
    const nowMs = this.#deps.deps.monotonicMs();
    return (this.#suspects.get(chainId) ?? []).filter(
      ({ untilMs, message }) => nowMs < untilMs && !this.#deps.permits.isSettled(chainId, message),
    );
  }
}
