/**
 * The cosigner over all its epochs. Each epoch has a core of its own, with its members and its log.
 * The ceremony passes the keys from one epoch to the next. Pending requests of nodes go to the next
 * core.
 */

import { isProblem } from '@quorumsign/base';
import type { MarkRecord } from '@quorumsign/sign-state';
import type { Ceremony as CeremonyMessage, ChangeRecord, EpochChange } from '../gen/cosigner/cosigner.js';
import type { CosignerCore } from '../signing/core.js';
import { isSameEpoch } from '../signing/epoch.js';
import { droppedFor } from '../signing/errors.js';
import { fencedMessage } from '../signing/fence/own-store.js';
import { notServed, type Order, type OrderOutcome } from '../signing/holds/orders.js';
import type { LiveReadings } from '../signing/readings/height-readings.js';
import { resetNumberOf, withoutResets } from '../signing/resets/chain-resets.js';
import { changeRecord, dumpRecords, type RestoredStore } from '../signing/storage/records.js';
import type {
  Connection,
  CoreChain,
  CoreDeps,
  CoreRecord,
  KeyShareSet,
  Outcome,
  RawOutcome,
  RawRequest,
  Sent,
} from '../signing/types.js';
import { Ceremony } from './ceremony/ceremony.js';
import { aboutChange, decodeCeremony, encodeCeremony, epochOfFrame, isCeremony } from './ceremony/ceremony-frames.js';
import type { SealedSeeds } from './ceremony/deals.js';
import { SlicePace } from './ceremony/sliced.js';
import { ChainPolicies } from './chain-policies.js';
import { CurrentCore } from './current-core.js';
import { EpochChains } from './epoch-chains.js';
import type { BriefStatus, ConfiguredChain, EpochedOptions, EpochedStatus } from './epoched-types.js';
import { isOrphaned, KeyShareSets, keyIn } from './key-share-sets.js';
import { statusOfNone } from './no-epoch.js';
import { PendingRequests } from './pending-requests.js';
import { formerMembers, partiesOfRecord } from './planning/change-record.js';
import type { NamedChange } from './planning/epoch-change.js';
import { planChange, type WantedChange } from './planning/plan-change.js';
import { Proposals } from './planning/proposals.js';
import { claimOf, judgeClaim, Refusals, type Standing, supersededMessage } from './store-seats.js';
import { Writes } from './writes.js';

const NO_LEADER = 'the next epoch begins at this moment';

export class EpochedCore {
  readonly #options: EpochedOptions;
  readonly #deps: CoreDeps & SealedSeeds;
  readonly #shareSets: KeyShareSets;
  readonly #policies: ChainPolicies;
  readonly #connections = new Map<string, Connection>();
  readonly #requests = new PendingRequests();
  readonly #ceremony: Ceremony;
  readonly #proposals: Proposals;
  readonly #writes: Writes;
  readonly #current: CurrentCore;
  readonly #chains: EpochChains;
  readonly #refusals = new Refusals();
  readonly #pace: SlicePace = new SlicePace(() => this.#deps.monotonicMs());
  #parties = '';
  #isSliceAsked = false;
  #endsUnderWay = 0;

