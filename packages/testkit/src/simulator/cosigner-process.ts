/**
 * One cosigner process. It runs a real core and drives it as the shell does. It can die between any
 * two effects, can be stopped for a while, and has its own clock.
 *
 * Like the shell (`daemon/src/cosigner/core-host.ts`), it runs one input at a time and writes a
 * snapshot when one is due. It ends for good when a write fails, or when the core finds an
 * impossible state.
 */

import { Problem } from '@quorumsign/base';
import {
  type Connection,
  type CoreRecord,
  Driver,
  type Effect,
  type Epoch,
  type EpochedCore,
  type EpochedStatus,
  FRAME_BYTES_MAX,
  type KeyShareSet,
  type Outcome,
  Ticker,
} from '@quorumsign/core';
import type { MarkRecord } from '@quorumsign/sign-state';
import { createCore, type MachineOptions, machineClock } from './create-core.js';
import type { Disk, OpenDisk } from './disk.js';
import type { EventQueue } from './event-queue.js';
import type { Endpoint, Network } from './network.js';
import type { Random } from './random.js';
import type { Tell } from './world-events.js';

export interface ProcessOptions extends MachineOptions {
  readonly key: string;
  /** The key that a node expects for a message; undefined: its chain has only one. */
  readonly keyFor?: (message: Uint8Array) => Uint8Array | undefined;
  /** Gives a starting core its configuration; default: each chain of `policies`, without a floor. */
  readonly load?: (core: EpochedCore) => void;
  /** Seconds of this machine for one second of the world. */
  readonly clockRate: number;
  /** The frames that are sent in place of one frame. A liar alters them. */
  readonly outgoing: (peer: string, frame: Uint8Array) => readonly Uint8Array[];
}

export interface ProcessSurroundings {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly disk: Pick<Disk, 'open' | 'kill' | 'losePower'>;
  readonly random: Random;
  readonly tell: Tell;
  disconnectNodes?(): void;
  lookBack?(height: bigint): void;
  /** The process has ended. `silently`: its machine is down too. */
  ended(process: CosignerProcess, silently: boolean): void;
}

export class CosignerProcess implements Endpoint {
  readonly key: string;
  readonly name: string;
  isUp = true;
  /** Whether the rollback fence ended it, because it could sign twice with its store. */
  isFenced = false;
  readonly #options: ProcessOptions;
  readonly #world: ProcessSurroundings;
  #driver: Driver<EpochedCore> | undefined;
  #isPaused = false;
  #computeAsked = false;
  #snapshotUnderWay = false;
  /** The status since the last input, if somebody has asked. */
  #status: EpochedStatus | undefined;
  #ticker: Ticker | undefined;
  /** Effects that still happen before the process is killed; undefined: no kill is due. */
  #effectsLeft: number | undefined;
  #killed: 'killed' | 'without power' | undefined;

  constructor(options: ProcessOptions, world: ProcessSurroundings) {
    this.key = options.key;
    this.name = options.name;
    this.#options = options;
    this.#world = world;
    world.disk.open((opened) => {
      if (!this.isUp) return;
      if (opened instanceof Error) this.#end(opened.message, false);
      else this.#start(opened);
    });
  }

