/** In the minute after a reset a vote may be of the old chain, so it counts only if a live endpoint has reached it. */

import { expect, it } from 'vitest';
import { HeightReadings } from '../../src/signing/readings/height-readings.js';
import { ShownVotes } from '../../src/signing/readings/shown-votes.js';
import { NEVER_RESET, ownResets } from '../../src/signing/resets/chain-resets.js';
import { markAt, NOW_MS } from '../recovery/homes.js';

/** @param resetMs - the votes are dated `NOW_MS` */
function afterReset(resetMs: number) {
  const heightReadings = new HeightReadings(() => 0);
  const votes = new ShownVotes({
    deps: { wallMs: () => NOW_MS + 2000, monotonicMs: () => 0 },
    heightReadings,
    resets: ownResets(new Map([['one', { ...NEVER_RESET, resetNumber: 1, resetMs }]])),
    marks: { latest: () => undefined },
  });
  return {
    show: (height: bigint) => votes.add({ message: markAt(height).signBytes, signature: new Uint8Array(64) }),
    endpointsAt: (...heights: bigint[]) =>
      heightReadings.hear('one', { readings: heights.map((height) => ({ height, ageMs: 0 })), blockMs: 1000 }),
    counted: () => votes.highest('one')?.height,
  };
}

it('a vote that no live endpoint has reached does not count', () => {
  const { show, endpointsAt, counted } = afterReset(NOW_MS - 5000);
  endpointsAt(10n);
  expect([show(30n), counted()]).toEqual([false, undefined]);
});

it.each([
  ['fail', []],
  ['lag behind it', [10n]],
])('a vote from after the reset still counts when the endpoints %s', (_, heights) => {
  const { show, endpointsAt, counted } = afterReset(NOW_MS - 5000);
  endpointsAt(30n);
  show(30n);
  endpointsAt(...heights);
  expect(counted()).toBe(30n);
});

it('a lagging endpoint does not put a lower vote in its place', () => {
  const { show, endpointsAt, counted } = afterReset(NOW_MS - 5000);
  endpointsAt(30n);
  show(30n);
  endpointsAt(10n);
  show(10n);
  expect(counted()).toBe(30n);
});

it('it is taken back for good when a live endpoint is far below it', () => {
  const { show, endpointsAt, counted } = afterReset(NOW_MS - 5000);
  endpointsAt(900n);
  show(900n);
  endpointsAt(10n);
  expect(counted()).toBeUndefined();
  endpointsAt();
  expect(counted()).toBeUndefined();
});

it.each([[[]], [[10n]]])('a vote from before the reset counts only while an endpoint is there', (heights) => {
  const { show, endpointsAt, counted } = afterReset(NOW_MS + 1000);
  endpointsAt(30n);
  show(30n);
  endpointsAt(...heights);
  expect(counted()).toBeUndefined();
});
