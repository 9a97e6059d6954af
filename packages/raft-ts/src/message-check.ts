/**
 * Checks that a message is consistent in itself. The caller's decoder has already checked the
 * types. This file checks what only Raft knows: counters are at most 2^63-1, entries are
 * contiguous, terms do not fall.
 *
 * An inconsistent message is ignored and counted. It does not throw, because a peer must not be
 * able to stop this member with nonsense.
 */
import type { Snapshot } from './entry.js';
import type { AppendMessage, Message } from './message.js';
import { isUint63 } from './uint63.js';

/** Whether the message's fields are consistent. */
export function isPlausible(message: Message): boolean {
  if (!isUint63(message.term)) return false;
  switch (message.type) {
    case 'pre-vote':
    case 'vote':
      return isUint63(message.lastIndex) && isUint63(message.lastTerm) && message.lastTerm < message.term;
    case 'append':
      return isAppendPlausible(message);
    case 'append-reply':
      return isUint63(message.index) && isUint63(message.hintIndex) && isUint63(message.hintTerm);
    case 'heartbeat':
      return isUint63(message.commit);
    case 'snapshot':
      return message.snapshot.term <= message.term && isSnapshotPlausible(message.snapshot);
    case 'heartbeat-reply':
    case 'pre-vote-reply':
    case 'vote-reply':
    case 'timeout-now':
      return true;
  }
}

function isSnapshotPlausible({ index, term }: Snapshot): boolean {
  return isUint63(index) && isUint63(term) && index > 0n && term > 0n;
}

function isAppendPlausible(message: AppendMessage): boolean {
  const { previousIndex, previousTerm, commit, entries } = message;
  if (!isUint63(previousIndex) || !isUint63(previousTerm) || !isUint63(commit)) return false;
  // Index 0 is before the log and has no term. Every entry has one.
  if ((previousIndex === 0n) !== (previousTerm === 0n)) return false;
  let lastIndex = previousIndex;
  let lastTerm = previousTerm;
  for (const { index, term } of entries) {
    if (!isUint63(index) || index !== lastIndex + 1n) return false;
    if (!isUint63(term) || term < lastTerm || term === 0n) return false;
    lastIndex = index;
    lastTerm = term;
  }
  return lastTerm <= message.term;
}
