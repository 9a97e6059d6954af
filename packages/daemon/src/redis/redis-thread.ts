/**
 * The connection of a cosigner with Redis. It lives in a thread of its own. Then no answer, however
 * long or wrong, delays a signature or ends the process.
 */

import { Worker } from 'node:worker_threads';
import type { Clock, Logger } from '@quorumsign/base';
import { limitWait } from './limit-wait.js';
import type { FromThread, RedisThreadOptions, ToThread } from './messages.js';
import type { Signed, SignedBy } from './signed.js';

/** After the thread has ended by a fault. */
const AGAIN_MS = 5000;
/** After a question that has failed. */
const REPEAT_MS = 200;
const HEAP_MB_MAX = 64;
/** So many different reasons are logged in one outage. */
const REASONS_MAX = 8;

export interface RedisThreadDeps {
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn' | 'info'>;
}

interface Asked {
  resolve(signed: readonly Signed[]): void;
  reject(error: Error): void;
  repeat(error: Error): void;
}

export class RedisThread {
  readonly #options: RedisThreadOptions;
  readonly #deps: RedisThreadDeps;
  readonly #asked = new Map<number, Asked>();
  readonly #loggedReasons = new Set<string>();
  #worker: Worker | undefined;
  /** Undefined if no further start is planned. */
  #cancelStart: (() => void) | undefined;
  #lastId = 0;
  #problem: string | undefined;
  #isLoading = false;
  #isClosed = false;

  constructor(options: RedisThreadOptions, deps: RedisThreadDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#start();
  }

  /** Why Redis takes nothing now; undefined: it does. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Says that the history has new entries. */
  wake(): void {
    this.#tell({ kind: 'wake' });
  }

  /**
   * @returns the highest signed message of each that Redis knows. Nothing about them was checked.
   *   Rejects when Redis has had `msMax`
   */
  readSigned(wanted: readonly SignedBy[], msMax: number): Promise<readonly Signed[]> {
    return this.#ask({ kind: 'read-signed', id: ++this.#lastId, wanted }, msMax);
  }

  /** For a chain that begins again with the same id. Rejects when Redis has had `msMax`. */
  async forgetSigned(wanted: readonly SignedBy[], msMax: number): Promise<void> {
    await this.#ask({ kind: 'forget-signed', id: ++this.#lastId, wanted }, msMax);
  }

  /** Sends what is in the files, if Redis takes it soon. */
  async close(msMax: number): Promise<void> {
    const worker = this.#worker;
    this.#isClosed = true;
    this.#cancelStart?.();
    if (worker === undefined) return;
    await new Promise<void>((resolve) => {
      const cancel = this.#deps.clock.setTimer(2 * msMax, () => void worker.terminate());
      worker.once('exit', () => {
        cancel();
        resolve();
      });
      worker.postMessage({ kind: 'close', msMax } satisfies ToThread);
    });
  }

  #start(): void {
    const worker = new Worker(new URL('thread-main.js', import.meta.url), {
      workerData: this.#options,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX, maxYoungGenerationSizeMb: 4 },
      name: 'redis',
    });
    this.#worker = worker;
    this.#isLoading = true;
    worker.on('message', (message: FromThread) => this.#take(message));
    worker.on('error', (error: Error) => this.#changed(`its answer cannot be read: ${error.message}`));
    worker.on('exit', () => {
      for (const { reject } of this.#asked.values()) reject(new Error('the connection was lost'));
      this.#asked.clear();
      this.#worker = undefined;
      this.#isLoading = false;
      if (!this.#isClosed) this.#cancelStart = this.#deps.clock.setTimer(AGAIN_MS, () => this.#start());
    });
  }

  #tell(message: ToThread): void {
    this.#worker?.postMessage(message);
  }

  #ask(message: Extract<ToThread, { id: number }>, msMax: number): Promise<readonly Signed[]> {
    return new Promise((resolve, reject) => {
      let failure: Error | undefined;
      let cancelRepeat: (() => void) | undefined;
      const cancel = limitWait(msMax, {
        clock: this.#deps.clock,
        isLoading: () => this.#isLoading,
        giveUp: (reason) => end(() => reject(failure ?? new Error(reason))),
      });
      const end = (then: () => void): void => {
        cancel();
        cancelRepeat?.();
        this.#asked.delete(message.id);
        then();
      };
      this.#asked.set(message.id, {
        resolve: (signed) => end(() => resolve(signed)),
        reject: (error) => end(() => reject(error)),
        // Redis may be starting too, or the client has taken a stall of this process for silence.
        repeat: (error) => {
          failure = error;
          cancelRepeat = this.#deps.clock.setTimer(REPEAT_MS, () => this.#tell(message));
        },
      });
      this.#tell(message);
    });
  }

  #take(message: FromThread): void {
    if (message.kind === 'loaded') this.#isLoading = false;
    else if (message.kind === 'problem') this.#changed(message.problem);
    // Only a warning, because anybody who can write to Redis could otherwise stop the validator.
    else if (message.kind === 'newer')
      this.#deps.logger.warn({ reason: message.reason }, 'for this chain, only the store of this cosigner counts');
    else if (message.kind === 'answer') this.#asked.get(message.id)?.resolve(message.signed);
    else this.#asked.get(message.id)?.repeat(new Error(message.reason));
  }

  #changed(problem: string | undefined): void {
    if (problem === this.#problem) return;
    this.#problem = problem;
    if (problem === undefined) {
      this.#loggedReasons.clear();
      this.#deps.logger.info({}, 'Redis takes the history again, and misses nothing');
      return;
    }
    if (this.#loggedReasons.has(problem) || this.#loggedReasons.size >= REASONS_MAX) return;
    this.#loggedReasons.add(problem);
    this.#deps.logger.warn(
      { reason: problem },
      'Redis does not take the history; it gets everything later, and signing goes on',
    );
  }
}
