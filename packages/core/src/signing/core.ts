/**
 * The cosigner as a pure state machine. Events go in and effects come out. It has no clock, disk,
 * network or randomness of its own.
 *
 * The inputs are the public methods. Each method runs without waiting, and closes with `Step.end`.
 * New log entries and moved marks become one batch. Everything for one peer becomes one frame. A
 * message, share or answer may promise something about this disk. It then waits in `Batches` until
 * the shell reports that the batch is on disk.
 */

import { equalBytes, type MarkRecord } from '@quorumsign/sign-state';
import type { EpochEnd, Result, StorePosition } from '../gen/cosigner/cosigner.js';
import { type Components, createComponents } from './components.js';
import type { SigningTask } from './coordinator/signing-task.js';
import { assertOptions } from './core-options.js';
import { restorableOf, statusOf } from './core-status.js';
import type { Order, OrderOutcome } from './holds/orders.js';
import { Housekeeping } from './housekeeping.js';
import { keysOf } from './keys/chain-keys.js';
import { PeerFrames } from './peer-frames.js';
import type { LiveReadings } from './readings/height-readings.js';
import { encodeEnd } from './replication/entry-data.js';
import type { VerifiedResult } from './replication/replicated-state.js';
import { readRequest } from './requests/read-request.js';
import type { CoreStatus } from './status-types.js';
import { Step } from './step.js';
import type { RestoredCore } from './storage/records.js';
import type {
  Connection,
  CoreChain,
  CoreDeps,
  CoreOptions,
  IncomingRequest,
  Outcome,
  RawOutcome,
  RawRequest,
  Sent,
} from './types.js';

/** The next epoch reads them all before it signs. This leaves a whole round to each of 256 chains. */
const RESULTS_CARRIED = 1536;

export class CosignerCore {
  readonly #options: CoreOptions;
  readonly #deps: CoreDeps;
  readonly #chains: Map<string, CoreChain>;
  readonly #connections = new Map<string, Connection>();
  readonly #components: Components;
  readonly #frames: PeerFrames;
  readonly #step: Step;
  readonly #housekeeping: Housekeeping;
  /**
   * When the last tick was. A pause counts from there, so that no input can put off the next one.
   */
  #tickedMs: number;
  /** When the last frame was read. */
  #heardMs = 0;
  #nextId = 1;

