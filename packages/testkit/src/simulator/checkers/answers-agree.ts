/**
 * Rule 6: every signature in an answer verifies, and all answers for one height, round and step
 * have the same bytes.
 */

import { hrsLabel, type ReadSignBytes, readSignBytes } from '../read-sign-bytes.js';
import { withTime } from '../votes.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export type VerifySignature = (chainId: string, message: Uint8Array, signature: Uint8Array) => boolean;

export class AnswersAgree implements Checker {
  readonly #verify: VerifySignature;
  readonly #signed = new Map<string, string>();

  constructor(verify: VerifySignature) {
    this.#verify = verify;
  }

  observe(event: WorldEvent): void {
    if (event.kind !== 'answered' || event.outcome.kind !== 'signed') return;
    const { message, extension, outcome, cosigner } = event;
    const read = readSignBytes(message);
    if (read === undefined) throw new Violation('nothing but votes is signed', hex(message));
    const hrs = hrsLabel(read);
    const signed = withTime(message, outcome.timestamp);
    this.#assertSignature(read, signed, outcome.signature, cosigner);
    if (extension !== undefined)
      this.#assertSignature(read, extension, outcome.extensionSignature ?? new Uint8Array(), cosigner);
    const before = this.#signed.get(hrs);
    if (before !== undefined && before !== hex(signed))
      throw new Violation('answers agree', `other bytes were answered before at ${hrs}`);
    this.#signed.set(hrs, hex(signed));
  }

  #assertSignature(read: ReadSignBytes, message: Uint8Array, signature: Uint8Array, cosigner: string): void {
    if (!this.#verify(read.chainId, message, signature))
      throw new Violation('answered signatures verify', `${cosigner} at ${hrsLabel(read)}`);
  }
}
