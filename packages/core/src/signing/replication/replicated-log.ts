/**
 * Drives Raft for this cosigner. It splits each Ready into records for the batch, messages for the
 * peers, and entries for the replicated state. It reports who leads. When the leader is gone, it
 * starts an election.
 *
 * Safety hardly depends on the log. A share leaves only for an entry of the current term, and only
 * when this cosigner's own mark is on disk. With two leaders or lost entries, requests wait, but nothing is signed twice.
 */

import { equalBytes, type ParsedSignBytes } from '@quorumsign/sign-state';
import {
  type Entry,
  type Message,
  type Raft,
  RaftError,
  type RestoredState,
  type Role,
  type Snapshot,
  type SoftState,
} from 'raft-ts';
import { badInput, isRaftErrorByPeer, readFromPeer } from '../errors.js';
import { Periodic } from '../periodic.js';
import type { Batches } from '../storage/batches.js';
import { readyRecords } from '../storage/records.js';
import { QUIET_MS_MAX } from '../ticker.js';
import type { CoreDeps, CoreOptions } from '../types.js';
import { decodeSnapshotData, encodeIntent } from './entry-data.js';
import type { ReplicatedState } from './replicated-state.js';

/**
 * The log is compacted after this many committed entries. An eighth of them is kept for followers
 * that lag a little.
 */
const COMPACT_AFTER_ENTRIES = 4096;
/**
 * Maximum size of the log, in bytes. An honest leader keeps a tenth of that. A lying leader can
 * send entries without end. The whole log goes into each snapshot of the store, which has a limit
 * too. Above this limit, the log begins anew.
 */
const LOG_BYTES_MAX = 64 * 1024 * 1024;
/** Added for each entry, because even an empty one takes some hundred bytes of the heap. */
const ENTRY_BYTES = 1024;
/** The members of a new log stand for election one after another, with this time between them. */
const CAMPAIGN_STAGGER_MS = 40;
/** Votes find a silent leader (`doubt.ts`), so Raft's heartbeats and its lease are this many times slower. */
const IDLE_FACTOR = 5;
/**
 * A member whose write has taken this long leaves Raft alone until it ends. Otherwise entries and
 * replies would pile up behind the write, until a limit ended the process.
 */
const STUCK_MS = 10_000;
/** The candidate writes, and then the voters do. Each may first have to finish another write. */
const DELAYS_PER_ELECTION = 4;

export interface ReplicatedLogDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly state: ReplicatedState;
  readonly batches: Batches;
  isConnected(peer: string): boolean;
  /** Whether this member may vote and stand for election. */
  mayVote(): boolean;
  /** The age of the oldest write that is not synced. */
  writingMs(): number;
  /** What this member and its quickest peers need for a write and a round trip. */
  delayMs(): number;
  /** Whether a peer needs heartbeats at the full pace: one of release 0.4.0. */
  hasOlderPeer(): boolean;
  /** Puts a message into the next frame for its receiver. */
  post(message: Message): void;
  /**
   * Role, term or leader changed.
   *
   * @param newTerm - whether the role or the term changed. Everything that this leader began before
   *   is then void
   */
  changed(newTerm: boolean): void;
}

export class ReplicatedLog {
  readonly #raft: Raft;
  readonly #deps: ReplicatedLogDeps;
  readonly #beat: Periodic;
  #soft: SoftState;
  #snapshot: Snapshot | undefined;
  #committed = 0n;
  #campaignAtMs: number | undefined;
  /** When the election of this term began; undefined: it has a winner. */
  #electingSinceMs: number | undefined;
  /** Until then, Raft has counted the time. */
  #countedMs: number;
  /** At least the size of the log. Entries that are gone count until the next exact count. */
  #logBytes: number;

