/** When a validator gets no signatures, every cosigner says so. On a healthy day none does. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HistoryEvent } from '@quorumsign/home/history';
import { floorMark } from '@quorumsign/sign-state';
import { afterAll, describe, expect, it } from 'vitest';
import { judged } from '../../../test/support/judged-status.mjs';
import { CHAIN, NAMES, type Name, NODES, SECONDS_MAX, voting, WatchedCluster } from './watched-cluster.js';
import { writeHistory } from './write-history.js';

const DAY_MS = 86_400_000;
const [FIRST, SECOND] = NODES;
const all = (cause: string | undefined) => [cause, cause, cause];

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-silence-'));
afterAll(() => rm(folder, { recursive: true }));

describe('a silence', () => {
  it('the silence ends with the first new signature', async () => {
    const cluster = await voting();
    const lastVoteMs = cluster.nowMs - 1000;
    await cluster.pass(60, () => cluster.refuse(100_000n));
    expect(cluster.status('gamma').chains[0]?.silence?.sinceMs).toBe(lastVoteMs);
    cluster.vote();
    await cluster.pass(3);
    expect(cluster.causes()).toEqual(all(undefined));
    const logged = cluster.logged.filter((line) => line.startsWith('gamma'));
    expect(logged).toEqual(['gamma: no votes are signed', 'gamma: the silence is over']);
  });

  it('goes on while a node gets an old signature again and again, from each cosigner', async () => {
    const cluster = await voting();
    for (const name of NAMES) {
      cluster.served.set(FIRST, name);
      await cluster.pass(SECONDS_MAX / 3, () => cluster.replay(cluster.height));
    }
    expect(cluster.causes()).toEqual(all('not-asked'));
  });

  it('goes on when a change of epoch writes all marks anew', async () => {
    const cluster = await voting();
    await cluster.pass(SECONDS_MAX);
    cluster.height--;
    cluster.mark(NAMES);
    await cluster.pass(4);
    expect(cluster.causes()).toEqual(all('not-asked'));
  });

  it.each([
    { cause: 'refused', fault: (cluster: WatchedCluster) => cluster.refuse(cluster.height + 1n) },
    { cause: 'no-node', fault: (cluster: WatchedCluster) => cluster.served.clear() },
    {
      cause: 'refused',
      fault: (cluster: WatchedCluster) => {
        cluster.served.delete(FIRST);
        cluster.served.set(SECOND, 'beta');
        cluster.refuse(100_000n, SECOND);
      },
    },
  ])('is $cause at once, even where nodes may ask nothing for a day', async ({ cause, fault }) => {
    const cluster = await voting(1, DAY_MS);
    fault(cluster);
    await cluster.pass(SECONDS_MAX);
    expect(cluster.causes()).toEqual(all(cause));
  });

  it('after one refused vote keeps its cause while the chain waits', async () => {
    const cluster = await voting();
    cluster.refuse(cluster.height + 1n);
    await cluster.pass(900);
    expect([...cluster.alarms, ...cluster.causes()]).toEqual(['refused', ...all('refused')]);
  });

  it.each(NAMES)('is known to %s at its first look after a restart', async (name) => {
    const cluster = await voting();
    cluster.served.set(SECOND, 'beta');
    await cluster.pass(5, () => cluster.vote(['alpha', 'beta'], SECOND));
    await cluster.pass(600);
    cluster.start(name);
    await cluster.pass(3);
    expect(cluster.causes()).toEqual(all('not-asked'));
    expect(cluster.status(name).chains[0]?.silence?.text).toMatch(/^No new signature for 10 min/);
  });

  it('is known from the marks and a history after all cosigners have restarted', async () => {
    const cluster = new WatchedCluster();
    const events: [number, HistoryEvent][] = [];
    await cluster.pass(5, () => {
      cluster.vote();
      const request = { chain: CHAIN, height: String(cluster.height), round: 0, node: FIRST, ms: 1, bytes: '' };
      events.push([cluster.nowMs, { kind: 'signed', step: 'precommit', signature: '', ...request }]);
    });
    await writeHistory(join(folder, 'history'), events);
    await cluster.pass(40);
    for (const name of NAMES) await cluster.start(name).recall(join(folder, name === 'alpha' ? 'history' : 'none'));
    await cluster.pass(3);
    expect(cluster.causes()).toEqual(all('not-asked'));
  });

  it('is found as quickly after an earlier halt of the chain', async () => {
    const cluster = await voting();
    await cluster.pass(600);
    await cluster.pass(3, () => cluster.vote());
    await cluster.pass(SECONDS_MAX);
    expect(cluster.causes()).toEqual(all('not-asked'));
  });

  it.each([
    ['away', /its relay is away.*Start the relay/],
    ['node-away', /cannot reach the node.*Start the node/],
  ])('says what is missing behind a relay: %s', async (relay, words) => {
    const cluster = await voting();
    cluster.served.clear();
    cluster.relay = relay;
    await cluster.pass(SECONDS_MAX);
    const [{ detail, next }] = judged(cluster.status('alpha'), { others: await cluster.others('alpha') }).findings;
    expect(`${detail} ${next}`).toMatch(words);
  });

  it('is found if the only cosigner with a node is gone', async () => {
    const cluster = await voting();
    cluster.running.delete('alpha');
    cluster.nodes = [];
    await cluster.pass(SECONDS_MAX);
    expect(cluster.causes()).toEqual(['no-node', 'no-node']);
  });

  it('is found on a chain that never voted, once its votes are refused', async () => {
    const cluster = new WatchedCluster();
    await cluster.pass(SECONDS_MAX, () => cluster.refuse(5n));
    expect(cluster.causes()).toEqual(all('refused'));
  });
});

describe('a healthy day', () => {
  it.each([
    { blockSeconds: 1, by: 'alpha', ahead: -5n },
    { blockSeconds: 1, by: 'gamma', ahead: -5n },
    { blockSeconds: 90, by: 'gamma', ahead: -5n },
    { blockSeconds: 90, by: 'gamma', ahead: 100_000n },
  ] as const)('a lagging sentry that is refused is no silence: %o', async ({ blockSeconds, by, ahead }) => {
    const cluster = await voting(blockSeconds);
    cluster.served.set(SECOND, by);
    let seconds = 0;
    await cluster.pass(400, () => {
      if (seconds++ % blockSeconds === 0) cluster.vote();
      cluster.refuse(cluster.height + ahead, SECOND);
    });
    expect([...cluster.alarms]).toEqual([]);
  });

  it.each([25, 60, 280])('slow blocks are no silence: %d s', async (blockSeconds) => {
    const cluster = await voting(blockSeconds);
    // A node that restarts asks for its last votes again.
    cluster.vote();
    await cluster.pass(blockSeconds, () => cluster.refuse(cluster.height - 1n), blockSeconds);
    expect([...cluster.alarms]).toEqual([]);
    await cluster.pass(2 * blockSeconds + 6);
    expect(cluster.causes()).not.toContain(undefined);
  });

  it('blocks on demand are no silence within silenceAfter, which a reload can change', async () => {
    const cluster = await voting(1, DAY_MS);
    await cluster.pass(900);
    expect([...cluster.alarms]).toEqual([]);
    for (const { watch } of cluster.running.values())
      expect(watch.configure([{ chainId: CHAIN, silenceAfter: 600_000 }])).toEqual(['silenceAfter of one is 600s']);
    await cluster.pass(3);
    expect(cluster.causes()).toEqual(all('not-asked'));
  });

  it.each([1, 60])('a rolling restart is no silence, with blocks of %d s', async (blockSeconds) => {
    const cluster = await voting(blockSeconds);
    await cluster.pass(600, () => cluster.vote(), blockSeconds);
    for (const name of NAMES) {
      const others: Name[] = NAMES.filter((each) => each !== name);
      cluster.running.delete(name);
      cluster.served.set(FIRST, others[0] ?? name);
      await cluster.pass(60, () => cluster.vote(others), blockSeconds);
      cluster.start(name);
      await cluster.pass(60, () => cluster.vote(others), blockSeconds);
    }
    expect([...cluster.alarms]).toEqual([]);
  });

  it.each([1, 60])(
    'a cut link to the cosigner with the node is no silence, with blocks of %d s',
    async (blockSeconds) => {
      const cluster = await voting(blockSeconds);
      cluster.cut.add('alpha-gamma');
      await cluster.pass(300, () => cluster.vote(), blockSeconds);
      cluster.served.set(SECOND, 'gamma');
      const vote = () => {
        cluster.vote();
        cluster.refuse(cluster.height - 5n, SECOND);
      };
      await cluster.pass(600, vote, blockSeconds);
      expect([...cluster.alarms]).toEqual([]);
    },
  );

  it('a cosigner that was cut off takes its verdict back in the moment in which it is ready', async () => {
    const cluster = await voting();
    cluster.cut.add('alpha-gamma').add('beta-gamma');
    await cluster.pass(60, () => cluster.vote());
    expect(cluster.causes()).toEqual([undefined, undefined, 'no-quorum']);
    cluster.cut.clear();
    await cluster.pass(10, () => cluster.vote());
    expect([...cluster.alarms]).toEqual([]);
  });

  it.each([
    { name: 'never voted', mark: undefined },
    { name: 'has a floor', mark: floorMark(50n, CHAIN, Date.parse('2026-01-01T12:00:01Z')) },
    { name: 'has the state of another signer', mark: { ...floorMark(50n, CHAIN, Date.parse('2026-01-01')), round: 0 } },
  ])('a new cluster that $name and waits for its node is silent if its validator used to vote', async ({ mark }) => {
    const cluster = new WatchedCluster();
    for (const name of NAMES) if (mark !== undefined) cluster.marks.set(name, mark);
    cluster.served.clear();
    await cluster.pass(mark === undefined ? 400 : SECONDS_MAX);
    expect([...cluster.alarms]).toEqual(mark === undefined ? [] : ['no-node']);
  });

  it('a chain whose nodes the operator has taken away is no silence', async () => {
    const cluster = await voting();
    cluster.nodes = [];
    await cluster.pass(60);
    cluster.running.delete('alpha');
    await cluster.pass(60);
    expect([...cluster.alarms]).toEqual([]);
  });
});
