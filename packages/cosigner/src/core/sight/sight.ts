/**
 * Everything that the core learns from RPC endpoints, and what follows from it. An endpoint can
 * raise a mark to a verified signature, and can prove a second signer. It can lower nothing.
 */

import { type ParsedSignBytes, tryParseSignBytes } from '@quorumsign/sign-state';
import type { OwnLives } from '../lives/own-lives.js';
import { isAbove } from '../permission/floors.js';
import type { Permits } from '../permission/permits.js';
import type { Signer } from '../signer/signer.js';
import type { Precommit } from '../storage/chain-record.js';
import type { CoreChain, CoreDeps } from '../types.js';
import { SecondSigner, type SecondSignerDeps } from './second-signer.js';
import { OLD_CHAIN_MS, Sightings, signedMs } from './sightings.js';
import { Witnesses } from './witnesses.js';

export interface SightDeps extends Pick<SecondSignerDeps, 'options' | 'state' | 'changed'> {
  readonly deps: CoreDeps;
  readonly signer: Signer;
  readonly permits: Permits;
  readonly lives: OwnLives;
  readonly chains: ReadonlyMap<string, CoreChain>;
  /** Whether the others have admitted this cosigner's store. */
  isAdmitted(): boolean;
}

export class Sight {
  readonly witnesses: Witnesses;
  readonly sightings: Sightings;
  readonly secondSigner: SecondSigner;
  readonly #deps: SightDeps;

  constructor(given: SightDeps) {
    const { deps, signer, lives } = given;
    this.#deps = given;
    this.witnesses = new Witnesses(() => deps.monotonicMs());
    this.sightings = new Sightings({ deps, witnesses: this.witnesses, life: (chainId) => lives.own(chainId) });
    this.secondSigner = new SecondSigner({
      ...given,
      precommits: signer.precommits,
      begunMs: (chainId) => this.sightings.begunMs(chainId),
    });
  }

  /** An endpoint shows a precommit. The caller has verified it with a key of the validator. */
  precommitSeen(signBytes: Uint8Array, signature: Uint8Array): void {
    const message = tryParseSignBytes(signBytes);
    if (message?.step === 'precommit' && this.#deps.chains.has(message.chainId)) this.seen({ message, signature });
  }

  /** @param from - the peer that reports it; undefined: an endpoint shows it */
  seen(precommit: Precommit, from?: { readonly peer: string; readonly disowns: boolean }): void {
    const { message } = precommit;
    if (this.#isOlderThanMark(message)) return;
    const counts = this.sightings.add(precommit, from !== undefined);
    // After a reset the date tells the old chain from the new one, also without an endpoint.
    if (counts || this.#deps.lives.own(message.chainId) > 0)
      this.#judge(precommit, from?.disowns ? from.peer : undefined);
  }

  /** Judges the chain's highest precommit again. Call it whenever this cosigner may begin to sign. */
  review(chainId: string): void {
    const precommit = this.sightings.precommit(chainId);
    if (precommit !== undefined && this.#deps.permits.keyOf(precommit) !== undefined) this.#judge(precommit);
  }

  #judge(precommit: Precommit, disownedBy?: string): void {
    const { lives, signer, isAdmitted } = this.#deps;
    const { message } = precommit;
    const { life = 0, resetMs = 0 } = lives.all?.get(message.chainId) ?? {};
    if (life > 0 && signedMs(message) < (resetMs || this.sightings.begunMs(message.chainId)) + OLD_CHAIN_MS) return;
    // The old chain may have gone on after this cosigner's reset, and a mark never falls again.
    if (life === 0 && this.sightings.isEarlier(message)) this.#raiseMark(precommit);
    // Otherwise the others may sign without this store, and its word proves nothing.
    if (isAdmitted() && !signer.closing.isClosed) this.secondSigner.judge(precommit, disownedBy);
  }

  /** Dates rise with heights. So a higher vote from long before the marked one is of an earlier chain. */
  #isOlderThanMark(message: ParsedSignBytes): boolean {
    const mark = this.#deps.signer.marks.latest(message.chainId);
    if (mark?.signBytes === undefined || !isAbove(message, mark) || !this.sightings.isEarlier(message)) return false;
    return signedMs(message) < Math.min(signedMs(mark.signBytes), mark.timeMs) - OLD_CHAIN_MS;
  }

  /** It protects that height at once, while the members still find out who has signed it. */
  #raiseMark(precommit: Precommit): void {
    const { signer, permits, deps } = this.#deps;
    const { message } = precommit;
    const { chainId, height, round, step } = message;
    if (!isAbove(message, signer.marks.latest(chainId)) || !signer.heights.canBeAt(message)) return;
    if (permits.holdsKeyOf(precommit) || this.secondSigner.mayBeOurs(message)) return;
    const timeMs = Math.max(0, Math.floor(signedMs(message)));
    signer.heights.mayHaveGoneOn(chainId);
    permits.signedElsewhere({ chainId, height, round, step, signBytes: message, timeMs });
    deps.emit({ kind: 'event', event: { kind: 'signed-before', chainId, height } });
  }
}