  /** @throws Error if the store is of an epoch that there are no shares of */
  constructor(options: EpochedOptions, deps: CoreDeps & SealedSeeds, restored: RestoredStore) {
    this.#options = options;
    this.#deps = deps;
    this.#policies = new ChainPolicies(options.policies, restored.chainRecords);
    this.#writes = new Writes(deps.emit);
    this.#shareSets = new KeyShareSets(options.shareSets, (epoch, chainIds, inUse) =>
      deps.emit({ kind: 'destroy-share-set', epoch, chainIds, inUse }),
    );
    this.#current = new CurrentCore(
      options,
      { ...deps, store: withoutResets(deps.store, restored) },
      {
        shareSets: this.#shareSets,
        policies: this.#policies,
        writes: this.#writes,
        requests: this.#requests,
        connections: this.#connections,
      },
      restored,
    );
    this.#ceremony = this.#newCeremony(restored.changes);
    this.#chains = new EpochChains({
      current: this.#current,
      ceremony: this.#ceremony,
      shareSets: this.#shareSets,
      policies: this.#policies,
    });
    this.#proposals = new Proposals({
      cluster: options.cluster,
      sha256: deps.sha256,
      send: (peer, { change: proposal, idBytes }) => this.#send(peer, aboutChange(idBytes, { proposal })),
    });
    this.#connect(restored.changes);
    this.#shareSets.forget(isOrphaned(restored, deps.sha256), restored.changes.start?.end?.change);
  }

  /** As {@link CosignerCore.sign}, over epochs. */
  sign(
    signBytes: Uint8Array,
    extensionSignBytes: Uint8Array | undefined,
    answer: (outcome: Outcome) => void,
    node?: string,
    key?: Uint8Array,
  ): number {
    const deadlineMs = this.#deps.monotonicMs() + this.#options.deadlineMs;
    const leftMs = () => Math.max(0, deadlineMs - this.#deps.monotonicMs());
    return this.#requests.add<Outcome>({
      deadlineMs,
      begin: (core, settle) => core.sign(signBytes, extensionSignBytes, settle, { holdMs: leftMs(), node, key }),
      answer: (outcome) => this.#answer(() => answer(outcome)),
    });
  }

  /** As {@link CosignerCore.signRaw}, over epochs. */
  signRaw(request: RawRequest, answer: (outcome: RawOutcome) => void): number {
    const deadlineMs = this.#deps.monotonicMs() + this.#options.deadlineMs;
    return this.#requests.add<RawOutcome>({
      deadlineMs,
      begin: (core, settle) => core.signRaw(request, settle),
      answer: (outcome) => this.#answer(() => answer(outcome)),
    });
  }

  /** The node has gone. */
  withdraw(id: number): void {
    this.#requests.withdraw(id);
  }

  /** See {@link EpochChains.setChain}. */
  setChain(chain: ConfiguredChain, floor?: MarkRecord): string | undefined {
    return this.#chains.setChain(chain, floor);
  }

  /** See {@link EpochChains.removeChain}. */
  removeChain(chainId: string): void {
    this.#chains.removeChain(chainId);
  }

  /** See {@link EpochChains.forgetChain}. */
  forgetChain(chainId: string): boolean {
    return this.#chains.forgetChain(chainId);
  }

  /** See {@link EpochChains.signedChain}. */
  signedChain(chainId: string): CoreChain | undefined {
    return this.#chains.signedChain(chainId);
  }

  /** See {@link EpochChains.setSwitch}. */
  setSwitch(chainId: string, fromHeight: bigint | undefined, key?: Uint8Array): void {
    this.#chains.setSwitch(chainId, fromHeight, key);
  }

  /** See {@link EpochChains.removeKey}. */
  removeKey(chainId: string, key: Uint8Array): string | undefined {
    return this.#chains.removeKey(chainId, key);
  }

  /** The height up to which this cosigner knows that a chain was signed, and its highest signature. */
  lastSigned(chainId: string): { readonly height: bigint; readonly result: ReturnType<CosignerCore['lastSigned']> } {
    const result = this.#core?.lastSigned(chainId);
    const marks = this.#core?.marks() ?? this.#current.state.marks;
    const [marked, signed] = [
      marks.find((each) => each.chainId === chainId)?.height ?? 0n,
      result?.message.height ?? 0n,
    ];
    return { height: marked > signed ? marked : signed, result };
  }

  /** Remembers what the configuration says of a chain that has no key yet. */
  awaitKey(chain: ConfiguredChain, floor?: MarkRecord): void {
    this.#policies.set(chain, floor);
  }

  /** Why a chain must not get this floor; see {@link CosignerCore.floorProblem}. */
  floorProblem(floor: MarkRecord | undefined): string | undefined {
    return floor && this.#core?.floorProblem(floor);
  }

  /**
   * As {@link CosignerCore.allowJump}.
   *
   * @returns undefined when it is on its way to the disk, else why not
   */
  allowJump(chainId: string, height: bigint, durable: () => void): string | undefined {
    if (this.#core === undefined) return NO_LEADER;
    this.#core.allowJump(chainId, height, () => this.#answer(durable));
    return undefined;
  }

  /** An endpoint shows a precommit. The caller has verified it with a key of the validator. */
  precommitSeen(signBytes: Uint8Array, signature: Uint8Array): void {
    this.#core?.precommitSeen(signBytes, signature);
  }

  /** The heights that the live endpoints of a chain show now. */
  heightsSeen(chainId: string, liveReadings: LiveReadings): void {
    this.#core?.heightsSeen(chainId, liveReadings);
  }

  /** See {@link CosignerCore.setListed}. */
  setListed(chainIds: readonly string[]): void {
    this.#policies.listed = chainIds;
    this.#core?.setListed(chainIds);
  }

  /** See {@link CurrentCore.remember}. */
  remember(signed: MarkRecord): boolean {
    return this.#current.remember(signed);
  }

  /** See {@link CosignerCore.order}. */
  order(order: Order, answer: (outcome: OrderOutcome) => void): void {
    const settle = (outcome: OrderOutcome): void => this.#answer(() => answer(outcome));
    if (this.#core === undefined) settle(notServed(order.chainId));
    else this.#core.order(order, settle);
  }

  /**
   * Time has passed. Call it when {@link quietMs} is over, or earlier.
   *
   * @param unreadMs - how long inputs have waited that this tick overtakes
   */
  tick(unreadMs: number = 0): void {
    this.#core?.tick(unreadMs);
    this.#requests.expire(this.#deps.monotonicMs(), NO_LEADER);
    this.#ceremony.tick();
  }

  /** Time until `tick` must be called if there is no other input before, ms. */
  get quietMs(): number {
    const coreMs = this.#core?.quietMs;
    if (coreMs !== undefined && this.#ceremony.named === undefined) return coreMs;
    return Math.min(coreMs ?? Number.POSITIVE_INFINITY, this.#ceremony.quietMs, this.#sliceLeftMs());
  }

  /** Time until a slice of the ceremony's curve work is to be asked for, ms. */
  #sliceLeftMs(): number {
    if (this.#isSliceAsked || !this.#ceremony.hasWork) return Number.POSITIVE_INFINITY;
    return this.#pace.leftMs(this.#core?.isSigning === true);
  }

  /** What this cosigner says of its store in a hello (`store-seats.ts`). */
  claim(): Uint8Array {
    return claimOf(this.briefStatus());
  }

  /** Judges what a peer says of its store in a hello. It changes nothing. */
  standingOf(peer: string, claim: Uint8Array): Standing {
    return judgeClaim({ peer, claim }, this.#core?.peerStores.get(peer), this.briefStatus());
  }

  /** A peer has refused a connection, because it knows a later store of this cosigner. */
  superseded(peer: string): void {
    const witnesses = this.#refusals.heard(peer, this.briefStatus(), this.#deps.monotonicMs());
    if (witnesses !== undefined)
      this.#deps.emit({ kind: 'stop-for-safety', reason: supersededMessage(this.#options.name, witnesses) });
  }

  peerConnected(connection: Connection): void {
    this.#connections.set(connection.peer, connection);
    this.#current.connected(connection);
    this.#ceremony.connected(connection.peer);
    this.#proposals.connected(connection.peer);
  }

  peerDisconnected(connection: Connection): void {
    if (!this.#isConnected(connection)) return;
    const { peer } = connection;
    this.#connections.delete(peer);
    this.#ceremony.disconnected(peer);
    this.#core?.peerDisconnected(connection);
  }

  frameReceived(connection: Connection, bytes: Uint8Array): void {
    if (isCeremony(bytes)) {
      if (this.#isConnected(connection)) this.#ceremonyFrame(connection.peer, bytes);
      return;
    }
    // The peer was in another epoch until now, or still is.
    if (this.#isStranger(connection) && epochOfFrame(bytes) === this.#current.epoch.name)
      this.#current.connected(connection);
    this.#core?.frameReceived(connection, bytes);
    if (this.#isStranger(connection)) this.#ceremony.heardFromElsewhere(connection.peer, epochOfFrame(bytes));
    // The members may have agreed to end this epoch.
    if (this.#ceremony.named !== undefined || this.#core?.end !== undefined) this.#ceremony.advance();
  }

  #isConnected({ peer, connectionId }: Connection): boolean {
    return this.#connections.get(peer)?.connectionId === connectionId;
  }

  /** The peer is connected, and not in the epoch of this cosigner. */
  #isStranger(connection: Connection): boolean {
    return this.#isConnected(connection) && this.#core?.knows(connection) === false;
  }

  /** Batches up to `ticket` are on disk. */
  persisted(ticket: bigint): void {
    this.#writes.persisted(ticket);
  }

  /** The work asked for by the effect `compute`. */
  compute(): void {
    this.#core?.compute();
    if (!this.#isSliceAsked) return;
    this.#isSliceAsked = false;
    // A vote may have come since.
    if (this.#sliceLeftMs() === 0) this.#pace.run(this.#ceremony.named?.id ?? '', () => this.#ceremony.work());
  }

  /** Call after each input, when its effects are under way. */
  advance({ any, away }: Sent): void {
    this.#core?.advance({ any, away: away.filter((peer) => this.#current.isMember(peer)) });
    if (this.#sliceLeftMs() > 0) return;
    this.#isSliceAsked = true;
    this.#deps.emit({ kind: 'compute' });
  }

  /**
   * Hands leadership to `to`, or to the follower that is furthest.
   *
   * @returns undefined when begun, else why not
   */
  transferLeadership(to?: string): string | undefined {
    return this.#core === undefined ? NO_LEADER : this.#core.transferLeadership(to);
  }

  /**
   * An operator proposes a change of epoch. It begins when operators authorise it.
   *
   * @param addressOf - where the members of the current epoch are dialled, `host:port`
   * @param scheduled - no operator proposes it, but a schedule
   * @returns the change, or the reason why there is none
   */
  proposeChange(
    wanted: WantedChange,
    addressOf: (name: string) => string,
    scheduled = false,
  ): NamedChange | { readonly problem: string } {
    const { shareSet } = this.#current;
    if (shareSet === undefined) return { problem: 'this cosigner is in no epoch; propose the change on another one' };
    const { cluster, name } = this.#options;
    const present = [name, ...this.#connections.keys()];
    const former = formerMembers(this.#ceremony.record);
    const planned = planChange({ cluster, shareSet, present, former, addressOf }, wanted, this.#deps.randomBytes(16));
    return 'problem' in planned
      ? planned
      : this.#proposals.propose({ ...planned, scheduled }, this.#connections.keys());
  }

  /**
   * An operator authorises a change of epoch on this cosigner.
   *
   * @param durable - called when that is on disk. The operator waits for it
   * @returns undefined if the change is under way here, else the reason why not
   */
  changeEpoch(change: EpochChange, durable: () => void): string | undefined {
    return this.#ceremony.authorise(change, () => this.#answer(durable));
  }

  /**
   * An operator withdraws this cosigner from the change that is under way.
   *
   * @param durable - called when that is on disk
   * @returns undefined if it is withdrawn, else the reason why not
   */
  withdrawFromChange(durable: () => void): string | undefined {
    return this.#ceremony.withdraw(() => this.#answer(durable));
  }

  /** The shares of the effect `keep-share-set` are on disk. */
  shareSetKept(epochName: string): void {
    this.#ceremony.kept(epochName);
  }

  /** The whole durable state, for a snapshot of the store, as it is in memory now. */
  dump(): CoreRecord[] {
    return dumpRecords({ ...this.#current.state, changes: this.#ceremony.record });
  }

  /** The key and share of a chain in the current epoch; undefined if this cosigner has none. */
  sharedChain(chainId: string): KeyShareSet['chains'][number] | undefined {
    const { shareSet } = this.#current;
    return shareSet && keyIn(shareSet, chainId);
  }

  /** The reset number under which this cosigner signs a chain. */
  resetNumberOf(chainId: string): number {
    return resetNumberOf(this.#current, chainId);
  }

  /** With hundreds of chains, a whole status holds up the votes for milliseconds. */
  briefStatus(): BriefStatus {
    return this.status(false);
  }

  status(withChains: boolean = true): EpochedStatus {
    const { named, isWithdrawn, begun, isSettled, progress: parties } = this.#ceremony;
    const { members = [], threshold = 0, chains = [] } = this.#current.shareSet ?? {};
    return {
      epoch: this.#current.epoch,
      begunMs: this.#current.begunMs,
      members,
      threshold,
      sharedChainIds: chains.map(({ chainId }) => chainId),
      pooledRecovery: this.#current.pooledRecovery,
      isClosed: this.#current.closedFor !== '',
      isEnding: this.#endsUnderWay > 0,
      change: named && {
        epoch: named.change.epoch,
        id: named.id,
        content: named.change,
        withdrawn: isWithdrawn,
        begun,
        isSettled,
        parties,
      },
      proposals: this.#proposals.all,
      ...(this.#core?.status(withChains) ?? statusOfNone(this.#current.storePosition, this.#requests.size)),
    };
  }

  /** A caller that waits for an answer gets it when the step is over. */
  #answer(answer: () => void): void {
    this.#deps.emit({ kind: 'answer', answer });
  }

  #send(peer: string, message: CeremonyMessage): void {
    this.#deps.emit({ kind: 'send', peer, frame: encodeCeremony(message) });
  }

  /** Whom this cosigner has to reach changes with the changes that it knows. */
  #connect(changes: ChangeRecord): void {
    const parties = partiesOfRecord(changes, this.#current.shareSet);
    const names = parties.map(({ name, address }) => `${name} ${address}`).join();
    if (names === this.#parties) return;
    this.#parties = names;
    this.#deps.emit({ kind: 'connect', parties });
  }

  get #core(): CosignerCore | undefined {
    return this.#current.core;
  }

  #newCeremony(restored: ChangeRecord): Ceremony {
    const { emit, frost, sha256, verify, wallMs, monotonicMs } = this.#deps;
    const { name, cluster } = this.#options;
    return new Ceremony(
      {
        name,
        cluster,
        frost,
        sha256,
        verify,
        wallMs,
        monotonicMs,
        shareSet: () => this.#current.shareSet,
        sealedSeedOf: this.#deps.sealedSeedOf,
        shareSetNamed: (epochName) => this.#shareSets.named(epochName),
        marks: () => this.#core?.marks() ?? this.#current.state.marks,
        ceiling: (chainId) => this.#core?.ceiling(chainId),
        resets: () => this.#current.resets,
        records: () => this.#current.state,
        results: () => this.#core?.results() ?? [],
        position: () => (this.#core === undefined ? this.#current.storePosition : this.#core.position),
        peerStores: () => this.#core?.peerStores ?? new Map(),
        closedFor: () => this.#current.closedFor,
        mayClose: () => this.#core?.isStoreSure === true,
        leader: () => this.#core?.leader,
        proposeEnd: (end) => this.#core?.proposeEnd(end),
        end: () => this.#core?.end,
        closeEpoch: (change, durable) => this.#core?.closeEpoch(change, durable),
        write: (change, durable) => {
          this.#writes.write([changeRecord(change)], durable);
          this.#connect(change);
        },
        isConnected: (peer) => this.#connections.has(peer),
        send: (peer, message) => this.#send(peer, message),
        keepShareSet: (shareSet, change) => {
          this.#shareSets.keep(shareSet);
          emit({ kind: 'keep-share-set', shareSet, change });
        },
        begin: (next, durable) =>
          this.#current.begin(next, () => {
            const { number } = next.shareSet.epoch;
            emit({ kind: 'event', event: { kind: 'epoch', what: 'begun', epoch: number } });
            this.#proposals.forgetUntil(number);
            durable();
          }),
        leaveOldEpoch: (change, record, hasBegun, durable) => {
          this.#endsUnderWay++;
          this.#leaveOldEpoch(change, record, hasBegun, () => {
            this.#endsUnderWay--;
            durable();
          });
        },
        stop: (reason) => emit({ kind: 'stop-for-safety', reason: fencedMessage(name, reason) }),
        event: (event) => emit({ kind: 'event', event }),
      },
      restored,
    );
  }

  /**
   * Nobody needs the old shares of the keys that the change has passed on. A cosigner that is not in
   * the next epoch is in none from now on.
   */
  #leaveOldEpoch(change: EpochChange, changes: ChangeRecord, hasBegun: boolean, durable: () => void): void {
    if (hasBegun) {
      this.#writes.write([changeRecord(changes)], () => {
        this.#shareSets.forget((epoch) => !isSameEpoch(epoch, this.#current.epoch), change);
        durable();
      });
      return;
    }
    this.#current.end(changes, () => {
      this.#shareSets.forget(() => true, change);
      this.#deps.emit({ kind: 'event', event: { kind: 'epoch', what: 'left', epoch: changes.left } });
      durable();
    });
    this.#requests.expire(Number.POSITIVE_INFINITY, 'this cosigner is a member no more');
  }

  /**
   * Drops and reports a peer's input if it is malformed or invalid. Any other error is
   * a bug in this cosigner, and ends the process.
   */
  #ceremonyFrame(peer: string, bytes: Uint8Array): void {
    try {
      const ceremony = decodeCeremony(bytes);
      if (ceremony?.proposal !== undefined) this.#proposals.hear(peer, ceremony.proposal);
      else if (ceremony !== undefined) this.#ceremony.take(peer, ceremony);
    } catch (error) {
      if (!isProblem(error, 'peer-input')) throw error;
      this.#deps.emit({ kind: 'event', event: { kind: 'bad-ceremony', peer, ...droppedFor(error) } });
    }
  }
}
