/**
 * Whose fault an error in the core is.
 *
 * A problem with the subject `peer-input` is the fault of a peer: it sent something that cannot be read or believed. The
 * core drops the rest of the frame, reports an event and goes on, because no frame may end an
 * honest cosigner. Every other error that an input of the core throws is a bug in this cosigner, or
 * its disk has lost data. It ends the process before it signs again.
 *
 * Other packages throw errors of their own. This file says which of those a peer can cause.
 */

import { checkVersion, type Format, Problem, type ProblemCode } from '@quorumsign/base';
import { FrostError, type FrostErrorDetail } from '@quorumsign/frost';
import { SignStateError } from '@quorumsign/sign-state';
import { RaftError, type RaftErrorCode } from 'raft-ts';

/** A description may quote the peer, and goes to the log. */
const PROBLEM_CHARS_MAX = 1000;

/** A peer sent something that cannot be read or believed. */
export function badInput(code: ProblemCode, text: string, options?: ErrorOptions): Problem {
  return new Problem(code, text.slice(0, PROBLEM_CHARS_MAX), { ...options, subject: 'peer-input' });
}

/** The code reached a state that must be impossible. */
export function impossible(what: string): Error {
  return new Error(`impossible: ${what}`);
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
export function isMarkError(error: unknown): error is SignStateError {
  return error instanceof SignStateError;
}

/**
 * Reads something that a peer sent.
 *
 * @param isTheirs - which errors of `read` are the peer's fault; all others pass through
 * @throws Problem `code`
 */
export function readFromPeer<T>(code: ProblemCode, isTheirs: (error: unknown) => error is Error, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (!isTheirs(cause)) throw cause;
    throw badInput(code, cause.message, { cause });
  }
}

/** @param version - as the peer has stated it. @throws Problem `NEWER_RELEASE` */
export function assertKnownFromPeer(format: Format, version: unknown): void {
  const newer = checkVersion(format, version, { sender: 'the other cosigner', receiver: 'this cosigner' });
  if (newer !== undefined) throw badInput('NEWER_RELEASE', newer.text);
}

/** What an event says of a peer's input that was dropped. */
export function droppedFor({ message, code }: Problem): { readonly reason: string; readonly isNewer?: true } {
  return code === 'NEWER_RELEASE' ? { reason: message, isNewer: true } : { reason: message };
}
