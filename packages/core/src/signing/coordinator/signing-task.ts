/**
 * A signing task: messages that a coordinator wants signed together, and the sessions that run for
 * them.
 */

import type { BoundSession } from '@quorumsign/frost';
import type { NonceCommitment, Refusal } from '../../gen/cosigner/cosigner.js';
import type { CoreChain, CoreMember } from '../types.js';

/** Sessions started for one task before it waits for the next event. */
export const SESSIONS_PER_TASK_MAX = 32;

/**
 * The behaviour that differs between the kinds of tasks. Sessions run in the same way for all of
 * them.
 */
export interface TaskRules {
  /** Names of the members that can sign this now. */
  willing(): readonly string[];
  /** The member whose node waits. In the signer set it need not wait for this cosigner's answer. */
  readonly asker?: string | undefined;
  /** Whether a signature may be given out as soon as its shares are there. */
  mayFinish(): boolean;
  /** Asks one member of the set for its shares. */
  request(member: CoreMember, session: SigningSession): void;
  /** A member refused its shares. */
  refused?(member: CoreMember, refusal: Refusal): void;
  /** Called before the first member of a session is asked. */
  opened(session: SigningSession): void;
  /** Called once, with one verified signature for each message. */
  finished(signatures: readonly Uint8Array[], session: SigningSession): void;
}

export interface SigningTask {
  readonly key: string;
  readonly chain: CoreChain;
  /** For logs: the height, round and step, or the kind of raw bytes. */
  readonly label: string;
  /** A signature is wanted for each, all from the same members. */
  readonly messages: readonly Uint8Array[];
  readonly rules: TaskRules;
  readonly startedMs: number;
  /** Members whose share did not verify, or who refused, in this task. */
  readonly excluded: Set<string>;
  readonly sessions: Map<bigint, SigningSession>;
  sessionsStarted: number;
  lastSessionMs: number;
  /** At the last tick no node waited for it. It gets no session until one does. */
  isAbandoned: boolean;
  /** Too few members were left for another session: the next share that arrives may free one. */
  lacksMembers: boolean;
  /** No signer set had nonces: the next batch that arrives starts a session. */
  waitsForNonces: boolean;
  /** The signer set whose commitments were requested when the task began to wait. */
  waitsForSet: readonly number[];
}

export interface SigningSession {
  readonly id: bigint;
  readonly signerSet: readonly number[];
  readonly startedMs: number;
  /** In the order of the task's messages; `bound` is computed when first called. */
  readonly messages: readonly {
    readonly bound: () => BoundSession;
    readonly commitments: readonly NonceCommitment[];
  }[];
  /** By identifier: one share for each message. */
  readonly shares: Map<number, readonly Uint8Array[]>;
}

export function newTask(
  task: Pick<SigningTask, 'key' | 'chain' | 'label' | 'messages' | 'rules' | 'startedMs'>,
): SigningTask {
  const { key, chain, label, messages, rules, startedMs } = task;
  return {
    key,
    chain,
    label,
    messages,
    rules,
    startedMs,
    excluded: new Set(),
    sessions: new Map(),
    sessionsStarted: 0,
    lastSessionMs: startedMs,
    isAbandoned: false,
    lacksMembers: false,
    waitsForNonces: false,
    waitsForSet: [],
  };
}
