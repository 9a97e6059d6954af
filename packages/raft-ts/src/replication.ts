/**
 * The work that a leader does. It appends entries, learns how far each follower is, and commits by
 * counting (dissertation §3.5, §3.6.2). It sends heartbeats and snapshots (§5.1). It hands over
 * leadership when it is asked to (§3.10).
 *
 * Appends are not sent at once, but when the next Ready is taken ({@link sendDue}). So proposals
 * that are made together are sent together. They leave before the leader's own write is done
 * (§10.2.1). The leader counts itself only up to what is durable on its own disk.
 *
 * Invariants: a leader never removes or changes an entry of its log. Only an entry of its own term
 * commits by counting.
 */

import { assertInvariant } from './errors.js';
import type { Entry } from './log.js';
import type { AppendReply, HeartbeatReply } from './message.js';
import { Progress } from './progress.js';
import { isQuorum, quorumIndex } from './quorum.js';
import { head, type Leadership, type RaftState, send } from './state.js';
import { traceEntries } from './trace.js';
import type { ProposeResult } from './types.js';
import { greater, lesser, successor } from './uint63.js';

/**
 * Maximum number of entries in one append. A limit in bytes alone lets any number of empty ones in.
 */
const APPEND_ENTRIES_MAX = 4096n;

/**
 * Election timeouts to wait for the reply to a snapshot, which is large. After that, the leader
 * asks whether it has arrived.
 */
const SNAPSHOT_PATIENCE_TIMEOUTS = 4;

const NO_DATA = new Uint8Array(0);

/**
 * Begins a term as leader. Nothing is known about the other members yet. A no-op lets entries of
 * earlier terms commit (§6.4).
 */
export function startLeading(state: RaftState): void {
  const { peers, inflightMax } = state.options;
  const next = successor(state.journal.log.lastIndex, 'index');
  state.leading = {
    progress: new Map(peers.map((peer) => [peer, new Progress(peer, next, inflightMax)])),
    heartbeatElapsed: 0,
    uncommittedBytes: state.journal.log.bytesAfter(state.commit),
    transferTarget: undefined,
    transferElapsed: 0,
    replicationDue: true,
  };
  appendOwn(state, NO_DATA);
}

/** Appends `data` to the log, if this member leads and may accept more. */
export function propose(state: RaftState, data: Uint8Array): ProposeResult {
  const { leading } = state;
  if (leading === undefined) return { kind: 'dropped', reason: 'not-leader' };
  if (leading.transferTarget !== undefined) return { kind: 'dropped', reason: 'transferring' };
  if (leading.uncommittedBytes + data.length > state.options.uncommittedBytesMax) {
    return { kind: 'dropped', reason: 'uncommitted-limit' };
  }
  const { index, term } = appendOwn(state, data);
  leading.uncommittedBytes += data.length;
  leading.replicationDue = true;
  return { kind: 'proposed', index, term };
}

/** Sends every follower the entries that it lacks, as far as its window allows. */
export function sendDue(state: RaftState): void {
  const { leading } = state;
  if (!leading?.replicationDue) return;
  leading.replicationDue = false;
  for (const progress of leading.progress.values()) sendAppends(state, progress);
}

/** One tick of a leader: sends heartbeats, and ends the wait for snapshots and for a transfer. */
export function tickLeader(state: RaftState, leading: Leadership): void {
  const { electionTicks, heartbeatTicks } = state.options;
  for (const progress of leading.progress.values()) {
    if (progress.state !== 'snapshot') continue;
    progress.snapshotTicks += 1;
    if (progress.snapshotTicks < SNAPSHOT_PATIENCE_TIMEOUTS * electionTicks) continue;
    progress.restart();
    leading.replicationDue = true;
  }
  if (leading.transferTarget !== undefined) {
    leading.transferElapsed += 1;
    if (leading.transferElapsed >= electionTicks) leading.transferTarget = undefined;
  }
  leading.heartbeatElapsed += 1;
  if (leading.heartbeatElapsed < heartbeatTicks) return;
  leading.heartbeatElapsed = 0;
  for (const progress of leading.progress.values()) sendHeartbeat(state, progress);
}

export function sendHeartbeat(state: RaftState, progress: Progress): void {
  // Never name a commit index beyond the last matching entry. After it, the follower's log may differ.
  const commit = lesser(progress.match, state.commit);
  send(state, { type: 'heartbeat', ...head(state, progress.name), commit }, 'term-durable');
}

/** Whether a quorum has replied since the last call (§6.2). */
export function takeQuorumActive(state: RaftState, leading: Leadership): boolean {
  const { name, members } = state.options;
  const isActive = (member: string) => member === name || leading.progress.get(member)?.recentlyActive === true;
  const result = isQuorum(members, isActive);
  for (const progress of leading.progress.values()) progress.recentlyActive = false;
  return result;
}

