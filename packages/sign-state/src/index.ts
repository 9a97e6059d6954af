export { SignStateError } from './errors.js';
export { assertExtensionOf } from './extension-rule.js';
export { compareHrs, formatHrs, type Hrs, hrsKey, maxHeight, ROUND_MAX, STEP_NUMBER, type Step } from './hrs.js';
export { decodeMarkRecord, encodeMarkRecord, floorMark, isFloor, type MarkRecord } from './mark-record.js';
export { chainOfKeyId, isNextKeyId, NEXT_KEY_ID_EXTRA_BYTES, nextKeyId } from './next-key-id.js';
export {
  type CelestiaRawBytes,
  checkRawBytes,
  encodeCelestiaRawBytes,
  PREFIX_PATTERN,
  RAW_BYTES_KINDS,
  RAW_BYTES_MAX,
  type RawBytesKind,
  type RawBytesPolicy,
} from './raw-bytes.js';
export { checkSign, type DenialReason, type Mark, type Verdict } from './rule.js';
export {
  type BlockId,
  type CanonicalExtension,
  type CanonicalProposal,
  type CanonicalVote,
  CHAIN_ID_BYTES_MAX,
  EXTENSION_SIGN_BYTES_MAX,
  encodeExtensionSignBytes,
  encodeProposalSignBytes,
  encodeVoteSignBytes,
  equalBytes,
  equalExceptTimestamp,
  type ParsedSignBytes,
  parseExtensionSignBytes,
  parseSignBytes,
  SIGN_BYTES_MAX,
  type Timestamp,
  tryParseSignBytes,
} from './sign-bytes.js';
