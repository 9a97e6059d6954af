export type SignStateErrorCode =
  /** More bytes than any message of this kind can have. */
  | 'SIGN_BYTES_SIZE'
  /** Not protobuf, or not the structure of this message. */
  | 'SIGN_BYTES_MALFORMED'
  /** A field has a value that it cannot have. */
  | 'SIGN_BYTES_RANGE'
  /** Decoding and encoding again gives other bytes. */
  | 'SIGN_BYTES_NOT_CANONICAL'
  /** An extension that does not belong to the vote beside it. */
  | 'EXTENSION_FOREIGN'
  /** A stored mark is damaged, or a newer version wrote it. */
  | 'MARK_RECORD';

/** Sign bytes or a mark cannot be read. Such a request is never signed, and no cosigner starts on such a store. */
export class SignStateError extends Error {
  override readonly name = 'SignStateError';
  readonly code: SignStateErrorCode;

  constructor(code: SignStateErrorCode, text: string) {
    super(`${code}: ${text}`);
    this.code = code;
  }
}
