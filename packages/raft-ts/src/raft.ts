/** Implements the {@link Raft} interface with the functions of the other files. */

import { askAgain, countOwnVote, startCampaign, startVote } from './campaign.js';
import { RaftError } from './errors.js';
import { startOver } from './following.js';
import type { Entry, Snapshot } from './log.js';
import type { Message } from './message.js';
import type { RaftOptions } from './options.js';
import { ReadyBuilder } from './ready-builder.js';
import {
  propose,
  sendHeartbeat,
  takeQuorumActive,
  tickLeader,
  transferLeadership,
  updateCommit,
} from './replication.js';
import { restoreState } from './restored.js';
import { becomeFollower, quietTicks } from './roles.js';
import type { RaftState } from './state.js';
import { step } from './step.js';
import { SendTracer } from './trace.js';
import type { HardState, ProposeResult, Raft, RaftStatus, Ready, RestoredState } from './types.js';
import { answerDeferred, forgetLeader } from './voting.js';

/**
 * Creates a member in the state that it had on disk. It starts as a follower and waits a whole
 * election timeout before it campaigns.
 *
 * @param options - see {@link RaftOptions}
 * @param restored - everything that the Readys up to the last `persisted` wrote; a new member
 *   passes term 0 and no entries
 * @throws RaftError `OPTIONS_INVALID`, `RESTORED_INVALID`
 */
export function createRaft(options: RaftOptions, restored: RestoredState): Raft {
  return new RaftMember(restoreState(options, restored), restored.hardState);
}

class RaftMember implements Raft {
  readonly #state: RaftState;
  readonly #readys: ReadyBuilder;
  readonly #sends: SendTracer | undefined;
  #acknowledged = 0n;

  constructor(state: RaftState, hardState: HardState) {
    this.#state = state;
    this.#readys = new ReadyBuilder(state, hardState);
    this.#sends = state.trace === undefined ? undefined : new SendTracer(state.trace);
  }

  tick(campaigns = true): void {
    const state = this.#state;
    state.acceptanceWindow.tick(state.term, state.journal.log.lastIndex);
    state.electionElapsed += 1;
    if (state.leading === undefined) {
      if (!campaigns) return;
      if (state.electionElapsed >= state.electionTimeout) startCampaign(state);
      else answerDeferred(state);
      return;
    }
    if (state.electionElapsed >= state.options.leaseTicks) {
      state.electionElapsed = 0;
      if (!takeQuorumActive(state, state.leading)) {
        becomeFollower(state, state.term, undefined);
        // Its links are good enough to win, and too bad to lead. Its log may be the longest, so it would win again.
        if (state.lostQuorumTerm === state.term - 1n) state.electionTimeout += state.options.electionTicks;
        state.lostQuorumTerm = state.term;
        return;
      }
    }
    tickLeader(state, state.leading);
  }

  get quietTicks(): number {
    return quietTicks(this.#state);
  }

  step(message: Message): void {
    step(this.#state, message);
  }

  propose(data: Uint8Array): ProposeResult {
    return propose(this.#state, data);
  }

  campaign(force = false): void {
    const state = this.#state;
    if (force) {
      if (state.role !== 'leader') startVote(state, true);
    } else if (state.role === 'follower') {
      startCampaign(state);
    } else if (state.role === 'pre-candidate') {
      for (const peer of state.options.peers) askAgain(state, peer);
    }
  }

  heartbeat(to: string): void {
    const progress = this.#state.leading?.progress.get(to);
    if (progress !== undefined) sendHeartbeat(this.#state, progress);
  }

  leaderLost(name: string): void {
    if (this.#state.leader === name && this.#state.role === 'follower') forgetLeader(this.#state);
  }

  peerReachable(name: string): void {
    const state = this.#state;
    askAgain(state, name);
    const progress = state.leading?.progress.get(name);
    if (state.leading === undefined || progress === undefined) return;
    progress.restart();
    state.leading.replicationDue = true;
  }

  peerUnreachable(name: string): void {
    const progress = this.#state.leading?.progress.get(name);
    if (progress === undefined) return;
    progress.restart();
    // Send no more appends until a heartbeat reply or `peerReachable` shows that the peer is there.
    progress.probeSent = true;
  }

  startOver(): void {
    startOver(this.#state);
  }

  transferLeadership(to: string): boolean {
    return transferLeadership(this.#state, to);
  }

  hasReady(): boolean {
    return this.#readys.hasReady();
  }

  ready(): Ready {
    const ready = this.#readys.take();
    this.#sends?.taken(ready);
    return ready;
  }

  persisted(ticket: bigint): void {
    const { ticket: newest } = this.#readys;
    if (ticket > newest) throw new RaftError({ code: 'TICKET_UNKNOWN', ticket, newest });
    if (ticket <= this.#acknowledged) return;
    this.#acknowledged = ticket;
    const state = this.#state;
    state.journal.persisted(ticket);
    const { durableTerm, durableVote, durableIndex } = state.journal;
    state.trace?.({ type: 'persisted', term: durableTerm, vote: durableVote, index: durableIndex });
    countOwnVote(state);
    updateCommit(state);
    this.#sends?.persisted(ticket);
  }

  compact(index: bigint, data: Uint8Array): Snapshot {
    const { applied, journal } = this.#state;
    const { log } = journal;
    if (index > applied) throw new RaftError({ code: 'COMPACT_UNAPPLIED', index, applied });
    if (index < log.firstIndex) return log.snapshot;
    journal.compact(index, data);
    this.#state.trace?.({ type: 'compact', index, term: log.snapshot.term });
    return log.snapshot;
  }

  entryAt(index: bigint): Entry | undefined {
    return this.#state.journal.log.entryAt(index);
  }

  termAt(index: bigint): bigint | undefined {
    return this.#state.journal.log.termAt(index);
  }

  get term(): bigint {
    return this.#state.term;
  }

  get leader(): string | undefined {
    return this.#state.leader;
  }

  get firstIndex(): bigint {
    return this.#state.journal.log.firstIndex;
  }

  get lastIndex(): bigint {
    return this.#state.journal.log.lastIndex;
  }

  get commitIndex(): bigint {
    return this.#state.commit;
  }

  get durableIndex(): bigint {
    return this.#state.journal.durableIndex;
  }

  get durableTerm(): bigint {
    return this.#state.journal.durableTerm;
  }

  status(): RaftStatus {
    return statusOf(this.#state);
  }
}

function statusOf(state: RaftState): RaftStatus {
  const { options, role, term, leader, vote, commit, applied, journal, leading, ignored } = state;
  const { firstIndex, lastIndex } = journal.log;
  return {
    name: options.name,
    role,
    term,
    leader,
    vote,
    commit,
    applied,
    durable: journal.durableIndex,
    firstIndex,
    lastIndex,
    transferTarget: leading?.transferTarget,
    progress: leading === undefined ? [] : [...leading.progress.values()].map((peer) => peer.toStatus()),
    ignored,
  };
}
