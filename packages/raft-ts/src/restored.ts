/**
 * Restores a member from its disk. First it checks that this core can have written the stored
 * state. A gap in the log, or a commit index beyond its end, means that the disk lost data that the
 * member had acknowledged. A start on such a disk could elect a leader without committed entries.
 */

import { AcceptanceWindow } from './acceptance-window.js';
import { RaftError } from './errors.js';
import { Journal } from './journal.js';
import { RaftLog } from './log.js';
import { checkOptions, type RaftOptions } from './options.js';
import { Outbox } from './outbox.js';
import { becomeFollower } from './roles.js';
import type { RaftState } from './state.js';
import { traceEntries } from './trace.js';
import type { RestoredState } from './types.js';
import { greater, isUint63 } from './uint63.js';

/**
 * Creates a member from its stored state: a follower that knows no leader and waits a whole
 * election timeout.
 */
export function restoreState(given: RaftOptions, restored: RestoredState): RaftState {
  const options = checkOptions(given);
  checkRestored(restored);
  const { hardState, snapshot, entries } = restored;
  const { name, members, trace } = options;
  const log = new RaftLog(snapshot, entries);
  const state: RaftState = {
    options,
    journal: new Journal(log, hardState),
    outbox: new Outbox(),
    trace: trace === undefined ? undefined : (event) => trace({ member: name, ...event }),
    term: hardState.term,
    vote: hardState.vote,
    role: 'follower',
    leader: undefined,
    termLeader: undefined,
    commit: greater(hardState.commit, log.snapshot.index),
    applied: log.snapshot.index,
    electionElapsed: 0,
    electionTimeout: 0,
    lostQuorumTerm: undefined,
    tally: undefined,
    leading: undefined,
    deferred: new Map(),
    acceptanceWindow: new AcceptanceWindow(options.electionTicks, hardState.term, log.lastIndex),
    ignored: 0,
  };
  const { term, vote, commit } = state;
  const { index: snapshotIndex, term: snapshotTerm } = log.snapshot;
  const origin = { term, vote, commit, snapshotIndex, snapshotTerm, entries: traceEntries(entries), members };
  state.trace?.({ type: 'restart', ...origin });
  becomeFollower(state, hardState.term, undefined);
  return state;
}

function checkRestored(restored: RestoredState): void {
  const { hardState, snapshot, entries } = restored;
  const { term, vote, commit } = hardState;
  expect(isUint63(term) && isUint63(commit), 'a term and commit index from 0 to 2^63-1', `${term} and ${commit}`);
  expect(vote !== '', 'a vote for a member, or none', 'an empty name');
  expect(vote === undefined || term > 0n, 'no vote in term 0', `${vote}`);
  let lastIndex = 0n;
  let lastTerm = 0n;
  if (snapshot !== undefined) {
    const { index, term: snapshotTerm } = snapshot;
    const isEmpty = index === 0n && snapshotTerm === 0n;
    const isSound = isUint63(index) && index > 0n && isUint63(snapshotTerm) && snapshotTerm > 0n;
    expect(isEmpty || isSound, 'a snapshot at an index with a term', `index ${index}, term ${snapshotTerm}`);
    lastIndex = index;
    lastTerm = snapshotTerm;
  }
  for (const entry of entries) {
    expect(isUint63(entry.index) && entry.index === lastIndex + 1n, `entry ${lastIndex + 1n}`, `entry ${entry.index}`);
    const isSound = isUint63(entry.term) && entry.term > 0n && entry.term >= lastTerm;
    expect(isSound, `a term from ${lastTerm} on at ${entry.index}`, `${entry.term}`);
    lastIndex = entry.index;
    lastTerm = entry.term;
  }
  expect(lastTerm <= term, `no entry above the term ${term}`, `term ${lastTerm} at ${lastIndex}`);
  expect(commit <= lastIndex, `a commit index up to ${lastIndex}, where the log ends`, `${commit}`);
}

function expect(holds: boolean, expected: string, found: string): void {
  if (!holds) throw new RaftError({ code: 'RESTORED_INVALID', expected, found });
}
