/**
 * Runs one cosigner from start to stop. It connects the core to the store, the peers and the nodes.
 * It decides nothing about signatures. It turns messages of peers and nodes into inputs of the
 * core. It turns the core's effects into frames and answers, in the order in which the core emits
 * them.
 */

import type { Logger } from '@quorumsign/base';
import { messageOf } from '@quorumsign/base';
import {
  type BriefStatus,
  type CoreEvent,
  type EpochChange,
  type EpochedCore,
  type EpochedStatus,
  HUNG_MS,
  isKeyQuestion,
  mismatchProblem,
  type NamedChange,
  type Order,
  type OrderOutcome,
  type SharedChain,
  safetyMargin,
  type WantedChange,
} from '@quorumsign/core';
import { type Frost, type KeyGenerator, loadFrost } from '@quorumsign/frost';
import { createVerifier } from '@quorumsign/home';
import type { DurableLog } from '@quorumsign/home/store';
import type { PeerConnection, PeerStatus } from '@quorumsign/net/peer';
import { nextKeyId } from '@quorumsign/sign-state';
import type { CosignerConfig } from './config.js';
import { CoreEvents } from './core-events.js';
import { CoreHost, type OutsideEffect, TICK_MS } from './core-host.js';
import type { Cosigner, CosignerDeps, OthersAnswer, ReadingsSink } from './cosigner-interface.js';
import type { CosignerStatus } from './cosigner-status.js';
import type { FatalReason } from './errors.js';
import { KeyMaker } from './key-maker.js';
import { NodeEndpoints } from './node-endpoints.js';
import { NodeRequests } from './node-requests.js';
import { ANSWER_MS_MAX, Peers } from './peers.js';
import { isReady } from './readiness.js';
import { createRotations, type Rotations } from './rotations.js';
import { ScheduledRefresh } from './scheduled-refresh.js';
import { ServedChains } from './served-chains.js';
import { ShareKeeper } from './share-keeper.js';
import { warmVerifier } from './warm-up.js';

/** A stop waits at most this long for the hand-over of leadership and for running requests. */
const STOP_MS_MAX = 1500;

export async function createCosigner(config: CosignerConfig, deps: CosignerDeps): Promise<Cosigner> {
  const frost = await loadFrost();
  const log = deps.store;
  if (log.recovered.tornTail !== undefined)
    deps.logger.warn({ tornTail: log.recovered.tornTail }, 'store: cut an unfinished write');
  // The store may have a change that is under way. A newcomer has no shares yet.
  if (deps.shareSets.length > 0) await deps.shareFiles.readSeeds?.();
  return new CosignerShell(config, deps, log, frost);
}

/** A change in which only the shares are new. */
const NOTHING_ELSE: WantedChange = { remove: [], add: [], renew: [], threshold: undefined };

class CosignerShell implements Cosigner {
  readonly fatal: Promise<FatalReason>;
  readonly readings: ReadingsSink = {
    precommitSeen: (signBytes, signature) => this.#see((core) => core.precommitSeen(signBytes, signature)),
    heightsSeen: (chainId, liveReadings) => this.#see((core) => core.heightsSeen(chainId, liveReadings)),
  };
  readonly rotations: Rotations;
  readonly #chains: ServedChains;
  readonly #logger: Logger;
  readonly #log: DurableLog;
  readonly #events: CoreEvents;
  readonly #core: CoreHost;
  readonly #peers: Peers;
  readonly #requests: NodeRequests;
  readonly #nodes: NodeEndpoints;
  readonly #shares: ShareKeeper;
  readonly #keys: KeyMaker;
  readonly #refresh: ScheduledRefresh;
  readonly #admittedBy: EpochChange | undefined;
  readonly #answer: NonNullable<CosignerDeps['answer']>;
  readonly #beforeNodes: CosignerDeps['beforeNodes'];
  readonly #lookBack: CosignerDeps['lookBack'];
  readonly #die: (reason: FatalReason) => void;
  #startedMs: number | undefined;
  #stopped = false;
  /** What the core says of the entries while a reload is under way. */
  #reloadNotes: string[] | undefined;

