/** One life of the thread that reads: its start, its calls, what it asks of this thread, and its end. */

import { Worker } from 'node:worker_threads';
import type { Clock, Logger } from '@quorumsign/base';
import type { AddressBook } from '@quorumsign/net/dial';
import { within } from '../../waits.js';
import type { News } from '../views.js';
import type { AnswerTo, FromThread, Questions, ToThread } from './messages.js';

/** Holds the largest answer parsed, beside 256 chains. */
const HEAP_MB_MAX = 256;
const CALLS_MAX = 256;

export interface WatchThreadDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly addressBook: AddressBook;
  news(news: News, waitedMs: number): void;
  /** It has ended by itself. */
  died(reason: string): void;
  /** Only tests need it. */
  readonly started?: ((worker: Worker) => void) | undefined;
}

export class WatchThread {
  readonly #worker: Worker;
  readonly #deps: WatchThreadDeps;
  readonly #calls = new Map<number, (value: unknown) => void>();
  readonly #searches = new Map<number, () => void>();
  #lastId = 0;
  #isEnded = false;

  constructor(deps: WatchThreadDeps) {
    this.#deps = deps;
    // By way of the package's root, so that the sources find the built file too.
    this.#worker = new Worker(new URL('../../../dist/chain-watch/thread/thread-main.js', import.meta.url), {
      // The flags of a test runner would make it load sources.
      execArgv: [],
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX, maxYoungGenerationSizeMb: 8 },
      name: 'chain-watch',
    });
    let reason = 'it was ended';
    this.#worker.on('message', (message: FromThread) => this.#take(message));
    // Not the message, which may quote a URL.
    this.#worker.on('error', (error: NodeJS.ErrnoException) => {
      reason = error.code ?? error.name;
    });
    this.#worker.on('exit', () => {
      if (this.#end()) deps.died(reason);
    });
    deps.started?.(this.#worker);
  }

  tell(message: ToThread): void {
    if (!this.#isEnded) this.#worker.postMessage(message);
  }

  /** @returns undefined if the thread is busy, ends, or does not answer within `msMax` */
  call<Name extends keyof Questions>(
    name: Name,
    args: Parameters<Questions[Name]>,
    msMax: number,
  ): Promise<AnswerTo<Name> | undefined> {
    if (this.#isEnded || this.#calls.size >= CALLS_MAX) return Promise.resolve(undefined);
    const id = ++this.#lastId;
    const answer = new Promise((resolve) => this.#calls.set(id, resolve));
    this.tell({ kind: 'call', id, name, args });
    const inTime = within(this.#deps.clock, msMax, answer).finally(() => this.#calls.delete(id));
    // The thread has called the method of that name.
    return inTime as Promise<AnswerTo<Name> | undefined>;
  }

  async stop(): Promise<void> {
    this.#end();
    await this.#worker.terminate();
  }

  #end(): boolean {
    if (this.#isEnded) return false;
    this.#isEnded = true;
    for (const end of this.#calls.values()) end(undefined);
    for (const cancel of this.#searches.values()) cancel();
    return true;
  }

  #take(message: FromThread): void {
    if (this.#isEnded) return;
    switch (message.kind) {
      case 'news':
        for (const news of message.news) this.#deps.news(news, Number(process.hrtime.bigint() - message.sentNs) / 1e6);
        return;
      case 'log':
        this.#deps.logger[message.level](message.fields, message.text);
        return;
      case 'returned':
        this.#calls.get(message.id)?.(message.value);
        return;
      case 'find':
        this.#find(message.id, message.host);
        return;
      case 'end-find':
        this.#searches.get(message.id)?.();
        this.#searches.delete(message.id);
    }
  }

  #find(id: number, host: string): void {
    const { addressBook } = this.#deps;
    const cancel = addressBook.find(host, (step) =>
      this.tell({ kind: 'found', id, step, trouble: addressBook.troubleOf(host) }),
    );
    this.#searches.set(id, cancel);
  }
}
