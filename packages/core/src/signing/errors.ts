/**
 * The errors of the core. Their class says whose fault they are.
 *
 * A `PeerInputError` is the fault of a peer: it sent something that cannot be read or believed. The
 * core drops the rest of the frame, reports an event and goes on, because no frame may end an
 * honest cosigner. Every other error that an input of the core throws is a bug in this cosigner, or
 * its disk has lost data. It ends the process before it signs again.
 *
 * Other packages throw errors of their own. This file says which of those a peer can cause.
 */

import { checkVersion, type Format } from '@quorumsign/base';
import { FrostError, type FrostErrorDetail } from '@quorumsign/frost';
import { MarkRecordError, SignBytesError } from '@quorumsign/sign-state';
import { RaftError, type RaftErrorCode } from 'raft-ts';

/** A description may quote the peer, and goes to the log. */
const PROBLEM_CHARS_MAX = 1000;

/** Problems in a peer's input that need no data besides a description. */
type ProblemCode =
  /** Bytes that are not a protobuf message, or one with too many fields. */
  | 'FRAME_MALFORMED'
  /** A format version above that of this release. */
  | 'NEWER_RELEASE'
  /** A name of a node, an epoch or a change that is too long. */
  | 'NAME_REFUSED'
  /** A log entry of another kind or size than leaders append. */
  | 'ENTRY_REFUSED'
  /** A snapshot of the log that this cosigner could not read after a restart. */
  | 'SNAPSHOT_REFUSED'
  /** A Raft message that contradicts this log or another leader. */
  | 'LOG_CONTRADICTED'
  /** More entries than any honest leader's log has. */
  | 'LOG_TOO_LONG'
  /** A mark that cannot be read or contradicts itself. */
  | 'MARK_REFUSED'
  /** A ceremony state that no cosigner can have. */
  | 'STATE_REFUSED'
  /** A dealer's deal that does not verify. */
  | 'DEAL_REFUSED'
  /** A closing of an epoch that does not verify. */
  | 'CLOSING_REFUSED'
  /** A proposed change of epoch that no operator can have made. */
  | 'PROPOSAL_REFUSED'
  /** A proof that new members hold their shares does not prove it. */
  | 'HOLDERS_REFUSED'
  /** An agreement to end an epoch that does not verify. */
  | 'AGREEMENT_REFUSED';

export type PeerInputErrorDetail =
  /** More requests, replies or messages of one kind than any honest peer puts into a frame. */
  | { readonly code: 'FRAME_TOO_LONG'; readonly limit: number; readonly found: number }
  | { readonly code: ProblemCode; readonly problem: string };

/** A peer sent something that cannot be read or believed. */
export class PeerInputError extends Error {
  override readonly name = 'PeerInputError';
  readonly detail: PeerInputErrorDetail;

  constructor(detail: PeerInputErrorDetail, options?: ErrorOptions) {
    super(`${detail.code}: ${describe(detail)}`, options);
    this.detail = detail;
  }
}

/** The code reached a state that must be impossible. */
export class ImpossibleError extends Error {
  override readonly name = 'ImpossibleError';

  constructor(what: string) {
    super(`impossible: ${what}`);
  }
}

/** The records of this cosigner's store contradict each other. */
export class StoreContentError extends Error {
  override readonly name = 'StoreContentError';
  readonly code = 'STORE_CONTENT';

  constructor(expected: string, found: string, remedy = 'do not start this cosigner on this store') {
    super(`STORE_CONTENT: expected ${expected}, found ${found}; ${remedy}`);
  }
}

/** Whether one message of a lying peer can provoke an error of Raft. */
const RAFT_BY_PEERS: Readonly<Record<RaftErrorCode, boolean>> = {
  // An append with another term for a committed entry does it. `startOver` repairs the log. That is
  // safe, because the release of a share does not depend on committed entries.
  COMMITTED_CONTRADICTED: true,
  // Any member can claim to lead a term that has another leader.
  TWO_LEADERS: true,
  // A heartbeat with a high commit index does it. The fence decides whether this disk really lost
  // entries. It needs a proof or many peers.
  ENTRIES_FORGOTTEN: true,
  // Terms and indexes rise by limited steps (`acceptance-window.ts` of raft-ts). A log at its limit
  // accepts no entries, so nothing could be signed anyway.
  LIMIT_REACHED: false,
  // One frame has fewer messages than the backlog may hold. The backlog can be full only if this
  // core does not take its Readys, or if the disk hangs.
  READY_BACKLOG: false,
  // A property of the protocol no longer holds. So nobody can trust what this member would do next.
  INVARIANT_BROKEN: false,
  // This disk cannot have been written by this core.
  RESTORED_INVALID: false,
  // The rest are wrong calls by this core.
  OPTIONS_INVALID: false,
  TICKET_UNKNOWN: false,
  COMPACT_UNAPPLIED: false,
  ARGUMENT_INVALID: false,
  RANDOM_INVALID: false,
};

/** Whether a peer's commitments, shares or deals can provoke an error of FROST. */
const FROST_BY_PEERS: Readonly<Record<FrostErrorDetail['code'], boolean>> = {
  // The bytes come from a peer.
  SCALAR_MALFORMED: true,
  POINT_MALFORMED: true,
  SHARE_INVALID: true,
  DEAL_INVALID: true,
  CONTRIBUTION_INVALID: true,
  // A coordinator chooses the signers of its sessions.
  SIGNER_SET_INVALID: true,
  // The group and the share are this cosigner's own.
  GROUP_INVALID: false,
  SHARE_FOREIGN: false,
  // A nonce that is used twice gives the key away. `NonceUse` prevents both errors, whatever a peer
  // asks for.
  NONCE_USED: false,
  NONCE_FOREIGN: false,
};

export function isRaftErrorByPeer(error: unknown): error is RaftError {
  return error instanceof RaftError && RAFT_BY_PEERS[error.detail.code];
}

export function isFrostErrorByPeer(error: unknown): error is FrostError {
  return error instanceof FrostError && FROST_BY_PEERS[error.detail.code];
}

/** Whether the error is about sign bytes or a mark that cannot be read. */
export function isMarkError(error: unknown): error is SignBytesError | MarkRecordError {
  return error instanceof SignBytesError || error instanceof MarkRecordError;
}

/**
 * Reads something that a peer sent.
 *
 * @param isTheirs - which errors of `read` are the peer's fault; all others pass through
 * @throws PeerInputError `code`
 */
export function readFromPeer<T>(code: ProblemCode, isTheirs: (error: unknown) => error is Error, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (!isTheirs(cause)) throw cause;
    throw new PeerInputError({ code, problem: cause.message }, { cause });
  }
}

/** @param version - as the peer has stated it. @throws PeerInputError `NEWER_RELEASE` */
export function assertKnownFromPeer(format: Format, version: unknown): void {
  const newer = checkVersion(format, version, { sender: 'the other cosigner', receiver: 'this cosigner' });
  if (newer !== undefined) throw new PeerInputError({ code: 'NEWER_RELEASE', problem: newer.explanation });
}

/** What an event says of a peer's input that was dropped. */
export function droppedFor({ message, detail }: PeerInputError): { readonly reason: string; readonly isNewer?: true } {
  return detail.code === 'NEWER_RELEASE' ? { reason: message, isNewer: true } : { reason: message };
}

function describe(detail: PeerInputErrorDetail): string {
  return detail.code === 'FRAME_TOO_LONG'
    ? `expected at most ${detail.limit} requests or replies of a kind, found ${detail.found}`
    : detail.problem.slice(0, PROBLEM_CHARS_MAX);
}
