// Shared by the bugs of this folder: the files that they change, and changes that several of them
// need.

export const RELEASE = 'packages/core/src/signing/signer/share-release.ts';
export const REPORTS = 'packages/core/src/signing/coordinator/mark-reports.ts';
export const REQUESTS = 'packages/core/src/signing/requests/requests.ts';
export const COORDINATOR = 'packages/core/src/signing/coordinator/coordinator.ts';
export const VOTES = 'packages/core/src/signing/coordinator/vote-signing.ts';
export const SESSIONS = 'packages/core/src/signing/coordinator/sessions.ts';
export const FORWARDING = 'packages/core/src/signing/requests/forwarding.ts';
export const SHARE_ANSWERS = 'packages/core/src/signing/signer/share-answers.ts';
export const SIGNER = 'packages/core/src/signing/signer/signer.ts';
export const FRAMES = 'packages/core/src/signing/peer-frames.ts';
export const BATCHES = 'packages/core/src/signing/storage/batches.ts';
export const RECORDS = 'packages/core/src/signing/storage/records.ts';
export const REPLAY = 'packages/core/src/signing/storage/replay.ts';
export const REPLICATED_LOG = 'packages/core/src/signing/replication/replicated-log.ts';
export const STATE = 'packages/core/src/signing/replication/replicated-state.ts';
export const MARKS = 'packages/core/src/signing/signer/marks.ts';
export const FENCE_RULE = 'packages/core/src/signing/fence/fence-rule.ts';
export const OWN_STORE = 'packages/core/src/signing/fence/own-store.ts';
export const EPOCHS = 'packages/core/src/epochs';
export const RULE = 'packages/sign-state/src/rule.ts';
export const HRS = 'packages/sign-state/src/hrs.ts';
export const RAFT = 'packages/raft-ts/src';
export const STORE = 'packages/home/src/store';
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
