/**
 * Errors of key files. Each message says what was expected, what was found and what to do. No
 * message contains key material.
 */

export type KeystoreErrorDetail =
  | { readonly code: 'KEY_FILE_MISSING'; readonly file: string; readonly remedy: string }
  | { readonly code: 'KEY_FILE_EXISTS'; readonly file: string }
  /** The system does not let us read or write the file: another owner, a folder, a full disk. */
  | { readonly code: 'KEY_FILE_UNUSABLE'; readonly file: string; readonly problem: string }
  /**
   * Other users than the owner can use the file or folder. The modes are written as `chmod` takes
   * them.
   */
  | { readonly code: 'KEY_FILE_PERMISSIONS'; readonly file: string; readonly mode: string; readonly expected: string }
  /**
   * The file was not decrypted. Either the passphrase is wrong or the file was changed; age cannot
   * always tell which.
   */
  | { readonly code: 'KEY_FILE_LOCKED'; readonly file: string; readonly problem: string }
  /** An offline key whose passphrase is missing or wrong. */
  | { readonly code: 'KEY_FILE_SEALED'; readonly file: string; readonly problem: string }
  /** The content has the wrong format. */
  | { readonly code: 'KEY_FILE_MALFORMED'; readonly file: string; readonly problem: string }
  /**
   * The format is right, but the content contradicts another file or itself: another chain, group,
   * holder or epoch.
   */
  | { readonly code: 'KEY_FILE_MISMATCH'; readonly file: string; readonly problem: string }
  /** A key type that this signer does not support. */
  | { readonly code: 'KEY_TYPE_UNSUPPORTED'; readonly file: string; readonly found: string };

export class KeystoreError extends Error {
  override readonly name = 'KeystoreError';
  readonly detail: KeystoreErrorDetail;
  constructor(detail: KeystoreErrorDetail, options?: ErrorOptions) {
    super(`${detail.code}: ${detail.file}: ${describe(detail)}`, options);
    this.detail = detail;
  }
}

function describe(detail: KeystoreErrorDetail): string {
  switch (detail.code) {
    case 'KEY_FILE_MISSING':
      return `no such file; ${detail.remedy}`;
    case 'KEY_FILE_EXISTS':
      return 'it is there already and is never overwritten; move it away if it is really not needed';
    case 'KEY_FILE_PERMISSIONS':
      return `its mode is ${detail.mode}, which is open to other users; run: chmod ${detail.expected} '${detail.file}'`;
    case 'KEY_FILE_UNUSABLE':
      return `it cannot be used (${detail.problem}); check path, owner and disk`;
    case 'KEY_FILE_LOCKED':
      return `not decrypted (${detail.problem}); check the passphrase or key, then the file. A share from keys split must be made for this cosigner's --home-key`;
    case 'KEY_FILE_SEALED':
    case 'KEY_FILE_MALFORMED':
    case 'KEY_FILE_MISMATCH':
      return detail.problem;
    case 'KEY_TYPE_UNSUPPORTED':
      return `this key is ${detail.found}; only an ed25519 key (tendermint/PrivKeyEd25519) can be split`;
  }
}
