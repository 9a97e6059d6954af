/** The settings of one node connection, with their defaults. */

import type { RequestContext } from '../requests/request-handler.js';

/**
 * Longest pause before the next dial after a failure. A node that starts waits 3 s for its first
 * connection. The signer itself answers well within a second.
 */
export const REDIAL_MS_MAX = 1_000;
/** Time limit to connect to one address, counted from when it is known. */
export const CONNECT_TIMEOUT_MS = 3_000;
/** A connection that was used is ended after this much silence. Nodes ping every 3333 ms. */
export const SILENT_MS = 15_000;

export interface DialerTuning extends Pick<RequestContext, 'signExtensions' | 'rawMessages' | 'secondExtension'> {
  /**
   * Pause before the next dial. It is half as long after a good connection, and doubles with each
   * failure, up to {@link REDIAL_MS_MAX}.
   */
  readonly redialMs: number;
  /** Pause after this signer has given a connection up, so that the standbys of other signers come first. */
  readonly giveUpRedialMs: number;
  /** Time limit for the handshake, counted from the node's first byte. */
  readonly handshakeTimeoutMs: number;
}

export const DEFAULT_TUNING: Required<DialerTuning> = {
  redialMs: 200,
  giveUpRedialMs: 300,
  handshakeTimeoutMs: 10_000,
  signExtensions: 'when-wanted',
  rawMessages: 'sign-bytes',
  secondExtension: false,
};
