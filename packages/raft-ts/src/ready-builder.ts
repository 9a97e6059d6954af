/**
 * Builds a {@link Ready} from the changes in a member's state, and remembers what the caller
 * already knows.
 */

import { assertInvariant } from './errors.js';
import type { Entry } from './log.js';
import { sendDue } from './replication.js';
import type { RaftState } from './state.js';
import type { HardState, Ready, SoftState } from './types.js';
import { lesser } from './uint63.js';

const NO_ENTRIES: readonly Entry[] = [];

export class ReadyBuilder {
  readonly #state: RaftState;
  #ticket = 0n;
  /** The hard state and soft state that the caller received last. */
  #hardReported: HardState;
  #softReported: SoftState;

  constructor(state: RaftState, hardState: HardState) {
    this.#state = state;
    this.#hardReported = hardState;
    this.#softReported = { role: 'follower', term: hardState.term, leader: undefined };
  }

  /** The newest ticket handed out. */
  get ticket(): bigint {
    return this.#ticket;
  }

  hasReady(): boolean {
    const { outbox, journal, leading, applied } = this.#state;
    return (
      !outbox.isEmpty ||
      journal.hasWork() ||
      leading?.replicationDue === true ||
      this.#lastDeliverable() > applied ||
      this.#hardStateMoved() ||
      this.#softStateMoved()
    );
  }

  /** Everything that changed since the last call. */
  take(): Ready {
    const state = this.#state;
    sendDue(state);
    const work = state.journal.take();
    const { messages, messagesAfterPersist } = state.outbox.take(state.journal.durableTerm);
    const writes = work.entries.length > 0 || work.truncateFrom !== undefined || work.snapshot !== undefined;
    const hardState = this.#takeHardState(writes);
    if (work.snapshot !== undefined) state.applied = work.snapshot.index;
    const mustPersist = writes || hardState !== undefined || messagesAfterPersist.length > 0;
    this.#ticket += 1n;
    if (mustPersist) state.journal.await(this.#ticket, state);
    return {
      ticket: this.#ticket,
      mustPersist,
      hardState,
      truncateFrom: work.truncateFrom,
      entries: work.entries,
      snapshot: work.snapshot,
      messages,
      messagesAfterPersist,
      committed: this.#takeCommitted(),
      softState: this.#takeSoftState(),
    };
  }

  /**
   * The last index that may be handed out. The entry must be committed, and also on this member's
   * disk. So applied state never runs ahead of this member's own log.
   */
  #lastDeliverable(): bigint {
    return lesser(this.#state.commit, this.#state.journal.durableIndex);
  }

  #takeCommitted(): readonly Entry[] {
    const { applied, journal, options } = this.#state;
    const last = this.#lastDeliverable();
    if (last <= applied) return NO_ENTRIES;
    const entries = journal.log.sliceBytes(applied + 1n, options.committedBytesMax, last);
    this.#state.applied = entries.at(-1)?.index ?? applied;
    assertInvariant(this.#state.applied <= journal.durableIndex, 'what is handed out as committed is on this disk');
    return entries;
  }

  #hardStateMoved(): boolean {
    return this.#state.term !== this.#hardReported.term || this.#state.vote !== this.#hardReported.vote;
  }

  /**
   * The hard state, if it must be written. A new commit index alone is not worth a write. It waits
   * for the next entries.
   */
  #takeHardState(writes: boolean): HardState | undefined {
    const { term, vote, commit } = this.#state;
    if (!this.#hardStateMoved() && !(writes && commit !== this.#hardReported.commit)) return undefined;
    this.#hardReported = { term, vote, commit };
    return this.#hardReported;
  }

  #softStateMoved(): boolean {
    const { role, term, leader } = this.#state;
    return role !== this.#softReported.role || term !== this.#softReported.term || leader !== this.#softReported.leader;
  }

  #takeSoftState(): SoftState | undefined {
    if (!this.#softStateMoved()) return undefined;
    const { role, term, leader } = this.#state;
    this.#softReported = { role, term, leader };
    return this.#softReported;
  }
}
