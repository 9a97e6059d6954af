/**
 * Errors of the FROST core. Errors about misbehaviour name the culprit. No message contains key
 * material.
 */

export type FrostErrorDetail =
  /**
   * Not a canonical scalar (32 bytes little-endian, below the group order), or zero where zero is
   * not allowed.
   */
  | { readonly code: 'SCALAR_MALFORMED'; readonly what: string; readonly culprit: number | undefined }
  /** Not the canonical encoding of a point of the prime-order subgroup, or the identity. */
  | { readonly code: 'POINT_MALFORMED'; readonly what: string; readonly culprit: number | undefined }
  /** Threshold, identifiers or sizes that no group can have. */
  | { readonly code: 'GROUP_INVALID'; readonly problem: string }
  /** A share that does not lie on the dealt polynomial, or belongs to another epoch or group. */
  | { readonly code: 'SHARE_FOREIGN'; readonly problem: string; readonly culprit: number }
  /** A signer set that the group cannot sign with. */
  | { readonly code: 'SIGNER_SET_INVALID'; readonly problem: string }
  /** A nonce pair was used a second time, or in a session with other commitments than its own. */
  | { readonly code: 'NONCE_USED' }
  | { readonly code: 'NONCE_FOREIGN'; readonly culprit: number }
  /** A signature share that does not satisfy RFC 9591, section 5.4. */
  | { readonly code: 'SHARE_INVALID'; readonly culprit: number }
  /**
   * A deal of a resharing is missing, comes from a dealer that is not in the plan, or is not what
   * this dealer must deal.
   */
  | { readonly code: 'DEAL_INVALID'; readonly problem: string; readonly culprit: number }
  /** A contribution to a new key is missing, or is not what this member must contribute. */
  | { readonly code: 'CONTRIBUTION_INVALID'; readonly problem: string; readonly culprit: number };

export class FrostError extends Error {
  override readonly name = 'FrostError';
  readonly detail: FrostErrorDetail;
  constructor(detail: FrostErrorDetail, options?: ErrorOptions) {
    super(`${detail.code}: ${describe(detail)}`, options);
    this.detail = detail;
  }
}

function describe(detail: FrostErrorDetail): string {
  switch (detail.code) {
    case 'SCALAR_MALFORMED':
      return `${detail.what}: expected a canonical scalar of 32 bytes, found something else${from(detail.culprit)}`;
    case 'POINT_MALFORMED':
      return `${detail.what}: expected a canonical point of prime order, found something else${from(detail.culprit)}`;
    case 'GROUP_INVALID':
    case 'SIGNER_SET_INVALID':
      return detail.problem;
    case 'SHARE_FOREIGN':
      return `share ${detail.culprit}: ${detail.problem}`;
    case 'NONCE_USED':
      return 'a nonce pair is used once; draw a new one';
    case 'NONCE_FOREIGN':
      return `the session's commitment of signer ${detail.culprit} is not the one of this nonce pair`;
    case 'SHARE_INVALID':
      return `the signature share of signer ${detail.culprit} does not verify`;
    case 'DEAL_INVALID':
      return `the deal of dealer ${detail.culprit}: ${detail.problem}`;
    case 'CONTRIBUTION_INVALID':
      return `the contribution of member ${detail.culprit}: ${detail.problem}`;
  }
}

function from(culprit: number | undefined): string {
  return culprit === undefined ? '' : ` (from signer ${culprit})`;
}