  /**
   * @param results - signatures that are known from the epoch before; each is verified before it
   *   counts
   */
  constructor(options: CoreOptions, deps: CoreDeps, restored: RestoredCore, results: readonly Result[] = []) {
    assertOptions(options);
    this.#options = options;
    this.#deps = deps;
    this.#chains = new Map(options.chains.map((chain) => [chain.chainId, chain]));
    this.#components = createComponents(options, deps, restored, {
      chains: this.#chains,
      connections: this.#connections,
      post: (message) => this.#frames.post(message),
      roleChanged: (newTerm) => this.#roleChanged(newTerm),
      beforeHandOver: () => {
        this.#components.results.propose();
        // Until the other one leads, nothing can be signed.
        this.#step.flushNow();
      },
      admitted: (connection) => this.#admitted(connection),
      accept: (asked) => this.#accept({ id: this.#nextId++, ...asked }),
    });
    this.#frames = new PeerFrames({
      options,
      emit: (effect) => deps.emit(effect),
      components: this.#components,
      isConnected: (peer) => this.#connections.has(peer),
      isConnection: (connection) => this.#isConnection(connection),
      marksReported: (chainIds) => this.#step.wake(chainIds),
      isElsewhere: (connection) => this.#lose(connection),
    });
    this.#step = new Step(this.#components, this.#frames, deps);
    this.#tickedMs = deps.monotonicMs();
    this.#housekeeping = new Housekeeping({
      options,
      deps,
      components: this.#components,
      chains: this.#chains,
      connections: this.#connections,
    });
    for (const result of results) this.#components.state.addUnverified(result);
    this.#components.holds.loads.start();
  }

  /**
   * A node of this cosigner asks.
   *
   * @param answer - takes the one answer, perhaps before this returns
   * @param by - `holdMs`: until it is given up; `node`: names the node among those of this cosigner;
   *   `key`: which of the chain's keys signs
   * @returns the request's id, to withdraw it by
   */
  sign(
    signBytes: Uint8Array,
    extensionSignBytes: Uint8Array | undefined,
    answer: (outcome: Outcome) => void,
    { holdMs = this.#options.deadlineMs, node, key }: Partial<Pick<IncomingRequest, 'holdMs' | 'node' | 'key'>> = {},
  ): number {
    const id = this.#nextId++;
    this.#accept({ id, node, key, signBytes, extensionSignBytes, holdMs, origin: undefined, answer });
    this.#step.end();
    return id;
  }

  /**
   * Adds a chain while running, or changes the limits and policies of an existing one. An existing chain
   * keeps its key, or takes its next one.
   *
   * @param floor - nothing at or below it is ever signed. A lower mark is raised to it, and is on
   *   disk before a share of the chain can leave
   * @throws Error if the chain exists with another key
   */
  setChain(chain: CoreChain, floor?: MarkRecord): void {
    const before = this.#chains.get(chain.chainId);
    if (before !== undefined && !keysOf(before).some((key) => equalBytes(key, chain.group.groupKey))) {
      throw new Error(`chain ${chain.chainId} already signs with another key; its key changes only by a restart`);
    }
    this.#chains.set(chain.chainId, chain);
    const { signer, coordinator, state, holds, announcements } = this.#components;
    if (before === undefined) {
      announcements.listChanged();
      holds.readings.shownVotes.added(chain.chainId);
    }
    if (before?.next !== undefined && chain.next === undefined) state.verifyAgain(chain.chainId);
    holds.loads.entry(chain, floor);
    if (before === undefined) holds.notes.added(chain.chainId);
    holds.readings.review(chain.chainId);
    const isFree = holds.keeper.of(chain.chainId) === undefined;
    if (isFree && floor === undefined && before === undefined && chain.neverSigned === true)
      signer.addNeverSigned(chain.chainId);
    coordinator.refill.keepReady();
    this.#step.end();
  }

  /**
   * No share of the chain leaves after this call, and its requests are denied. Its mark stays, in
   * memory and on disk, so that the chain can come back.
   */
  removeChain(chainId: string): void {
    if (this.#chains.delete(chainId)) this.#components.announcements.recordChanged(chainId);
    this.#components.announcements.listChanged();
    this.#components.requests.advanceAll();
    this.#step.end();
  }

  /** Call it after each load. @param chainIds - of all entries of quorumsign.yaml, also of invalid ones */
  setListed(chainIds: readonly string[]): void {
    this.#components.holds.loads.listed(chainIds);
    this.#step.end();
  }

  /** @returns why the gate refuses an entry with this floor; undefined: it does not */
  floorProblem(floor: MarkRecord): string | undefined {
    return this.#components.holds.loads.floorProblem(floor);
  }

  /** @returns why the store has no room for this chain; undefined: it has */
  roomProblem(chainId: string): string | undefined {
    return this.#components.holds.loads.roomProblem(chainId);
  }

  /**
   * Something outside the store remembers a signature, which the caller has verified.
   *
   * @returns false if the chain cannot be there; then nothing was changed
   */
  remember(signed: MarkRecord): boolean {
    if (!this.#components.signer.heights.canBeAt(signed)) return false;
    this.#components.holds.keeper.signed(signed);
    this.#step.end();
    return true;
  }

  /** An operator pauses or resumes a chain, for the whole cluster. @param answer - called once */
  order(order: Order, answer: (outcome: OrderOutcome) => void): void {
    this.#components.holds.order(order, answer);
    this.#step.end();
  }

  /** This core follows that of the epoch before. */
  inherit(before: CosignerCore): void {
    this.#components.holds.readings.inherit(before.#components.holds.readings);
  }

  /** This core gets no more input. Operators who wait for it are answered. */
  abandon(): void {
    this.#components.holds.abandon();
  }

  /**
   * An operator confirms the height of a chain.
   *
   * @param durable - called when that is on disk
   */
  allowJump(chainId: string, height: bigint, durable: () => void): void {
    const { signer, batches } = this.#components;
    signer.allowHeight(chainId, height);
    batches.waiting.callbacks.push(durable);
    this.#step.end();
  }

  /** An endpoint shows a precommit. The caller has verified it with a key of the validator. */
  precommitSeen(signBytes: Uint8Array, signature: Uint8Array): void {
    this.#components.holds.readings.precommitSeen(signBytes, signature);
    this.#step.end();
  }

  /** The heights that the live endpoints of a chain show now. */
  heightsSeen(chainId: string, live: LiveReadings): void {
    const { holds, passing } = this.#components;
    holds.readings.heightsSeen(chainId, live);
    this.#step.wake([chainId]);
    holds.follow(chainId);
    passing.missed(chainId, live.missed ?? [], this.#deps.monotonicMs());
    this.#step.end();
  }

  /** Raw bytes, asked by a node of this cosigner; as {@link sign}. */
  signRaw(request: RawRequest, answer: (outcome: RawOutcome) => void): number {
    const id = this.#nextId++;
    this.#components.coordinator.raw.sign(id, request, answer);
    this.#step.end();
    return id;
  }

  /** The node has gone. */
  withdraw(id: number): void {
    const { coordinator, requests, forwarding } = this.#components;
    coordinator.raw.withdraw(id);
    const request = requests.remove(id);
    if (request !== undefined) forwarding.withdraw(request);
    this.#step.end();
  }

  /**
   * Time has passed. Call it when {@link quietMs} is over, or earlier.
   *
   * @param unreadMs - how long inputs have waited that this tick overtakes
   */
  tick(unreadMs: number = 0): void {
    const { signer, log, requests, coordinator, leaderless } = this.#components;
    const now = this.#deps.monotonicMs();
    const lateMs = Math.max(unreadMs, now - Math.max(this.#tickedMs + this.#options.tickMs, this.#heardMs));
    this.#tickedMs = now;
    this.#components.vitals.behind(unreadMs);
    this.#components.doubt.tick(unreadMs > 0);
    log.tick(now);
    signer.answers.retryEarly();
    requests.expire(now, ({ arrivedMs }) => leaderless.givesUpRequest(arrivedMs, now));
    coordinator.raw.expire(now);
    this.#components.holds.commands.tick();
    if (leaderless.observe(log.hasLeader, now)) {
      this.#deps.emit({
        kind: 'disconnect-nodes',
        reason: 'no leader: nodes go to cosigners that may have one',
      });
    }
    coordinator.sessions.tick((task) => this.#hasWaiters(task), lateMs);
    this.#step.end(this.#housekeeping.tick(now));
  }

  /** Time until `tick` must be called if there is no other input before, ms. */
  get quietMs(): number {
    const { coordinator, signer, log, state, holds, policy, doubt } = this.#components;
    const now = this.#deps.monotonicMs();
    if (
      coordinator.raw.isBusy ||
      signer.answers.hasEarly ||
      state.hasEnd ||
      policy.isUrgent ||
      doubt.isOpen ||
      holds.commands.isAwaited
    )
      return this.#tickedMs + this.#options.tickMs - now;
    const usualMs = Math.min(log.quietMs(now), this.#housekeeping.leftMs(now));
    return Math.min(usualMs, (this.#requestsDueMs ?? Number.POSITIVE_INFINITY) - now);
  }

  /** Ticks come at a steady pace while a request is held. Most votes are signed before their first. */
  get #requestsDueMs(): number | undefined {
    const [oldest] = this.#components.requests.all();
    return oldest && Math.max(this.#tickedMs, oldest.arrivedMs) + this.#options.tickMs;
  }

  peerConnected(connection: Connection): void {
    this.#components.fence.connected(connection);
    this.#components.announcements.connected(connection.peer);
    this.#step.end();
  }

  peerDisconnected(connection: Connection): void {
    this.#lose(connection);
    this.#step.end();
  }

  #lose(connection: Connection): void {
    const { peer } = connection;
    const { fence, outbox, signer, requests, log, coordinator, view } = this.#components;
    const wasOutside = fence.isOutside(connection);
    if (!wasOutside && !this.#isConnection(connection)) return;
    fence.disconnected(connection);
    outbox.drop(peer);
    view.disconnected(peer);
    this.#components.vitals.disconnected(peer);
    this.#components.holds.notes.forget(peer);
    if (wasOutside) return;
    this.#connections.delete(peer);
    signer.connectionLost(peer);
    requests.removeOrigin(peer);
    this.#components.policy.disconnected(peer);
    this.#components.doubt.disconnected(peer);
    log.peerLost(peer);
    const member = this.#options.members.find(({ name }) => name === peer);
    if (member !== undefined) coordinator.sessions.peerLost(member);
  }

  frameReceived(connection: Connection, bytes: Uint8Array): void {
    const { log, outbox } = this.#components;
    const now = this.#deps.monotonicMs();
    this.#heardMs = now;
    log.pass(now);
    this.#frames.take(connection, bytes);
    if (outbox.isUrgent && !log.isLeader) this.#housekeeping.join(now);
    this.#step.end();
  }

  /** Batches up to `ticket` are on disk. */
  persisted(ticket: bigint): void {
    this.#step.persisted(ticket);
    this.#step.end();
  }

  /**
   * Does the work that the effect `compute` asked for. First comes the rest of a frame that waited
   * for an answer to leave. Then come the shares. If there are none, some idle work is done. New
   * votes begin last.
   */
  compute(): void {
    this.#frames.takeRest();
    const { signer, idle, requests } = this.#components;
    const hadShares = signer.answers.hasWork;
    signer.answers.compute();
    // A leader with a queue has shares in every turn, and would run out of commitments.
    if (hadShares ? requests.wantsTurn : !signer.answers.isBusy || idle.isPressing()) idle.runSome();
    requests.takeTurn();
    this.#step.end();
  }

  /** Call after each input, when its effects are under way. */
  advance(sent: Sent): void {
    this.#step.advance(sent);
  }

  /**
   * Transfers leadership to `to`, or to the peer that the leader policy chooses.
   *
   * @returns undefined if the transfer has begun, else the reason why not
   */
  transferLeadership(to?: string): string | undefined {
    const problem = this.#components.policy.handOver(to);
    this.#step.end();
    return problem;
  }

  /** Whether a request or a share is under way here. */
  get isSigning(): boolean {
    return !this.#components.requests.isEmpty() || this.#components.signer.answers.isBusy;
  }

  /** The leader, as far as this cosigner knows. */
  get leader(): string | undefined {
    return this.#components.log.leader;
  }

  /**
   * If this cosigner leads, it proposes to the others that the epoch ends so. There is one end in
   * the log at most.
   */
  proposeEnd(end: EpochEnd): void {
    const { log, state } = this.#components;
    if (log.isLeader && !state.hasEnd) log.propose(encodeEnd(end));
    this.#step.end();
  }

  /** Whether the log has an end of this epoch, committed or not. */
  get hasEnd(): boolean {
    return this.#components.state.hasEnd;
  }

  /** How this epoch ends, once the members have agreed on it. */
  get end(): EpochEnd | undefined {
    const { log, state } = this.#components;
    return state.endAt(log.committed);
  }

  /**
   * No share of this epoch leaves after this call.
   *
   * @param durable - called when that is on disk
   */
  closeEpoch(change: string, durable: () => void): void {
    this.#components.signer.closing.close(change, durable);
    this.#step.end();
  }

  /** The change for which this epoch is closed, SHA-256 in hexadecimal; empty: it is open. */
  get closedFor(): string {
    return this.#components.signer.closing.change;
  }

  /** Where this store stands; undefined while this cosigner takes no part. */
  get position(): StorePosition | undefined {
    const { ownStore } = this.#components;
    return ownStore.isJoining ? undefined : ownStore.position();
  }

  /** Whether the others were heard, so that this store is known to be the newest. */
  get isStoreSure(): boolean {
    return this.#components.ownStore.releases(this.#deps.monotonicMs()) === 'yes';
  }

  /** What is remembered of the stores of the peers. */
  get peerStores(): ReadonlyMap<string, StorePosition> {
    return this.#components.fence.stores();
  }

  /** Whether the peer is connected in this epoch, admitted or not. */
  knows(connection: Connection): boolean {
    return this.#isConnection(connection) || this.#components.fence.isOutside(connection);
  }

  /** This cosigner's marks, including those that are not on disk yet. */
  marks(): readonly MarkRecord[] {
    return this.#components.signer.marks.all();
  }

  /** The highest height of a chain that this cosigner would sign now; undefined: not known. */
  ceiling(chainId: string): bigint | undefined {
    return this.#components.signer.heights.highest(chainId);
  }

  /** The highest signature of a chain that this cosigner knows of, verified. */
  lastSigned(chainId: string): VerifiedResult | undefined {
    return this.#components.state.highestResult(chainId);
  }

  /** Signatures of the last heights that this cosigner knows of or was told of. */
  results(): Result[] {
    return this.#components.state.results(RESULTS_CARRIED);
  }

  /** The whole durable state as it is in memory now. */
  restorable(): RestoredCore {
    return restorableOf(this.#components);
  }

  status(withChains: boolean = true): CoreStatus {
    return statusOf(this.#components, withChains ? [...this.#chains.keys()] : [], this.#connections.keys());
  }

  /** The fence admitted a peer. From now on it is connected for all other components. */
  #admitted(connection: Connection): void {
    const { signer, log, coordinator, requests } = this.#components;
    const { peer } = connection;
    this.#connections.set(peer, connection);
    signer.reporter.forget(peer);
    log.peerReachable(peer);
    this.#components.holds.notes.forget(peer);
    this.#components.announcements.admitted(peer);
    this.#step.flushNow();
    coordinator.refill.keepReady();
    requests.advanceAll();
  }

  #roleChanged(newTerm: boolean): void {
    const { log, coordinator, policy } = this.#components;
    const { role, term, leader } = log;
    coordinator.reports.begin(term);
    if (newTerm) coordinator.votes.reset();
    policy.roleChanged(newTerm);
    this.#step.flushNow();
    this.#deps.emit({ kind: 'event', event: { kind: 'role', role, term, leader } });
    this.#step.wake();
  }

  #isConnection({ peer, connectionId }: Connection): boolean {
    return this.#connections.get(peer)?.connectionId === connectionId;
  }

  #accept(asked: IncomingRequest): void {
    const { parse, requests, policy, checkup, passing } = this.#components;
    let answered: ReturnType<typeof passing.asked> | undefined;
    const answer: IncomingRequest['answer'] = (outcome) => {
      answered?.(outcome.kind === 'signed', this.#deps.monotonicMs());
      asked.answer(outcome);
    };
    const request = readRequest(
      { ...asked, answer },
      {
        parse,
        sha256: (bytes) => this.#deps.sha256(bytes),
        nowMs: this.#deps.monotonicMs(),
        holdMsMax: this.#options.deadlineMs,
      },
    );
    if (request instanceof Error) {
      asked.answer({ kind: 'denied', message: request.message });
      return;
    }
    policy.asked(request.message.chainId, asked.origin);
    checkup.asked(request.message);
    if (asked.origin === undefined && asked.node !== undefined && this.#chains.has(request.message.chainId))
      answered = passing.asked(request.message, asked.node, request.arrivedMs);
    requests.add(request);
  }

  /** Whether a node still waits for what a task will give. */
  #hasWaiters(task: SigningTask): boolean {
    const { coordinator, requests } = this.#components;
    const vote = coordinator.votes.voteOf(task);
    return vote === undefined ? coordinator.raw.hasWaiters(task) : requests.hasWaiters(vote.message);
  }
}
