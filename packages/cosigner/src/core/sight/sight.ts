/**
 * Everything that the core learns from RPC endpoints, and what follows from it. An endpoint can
 * raise a mark to a verified signature, and can prove a second signer. It can lower nothing.
 */

import {
  compareHrs,
  equalBytes,
  type MarkRecord,
  type ParsedSignBytes,
  tryParseSignBytes,
} from '@quorumsign/sign-state';
import type { ReplicatedState } from '../replication/replicated-state.js';
import type { Signer } from '../signer/signer.js';
import type { CoreChain, CoreDeps } from '../types.js';
import { SecondSigner, type SecondSignerDeps } from './second-signer.js';
import { Witnesses } from './witnesses.js';

export interface SightDeps extends Pick<SecondSignerDeps, 'options' | 'resetMs' | 'refutesFile' | 'changed'> {
  readonly deps: CoreDeps;
  readonly signer: Signer;
  readonly state: ReplicatedState;
  readonly permits: SecondSignerDeps['permits'] & { signed(mark: MarkRecord): void };
  readonly chains: ReadonlyMap<string, CoreChain>;
  /** Whether the fence lets shares leave. */
  isAdmitted(): boolean;
}

export class Sight {
  readonly witnesses: Witnesses;
  readonly judge: SecondSigner;
  readonly #deps: SightDeps;

  constructor(given: SightDeps) {
    const { deps, signer, state } = given;
    this.#deps = given;
    this.witnesses = new Witnesses(() => deps.monotonicMs());
    this.judge = new SecondSigner({
      ...given,
      witnesses: this.witnesses,
      precommits: signer.precommits,
      isResult: (message: ParsedSignBytes) => {
        const result = state.result(message.chainId, message);
        return result !== undefined && equalBytes(result.message.bytes, message.bytes);
      },
      isCurrent: () => given.isAdmitted() && !signer.closing.isClosed,
      signedBefore: (mark) => this.#signedBefore(mark),
    });
  }

  /** An endpoint shows a precommit. The caller has verified it with a key of the validator. */
  precommitSeen(signBytes: Uint8Array, signature: Uint8Array): void {
    const message = tryParseSignBytes(signBytes);
    if (message?.step === 'precommit' && this.#deps.chains.has(message.chainId))
      this.judge.seen({ message, signature });
  }

  #signedBefore(signed: MarkRecord): void {
    const { signer, permits, deps } = this.#deps;
    const { chainId, height } = signed;
    const mark = signer.marks.latest(chainId);
    if ((mark !== undefined && compareHrs(signed, mark) <= 0) || !signer.heights.canBeAt(signed)) return;
    signer.heights.mayHaveGoneOn(chainId);
    permits.signed({ ...signed, timeMs: Math.max(0, Math.floor(signed.timeMs)) });
    deps.emit({ kind: 'event', event: { kind: 'signed-before', chainId, height } });
  }
}
