/** Runs in a thread of its own: HTTP, JSON and signatures for all chains. See `watch-thread.ts`. */

import { parentPort } from 'node:worker_threads';
import { systemClock as clock, type Logger, type LogLevel } from '@quorumsign/base';
import type { AddressBook, SearchStep } from '@quorumsign/net/dial';
import { HttpRpcClient } from '../rpc/rpc-client.js';
import type { News } from '../views.js';
import { Watcher } from '../watcher.js';
import type { FromThread, ToThread } from './messages.js';

const port = parentPort;
if (port === null) throw new Error('expected to run in a thread');
const post = (message: FromThread): void => port.postMessage(message);
const searches = new Map<number, (step: SearchStep, trouble: string | undefined) => void>();
const troubles = new Map<string, string | undefined>();
let lastId = 0;
let unsent: News[] = [];

/** The other thread has the address book, and its processes for lookups. */
const addressBook: AddressBook = {
  troubleOf: (host) => troubles.get(host),
  find(host, report) {
    const id = ++lastId;
    searches.set(id, (step, trouble) => {
      troubles.set(host, trouble);
      report(step);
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
    case 'call': {
      const answer: Promise<unknown> = Reflect.apply(watcher[message.name], watcher, message.args);
      return void answer.then((value) => post({ kind: 'returned', id: message.id, value }));
    }
    case 'found':
      return searches.get(message.id)?.(message.step, message.trouble);
  }
});
