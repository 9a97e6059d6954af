/**
 * Everything that the core learns from RPC endpoints, and what follows from it. An endpoint can
 * raise a mark to a verified signature, and can prove a second signer. It can lower nothing.
 */

import { type MarkRecord, tryParseSignBytes } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import type { OwnResets } from '../resets/chain-resets.js';
import type { Signer } from '../signer/signer.js';
import type { Precommit } from '../storage/chain-record.js';
import type { CoreChain, CoreDeps } from '../types.js';
import { HeightReadings, type LiveReadings } from './height-readings.js';
import { LeftBehind, type LeftBehindDeps } from './left-behind.js';
import { ResetCheck } from './reset-check.js';
import { SecondSigner, type SecondSignerDeps } from './second-signer.js';
import { ShownVotes, signedMs } from './shown-votes.js';

export interface ReadingsDeps
  extends Pick<SecondSignerDeps, 'options' | 'state' | 'changed'>,
    Pick<LeftBehindDeps, 'margin' | 'peers'> {
  readonly deps: CoreDeps;
  readonly signer: Signer;
  readonly keeper: SecondSignerDeps['keeper'] & {
    keyOf(precommit: Precommit): Uint8Array | undefined;
    signedElsewhere(proven: MarkRecord): void;
  };
  readonly resets: OwnResets;
  readonly chains: ReadonlyMap<string, CoreChain>;
  /** Whether the others have admitted this cosigner's store. */
  isAdmitted(): boolean;
}

export class Readings {
  readonly heightReadings: HeightReadings;
  readonly shownVotes: ShownVotes;
  readonly secondSigner: SecondSigner;
  readonly leftBehind: LeftBehind;
  readonly resetCheck: ResetCheck;
  readonly #deps: ReadingsDeps;

  constructor(given: ReadingsDeps) {
    const { deps, signer, resets } = given;
    this.#deps = given;
    this.heightReadings = new HeightReadings(() => deps.monotonicMs());
    this.shownVotes = new ShownVotes({ deps, heightReadings: this.heightReadings, resets, marks: signer.marks });
    this.secondSigner = new SecondSigner({
      ...given,
      precommits: signer.precommits,
      begunMs: (chainId) => this.shownVotes.begunMs(chainId),
    });
    this.leftBehind = new LeftBehind({
      ...given,
      nowMs: () => deps.monotonicMs(),
      own: (chainId) => this.heightReadings.coverage(chainId),
      isUnvotedReset: (chainId) => this.resetCheck.isOpen(chainId),
      want: ({ chainId, height }) => {
        this.lookBack(chainId, height);
        given.changed(chainId);
      },
    });
    this.resetCheck = new ResetCheck({
      resets,
      mark: (chainId) => signer.marks.latest(chainId),
      hasVoted: (chainId) => given.state.highestResult(chainId) !== undefined,
      tip: (chainId) => this.heightReadings.coverage(chainId).tip ?? reachedBy(given.peers(chainId), given.margin),
    });
  }

  /** Takes over what the epoch before has seen. */
  inherit(before: Readings): void {
    this.heightReadings.inherit(before.heightReadings);
    this.shownVotes.inherit(before.shownVotes);
    this.leftBehind.inherit(before.leftBehind);
    this.resetCheck.inherit(before.resetCheck);
  }

  heightsSeen(chainId: string, liveReadings: LiveReadings): void {
    const before = this.heightReadings.coverage(chainId).unreadBelow;
    this.heightReadings.hear(chainId, liveReadings);
    const hasChanged = before.join() !== this.heightReadings.coverage(chainId).unreadBelow.join();
    // The leader may have no endpoint of its own.
    if (hasChanged && this.#deps.chains.has(chainId)) this.#deps.changed(chainId);
  }

  /** Has the commits from this height on read. Below the mark they could change nothing. */
  lookBack(chainId: string, height: bigint): void {
    const { deps, signer, chains } = this.#deps;
    if (chains.has(chainId) && height >= signer.heights.marked(chainId))
      deps.emit({ kind: 'look-back', chainId, height });
  }

  /** An endpoint shows a precommit. The caller has verified it with a key of the validator. */
  precommitSeen(signBytes: Uint8Array, signature: Uint8Array): void {
    const message = tryParseSignBytes(signBytes);
    if (message?.step !== 'precommit' || !this.#deps.chains.has(message.chainId)) return;
    const precommit = { message, signature };
    this.resetCheck.shown(message);
    if (!this.shownVotes.add(precommit)) return;
    this.#raiseMark(precommit);
    this.seen(precommit);
  }

  /** Takes a verified precommit from any source. @param disownedBy - a peer that disowns it */
  seen(precommit: Precommit, disownedBy?: string): void {
    const { signer, isAdmitted } = this.#deps;
    this.resetCheck.shown(precommit.message);
    if (!this.shownVotes.add(precommit) || this.shownVotes.isNearReset(precommit.message)) return;
    // Otherwise the others may sign without this store, and its word proves nothing.
    if (isAdmitted() && !signer.closing.isClosed) this.secondSigner.judge(precommit, disownedBy);
  }

  /** Judges again what is known of a chain. Call it whenever this cosigner may begin to sign. */
  review(chainId: string): void {
    const { keeper } = this.#deps;
    for (const precommit of [keeper.record(chainId).suspectedVote, this.shownVotes.precommit(chainId)])
      if (precommit !== undefined && keeper.keyOf(precommit) !== undefined) this.seen(precommit);
  }

  /** This cosigner gives no share at that height, even before the members know who has signed it. */
  #raiseMark(precommit: Precommit): void {
    const { signer, keeper, resets, deps } = this.#deps;
    const { message } = precommit;
    const { chainId, height, round, step } = message;
    // A mark never falls again, so any sign of an old chain keeps it where it is.
    const mayBeOld = resets.own(chainId) > 0 || height > (this.heightReadings.of(chainId)?.reach ?? height);
    if (mayBeOld || !this.shownVotes.isEarlier(message)) return;
    if (!isAbove(message, signer.marks.latest(chainId)) || !signer.heights.canBeAt(message)) return;
    if (keeper.holdsKeyOf(precommit) || this.secondSigner.mayBeOurs(message)) return;
    const timeMs = Math.max(0, Math.floor(signedMs(message)));
    signer.heights.mayHaveGoneOn(chainId);
    keeper.signedElsewhere({ chainId, height, round, step, signBytes: message, timeMs });
    deps.emit({ kind: 'event', event: { kind: 'signed-before', chainId, height } });
  }
}

/** The height that all endpoints of some honest peer have reached. */
function reachedBy(peers: readonly (readonly bigint[])[], margin: number): bigint | undefined {
  const descending = (a: bigint, b: bigint): number => Number(b - a);
  return peers.flatMap((each) => each.toSorted(descending).slice(-1)).sort(descending)[margin];
}
