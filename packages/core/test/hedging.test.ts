import { expect, it } from 'vitest';
import { CoreCluster } from './core-cluster.js';

async function five(slow, slowMs) {
  const cluster = await CoreCluster.create({ seed: 1, delayMs: 1, members: 5, threshold: 3 });
  cluster.run(2000);
  const asked = [];
  cluster.tamper = (_from, to, { shareRequests }) => asked.push(...shareRequests.map(() => to));
  for (const name of slow) cluster.slowDisks.set(name, slowMs);
  return { cluster, asked, vote: cluster.begin('c1', cluster.vote({ height: 1n })) };
}

it('when all members are slow, none is asked for a vote twice', async () => {
  const { cluster, asked, vote } = await five(['c2', 'c3', 'c4', 'c5'], 280);
  cluster.run(1000);
  expect(vote.outcome.kind).toBe('signed');
  expect(asked.sort()).toEqual(['c2', 'c3', 'c4', 'c5']);
});

it.each(['c2 c3', 'c2 c4', 'c2 c5', 'c3 c4', 'c3 c5'])('the third session at most gets around %s', async (slow) => {
  const { cluster, asked, vote } = await five(slow.split(' '), 5000);
  cluster.run(300);
  expect(vote.outcome?.kind).toBe('signed');
  expect(asked.length).toBeLessThanOrEqual(6);
});

it.each([
  [0, true],
  [90, false],
])('a leader with inputs that are unread for %i ms hedges: %s', async (unreadMs, hedges) => {
  const { cluster } = await five(['c2'], 200);
  for (let ticks = 0; ticks < 10; ticks++) {
    cluster.nowMs += 10;
    cluster.input('c1', (core) => core.tick(unreadMs));
  }
  expect(cluster.member('c1').events.some(({ kind }) => kind === 'hedged')).toBe(hedges);
});

it('a hedge that lacks a member begins as soon as that member has answered', async () => {
  const { cluster, vote } = await five(['c2'], 5000);
  cluster.slowDisks.set('c3', 150);
  cluster.kill('c5');
  cluster.run(100);
  cluster.slowDisks.delete('c3');
  cluster.run(80);
  expect(vote.outcome?.kind).toBe('signed');
});

it.each([[[]], [['c3']]])('requests that a full connection dropped are made again; down: %j', async (down) => {
  const cluster = await CoreCluster.create({ seed: 1, delayMs: 1 });
  cluster.run(2000);
  for (const name of down) cluster.kill(name);
  const full = new Set(['c2', 'c3']);
  cluster.isFull = (_from, to, { shareRequests }) => shareRequests.length > 0 && full.delete(to);
  expect(cluster.ask('c1', cluster.vote({ height: 1n })).kind).toBe('signed');
});