  get #core(): EpochedCore | undefined {
    return this.#driver?.core;
  }

  get isReady(): boolean {
    return this.isUp && !this.#isPaused && this.#core !== undefined;
  }

  /**
   * Whether it takes part, has a connection to the leader (or leads), and is connected with at
   * least so many peers.
   */
  isSettled(peers: number): boolean {
    const status = this.#statusNow;
    return status?.hasLeader === true && !status.isJoining && status.connected.length >= peers;
  }

  /** The epoch of its store. */
  get epoch(): Epoch | undefined {
    return this.#statusNow?.epoch;
  }

  /** Its marks, by chain. */
  get marks(): readonly MarkRecord[] {
    return this.#statusNow?.chains.flatMap(({ mark }) => mark ?? []) ?? [];
  }

  get role(): string | undefined {
    return this.#statusNow?.role;
  }

  /**
   * A node asks for a signature.
   *
   * @param node - its name; without it, the node cannot be told apart from others
   * @returns a function that withdraws the request
   */
  sign(
    message: Uint8Array,
    extension: Uint8Array | undefined,
    answered: (outcome: Outcome) => void,
    node?: string,
  ): () => void {
    let id: number | undefined;
    let isWithdrawn = false;
    this.#input((core) => {
      if (isWithdrawn) return;
      const answer = (outcome: Outcome) => {
        id = undefined;
        answered(outcome);
      };
      id = core.sign(message, extension, answer, node, this.#options.keyFor?.(message));
    });
    return () => {
      isWithdrawn = true;
      this.#input((core) => {
        if (id !== undefined) core.withdraw(id);
      });
    };
  }

  /** Which epoch it is in, and what it knows of a change to the next. */
  get epochs(): EpochedStatus | undefined {
    return this.isReady ? this.#statusNow : undefined;
  }

  /**
   * The operators, and the code that waits for them, ask for it again and again between two inputs.
   */
  get #statusNow(): EpochedStatus | undefined {
    this.#status ??= this.#core?.status();
    return this.#status;
  }

  /**
   * The operator of this cosigner gives a command.
   *
   * @param act - runs the command; calls `durable` when its result is on disk, or returns the
   *   problem
   * @param done - called when the result is on disk, or with the problem
   */
  operate(act: (core: EpochedCore, durable: () => void) => string | undefined, done: (problem?: string) => void): void {
    this.#input((core) => {
      const problem = act(core, () => done());
      if (problem !== undefined) done(problem);
    });
  }

  /** A restart brings the chain back earlier. */
  removeChainFor(chainId: string, forMs: number): void {
    const policy = this.#options.policies.get(chainId);
    if (policy === undefined) return;
    this.#input((core) => core.removeChain(chainId));
    this.#world.queue.after(forMs, () => this.#input((core) => core.setChain({ chainId, ...policy })));
  }

  transferLeadership(to?: string): void {
    this.#input((core) => core.transferLeadership(to));
  }

  connected(connection: Connection): void {
    this.#input((core) => {
      this.#world.tell({ kind: 'connected', cosigner: this.name, peer: connection.peer });
      core.peerConnected(connection);
    });
  }

  disconnected(connection: Connection): void {
    this.#input((core) => core.peerDisconnected(connection));
  }

  frame(connection: Connection, bytes: Uint8Array): void {
    this.#input((core) => core.frameReceived(connection, bytes));
  }

  /**
   * Kills the process with SIGKILL, or cuts the power of its machine.
   *
   * @param afterEffects - number of effects that still happen before; 0: kill it now
   */
  kill(cause: 'killed' | 'without power', afterEffects: number): void {
    this.#killed = cause;
    if (afterEffects === 0) this.#end(cause, false);
    else this.#effectsLeft = afterEffects;
  }

  /** Cancels a kill that has not happened yet. */
  spare(): void {
    this.#effectsLeft = undefined;
  }

  /** SIGSTOP and SIGCONT. */
  pause(isPaused: boolean): void {
    this.#isPaused = isPaused;
    if (isPaused) this.#driver?.pause();
    else {
      this.#driver?.resume();
      this.#ticker?.plan();
    }
  }

  #start(disk: OpenDisk): void {
    const { tell, network, queue, random } = this.#world;
    const { name, home, policies, clockRate } = this.#options;
    const clock = machineClock(queue, random, clockRate);
    let driver: Driver<EpochedCore>;
    try {
      driver = new Driver({
        create: (emit) =>
          createCore(this.#options, { clock, random, disk, emit: (effect) => emit(this.#seen(effect)) }),
        send: (peer, frame) => this.#effect(() => this.#send(peer, frame)) ?? false,
        perform: (effect) => this.#perform(disk, effect),
        fatal: (error) => this.#fail(error),
      });
    } catch (error) {
      this.#fail(error);
      return;
    }
    this.#driver = driver;
    if (this.#isPaused) driver.pause();
    const { position, epoch } = driver.core.status();
    tell({ kind: 'recovered', cosigner: name, records: driver.core.dump(), position });
    network.add(this);
    this.#ticker = new Ticker({
      clock,
      quietMs: () => driver.core.quietMs,
      tick: () => this.#input((core) => core.tick()),
    });
    this.#ticker.plan();
    if (this.#options.load !== undefined) {
      this.#input(this.#options.load);
      return;
    }
    // Like the shell at its start: hand over all chains again, with their floors.
    for (const chain of home.chainsOf(epoch)) {
      const policy = policies.get(chain.chainId);
      if (policy !== undefined) this.#input((core) => core.setChain({ ...chain, ...policy }));
    }
  }

  #seen(effect: Effect): Effect {
    if (effect.kind === 'event' && effect.event.kind === 'role')
      this.#world.tell({ kind: 'role-taken', cosigner: this.name, leader: effect.event.leader });
    return effect;
  }

  #perform(disk: OpenDisk, effect: Exclude<Effect, { kind: 'send' }>): void {
    switch (effect.kind) {
      case 'answer':
        this.#effect(effect.answer);
        break;
      case 'persist':
        this.#effect(() => this.#persist(disk, effect.ticket, effect.records));
        break;
      case 'compute':
        this.#scheduleCompute();
        break;
      case 'disconnect-nodes':
        this.#world.disconnectNodes?.();
        break;
      case 'look-back':
        this.#world.lookBack?.(effect.height);
        break;
      case 'stop-for-safety':
        this.isFenced = true;
        this.#end(effect.reason, false);
        break;
      case 'event':
        this.#world.tell({ kind: 'core', cosigner: this.name, core: effect.event });
        break;
      case 'keep-share-set':
        this.#effect(() => this.#keepShareSet(effect.shareSet));
        break;
      case 'destroy-share-set':
        this.#effect(() => this.#options.home.forget(effect.epoch));
        break;
    }
  }

  #keepShareSet(shareSet: KeyShareSet): void {
    const { queue, random } = this.#world;
    queue.after(random.between(0.3, 3), () => {
      if (!this.isUp) return;
      this.#options.home.keep(shareSet);
      this.#world.tell({ kind: 'shares-kept', cosigner: this.name, name: shareSet.epoch.name });
      this.#input((core) => core.shareSetKept(shareSet.epoch.name));
    });
  }

  /** Performs one effect, unless the process is dead or is killed here. */
  #effect<T>(perform: () => T): T | undefined {
    if (!this.isUp) return undefined;
    if (this.#effectsLeft !== undefined && --this.#effectsLeft < 0) {
      this.#end(`${this.#killed} between two effects`, false);
      return undefined;
    }
    return perform();
  }

  #send(peer: string, frame: Uint8Array): boolean {
    // The transport takes no larger frame.
    if (frame.length > FRAME_BYTES_MAX) throw new Error(`impossible: a frame of ${frame.length} bytes`);
    const frames = this.#options.outgoing(peer, frame);
    return frames.map((each) => this.#world.network.send(this, peer, each)).every((sent) => sent);
  }

  #persist(disk: OpenDisk, ticket: bigint, records: readonly CoreRecord[]): void {
    disk.append(records, (error) => {
      if (error === undefined) this.#input((core) => core.persisted(ticket));
      else this.#storeFailed(error);
    });
    if (disk.snapshotDue()) this.#input((core) => this.#snapshot(disk, core));
  }

  #snapshot(disk: OpenDisk, core: EpochedCore): void {
    if (this.#snapshotUnderWay || !disk.snapshotDue()) return;
    this.#snapshotUnderWay = true;
    disk.snapshot(core.dump(), (error) => {
      this.#snapshotUnderWay = false;
      if (error !== undefined) this.#storeFailed(error);
    });
  }

  #storeFailed(error: Error): void {
    this.#end(`the store failed: ${error.message}`, false);
  }

  #scheduleCompute(): void {
    if (this.#computeAsked) return;
    this.#computeAsked = true;
    this.#world.queue.after(this.#world.random.between(0.05, 0.4), () => {
      this.#computeAsked = false;
      this.#input((core) => core.compute());
    });
  }

  #input(input: (core: EpochedCore) => void): void {
    this.#status = undefined;
    this.#driver?.run(input);
    this.#status = undefined;
    if (this.isUp && !this.#isPaused) this.#ticker?.plan();
  }

  #fail(error: unknown): void {
    this.#end(error instanceof Error ? (error.stack ?? error.message) : String(error), true, error);
  }

  #end(reason: string, impossible: boolean, error?: unknown): void {
    if (!this.isUp) return;
    this.isUp = false;
    this.#driver?.end();
    const hasPower = this.#killed !== 'without power';
    if (hasPower) this.#world.disk.kill();
    else this.#world.disk.losePower();
    this.#world.tell({
      kind: 'ended',
      cosigner: this.name,
      reason,
      impossible,
      code: this.isFenced ? 'FENCED' : error instanceof Problem ? error.code : undefined,
    });
    this.#world.ended(this, !hasPower);
  }
}