  constructor(config: CosignerConfig, deps: CosignerDeps, log: DurableLog, frost: Frost & KeyGenerator) {
    ({ promise: this.fatal, resolve: this.#die } = Promise.withResolvers<FatalReason>());
    this.#logger = deps.logger;
    this.#log = log;
    this.#admittedBy = deps.admittedBy;
    this.#answer = deps.answer ?? (() => Promise.reject(new Error('no question is answered here')));
    this.#beforeNodes = deps.beforeNodes;
    this.#lookBack = deps.lookBack;
    this.#events = new CoreEvents({ ...deps, nowMs: () => performance.now() });
    this.#shares = new ShareKeeper({
      files: deps.shareFiles,
      logger: deps.logger,
      kept: (epochName) => this.#core.input((core) => core.shareSetKept(epochName)),
      current: () => this.#core.status(),
    });
    this.#core = new CoreHost(config, {
      frost,
      log,
      verify: warmVerifier(deps.shareSets.at(-1), frost, deps.logger),
      shareSets: deps.shareSets,
      sealedSeedOf: deps.shareFiles.sealedSeedOf,
      send: (peer, frame) => this.#peers.transport.send(peer, frame),
      perform: (effect) => this.#perform(effect),
      raftTrace: deps.raftTrace,
      fatal: (error) => this.#fail(error),
    });
    this.#chains = new ServedChains(config, { ...deps, core: this.#core, nodes: () => this.#nodes });
    this.#peers = new Peers(config, deps.logger, deps.addressBook);
    this.#keys = new KeyMaker({
      frost,
      logger: deps.logger,
      core: this.#core,
      files: deps.shareFiles,
      held: deps.heldKeys ?? [],
      noNewKey: deps.noNewKey,
      config: () => this.#config,
      ask: (peer, question, msMax) => this.#peers.transport.ask(peer, question, msMax),
      add: (chain) => {
        this.#chains.set({ ...chain, neverSigned: true });
        this.#chains.connectNodes().catch((error: unknown) => this.#fail(error));
      },
    });
    this.rotations = createRotations(this.#core, this.#keys, createVerifier());
    this.#requests = new NodeRequests({
      ...deps,
      input: (run) => this.#core.queue(run),
      publicKey: (chainId) => this.#core.publicKey(chainId),
      resetNumber: (chainId) => this.#core.resetNumberOf(chainId),
      denied: (chainId, node) => this.#leaveToOldSigner(chainId, node),
      keys: {
        chain: (chainId) => this.#core.keys.signedChain(chainId),
        signedHeight: (chainId) => this.#core.keys.lastSigned(chainId).height,
        lookout: deps.switchLookout,
      },
    });
    this.#refresh = new ScheduledRefresh({
      name: config.cosigner,
      logger: deps.logger,
      nowMs: () => performance.now(),
      wallMs: () => Date.now(),
      cosigner: {
        epochStatus: () => this.#core.briefStatus(),
        authoriseChange: (change) => this.authoriseChange(change),
        withdrawFromChange: () => this.withdrawFromChange(),
        assertNoKeyAside: () => this.assertNoKeyAside(),
      },
      refreshWaitsFor: deps.refreshWaitsFor,
      propose: () => {
        // Propose the epoch's addresses. This cosigner's own overrides may not work for the others.
        const addresses = new Map(this.epochStatus().members.map(({ name, address }) => [name, address]));
        return this.#propose(NOTHING_ELSE, (name) => addresses.get(name) ?? '', true);
      },
    });
    this.#nodes = new NodeEndpoints({
      logger: deps.logger,
      addressBook: deps.addressBook,
      identityKeySeed: config.nodeIdentitySeed,
      cosigner: config.cosigner,
      backendOf: (chainId, node) => this.#requests.backendOf(chainId, node),
      connectedPeers: () => this.#core.briefStatus().connected,
    });
  }

  get #config(): CosignerConfig {
    return this.#chains.config;
  }

  async start(): Promise<void> {
    // The core must name its peers and learn the floors before any peer or node connects.
    this.#chains.start();
    await this.#peers.transport.start({
      seats: this.#core.seats,
      connected: (connection) => {
        this.#events.peerConnected(connection.peer);
        this.#core.input((core) => core.peerConnected(connection));
      },
      frame: (connection, frame) => {
        if (this.#peers.accepts(connection.peer, frame))
          this.#core.queue((core) => core.frameReceived(connection, frame), frame.length);
      },
      disconnected: (connection, reason) => this.#disconnected(connection, reason),
      question: ({ peer }, question, answer) => {
        const answered = isKeyQuestion(question) ? this.#keys.answer(peer, question) : this.#answer(question, peer);
        answered.then(answer, () => answer(undefined));
      },
    });
    this.#core.startTicks();
    this.#refresh.start(this.#config.refreshMs);
    await this.#beforeNodes?.();
    await this.#chains.connectNodesAtStart();
    this.#startedMs = performance.now();
    if (this.#admittedBy !== undefined) this.#joinBy(this.#admittedBy);
  }

  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#refresh.stop();
    this.#keys.stop();
    this.#requests.refuseNew();
    const deadlineMs = performance.now() + STOP_MS_MAX;
    if (this.#leads()) this.transferLeadership();
    // Standbys of the other cosigners take over as soon as these connections are gone.
    while (performance.now() < deadlineMs && (this.#leads() || this.#requests.size > 0)) {
      await new Promise((resolve) => setTimeout(resolve, TICK_MS));
    }
    await this.#nodes.stop();
    await this.#shares.stop();
    this.#core.stopTicks();
    await this.#peers.transport.stop();
    // Frames that still wait must not write to a store that is closed.
    this.#core.input(() => {});
    const text = 'the stop waits for the disk. This cosigner has left its nodes and peers, and it is safe to kill it';
    const timer = setTimeout(() => this.#logger.warn({}, text), HUNG_MS);
    await this.#log.close().finally(() => clearTimeout(timer));
  }

  isReady(): boolean {
    return this.#isReady(this.#core.briefStatus());
  }

  #isReady(status: BriefStatus): boolean {
    const sick = status.sick?.find(({ name }) => name === this.#config.cosigner);
    const peers = this.#peersOf(status);
    return !this.#stopped && isReady(status, { threshold: status.threshold, peers, upMs: this.#upMs(), sick });
  }

  /** Some peers may be in another epoch only. */
  #peersOf({ epoch, members }: BriefStatus): PeerStatus[] {
    const isMember = (name: string) => epoch.number === 0 || members.some((member) => member.name === name);
    return this.#peers.status().filter((peer) => isMember(peer.name));
  }

  status(): CosignerStatus {
    const status = this.#core.status();
    const { threshold, members, epoch } = status;
    const nodesOf = this.#nodes.statusByChain();
    const byId = new Map(status.chains.map((chain) => [chain.chainId, chain]));
    return {
      ready: this.#isReady(status),
      sick: status.sick,
      signers: status.signers,
      joining: status.isJoining,
      closed: status.isClosed,
      role: status.role,
      leader: status.leader,
      term: status.term,
      epoch: epoch.number,
      threshold,
      safetyMargin: epoch.number === 0 ? 0 : safetyMargin(threshold, members.length),
      peers: this.#peersOf(status).map(({ name, connected, rttMs, lastError }) => {
        const fenced = status.fenced.includes(name);
        return { name, connected, rttMs, lastError, fenced };
      }),
      chains: this.#config.chains.map(({ chainId, priority }) => {
        const chain = byId.get(chainId);
        const nodes = nodesOf.get(chainId) ?? [];
        const rotation = this.rotations.of(chainId);
        return {
          chainId,
          publicKey: rotation?.isSwitched ? rotation.nextKey : this.#core.publicKey(chainId),
          rotation,
          priority,
          mark: chain?.mark,
          nonces: chain?.nonces ?? 0,
          heightAlarm: chain?.heightAlarm,
          resetNumber: chain?.resetNumber,
          resetProblem: chain?.mismatch && mismatchProblem(chain.mismatch),
          leaderProblem: chain?.leaderProblem,
          pause: chain?.pause,
          hasReturned: chain?.hasReturned,
          seen: chain?.seen,
          nodes,
        };
      }),
    };
  }

  transferLeadership(to?: string): string | undefined {
    return this.#core.ask((core) => core.transferLeadership(to), 'stopping for safety: nothing can be handed over');
  }

  allowJump(chainId: string, height: bigint): Promise<void> {
    if (!this.#config.chains.some((chain) => chain.chainId === chainId)) {
      const found = this.#config.chains.map((chain) => chain.chainId).join(', ');
      return Promise.reject(new Error(`there is no chain ${chainId}; quorumsign.yaml has ${found}`));
    }
    return this.#command((core, durable) => core.allowJump(chainId, height, durable));
  }

  order(order: Order): Promise<OrderOutcome> {
    return new Promise((resolve) => this.#core.input((core) => core.order(order, resolve)));
  }

  async reload(
    config: CosignerConfig,
    added: readonly SharedChain[],
    blame?: (chainId: string) => void,
  ): Promise<string[]> {
    if (this.#stopped) throw new Error('this cosigner is stopping. It reads its files again at its next start');
    const before = this.#config;
    const notes: string[] = [];
    this.#reloadNotes = notes;
    const changes = await this.#chains.reload(config, added, blame).finally(() => {
      this.#reloadNotes = undefined;
    });
    this.#refresh.set(config.refreshMs);
    if (config.refreshMs !== before.refreshMs) changes.push('the schedule of refreshes changed');
    return [...changes, ...notes, ...this.#peers.reload(config)];
  }

  forgetChain(chainId: string): boolean {
    if (this.#config.chains.some((chain) => chain.chainId === chainId)) return false;
    if (!this.#core.ask((core) => core.forgetChain(chainId), false)) return false;
    this.#keys.forget([chainId, nextKeyId(chainId)]);
    return true;
  }

  recall(): void {
    if (!this.#stopped) for (const { chainId } of this.#config.chains) this.#chains.recall(chainId);
  }

  proposeChange(wanted: WantedChange): NamedChange {
    return this.#propose(wanted, (name) => this.#peers.addressOf(name), false);
  }

  #propose(wanted: WantedChange, addressOf: (name: string) => string, scheduled: boolean): NamedChange {
    const proposed = this.#core.ask((core) => core.proposeChange(wanted, addressOf, scheduled), {
      problem: 'stopping for safety: nothing can be changed',
    });
    if ('problem' in proposed) throw new Error(proposed.problem);
    return proposed;
  }

  assertNoKeyAside(): Promise<void> {
    return this.#shares.assertNoKeyAside();
  }

  oldShares(): { readonly areGoing: boolean; readonly problem: string | undefined } {
    const { isRemoving, removalProblem: problem } = this.#shares;
    return { areGoing: isRemoving || this.#core.briefStatus().isEnding === true, problem };
  }

  async authoriseChange(change: EpochChange): Promise<void> {
    // An operator may apply a change again that the others have begun already.
    if (change.epoch > this.#core.briefStatus().epoch.number) await this.assertNoKeyAside();
    await this.#shares.readSeeds();
    await this.#command(
      (core, durable) => this.#peers.problemOfAddresses(change, core) ?? core.changeEpoch(change, durable),
    );
  }

  withdrawFromChange(): Promise<void> {
    return this.#command((core, durable) => core.withdrawFromChange(durable));
  }

  generateKey(chainId: string): Promise<Uint8Array> {
    return this.#keys.generate(chainId);
  }

  epochStatus(): EpochedStatus {
    return this.#core.status();
  }

  askOthers(question: Uint8Array, msMax = ANSWER_MS_MAX): Promise<OthersAnswer[]> {
    return this.#peers.askAll(question, msMax);
  }

  #perform(effect: OutsideEffect): void {
    switch (effect.kind) {
      case 'event':
        this.#events.tell(effect.event);
        if (effect.event.kind === 'epoch') this.#epochChanged(effect.event);
        if (effect.event.kind === 'resumed')
          this.#chains.resumed(effect.event.chainId).catch((error: unknown) => this.#fail(error));
        if (effect.event.kind === 'held' || effect.event.kind === 'entry-ignored')
          this.#reloadNotes?.push(effect.event.text);
        break;
      case 'disconnect-nodes':
        if (effect.only !== undefined) {
          this.#nodes.pass(effect.only.chainId, effect.only.node, effect.reason);
          break;
        }
        this.#logger.warn({ reason: effect.reason }, 'disconnecting the nodes');
        this.#nodes.giveUp(effect.reason);
        break;
      case 'look-back':
        this.#lookBack?.(effect.chainId, effect.height);
        break;
      case 'connect':
        this.#peers.reach(effect.parties);
        break;
      case 'keep-share-set':
        this.#shares.write(effect.shareSet, effect.change);
        break;
      case 'destroy-share-set':
        this.#shares.remove(effect.epoch, effect.chainIds, effect.inUse);
        break;
    }
  }

  #epochChanged({ what, epoch }: Extract<CoreEvent, { kind: 'epoch' }>): void {
    // A new member has a key only from now on.
    if (what === 'begun') this.#chains.connectNodes().catch((error: unknown) => this.#fail(error));
    if (what !== 'left') return;
    const out = `REMOVED: this home of ${this.#config.cosigner} is out since epoch ${epoch} has ended`;
    this.#shares
      .removed()
      .then(() => this.#shares.keysAside())
      .then(
        (kept) => {
          const rest = kept.join('. ') || 'Its shares are destroyed, and nothing needs it';
          this.#die({ exitCode: 3, reason: `${out}. ${rest}` });
        },
        (error: unknown) => this.#fail(error),
      );
  }

  /** The operator of a new cosigner authorised its admission by starting it. */
  #joinBy(change: EpochChange): void {
    // A restart does not take a withdrawal back.
    if (this.#core.briefStatus().change?.withdrawn === true) return;
    this.authoriseChange(change).catch((error: unknown) => {
      const reason = messageOf(error);
      this.#logger.warn({ reason }, 'the change that admits this cosigner cannot be authorised; see members show');
    });
  }

  /** The old signer may dial the same node. A node that has reconnected must find its way back to it. */
  #leaveToOldSigner(chainId: string, node: string): void {
    if (this.#core.status().chains.find((each) => each.chainId === chainId)?.pause !== undefined)
      this.#nodes.pass(chainId, node, 'this cosigner holds the chain');
  }

  /** Endpoints go on answering while the cosigner stops, and its store closes. */
  #see(input: (core: EpochedCore) => void): void {
    if (!this.#stopped) this.#core.queue(input);
  }

  /** Runs an operator's command. The promise resolves when the command's record is on disk. */
  #command(run: (core: EpochedCore, durable: () => void) => string | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#core.input((core) => {
        const problem = run(core, resolve);
        if (problem !== undefined) reject(new Error(problem));
      });
    });
  }

  /** Returns the time since `start` finished, or undefined before that. */
  #upMs(): number | undefined {
    return this.#startedMs && performance.now() - this.#startedMs;
  }

  #leads(): boolean {
    return this.#core.briefStatus().role === 'leader';
  }

  #disconnected(connection: PeerConnection, reason: string): void {
    this.#peers.disconnected(connection.peer);
    this.#events.peerLost(connection.peer, reason);
    if (!this.#stopped) this.#core.input((core) => core.peerDisconnected(connection));
  }

  #fail(error: unknown): void {
    const reason = messageOf(error);
    this.#logger.error({ reason, stack: error instanceof Error ? error.stack : undefined }, 'stopping for safety');
    this.#die({ exitCode: 3, reason });
  }
}
