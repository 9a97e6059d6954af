/** A member's state as a plain copy, for display and logs. */
import type { RaftState } from './state.js';
import type { RaftStatus } from './types.js';

/** Returns everything that {@link RaftStatus} contains. */
export function statusOf(state: RaftState): RaftStatus {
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
