import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger, systemClock } from '@quorumsign/base';
import { HistoryWriter } from '@quorumsign/home/history';
import { expect, it, onTestFinished } from 'vitest';
import { HistoryFeed } from '../../src/redis/feed.js';

/** Sends a short history. @returns what the feed says of Redis */
async function told(answer: () => Promise<unknown>): Promise<(string | undefined)[]> {
  const directory = await mkdtemp(join(tmpdir(), 'quorumsign-feed-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const deps = { clock: systemClock, date: () => new Date(), logger: silentLogger };
  const writer = new HistoryWriter({ directory, bytesMax: 1e7 }, deps);
  writer.add({ kind: 'process', what: 'started', text: '1' });
  await writer.close();
  const problems: (string | undefined)[] = [];
  const redis = { hget: async () => null, eval: answer };
  const client = {
    run: (command: (redis: never) => unknown) => command(redis as never),
    reason: String,
    close: () => {},
  };
  const names = { stream: 's', cluster: 'c', cosigner: 'a', maxLength: 1000 };
  const feed = new HistoryFeed(
    { ...names, directory, openedAt: new Date(0) },
    { client: client as never, clock: systemClock, changed: (problem) => problems.push(problem) },
  );
  feed.wake();
  await expect.poll(() => problems.length, { timeout: 20_000 }).toBe(1);
  await feed.close(100);
  return problems;
}

it('a feed says with its first success that all is well, because the one before it may have failed', async () => {
  expect(await told(async () => 1)).toEqual([undefined]);
});

it('a feed does not take any other answer for a success', async () => {
  expect(await told(async () => null)).toEqual([expect.stringContaining('its answer makes no sense')]);
});
