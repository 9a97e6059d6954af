/**
 * Counts the failures of the connections with one node. Failures are grouped by what an operator
 * does about them. Their codes say more. The last failure has both, cause and code.
 */

import type { Problem, ProblemCode } from '@quorumsign/base';

/**
 * - `dns`: the node's name gives no address that works.
 * - `refused`: nothing accepts a connection.
 * - `timeout`: the host did not answer, or a node that used the connection fell silent.
 * - `handshake`: the peer is not a node, or not the expected one.
 * - `closed`: the node or the network ended the connection.
 * - `protocol`: the peer sent something that nodes do not send.
 * - `internal`: a bug of this signer.
 */
export type FailureCause = 'dns' | 'refused' | 'timeout' | 'handshake' | 'closed' | 'protocol' | 'internal';

export interface Failure {
  readonly cause: FailureCause;
  /** The code and the message. */
  readonly error: string;
  readonly ageMs: number;
}

const CAUSE_OF: Partial<Record<ProblemCode, FailureCause>> = {
  DNS_NOT_FOUND: 'dns',
  DNS_FAILED: 'dns',
  DNS_CHANGED: 'dns',
  CONNECT_FAILED: 'refused',
  CONNECT_TIMEOUT: 'timeout',
  NODE_SILENT: 'timeout',
  HANDSHAKE_TIMEOUT: 'handshake',
  HANDSHAKE_MALFORMED: 'handshake',
  HANDSHAKE_REFLECTED: 'handshake',
  HANDSHAKE_LOW_ORDER_KEY: 'handshake',
  HANDSHAKE_SIGNATURE_INVALID: 'handshake',
  PEER_IDENTITY_MISMATCH: 'handshake',
  SIGNER_NOT_PINNED: 'handshake',
  OTHER_CHAIN: 'handshake',
  CONNECTION_CLOSED: 'closed',
  FRAME_TAG_INVALID: 'protocol',
  FRAME_LENGTH_INVALID: 'protocol',
  FRAME_COUNTER_EXHAUSTED: 'protocol',
  MESSAGE_TOO_LARGE: 'protocol',
  MESSAGE_MALFORMED: 'protocol',
  REQUEST_PIPELINED: 'protocol',
};

export class Failures {
  readonly #counts: Record<FailureCause, number> = {
    dns: 0,
    refused: 0,
    timeout: 0,
    handshake: 0,
    closed: 0,
    protocol: 0,
    internal: 0,
  };
  #last: { readonly cause: FailureCause; readonly error: string; readonly atMs: number } | undefined;

  add(error: Problem, nowMs: number): void {
    const cause = CAUSE_OF[error.code] ?? 'internal';
    this.#counts[cause]++;
    this.#last = { cause, error: error.message, atMs: nowMs };
  }

  /** Since the start. */
  counts(): Readonly<Record<FailureCause, number>> {
    return { ...this.#counts };
  }

  /** The last failure, even if all is well again. Undefined before the first. */
  last(nowMs: number): Failure | undefined {
    if (this.#last === undefined) return undefined;
    const { cause, error, atMs } = this.#last;
    return { cause, error, ageMs: nowMs - atMs };
  }
}
