import { describe, expect, it } from 'vitest';
import { EpochCluster } from '../../../core/test/epochs/epoch-cluster.js';
import { isReady, MEET_MS_MAX } from '../../src/cosigner/readiness.js';

const WELL = { hasLeader: true, isJoining: false, connected: ['beta', 'gamma'] };
const meets = (...connected: boolean[]) => connected.map((each) => ({ connected: each }));

describe('a cosigner is ready', () => {
  it('as soon as all others are connected', () => {
    expect(isReady(WELL, { threshold: 2, peers: meets(true, true), upMs: 0 })).toBe(true);
  });

  it('some time after its start, even if others are not connected', () => {
    const [one, all] = [
      { ...WELL, connected: ['beta'] },
      { threshold: 2, peers: meets(true, false) },
    ];
    expect(isReady(one, { ...all, upMs: MEET_MS_MAX - 1 })).toBe(false);
    expect(isReady(one, { ...all, upMs: MEET_MS_MAX })).toBe(true);
  });

  it.each([
    ['before its start is done', {}, undefined],
    ['without a leader', { hasLeader: false }, MEET_MS_MAX],
    ['while it is joining', { isJoining: true }, MEET_MS_MAX],
    ['with fewer than t', { connected: [] }, MEET_MS_MAX],
  ])('never %s', (_, change, upMs) => {
    expect(isReady({ ...WELL, ...change }, { threshold: 2, peers: meets(true, true), upMs })).toBe(false);
  });
});

it.each([
  ['a sick member is not ready', {}, false],
  ['a sick member that is needed stays ready', { needed: true }, true],
  ['a busy moment leaves a member ready', { lasting: false }, true],
  ['a far member stays ready, so that a rolling restart goes on', { cause: 'link' }, true],
])('%s', (_, change, ready) => {
  const sick = { name: 'alpha', cause: 'disk', delayMs: 700, lasting: true, needed: false, ...change };
  expect(isReady(WELL, { threshold: 2, peers: meets(true, true), upMs: MEET_MS_MAX, sick })).toBe(ready);
});

it('no old member is ready if the new ones are lost after the epoch has ended', () => {
  const old = ['a', 'b', 'c'];
  const next = ['x', 'y', 'z'];
  const cluster = new EpochCluster(old, 2, next);
  const status = (name) => cluster.core(name).briefStatus();
  const ready = (names) => names.filter((name) => isReady(status(name), { threshold: 2, peers: [], upMs: 0 }));
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.authorise(cluster.change(next, 2, old), [...old, ...next]);
  expect(ready(old)).toEqual(old);
  cluster.until(() => old.some((name) => status(name).isClosed));
  for (const name of next) cluster.kill(name);
  cluster.run(1000);
  expect(cluster.vote('a', 2n)).toBe('gave-up');
  expect(ready(old)).toEqual([]);
  for (const name of next) cluster.start(name);
  cluster.until(() => ready(next).length === 3);
  expect(cluster.vote('x', 3n)).toBe('signed');
});
