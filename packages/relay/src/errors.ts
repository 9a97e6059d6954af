/** Why a relay does not start, or keeps its old settings. */

export type RelayErrorCode =
  /** relay.yaml is missing or invalid. */
  | 'RELAY_CONFIG'
  /** The identity is missing or damaged, or cannot be written. */
  | 'RELAY_IDENTITY'
  /** An address is in use, or not of this machine. Another start may work. */
  | 'LISTEN_FAILED';

export class RelayError extends Error {
  override readonly name = 'RelayError';
  readonly code: RelayErrorCode;

  constructor(code: RelayErrorCode, problem: string, options?: ErrorOptions) {
    // The text may quote a file, and must not control the terminal.
    super(`${code}: ${problem.replace(/[^\P{C}\n]/gu, '?')}`, options);
    this.code = code;
  }
}