/** A follower answered an append, a probe or a snapshot. */
export function handleAppendReply(state: RaftState, leading: Leadership, message: AppendReply): void {
  const progress = leading.progress.get(message.from);
  const { log } = state.journal;
  if (progress === undefined || message.index > log.lastIndex) {
    state.ignored += 1;
    return;
  }
  if (!message.accepted) {
    const { hintIndex, hintTerm } = message;
    // The hint is the follower's last entry whose term is not above the term that the leader sent.
    // The leader's own last entry whose term is not above the hint's may be even lower.
    const hint = hintTerm > 0n ? log.lastIndexOfTermAtMost(hintIndex, hintTerm) : hintIndex;
    if (progress.refused(message.index, hint)) leading.replicationDue = true;
    return;
  }
  const news = progress.accepted(message.index, log.firstIndex);
  if (news) updateCommit(state);
  leading.replicationDue = true;
  handOverIfReady(state, leading, progress);
}

/** A follower is alive. Sends it what it lacks, again if necessary. */
export function handleHeartbeatReply(state: RaftState, leading: Leadership, message: HeartbeatReply): void {
  const progress = leading.progress.get(message.from);
  if (progress === undefined) return;
  progress.probeSent = false;
  progress.probeDue = progress.state === 'replicate' && progress.match < state.journal.log.lastIndex;
  leading.replicationDue = true;
}

/** Starts to hand leadership over to `target` (§3.10). */
export function transferLeadership(state: RaftState, target: string): boolean {
  const { leading } = state;
  const progress = leading?.progress.get(target);
  if (leading === undefined || progress === undefined) return false;
  if (leading.transferTarget === target) return true;
  leading.transferTarget = target;
  leading.transferElapsed = 0;
  handOverIfReady(state, leading, progress);
  return true;
}

/** Commits what a quorum has on disk. This member counts only up to its own durable index. */
export function updateCommit(state: RaftState): void {
  const { leading, journal } = state;
  if (leading === undefined) return;
  const matches = [journal.durableIndex];
  for (const { match } of leading.progress.values()) matches.push(match);
  const index = quorumIndex(matches);
  // An entry of an older term commits only together with a later one of this term (§3.6.2, figure
  // 3.7). To be on a majority of disks does not protect it.
  if (index <= state.commit || journal.log.termAt(index) !== state.term) return;
  for (const entry of journal.log.slice(state.commit + 1n, index)) leading.uncommittedBytes -= entry.data.length;
  assertInvariant(leading.uncommittedBytes >= 0, 'uncommitted bytes are counted in and out alike');
  state.commit = index;
  leading.replicationDue = true;
  // Trace the entry's own term, not this leader's. The rule above says that they are equal. If they
  // are not, the trace must show it.
  state.trace?.({ type: 'commit', index, term: journal.log.termAt(index) ?? 0n });
}

function appendOwn(state: RaftState, data: Uint8Array): Entry {
  const entry: Entry = { index: successor(state.journal.log.lastIndex, 'index'), term: state.term, data };
  state.journal.append([entry]);
  state.trace?.({ type: 'append', entries: traceEntries([entry]) });
  return entry;
}

function handOverIfReady(state: RaftState, leading: Leadership, progress: Progress): void {
  if (leading.transferTarget !== progress.name || progress.match !== state.journal.log.lastIndex) return;
  send(state, { type: 'timeout-now', ...head(state, progress.name) }, 'term-durable');
}

function sendAppends(state: RaftState, progress: Progress): void {
  const { lastIndex } = state.journal.log;
  let sentAny = false;
  while (progress.canSend() && (progress.next <= lastIndex || progress.state === 'probe')) {
    if (!sendAppend(state, progress, state.options.appendBytesMax)) return;
    sentAny = true;
  }
  if (progress.state !== 'replicate' || sentAny) return;
  // Nothing was sent, because there is nothing to append or the window is full. A follower that
  // lags may have lost an append. The others may need the new commit index.
  const commitIsNews = progress.commitSent < state.commit && progress.canSend();
  if (progress.probeDue || commitIsNews) sendAppend(state, progress, 0);
}

/** @returns false if the follower needs a snapshot instead */
function sendAppend(state: RaftState, progress: Progress, bytesMax: number): boolean {
  const { log } = state.journal;
  const previousIndex = progress.next - 1n;
  const previousTerm = log.termAt(previousIndex);
  if (previousTerm === undefined) {
    sendSnapshot(state, progress);
    return false;
  }
  const last = lesser(log.lastIndex, previousIndex + APPEND_ENTRIES_MAX);
  const entries = bytesMax === 0 ? [] : log.sliceBytes(progress.next, bytesMax, last);
  const { commit } = state;
  const body = { type: 'append', ...head(state, progress.name), previousIndex, previousTerm, entries, commit } as const;
  send(state, body, 'term-durable');
  progress.sent(previousIndex + BigInt(entries.length), entries.length);
  progress.commitSent = greater(progress.commitSent, commit);
  return true;
}

function sendSnapshot(state: RaftState, progress: Progress): void {
  // A snapshot may be large, so do not send it to a follower that may be gone. The next heartbeat
  // reply leads here again.
  if (!progress.recentlyActive) return;
  const { snapshot } = state.journal.log;
  assertInvariant(snapshot.index > 0n, 'what was compacted is in a snapshot');
  send(state, { type: 'snapshot', ...head(state, progress.name), snapshot }, 'term-durable');
  progress.sentSnapshot(snapshot.index);
}
