// A history that a test writes, and the product's thread that sends it.

import { deepEqual } from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { silentLogger, systemClock } from '@quorumsign/base';
import { RedisThread } from '@quorumsign/daemon/redis';
import { HistoryWriter } from '@quorumsign/home/history';
import { onEnd, temporaryDirectory } from '../support/suite.mjs';
import { until } from '../support/until.mjs';

const SEND_MS_MAX = 60_000;
const SIGNER = { chain: 'one-1', key: Buffer.alloc(32).toString('base64') };
/** 200 events a second. */
const LOAD_MS = 5;

/** @param {string} directory - of a history */
export function linesOf(directory) {
  const files = readdirSync(directory)
    .filter((name) => name.endsWith('.jsonl'))
    .sort();
  return files.flatMap((file) => readFileSync(join(directory, file), 'utf8').split('\n').slice(0, -1));
}

export class Feed {
  directory = temporaryDirectory('history');
  height = 0;
  #load;
  #closed;

  /** Begins with a few events, and lasts until the end of the test. */
  static async start(settings) {
    const feed = new Feed(settings);
    onEnd(() => feed.close());
    for (let left = 3; left > 0; left--) feed.#add();
    await feed.#send();
    return feed;
  }

  constructor(settings) {
    const { directory } = this;
    const deps = { clock: systemClock, logger: silentLogger };
    this.writer = new HistoryWriter({ directory, bytesMax: 1e9 }, { ...deps, date: () => new Date() });
    const names = { stream: 'quorumsign', cluster: 'one', cosigner: 'alpha', maxLength: 1e6 };
    this.thread = new RedisThread({ settings, ...names, directory, openedAt: new Date(0) }, deps);
  }

  #add() {
    const vote = { height: String(++this.height), round: 0, step: /** @type {const} */ ('precommit') };
    this.writer.add({ kind: 'signed', ...SIGNER, ...vote, node: 'a-node', ms: 1, bytes: 'AA==', signature: 'AA==' });
  }

  async #send() {
    await until('the history to be written', () => linesOf(this.directory).length === this.height);
    this.thread.wake();
  }

  startLoad() {
    this.#load = setInterval(() => {
      this.#add();
      this.thread.wake();
    }, LOAD_MS);
  }

  /** Waits until an event that is written from now on has come to this server. */
  async untilFlowsTo(server) {
    const { height } = this;
    await this.until('new events', async () => (await server.admin.xlen('quorumsign')) > height);
  }

  /** Ends the load, and waits until the stream has every event once and in order. @param admin - a connection */
  async untilAllIn(admin) {
    clearInterval(this.#load);
    await this.#send();
    await this.until('every event', async () => (await admin.xlen('quorumsign')) >= this.height);
    const found = (await admin.xrange('quorumsign', '-', '+')).map(([, fields]) => fields.at(-1));
    deepEqual(found, linesOf(this.directory));
    await this.until('the warning to end', () => this.thread.problem === undefined);
  }

  /** What a start reads, and what `state reset` deletes. */
  async checkSigned() {
    const heights = async () => (await this.thread.readSigned([SIGNER], SEND_MS_MAX)).map(({ height }) => `${height}`);
    deepEqual(await heights(), [`${this.height}`]);
    await this.thread.forgetSigned([SIGNER], SEND_MS_MAX);
    deepEqual(await heights(), []);
  }

  until(what, holds, msMax = SEND_MS_MAX) {
    return until(what, holds, msMax).catch((error) => {
      throw new Error(`${error.message}; the feed says: ${this.thread.problem}`);
    });
  }

  close() {
    clearInterval(this.#load);
    this.#closed ??= this.writer.close().then(() => this.thread.close(100));
    return this.#closed;
  }
}
