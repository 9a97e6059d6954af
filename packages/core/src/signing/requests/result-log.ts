/**
 * Handles finished signatures. The waiting nodes get the signature at once. Then it goes into the
 * log, so that any leader gives the same answer.
 */

import { formatHrs } from '@quorumsign/sign-state';
import type { Result } from '../../gen/cosigner/cosigner.js';
import { NOTHING } from '../bytes.js';
import type { SignedVote, VoteSigning } from '../coordinator/vote-signing.js';
import { impossible } from '../errors.js';
import { encodeResult } from '../replication/entry-data.js';
import type { ReplicatedLog } from '../replication/replicated-log.js';
import type { ReplicatedState } from '../replication/replicated-state.js';
import type { CoreDeps } from '../types.js';
import type { Requests } from './requests.js';

export interface ResultLogDeps {
  readonly deps: CoreDeps;
  readonly state: ReplicatedState;
  readonly log: ReplicatedLog;
  readonly requests: Requests;
  readonly votes: VoteSigning;
}

export class ResultLog {
  readonly #deps: ResultLogDeps;
  #results: Result[] = [];

  constructor(deps: ResultLogDeps) {
    this.#deps = deps;
  }

  /** A task of this cosigner is done, and its signatures are verified. */
  finished(signed: SignedVote): void {
    const { message, extension: wanted, startedMs, signature, extensionSignature: extension, origin } = signed;
    const { state, requests, votes, deps } = this.#deps;
    const hash = extension === undefined ? '' : (wanted?.hash ?? '');
    const whole = signature ?? state.result(message.chainId, message)?.signature;
    if (whole === undefined) throw impossible('an extension signed beside no vote');
    state.addOwn(message, whole, hash, extension ?? NOTHING);
    this.#results.push({
      signBytes: message.bytes,
      signature: whole,
      extensionHash: Uint8Array.fromHex(hash),
      extensionSignature: extension ?? NOTHING,
      life: state.resetNumberOf(message),
    });
    if (origin !== undefined) origin.hasSignature = signed.isKnownAtOrigin;
    // Answer the waiting nodes first, and write to the log later.
    requests.advanceHeight(message);
    votes.forget(message);
    const latencyMs = deps.monotonicMs() - startedMs;
    const { chainId, step } = message;
    deps.emit({ kind: 'event', event: { kind: 'signed', chainId, hrs: formatHrs(message), latencyMs, step } });
  }

  /** Whether all results are in the log. */
  get isEmpty(): boolean {
    return this.#results.length === 0;
  }

  /**
   * Writes results to the log, some time after their answers. They leave with the next intent or
   * housekeeping.
   */
  propose(): void {
    if (this.#results.length === 0) return;
    const results = this.#results;
    this.#results = [];
    if (!this.#deps.log.isLeader) return;
    for (const result of results) this.#deps.log.propose(encodeResult(result));
  }
}
