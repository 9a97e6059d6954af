// Shared by the bugs of this folder: the files that they change, and changes that several of them
// need.

export const RELEASE = 'packages/cosigner/src/core/signer/share-release.ts';
export const REPORTS = 'packages/cosigner/src/core/coordinator/mark-reports.ts';
export const REQUESTS = 'packages/cosigner/src/core/requests/requests.ts';
export const COORDINATOR = 'packages/cosigner/src/core/coordinator/coordinator.ts';
export const VOTES = 'packages/cosigner/src/core/coordinator/vote-signing.ts';
export const SHARE_REQUESTS = 'packages/cosigner/src/core/coordinator/share-requests.ts';
export const SESSIONS = 'packages/cosigner/src/core/coordinator/sessions.ts';
export const FORWARDING = 'packages/cosigner/src/core/requests/forwarding.ts';
export const SHARE_ANSWERS = 'packages/cosigner/src/core/signer/share-answers.ts';
export const SIGNER = 'packages/cosigner/src/core/signer/signer.ts';
export const FRAMES = 'packages/cosigner/src/core/peer-frames.ts';
export const BATCHES = 'packages/cosigner/src/core/storage/batches.ts';
export const RECORDS = 'packages/cosigner/src/core/storage/records.ts';
export const REPLAY = 'packages/cosigner/src/core/storage/replay.ts';
export const REPLICATED_LOG = 'packages/cosigner/src/core/replication/replicated-log.ts';
export const STATE = 'packages/cosigner/src/core/replication/replicated-state.ts';
export const MARKS = 'packages/cosigner/src/core/signer/marks.ts';
export const FENCE_RULE = 'packages/cosigner/src/core/fence/fence-rule.ts';
export const OWN_STORE = 'packages/cosigner/src/core/fence/own-store.ts';
export const EPOCHS = 'packages/cosigner/src/epochs';
export const RULE = 'packages/sign-state/src/rule.ts';
export const HRS = 'packages/sign-state/src/hrs.ts';
export const RAFT = 'packages/raft-ts/src';
export const STORE = 'packages/store/src';
export const NONCE_POOL = 'packages/frost/src/nonce-pool.ts';
export const NONCE_PAIR = 'packages/frost/src/nonce-pair.ts';

/**
 * Makes the leader ignore the log when it chooses a message. Normally the cosigners agree on the
 * message of an HRS in two ways. They report their marks to the leader. And the next leader has the
 * log entry of everything that may be marked, and prefers it. With this change only the marks are
 * left.
 */
export const LOG_IS_NOT_ASKED = {
  file: REQUESTS,
  from: 'const candidates = [...(intent === undefined ? [] : [intent]), message, ...variants, ...found];',
  to: 'const candidates = [message, ...variants, ...found];',
};

export const ASKS_EVERYONE = {
  file: VOTES,
  from: 'willing: () => this.#deps.reports.willing(message),',
  to: 'willing: () => this.#deps.options.members.map(({ name }) => name),',
};

/** Frames come late, twice, out of order, or never. */
export const LATE = { latencyMs: 1, jitterMs: 60, datagrams: true };

/**
 * `patches`: each replaces a text that occurs once in its file. `options`: for the plans that are
 * drawn to find the bug.
 */
export const bug = (text, patches, options = {}) => ({ bug: text, patches, options });