  constructor(log: ReplicatedLogDeps, restored: RestoredState) {
    this.#deps = log;
    const { options, deps, state } = log;
    this.#snapshot = restored.snapshot;
    if (restored.snapshot !== undefined) state.restoreSnapshot(restored.snapshot.data);
    for (const entry of restored.entries) state.append(entry);
    this.#logBytes = sizeOf(restored.entries);
    const heartbeatTicks = Math.max(1, Math.round(options.heartbeatMs / options.tickMs));
    // Rounding to ticks must not bring the election below three heartbeats.
    const electionTicks = Math.max(3 * heartbeatTicks, Math.round(options.electionMs / options.tickMs));
    this.#beat = new Periodic(options.heartbeatMs, deps.monotonicMs());
    this.#raft = deps.createRaft(
      {
        name: options.name,
        members: options.members.map((member) => member.name),
        electionTicks,
        leaseTicks: IDLE_FACTOR * electionTicks,
        heartbeatTicks: IDLE_FACTOR * heartbeatTicks,
        random: (bound) => deps.randomInteger(bound),
        uncommittedBytesMax: LOG_BYTES_MAX / 4,
      },
      restored,
    );
    this.#soft = { role: 'follower', term: restored.hardState.term, leader: undefined };
    this.#countedMs = deps.monotonicMs();
  }

  /** The state at this moment, which the release of a share checks. `role`, `term` and `leader` below are as last reported. */
  get current(): Pick<Raft, 'term' | 'leader' | 'durableTerm' | 'lastIndex' | 'durableIndex' | 'termAt'> {
    return this.#raft;
  }

  get role(): Role {
    return this.#soft.role;
  }

  get term(): bigint {
    return this.#soft.term;
  }

  get leader(): string | undefined {
    return this.#soft.leader;
  }

  get isLeader(): boolean {
    return this.#soft.role === 'leader';
  }

  get committed(): bigint {
    return this.#raft.commitIndex;
  }

  /** This cosigner leads a majority that is connected, or is connected to the leader. */
  get hasLeader(): boolean {
    const { leader } = this.#soft;
    return this.isLeader ? this.#reachesMajority : leader !== undefined && this.#deps.isConnected(leader);
  }

  get #reachesMajority(): boolean {
    const { members } = this.#deps.options;
    return members.filter(({ name }) => this.#deps.isConnected(name)).length >= Math.floor(members.length / 2);
  }

  /** Time has passed. Call it when {@link quietMs} is over. */
  tick(now: number): void {
    const mayVote = this.#deps.mayVote();
    // If slow members are needed, the usual timeout would end each election before its votes arrive.
    const neededMs = Math.min(STUCK_MS, DELAYS_PER_ELECTION * this.#deps.delayMs());
    const isElecting = this.#electingSinceMs !== undefined && now - this.#electingSinceMs < neededMs;
    this.#count(now, Number.POSITIVE_INFINITY, mayVote && !isElecting && !this.#isStuck);
    if (!mayVote) return;
    if (this.#beat.isDue(now)) this.#askAgain();
    // A liar can fill this log right up to the limit. It then wins every election, but no follower
    // can take it with one more entry. So the limit holds for this member's own entries too.
    this.#dropIfTooLong();
    if (this.#campaignAtMs !== undefined && now >= this.#campaignAtMs) {
      this.#campaignAtMs = undefined;
      if (this.#raft.leader === undefined) this.#raft.campaign();
    }
    this.drain();
  }

  /** What cannot wait for Raft's slow timers. */
  #askAgain(): void {
    const { role, progress } = this.#raft.status();
    // A follower that may have lost an append gets no more until it has answered a heartbeat.
    for (const { name, state } of progress) if (state === 'probe' || this.#deps.hasOlderPeer()) this.heartbeat(name);
    // The others may have heard the leader after the last pre-vote. Another one makes them probe it again.
    if (role === 'pre-candidate' && !this.#isStuck) this.#raft.campaign();
  }

  get #isStuck(): boolean {
    return this.#deps.writingMs() >= STUCK_MS;
  }

  /** Time has passed, and a peer's frame has come. So nothing begins here for lack of frames. */
  pass(now: number): void {
    this.#count(now, this.#raft.quietTicks - 1, false);
  }

  quietMs(now: number): number {
    const latestMs = this.#countedMs + QUIET_MS_MAX;
    if (!this.#deps.mayVote() || this.#isStuck) return latestMs - now;
    const raftMs = this.#countedMs + this.#raft.quietTicks * this.#deps.options.tickMs;
    const leftMs = Math.min(raftMs, this.#campaignAtMs ?? raftMs, latestMs) - now;
    return this.#deps.hasOlderPeer() ? Math.min(leftMs, this.#beat.leftMs(now)) : leftMs;
  }

  /** Tells Raft of the ticks that have passed, but of no more than `ticksMax`. */
  #count(now: number, ticksMax: number, campaigns: boolean): void {
    const { tickMs } = this.#deps.options;
    this.#countedMs = Math.max(this.#countedMs, now - QUIET_MS_MAX);
    const ticks = Math.min(ticksMax, Math.round((now - this.#countedMs) / tickMs));
    this.#countedMs += ticks * tickMs;
    for (let left = ticks; left > 0; left--) this.#raft.tick(campaigns);
  }

  persisted(ticket: bigint): void {
    this.#raft.persisted(ticket);
  }

  peerReachable(peer: string): void {
    this.#raft.peerReachable(peer);
    // A snapshot goes only to a follower that has answered.
    this.heartbeat(peer);
    // At the start of a cluster or an epoch, the log has had no leader yet. Do not wait for an
    // election timeout then.
    const isNew = this.#soft.term === 0n && this.#raft.leader === undefined && this.#campaignAtMs === undefined;
    const { members, name } = this.#deps.options;
    if (!isNew || !this.#deps.mayVote() || !this.#reachesMajority) return;
    const rank = members.findIndex((member) => member.name === name);
    this.#campaignAtMs = this.#deps.deps.monotonicMs() + rank * CAMPAIGN_STAGGER_MS;
  }

  /** A message to a peer was lost. */
  peerUnreachable(peer: string): void {
    this.#raft.peerUnreachable(peer);
  }

  /** The connection to a peer is gone. */
  peerLost(peer: string): void {
    this.#raft.peerUnreachable(peer);
    this.leaderLost(peer);
  }

  /**
   * The leader's next message makes it the leader again. All followers may stand at once, because Raft
   * orders rivals by their logs and names.
   */
  leaderLost(leader: string): void {
    if (this.#raft.leader !== leader) return;
    // A campaign comes first, so that a pre-vote that has waited meets its rival.
    if (this.#deps.mayVote() && !this.#isStuck) this.#raft.campaign();
    else this.#raft.leaderLost(leader);
  }

  /** Shows a peer at once that this cosigner leads, if it does. */
  heartbeat(peer: string): void {
    this.#raft.heartbeat(peer);
  }

  /** While this member may not vote, it ignores the messages of elections, and only follows. */
  step(message: Message): void {
    const { type } = message;
    // It still learns who leads, because it forwards the requests of its nodes.
    const isNews = message.term > this.term || (message.term === this.term && this.leader === undefined);
    if (this.#isStuck && !(type === 'heartbeat' && isNews)) return;
    const isOfElection = type === 'vote' || type === 'pre-vote' || type === 'timeout-now';
    if (isOfElection && !this.#deps.mayVote()) return;
    // Decode the data before it gets into the log. If the log had data that cannot be read, this
    // cosigner could not start again.
    if (type === 'snapshot') decodeSnapshotData(message.snapshot.data);
    readFromPeer('LOG_CONTRADICTED', isRaftErrorByPeer, () => this.#step(message));
  }

  /** @throws RaftError */
  #step(message: Message): void {
    try {
      this.#raft.step(message);
    } catch (error) {
      // A lying leader may have made this member commit false entries. The member must still be
      // able to follow other leaders, so its log begins anew. That is safe, because the release of
      // a share does not depend on committed entries.
      if (error instanceof RaftError && error.detail.code === 'COMMITTED_CONTRADICTED') this.#raft.startOver();
      throw error;
    }
    if (message.type === 'append') this.#limitLog(message.entries);
  }

  /** @throws Problem `LOG_TOO_LONG` */
  #limitLog(appended: readonly Entry[]): void {
    this.#logBytes += sizeOf(appended);
    if (!this.#dropIfTooLong()) return;
    const problem = `expected a log of at most ${LOG_BYTES_MAX} bytes, found a longer one`;
    throw badInput('LOG_TOO_LONG', problem);
  }

  /** @returns whether the log was above its limit, and has begun anew */
  #dropIfTooLong(): boolean {
    if (this.#logBytes > LOG_BYTES_MAX) this.#logBytes = sizeOf(this.#entries());
    if (this.#logBytes <= LOG_BYTES_MAX) return false;
    this.#logBytes = 0;
    this.#raft.startOver();
    return true;
  }

  drain(): void {
    const { state, batches } = this.#deps;
    while (this.#raft.hasReady()) {
      const ready = this.#raft.ready();
      batches.write(readyRecords(ready));
      if (ready.snapshot !== undefined) {
        this.#snapshot = ready.snapshot;
        this.#committed = ready.snapshot.index;
        state.restoreSnapshot(ready.snapshot.data);
      }
      if (ready.truncateFrom !== undefined) state.truncate(ready.truncateFrom);
      for (const entry of ready.entries) state.append(entry);
      for (const message of ready.messages) this.#deps.post(message);
      if (ready.mustPersist) {
        batches.waiting.raftTickets.push(ready.ticket);
        batches.waiting.messages.push(...ready.messagesAfterPersist);
      }
      this.#committed = ready.committed.at(-1)?.index ?? this.#committed;
      if (ready.softState !== undefined) this.#changed(ready.softState);
      if (this.isLeader) this.#logBytes += sizeOf(ready.entries);
    }
  }

  /** @returns the new entry's index; undefined if the log accepts no entries now */
  propose(data: Uint8Array): bigint | undefined {
    const proposed = this.#raft.propose(data);
    if (proposed.kind === 'dropped') return undefined;
    this.drain();
    return proposed.index;
  }

  /** Finds the intent for these bytes in the current term, or proposes it. */
  ensureIntent(message: ParsedSignBytes): bigint | undefined {
    const found = this.#deps.state.latestIntent(message.chainId, message);
    // The replicated state may still have an intent after its entry was compacted. Nobody can sign
    // for that entry any more, so the intent is proposed again.
    const isThere =
      found?.term === this.term &&
      this.#raft.termAt(found.index) === this.term &&
      equalBytes(found.message.bytes, message.bytes);
    return isThere ? found.index : this.propose(encodeIntent(message, this.#deps.state.resetNumberOf(message)));
  }

  /** Whether a member has all entries on disk. Then a transfer takes a moment only. */
  hasAll(peer: string): boolean {
    const { progress, lastIndex } = this.#raft.status();
    return progress.some(({ name, match }) => name === peer && match === lastIndex);
  }

  /**
   * @param among - without `to`: the members of which the one with the longest log is chosen, the preferred first
   * @returns undefined if the transfer has begun, else the reason why not
   */
  transferLeadership(to: string | undefined, among?: readonly string[]): string | undefined {
    const { role, leader, progress } = this.#raft.status();
    if (role !== 'leader') return `not the leader; ${leader ?? 'nobody'} leads`;
    if (to === this.#deps.options.name) return `${to} is already the leader`;
    const furthest = (among?.flatMap((peer) => progress.filter(({ name }) => name === peer)) ?? progress)
      .filter(({ name }) => this.#deps.isConnected(name))
      .sort((a, b) => (a.match === b.match ? 0 : a.match > b.match ? -1 : 1))[0]?.name;
    const target = to ?? furthest;
    if (target === undefined || !this.#deps.isConnected(target))
      return `${target ?? 'no other cosigner'} is not connected`;
    return this.#raft.transferLeadership(target) ? undefined : `${target} cannot take over`;
  }

  /** Stands for election. The others may vote for this member, even if they still hear their leader. */
  takeOver(): void {
    if (this.#deps.mayVote()) this.#raft.campaign(true);
  }

  compact(): void {
    const after = BigInt(this.#deps.options.compactAfterEntries ?? COMPACT_AFTER_ENTRIES);
    if (this.#committed - this.#raft.firstIndex < after) return;
    const index = this.#committed - after / 8n;
    if (this.#raft.termAt(index) === undefined) return;
    this.#snapshot = this.#raft.compact(index, this.#deps.state.encodeSnapshot(index));
  }

  /** The whole durable state of the log as it is in memory now, for a snapshot of the store. */
  restorable(): RestoredState {
    const { term, vote, commit, firstIndex } = this.#raft.status();
    const snapshot =
      this.#snapshot !== undefined && this.#snapshot.index >= firstIndex - 1n ? this.#snapshot : undefined;
    return { hardState: { term, vote, commit }, entries: this.#entries(), snapshot };
  }

  #entries(): Entry[] {
    const { firstIndex, lastIndex } = this.#raft.status();
    const entries = [];
    for (let index = firstIndex; index <= lastIndex; index++) {
      const entry = this.#raft.entryAt(index);
      if (entry !== undefined) entries.push(entry);
    }
    return entries;
  }

  #changed(soft: SoftState): void {
    const before = this.#soft;
    this.#soft = soft;
    // In a newer term somebody else campaigns, or this member does. A slow disk must not make it
    // look like a member that is gone.
    if (soft.leader !== undefined || soft.term !== before.term) this.#campaignAtMs = undefined;
    if (soft.leader !== undefined) this.#electingSinceMs = undefined;
    else if (soft.term !== before.term) this.#electingSinceMs = this.#deps.deps.monotonicMs();
    const newTerm = soft.role !== before.role || soft.term !== before.term;
    if (newTerm || soft.leader !== before.leader) this.#deps.changed(newTerm);
  }
}

function sizeOf(entries: readonly Entry[]): number {
  return entries.reduce((bytes, { data }) => bytes + data.length + ENTRY_BYTES, 0);
}
