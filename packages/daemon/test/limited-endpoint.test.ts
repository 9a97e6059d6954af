/** An endpoint that is live, but does not give its commits, or is stuck, vouches for nothing. */

import { expect, it } from 'vitest';
import { judged } from '../../../test/support/judged-status.mjs';
import { hasOutrunEndpoints } from '../src/health/validator-watch.js';
import { readingsOf } from '../src/readings/live-readings.js';
import { PLAIN, statusOf } from './watched-chain.js';

const LIVE = { name: 'a', state: 'live', height: '300' };

function findings(more) {
  const counts = { signed: 0, nil: 0, missed: 0, outside: 0 };
  const onChain = { active: true, height: '299', blocks: 'sss', missedInARow: 0, counts, endpoints: [LIVE], ...more };
  return judged(statusOf('alpha', { ...PLAIN, onChain })).findings.map(({ code }) => code);
}

it('gives no reading for a floor while it owes commits', () => {
  const readings = (unread) => readingsOf({ endpoints: [{ ...LIVE, height: 300n, unread }] }).readings;
  expect([readings(undefined).length, readings(3).length]).toEqual([1, 0]);
});

it('is a finding when it owes more than a start reads back', () => {
  expect([20, 99].map((unread) => findings({ endpoints: [{ ...LIVE, unread }] }))).toEqual([[], ['rpc']]);
});

it('says nothing of the validator once the cluster has voted beyond it', () => {
  const outrun = (state, height) => hasOutrunEndpoints({ height, round: 0 }, { endpoints: [{ height: 300n, state }] });
  expect([outrun('stale', 5000n), outrun('stale', 301n), outrun('live', 310n)]).toEqual([true, false, false]);
});

it('old misses with others do not excuse new ones of our own', () => {
  const blocks = `${'m'.repeat(8)}${'s'.repeat(50)}${'m'.repeat(9)}`;
  expect(findings({ blocks, missedInARow: 9, missedWithOthers: 8, withOthersInARow: 0 })).not.toContain(
    'missed-with-others',
  );
});
