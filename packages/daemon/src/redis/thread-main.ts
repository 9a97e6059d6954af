/** Runs in a thread of its own: the client of Redis, and the feed. See `redis-thread.ts`. */

import { parentPort, workerData } from 'node:worker_threads';
import { systemClock } from '@quorumsign/base';
import { connectRedis } from './connection.js';
import { HistoryFeed } from './feed.js';
import type { FromThread, RedisThreadOptions, ToThread } from './messages.js';
import { forgetSigned, readHighestSigned } from './signed.js';

const port = parentPort;
if (port === null) throw new Error('expected to run in a thread');
const tell = (message: FromThread): void => port.postMessage(message);
const { settings, ...options }: RedisThreadOptions = workerData;
const client = connectRedis(settings);
const changed = (problem: string | undefined): void => tell({ kind: 'problem', problem });
const tellNewer = ({ message }: Error): void => tell({ kind: 'newer', reason: message });
const feed = new HistoryFeed(options, { client, clock: systemClock, changed });

port.on('message', (message: ToThread) => {
  switch (message.kind) {
    case 'wake':
      feed.wake();
      return;
    case 'close':
      void feed.close(message.msMax).then(() => port.close());
      return;
    case 'read-signed':
      answer(message.id, readHighestSigned(client, options.stream, message.wanted, tellNewer));
      return;
    case 'forget-signed':
      answer(
        message.id,
        forgetSigned(client, options.stream, message.wanted).then(() => []),
      );
  }
});
tell({ kind: 'loaded' });

function answer(id: number, work: ReturnType<typeof readHighestSigned>): void {
  work.then(
    (signed) => tell({ kind: 'answer', id, signed }),
    (error: unknown) => tell({ kind: 'failed', id, reason: client.reason(error) }),
  );
}
