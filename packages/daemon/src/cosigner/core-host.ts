/**
 * Runs the core on this machine. It gives the core the clock, the random numbers and the store. It
 * writes the core's records, and schedules its curve arithmetic. The caller sends the frames
 * and looks after the nodes.
 *
 * A failed write is fatal, and so is an impossible state of the core: nothing leaves a process
 * whose memory and disk may differ.
 */

import { randomBytes, randomInt } from 'node:crypto';
import { systemClock } from '@quorumsign/base';
import {
  type BriefStatus,
  type CoreDeps,
  type CoreRecord,
  Driver,
  type Effect,
  EpochedCore,
  type EpochedStatus,
  foldRecords,
  type KeyShareSet,
  type SealedSeeds,
  type SharedChain,
  Ticker,
} from '@quorumsign/core';
import type { Frost } from '@quorumsign/frost';
import { hashes } from '@quorumsign/home';
import type { DurableLog } from '@quorumsign/home/store';
import type { Seats } from '@quorumsign/net/peer';
import { createRaft, formatTraceEvent } from 'raft-ts';
import { Backlog } from './backlog.js';
import type { CosignerConfig } from './config.js';

/** Unit of the core's time limits. */
export const TICK_MS = 10;
/** The host checks at this interval that the store's files have not been removed. */
const PLACE_CHECK_MS = 1000;

export interface CoreHostDeps extends SealedSeeds {
  readonly frost: Frost;
  readonly log: DurableLog;
  /** One set for each epoch of which this home has shares. */
  readonly shareSets: readonly KeyShareSet[];
  readonly verify: CoreDeps['verify'];
  readonly raftTrace: ((line: string) => void) | undefined;
  /** @returns whether the frame left */
  send(peer: string, frame: Uint8Array): boolean;
  /** Performs the effects that concern peers, nodes and the operator. */
  perform(effect: OutsideEffect): void;
  /** The host calls this at most once, and runs no input afterwards. */
  fatal(error: unknown): void;
}

/** The effects that need more than the core and its store. */
export type OutsideEffect = Exclude<Effect, { kind: 'answer' | 'send' | 'persist' | 'compute' | 'stop-for-safety' }>;

export class CoreHost {
  readonly #deps: CoreHostDeps;
  readonly #driver: Driver<EpochedCore>;
  readonly #backlog = new Backlog({ nowMs: () => performance.now(), afterTurn: (run) => setImmediate(run) });
  #ticker: Ticker | undefined;
  #placeTimer: NodeJS.Timeout | undefined;
  #computeAsked = false;
  #snapshotUnderWay = false;
  #isStopping = false;
  #failed = false;

