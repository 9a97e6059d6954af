/** Runs in a thread of its own: HTTP, JSON and signatures for all chains. See `watch-thread.ts`. */

import { parentPort } from 'node:worker_threads';
import { systemClock as clock, type Logger, type LogLevel } from '@quorumsign/base';
import type { AddressBook, SearchStep } from '@quorumsign/net/dial';
import type { News } from '../news.js';
import { HttpRpcClient } from '../rpc/rpc-client.js';
import { Watcher } from '../watcher.js';
import type { Call, FromThread, ToThread } from './messages.js';

const port = parentPort;
if (port === null) throw new Error('expected to run in a thread');
const post = (message: FromThread): void => port.postMessage(message);
const searches = new Map<number, (finding: SearchStep, trouble: string | undefined) => void>();
const troubles = new Map<string, string | undefined>();
let lastId = 0;
let unsent: News[] = [];

/** The other thread has the address book, and its processes for lookups. */
const addressBook: AddressBook = {
  troubleOf: (host) => troubles.get(host),
  find(host, report) {
    const id = ++lastId;
    searches.set(id, (finding, trouble) => {
      troubles.set(host, trouble);
      report(finding);
    });
    troubles.set(host, `DNS is slow or does not answer for ${host}`);
    post({ kind: 'find', id, host });
    return () => {
      if (searches.delete(id)) post({ kind: 'end-find', id });
    };
  },
};

const log =
  (level: LogLevel): Logger[LogLevel] =>
  (fields, text) =>
    post({ kind: 'log', level, fields, text });

const watcher = new Watcher({
  clock,
  wallMs: Date.now,
  logger: { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') },
  connect: (endpoint) => new HttpRpcClient(endpoint, { clock, addressBook }),
  // Each message wakes the thread that signs. So the news of one turn go together.
  tell: (news) => {
    if (unsent.push(news) > 1) return;
    const sentNs = process.hrtime.bigint();
    setImmediate(() => {
      post({ kind: 'news', news: unsent, sentNs });
      unsent = [];
    });
  },
});

port.on('message', (message: ToThread) => {
  switch (message.kind) {
    case 'set':
      return watcher.set(message.chains, message.serial);
    case 'call':
      return void perform(message.call).then((value) => post({ kind: 'returned', id: message.id, value }));
    case 'found':
      return searches.get(message.id)?.(message.finding, message.trouble);
  }
});

async function perform(call: Call): Promise<unknown> {
  switch (call.name) {
    case 'request':
      return await watcher.request(call.chainId, call.method, call.params);
    case 'read-tip':
      return await watcher.readTip(call.chainId);
    case 'read-block':
      return await watcher.readBlock(call.chainId, call.height);
    case 'read-commit':
      return await watcher.readCommit(call.chainId, call.endpoint, call.height);
  }
}
