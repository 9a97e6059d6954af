// A history that a test writes, and the product's thread that sends it.

import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { silentLogger, systemClock } from '@quorumsign/base';
import { RedisThread } from '@quorumsign/daemon/redis';
import { HistoryWriter } from '@quorumsign/home/history';
import { until } from '../support/until.mjs';

const SEND_MS_MAX = 60_000;
const SIGNER = { chain: 'one-1', key: Buffer.alloc(32).toString('base64') };
/** 200 events a second. */
const LOAD_MS = 5;

export class Feed {
  height = 0;
  #load;
  #isClosed = false;

  /** Begins with a few events. @param {import('./lab.mjs').Lab} lab */
  static async start(lab, settings) {
    const feed = new Feed(lab, settings);
    for (let left = 3; left > 0; left--) feed.#add();
    await until('the history to be written', () => feed.#written().length === feed.height);
    feed.thread.wake();
    return feed;
  }

  constructor(lab, settings) {
    this.lab = lab;
    this.directory = mkdtempSync(join(lab.folder, 'history-'));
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

  #written() {
    return readdirSync(this.directory)
      .sort()
      .flatMap((file) => readFileSync(join(this.directory, file), 'utf8').split('\n').slice(0, -1));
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
    await this.#until('new events', async () => (await this.lab.admin(server).xlen('quorumsign')) > height);
  }

  /** Ends the load, and waits until the stream has every event once and in order. */
  async untilAllIn(server, db = 0) {
    clearInterval(this.#load);
    await until('the history to be written', () => this.#written().length === this.height);
    this.thread.wake();
    const admin = this.lab.admin(server, db);
    await this.#until('every event', async () => (await admin.xlen('quorumsign')) >= this.height);
    const found = (await admin.xrange('quorumsign', '-', '+')).map(([, fields]) => fields.at(-1));
    if (found.join('\n') !== this.#written().join('\n'))
      throw new Error(`the stream has ${found.length} events, which are not the ${this.height} of the history`);
    await this.#until('the warning to end', () => this.thread.problem === undefined);
  }

  /** What a start reads, and what `state reset` deletes. */
  async checkSigned() {
    const heights = async () =>
      (await this.thread.readSigned([SIGNER], SEND_MS_MAX)).map(({ height }) => height).join();
    if ((await heights()) !== String(this.height)) throw new Error('Redis does not have the last signature');
    await this.thread.forgetSigned([SIGNER], SEND_MS_MAX);
    if ((await heights()) !== '') throw new Error('Redis still has the last signature');
  }

  #until(what, holds) {
    return until(what, holds, SEND_MS_MAX).catch((error) => {
      throw new Error(`${error.message}; the feed says: ${this.thread.problem}`);
    });
  }

  async close() {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearInterval(this.#load);
    await this.writer.close();
    await this.thread.close(100);
  }
}