  constructor(config: CosignerConfig, deps: CoreHostDeps) {
    this.#deps = deps;
    this.#driver = new Driver({
      create: (emit) => createCore(config, deps, emit),
      send: (peer, frame) => deps.send(peer, frame),
      perform: (effect) => this.#perform(effect),
      fatal: (error) => this.#fail(error),
    });
  }

  /** Runs an input now, after all that came before it. Runs nothing after a fatal error. */
  input(run: (core: EpochedCore) => void): void {
    this.#backlog.finish();
    this.#run(run);
  }

  /**
   * The same for the inputs that come with every vote. If this process is behind, they wait for a
   * later turn of the event loop.
   *
   * @param bytes - how much memory the input holds
   */
  queue(run: (core: EpochedCore) => void, bytes = 0): void {
    this.#backlog.add(() => this.#run(run), bytes);
  }

  /** Ticks call this directly: they have no order with other inputs. */
  #run(run: (core: EpochedCore) => void): void {
    this.#driver.run(run);
    this.#ticker?.plan();
  }

  /**
   * Runs an input at once and returns its result. After a fatal error it runs nothing and returns
   * `ended`.
   */
  ask<T>(run: (core: EpochedCore) => T, ended: T): T {
    // No caller uses `ask` inside another input. So `input` runs this one before it returns, or
    // never.
    let result = ended;
    this.input((core) => {
      result = run(core);
    });
    return result;
  }

  /** See {@link EpochedCore.sharedChain}. */
  sharedChain(chainId: string): SharedChain | undefined {
    return this.#driver.core.sharedChain(chainId);
  }

  publicKey(chainId: string): Uint8Array | undefined {
    return this.sharedChain(chainId)?.group.groupKey;
  }

  /** What the core knows of a chain's keys. Reading it is no input. */
  get keys(): Pick<EpochedCore, 'signedChain' | 'lastSigned'> {
    return this.#driver.core;
  }

  /** The core decides which process of a name holds its connection. */
  readonly seats: Seats = {
    claim: () => this.#driver.core.claim(),
    judge: (peer, claim) => this.#driver.core.standingOf(peer, claim),
    refused: (peer) => this.input((core) => core.superseded(peer)),
  };

  resetNumberOf(chainId: string): number {
    return this.#driver.core.resetNumberOf(chainId);
  }

  status(): EpochedStatus {
    return this.#driver.core.status();
  }

  briefStatus(): BriefStatus {
    return this.#driver.core.briefStatus();
  }

  startTicks(): void {
    this.#ticker = new Ticker({
      clock: systemClock,
      quietMs: () => this.#driver.core.quietMs,
      tick: () => this.#run((core) => core.tick(this.#backlog.ageMs)),
    });
    this.#ticker.plan();
    let isChecking = false;
    this.#placeTimer = setInterval(() => {
      // On a volume that hangs, each further check would take one more of the four threads for files.
      if (isChecking) return;
      isChecking = true;
      this.#deps.log.assertInPlace().then(
        () => {
          isChecking = false;
        },
        (error: unknown) => this.#fail(error),
      );
    }, PLACE_CHECK_MS);
  }

  stopTicks(): void {
    this.#isStopping = true;
    this.#ticker?.stop();
    this.#ticker = undefined;
    clearInterval(this.#placeTimer);
  }

  #perform(effect: Exclude<Effect, { kind: 'send' }>): void {
    switch (effect.kind) {
      case 'answer':
        effect.answer();
        break;
      case 'persist':
        this.#persist(effect.ticket, effect.records);
        break;
      case 'compute':
        this.#scheduleCompute();
        break;
      case 'stop-for-safety':
        // This is a decision, not a defect. A stack would only hide its words.
        this.#fail(effect.reason);
        break;
      default:
        this.#deps.perform(effect);
    }
  }

  #persist(ticket: bigint, records: readonly CoreRecord[]): void {
    const { log } = this.#deps;
    log.append(records).then(
      () => this.queue((core) => core.persisted(ticket)),
      (error: unknown) => this.#fail(error),
    );
    // The snapshot is a separate input. Between inputs, the core's state matches the appended
    // records exactly.
    if (log.snapshotDue()) this.#run((core) => this.#snapshot(core));
  }

  #snapshot(core: EpochedCore): void {
    const { log } = this.#deps;
    if (this.#snapshotUnderWay || !log.snapshotDue()) return;
    this.#snapshotUnderWay = true;
    log.snapshot(core.dump()).then(
      () => {
        this.#snapshotUnderWay = false;
      },
      (error: unknown) => this.#fail(error),
    );
  }

  /**
   * Runs the curve arithmetic after the frames have left. It then overlaps with the work of the
   * peers and the disk. It waits behind what has arrived, because it also begins new votes.
   */
  #scheduleCompute(): void {
    if (this.#computeAsked || this.#isStopping) return;
    this.#computeAsked = true;
    // Wait two turns of the event loop, because HTTP/2 writes its frames in the first.
    setImmediate(() =>
      setImmediate(() =>
        this.queue((core) => {
          this.#computeAsked = false;
          // A vote that began now would write to a store that closes.
          if (!this.#isStopping) core.compute();
        }),
      ),
    );
  }

  #fail(error: unknown): void {
    if (this.#failed) return;
    this.#failed = true;
    this.#driver.end();
    this.stopTicks();
    this.#deps.fatal(error);
  }
}

function createCore(
  { cluster, cosigner, chains, deadlineMs, heartbeatMs, electionMs }: CosignerConfig,
  { frost, log, shareSets, verify, raftTrace, sealedSeedOf }: CoreHostDeps,
  emit: CoreDeps['emit'],
): EpochedCore {
  const { storeId, batches: recovered } = log.recovered.position;
  return new EpochedCore(
    {
      cluster,
      name: cosigner,
      shareSets,
      policies: new Map(
        chains.map(({ chainId, limits, rawBytes, priority, standBy, neverSigned }) => [
          chainId,
          { limits, rawBytes, priority, standBy, neverSigned },
        ]),
      ),
      deadlineMs,
      tickMs: TICK_MS,
      heartbeatMs,
      electionMs,
    },
    {
      frost,
      createRaft: raftTrace === undefined ? createRaft : tracedRaft(raftTrace),
      verify,
      ...hashes,
      sealedSeedOf,
      store: { id: Buffer.from(storeId, 'hex'), recovered, batches: () => log.position().batches },
      bootId: randomBytes(16),
      randomBytes: (length) => randomBytes(length),
      randomInteger: (bound) => (bound <= 1 ? 0 : randomInt(bound)),
      monotonicMs: () => performance.now(),
      workedMs: () => {
        const { user, system } = process.threadCpuUsage();
        return (user + system) / 1000;
      },
      wallMs: () => Date.now(),
      emit,
    },
    foldRecords(log.recovered.records),
  );
}

function tracedRaft(take: (line: string) => void): CoreDeps['createRaft'] {
  return (options, restored) => createRaft({ ...options, trace: (event) => take(formatTraceEvent(event)) }, restored);
}
