/**
 * How a follower handles its leader's messages (dissertation §3.5, §5.1). It checks that both logs
 * agree where the append begins. It replaces conflicting entries. It acknowledges the append when
 * all of it is on disk.
 *
 * Invariant: an entry at or below the commit index is never removed, whatever a leader sends. An
 * honest leader never sends a different entry there (§3.6.3). A caller that expects dishonest
 * members may call `startOver`.
 */

import { assertInvariant, RaftError } from './errors.js';
import { type Entry, NO_SNAPSHOT, type Snapshot } from './log.js';
import type { AppendMessage, HeartbeatMessage, SnapshotMessage } from './message.js';
import { becomeFollower } from './roles.js';
import { head, type RaftState, send } from './state.js';
import { traceEntries } from './trace.js';
import { lesser, successor } from './uint63.js';

/** Handles an append of the current term's leader. */
export function handleAppend(state: RaftState, message: AppendMessage): void {
  const { log } = state.journal;
  const { from, previousIndex, previousTerm, entries } = message;
  for (const each of [{ index: previousIndex, term: previousTerm }, ...entries])
    assertMatchesCommitted(state, from, each);
  if (previousIndex < state.commit) {
    // Acknowledge only the committed part, which equals the log of every leader. The leader then
    // sends the rest again.
    acknowledge(state, message.from, state.commit);
    return;
  }
  if (log.termAt(previousIndex) !== previousTerm) {
    refuse(state, message);
    return;
  }
  const fresh = entries.findIndex((entry) => log.termAt(entry.index) !== entry.term);
  if (fresh >= 0) replaceTail(state, entries.slice(fresh));
  const last = previousIndex + BigInt(entries.length);
  commitUpTo(state, lesser(message.commit, last));
  acknowledge(state, message.from, last);
}

/**
 * Handles a heartbeat. A leader never sends a commit index above what this member acknowledged. If
 * it is above the end of this log, this member has lost entries.
 *
 * @throws RaftError `ENTRIES_FORGOTTEN`
 */
export function handleHeartbeat(state: RaftState, message: HeartbeatMessage): void {
  const { lastIndex } = state.journal.log;
  if (message.commit > lastIndex) {
    throw new RaftError({ code: 'ENTRIES_FORGOTTEN', acknowledged: message.commit, lastIndex });
  }
  commitUpTo(state, message.commit);
  send(state, { type: 'heartbeat-reply', ...head(state, message.from) }, 'term-durable');
}

/** Installs the leader's snapshot, unless the log already has all of it. */
export function handleSnapshot(state: RaftState, message: SnapshotMessage): void {
  const { from, snapshot } = message;
  assertMatchesCommitted(state, from, snapshot);
  if (snapshot.index <= state.commit) {
    acknowledge(state, message.from, state.commit);
    return;
  }
  if (state.journal.log.termAt(snapshot.index) !== snapshot.term) replaceLog(state, snapshot);
  commitUpTo(state, snapshot.index);
  acknowledge(state, message.from, snapshot.index);
}

/**
 * Forgets the log and what is committed, and enters the next term. The leader of a later term sends
 * this member its log. This is for callers that expect members to lie, or their disks to lose data.
 * In the dissertation, committed entries are never given up.
 */
export function startOver(state: RaftState): void {
  replaceLog(state, NO_SNAPSHOT);
  state.commit = 0n;
  becomeFollower(state, successor(state.term, 'term'), undefined);
}

/**
 * Checks that an entry of the leader agrees with what is committed here. The terms of compacted
 * entries are no longer known, but none of them was above the snapshot's own term.
 *
 * @throws RaftError `COMMITTED_CONTRADICTED`
 */
function assertMatchesCommitted(
  { commit, journal: { log } }: RaftState,
  leader: string,
  { index, term }: Pick<Entry, 'index' | 'term'>,
): void {
  if (index > commit) return;
  const known = log.termAt(index);
  if (known === undefined ? term <= log.snapshot.term : term === known) return;
  throw new RaftError({ code: 'COMMITTED_CONTRADICTED', leader, index, term });
}

/** Unwritten entries and unsent acknowledgements go with the old log. */
function replaceLog(state: RaftState, snapshot: Snapshot): void {
  state.outbox.dropAcknowledgements(0n);
  state.journal.restore(snapshot);
  state.trace?.({ type: 'restore', index: snapshot.index, term: snapshot.term });
}

function replaceTail(state: RaftState, entries: readonly Entry[]): void {
  const { journal, outbox } = state;
  const from = entries[0]?.index ?? 0n;
  if (from <= journal.log.lastIndex) {
    assertInvariant(
      from > state.commit,
      () => `entry ${from}, at or below the commit index ${state.commit}, is not replaced`,
    );
    outbox.dropAcknowledgements(from);
    journal.truncate(from);
    state.trace?.({ type: 'truncate', from });
  }
  journal.append(entries);
  state.trace?.({ type: 'append', entries: traceEntries(entries) });
}

function acknowledge(state: RaftState, to: string, index: bigint): void {
  const body = {
    type: 'append-reply',
    ...head(state, to),
    index,
    accepted: true,
    hintIndex: 0n,
    hintTerm: 0n,
  } as const;
  // If all acknowledged entries are on disk, the reply need not wait for the next write. No write
  // under way changes them.
  send(state, body, index <= state.journal.durableIndex ? 'term-durable' : 'after-persist');
}

function refuse(state: RaftState, message: AppendMessage): void {
  const { log } = state.journal;
  // The hint is our last entry with a term of at most `previousTerm`. The logs cannot agree beyond
  // it.
  const hintIndex = log.lastIndexOfTermAtMost(message.previousIndex, message.previousTerm);
  const hintTerm = log.termAt(hintIndex) ?? 0n;
  const body = {
    type: 'append-reply',
    ...head(state, message.from),
    index: message.previousIndex,
    accepted: false,
  } as const;
  send(state, { ...body, hintIndex, hintTerm }, 'term-durable');
}

/** Raises the commit index to `index`, which must be in this log. A lower index changes nothing. */
function commitUpTo(state: RaftState, index: bigint): void {
  if (index <= state.commit) return;
  const term = state.journal.log.termAt(index);
  assertInvariant(term !== undefined, () => `entry ${index}, which commits, is in the log`);
  state.commit = index;
  state.trace?.({ type: 'commit', index, term });
}
