/**
 * Everything that the core learns from RPC endpoints, and what follows from it. An endpoint can
 * raise a mark to a verified signature, and can prove a second signer. It can lower nothing.
 */

import { type MarkRecord, tryParseSignBytes } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import type { OwnLives } from '../resets/own-lives.js';
import type { Signer } from '../signer/signer.js';
import type { Precommit } from '../storage/chain-record.js';
import type { CoreChain, CoreDeps } from '../types.js';
import { LeftBehind, type LeftBehindDeps } from './left-behind.js';
import { ResetCheck } from './reset-check.js';
import { SecondSigner, type SecondSignerDeps } from './second-signer.js';
import { Sightings, signedMs } from './sightings.js';
import { type Testimony, Witnesses } from './witnesses.js';

export interface SightDeps
  extends Pick<SecondSignerDeps, 'options' | 'state' | 'changed'>,
    Pick<LeftBehindDeps, 'margin' | 'peers'> {
  readonly deps: CoreDeps;
  readonly signer: Signer;
  readonly keeper: SecondSignerDeps['keeper'] & {
    keyOf(precommit: Precommit): Uint8Array | undefined;
    signedElsewhere(proven: MarkRecord): void;
  };
  readonly lives: OwnLives;
  readonly chains: ReadonlyMap<string, CoreChain>;
  /** Whether the others have admitted this cosigner's store. */
  isAdmitted(): boolean;
}

export class Sight {
  readonly witnesses: Witnesses;
  readonly sightings: Sightings;
  readonly secondSigner: SecondSigner;
  readonly leftBehind: LeftBehind;
  readonly resetCheck: ResetCheck;
  readonly #deps: SightDeps;

  constructor(given: SightDeps) {
    const { deps, signer, lives } = given;
    this.#deps = given;
    this.witnesses = new Witnesses(() => deps.monotonicMs());
    this.sightings = new Sightings({ deps, witnesses: this.witnesses, lives, marks: signer.marks });
    this.secondSigner = new SecondSigner({
      ...given,
      precommits: signer.precommits,
      begunMs: (chainId) => this.sightings.begunMs(chainId),
    });
    this.leftBehind = new LeftBehind({
      ...given,
      nowMs: () => deps.monotonicMs(),
      own: (chainId) => this.witnesses.coverage(chainId),
      isUnvotedReset: (chainId) => this.resetCheck.isOpen(chainId),
      want: ({ chainId, height }) => {
        this.lookBack(chainId, height);
        given.changed(chainId);
      },
    });
    this.resetCheck = new ResetCheck({
      lives,
      mark: (chainId) => signer.marks.latest(chainId),
      hasVoted: (chainId) => given.state.highestResult(chainId) !== undefined,
      tip: (chainId) => this.witnesses.coverage(chainId).tip ?? reachedBy(given.peers(chainId), given.margin),
    });
  }

  /** Takes over what the epoch before has seen. */
  inherit(before: Sight): void {
    this.witnesses.inherit(before.witnesses);
    this.sightings.inherit(before.sightings);
    this.leftBehind.inherit(before.leftBehind);
    this.resetCheck.inherit(before.resetCheck);
  }

  witnessed(chainId: string, testimony: Testimony): void {
    const before = this.witnesses.coverage(chainId).unreadBelow;
    this.witnesses.hear(chainId, testimony);
    const hasChanged = before.join() !== this.witnesses.coverage(chainId).unreadBelow.join();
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
    if (!this.sightings.add(precommit)) return;
    this.#raiseMark(precommit);
    this.seen(precommit);
  }

  /** Takes a verified precommit from any source. @param disownedBy - a peer that disowns it */
  seen(precommit: Precommit, disownedBy?: string): void {
    const { signer, isAdmitted } = this.#deps;
    this.resetCheck.shown(precommit.message);
    if (!this.sightings.add(precommit) || this.sightings.isNearReset(precommit.message)) return;
    // Otherwise the others may sign without this store, and its word proves nothing.
    if (isAdmitted() && !signer.closing.isClosed) this.secondSigner.judge(precommit, disownedBy);
  }

  /** Judges again what is known of a chain. Call it whenever this cosigner may begin to sign. */
  review(chainId: string): void {
    const { keeper } = this.#deps;
    for (const precommit of [keeper.record(chainId).suspect, this.sightings.precommit(chainId)])
      if (precommit !== undefined && keeper.keyOf(precommit) !== undefined) this.seen(precommit);
  }

  /** This cosigner gives no share at that height, even before the members know who has signed it. */
  #raiseMark(precommit: Precommit): void {
    const { signer, keeper, lives, deps } = this.#deps;
    const { message } = precommit;
    const { chainId, height, round, step } = message;
    // A mark never falls again, so any sign of an old chain keeps it where it is.
    const mayBeOld = lives.own(chainId) > 0 || height > (this.witnesses.of(chainId)?.reach ?? height);
    if (mayBeOld || !this.sightings.isEarlier(message)) return;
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
