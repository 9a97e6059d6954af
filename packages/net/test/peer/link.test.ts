/** Tests when and where a peer is dialled. The test moves the time by hand. */

import { silentLogger } from '@quorumsign/base';
import { expect, it } from 'vitest';
import { BACKOFF_MS_MAX, REFUSED_MS } from '../../src/peer/backoff.js';
import { Link } from '../../src/peer/link.js';
import type { ProbeResult } from '../../src/peer/tcp-probe.js';
import { countingRandom, ManualClock } from './manual-clock.js';

const LOCAL = { cluster: 'lab', name: 'alpha', bootId: 'aa'.repeat(16), versions: { min: 1, max: 1 } };
const HOUR_MS = 3_600_000;
const NO_ANSWER = { reason: 'no answer', refused: false };

type ProbeFailure = Extract<ProbeResult, { reason: string }>;

interface Attempt {
  readonly address: string;
  readonly atMs: number;
}

/**
 * A link with a bad peer. Every probe reports `failure` after `probeMs`. Every dial ends after
 * `dialMs`.
 */
function startLink(failure: ProbeFailure | undefined, { probeMs = 0, dialMs = 0 } = {}) {
  const clock = new ManualClock();
  const peer = { failure, probeMs, looked: [] as Attempt[], dialled: [] as Attempt[] };
  const link = new Link(
    {
      peer: { name: 'beta', address: '127.0.0.1:1' },
      local: LOCAL,
      silenceMs: 1500,
      dial: ({ address }, events) => {
        peer.dialled.push({ address, atMs: clock.nowMs() });
        clock.setTimer(dialMs, () => events.closed('reset: nobody there'));
        return { bytesRead: () => 0, write: () => {}, end: () => {}, destroy: () => {} };
      },
      probe: ({ address }, report) => {
        peer.looked.push({ address, atMs: clock.nowMs() });
        return clock.setTimer(peer.probeMs, () => report(peer.failure ?? { accepts: address }));
      },
    },
    { clock, random: countingRandom(), logger: silentLogger },
    { connected: () => {}, frame: () => {}, disconnected: () => {} },
  );
  link.start();
  return { clock, link, peer };
}

function afterAnHour(failure: ProbeFailure | undefined) {
  const { clock, peer } = startLink(failure);
  clock.advance(HOUR_MS);
  peer.looked = peer.looked.slice(-20);
  peer.dialled = [];
  return { clock, peer };
}

const longestGap = (attempts: readonly Attempt[]) =>
  Math.max(...attempts.slice(1).map(({ atMs }, at) => atMs - (attempts[at]?.atMs ?? 0)));

it('a peer whose machine refuses connections is dialled within 100 ms of its return, however long it was away', () => {
  const { clock, peer } = afterAnHour({ reason: 'connect ECONNREFUSED', refused: true });
  expect(longestGap(peer.looked)).toBeLessThanOrEqual(REFUSED_MS);
  peer.failure = undefined;
  clock.advance(REFUSED_MS);
  expect(peer.dialled).toHaveLength(1);
});

it.each([
  ['does not answer', NO_ANSWER],
  ['accepts and ends every dial', undefined],
])('a peer that %s is probed once or twice a second', (_, failure) => {
  const { peer } = afterAnHour(failure);
  expect(peer.looked).toHaveLength(20);
  expect(longestGap(peer.looked)).toBeLessThanOrEqual(BACKOFF_MS_MAX);
  expect((peer.looked.at(-1)?.atMs ?? 0) - (peer.looked[0]?.atMs ?? 0)).toBeGreaterThanOrEqual(
    (19 * BACKOFF_MS_MAX) / 2,
  );
});

it.each([
  ['waits for the next dial', {}],
  ['probes the old address', { probeMs: HOUR_MS }],
  ['dials the old address', { dialMs: HOUR_MS }],
])('a new address is dialled at once when there is no connection, also while the link %s', (_, slow) => {
  const { clock, link, peer } = startLink(NO_ANSWER, slow);
  clock.advance(1000);
  Object.assign(peer, { failure: undefined, probeMs: 0, looked: [], dialled: [] });
  link.setAddress('127.0.0.2:1');
  clock.advance(0);
  expect(peer.dialled).toEqual([{ address: '127.0.0.2:1', atMs: 1000 }]);
  clock.advance(HOUR_MS);
  expect([...peer.looked, ...peer.dialled].filter(({ address }) => address !== '127.0.0.2:1')).toEqual([]);
});

it('a peer that is gone is not dialled any more', async () => {
  const { clock, link, peer } = startLink(NO_ANSWER);
  clock.advance(1000);
  await link.stop({ reason: 'removed', message: 'gone' });
  Object.assign(peer, { looked: [], dialled: [] });
  clock.advance(HOUR_MS);
  expect([...peer.looked, ...peer.dialled]).toEqual([]);
});
