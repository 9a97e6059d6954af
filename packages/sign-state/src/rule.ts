/**
 * The rule that prevents a double signature.
 *
 * A mark is a cosigner's own record of the highest height, round and step for which it has released
 * a share on a chain, with the sign bytes. A cosigner may release a share only if the rule says
 * `new` or `same`. For `new`, the mark must first move to the request, durably. For `same`, the
 * mark is exactly this request, and must be durable. Everything else is denied. Only one file
 * releases shares: `packages/core/src/signing/signer/share-release.ts`.
 *
 * The rule follows CometBFT's FilePV (v0.38.25 privval/file.go, CheckHRS), but is stricter. Bytes
 * that differ only in the timestamp are not `same` here. The answer to them is the finished
 * signature. They are never signed again.
 */

import { compareHrs, type Hrs } from './hrs.js';
import { equalBytes, equalExceptTimestamp, type ParsedSignBytes } from './sign-bytes.js';

/**
 * If `signBytes` is undefined, it is not known what was signed there (a floor, an imported state).
 * Then only what is above the mark may be signed.
 */
export interface Mark extends Hrs {
  readonly signBytes: ParsedSignBytes | undefined;
}

export type Verdict =
  /** Above the mark. May be signed after the mark has moved to it. */
  | { readonly kind: 'new' }
  /** Exactly the mark. May be signed again. */
  | { readonly kind: 'same' }
  /**
   * The mark's vote or proposal with another timestamp. The answer is the earlier signature, with
   * its own timestamp.
   */
  | { readonly kind: 'timestamp-only' }
  | { readonly kind: 'denied'; readonly reason: DenialReason };

export type DenialReason = 'height-regression' | 'round-regression' | 'step-regression' | 'conflicting-data';

/**
 * Judges a request against the mark of its chain. `mark` is undefined if nothing was ever signed
 * and there is no floor.
 */
export function checkSign(mark: Mark | undefined, request: ParsedSignBytes): Verdict {
  if (mark === undefined || compareHrs(request, mark) > 0) return { kind: 'new' };
  if (request.height < mark.height) return { kind: 'denied', reason: 'height-regression' };
  if (request.round < mark.round) return { kind: 'denied', reason: 'round-regression' };
  if (compareHrs(request, mark) < 0) return { kind: 'denied', reason: 'step-regression' };
  if (mark.signBytes === undefined) return { kind: 'denied', reason: 'conflicting-data' };
  if (equalBytes(mark.signBytes.bytes, request.bytes)) return { kind: 'same' };
  if (equalExceptTimestamp(mark.signBytes, request)) return { kind: 'timestamp-only' };
  return { kind: 'denied', reason: 'conflicting-data' };
}
