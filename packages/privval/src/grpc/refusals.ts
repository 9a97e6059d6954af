/**
 * Counts and logs the refused connections. Each refusal is counted. The first one is logged at
 * once. While refusals go on, one line a minute gives their number.
 *
 * A node that fails comes back every second, and a stranger as often as he likes. A line for each
 * try would hide the important one.
 */

import { type Clock, type Logger, Throttle, ThrottledLog } from '@quorumsign/base';

/** Number of addresses that the log keeps apart. */
const ADDRESSES_MAX = 8;

export interface Refusal {
  readonly reason: string;
  readonly ageMs: number;
}

export class Refusals {
  readonly #clock: Clock;
  readonly #log: ThrottledLog;
  #count = 0;
  #last: { readonly reason: string; readonly atMs: number } | undefined;

  constructor({ logger, clock }: { readonly logger: Logger; readonly clock: Clock }) {
    this.#clock = clock;
    this.#log = new ThrottledLog(logger, new Throttle(() => clock.nowMs(), { sourcesMax: ADDRESSES_MAX }));
  }

  get count(): number {
    return this.#count;
  }

  /** The last refusal, even if all is well again. Undefined before the first. */
  get last(): Refusal | undefined {
    if (this.#last === undefined) return undefined;
    return { reason: this.#last.reason, ageMs: this.#clock.nowMs() - this.#last.atMs };
  }

  /** @param from - the remote address without its port, because the port changes with every try */
  refuse(from: string, reason: string): void {
    this.#count++;
    this.#last = { reason, atMs: this.#clock.nowMs() };
    this.#log.say('warn', from, { from, reason }, 'a node was refused');
  }

  /**
   * Logs a connection or a call that ended with an error. It was admitted, so it does not count as
   * a refusal.
   */
  failed(level: 'info' | 'error', fields: { readonly from: string; readonly reason: string }, message: string): void {
    this.#log.say(level, fields.from, fields, message);
  }
}

// Explains a failed TLS handshake in an operator's words. OpenSSL's codes are translated only here.

/** @returns undefined for a mere port check, which connects and goes away */
export function tlsFailureReason(error: Error & { readonly code?: string }): string | undefined {
  switch (error.code) {
    case 'ECONNRESET':
      return undefined;
    case 'ERR_SSL_UNSUPPORTED_PROTOCOL':
    case 'ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION':
      return 'TLS below 1.3; expected a node that speaks TLS 1.3';
    case 'ERR_SSL_HTTP_REQUEST':
      return 'plain text (HTTP/1) to a server with TLS';
    case 'ERR_SSL_WRONG_VERSION_NUMBER':
    case 'ERR_SSL_PACKET_LENGTH_TOO_LONG':
    case 'ERR_SSL_RECORD_LAYER_FAILURE':
      return 'plain text to a server with TLS; the node needs root-ca-file (and its certificate, where tls.mode is mutual)';
    case 'ERR_SSL_TLSV1_ALERT_UNKNOWN_CA':
    case 'ERR_SSL_SSLV3_ALERT_UNKNOWN_CA':
      return "the node does not know this signer's CA; give it the CA's certificate as root-ca-file";
    case 'ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE':
    case 'ERR_SSL_TLSV13_ALERT_BAD_CERTIFICATE':
      // Go sends this alert for every certificate that it refuses.
      return "the node does not accept this signer's certificate: it does not trust its CA (root-ca-file), or the certificate does not name the host that the node dials";
    case 'ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED':
      return "the node finds this signer's certificate expired";
    case 'ERR_TLS_HANDSHAKE_TIMEOUT':
      return 'an unfinished handshake';
    case 'ERR_SSL_NO_APPLICATION_PROTOCOL':
    case 'ERR_SSL_TLSV1_ALERT_NO_APPLICATION_PROTOCOL':
      return 'TLS without HTTP/2: no gRPC client';
    default:
      return `TLS failed: ${error.code ?? error.message}`;
  }
}
