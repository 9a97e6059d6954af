import { floorMark } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { highestReachedBy, lastEnded, openHold } from '../../src/signing/holds/agreement.js';

const NOW_MS = 1000;
const free = (number) => ({ hold: undefined, number });
const paused = (number) => ({ hold: 'operator' as const, number });

it.each([
  ['one member without a safety margin', [free(3), free(5)], 0, 5],
  ['more members than may lie', [free(3), free(2), free(5)], 1, 3],
  ['nobody, if too few know of any', [free(5), paused(5)], 1, undefined],
])('the end of a hold is believed from %s', (_, words, margin, ended) => {
  expect(lastEnded(words, margin)).toBe(ended);
});

it.each([
  ['is none if nobody names one', [free(2)], 0, undefined],
  ['is none if the last one has ended', [paused(4), free(4)], 0, undefined],
  ['is not ended by a liar', [paused(4), paused(4), free(9)], 1, { sure: paused(4), number: 4 }],
  [
    'is not sure on the word of too few',
    [paused(7), free(4), free(4)],
    1,
    { last: paused(7), sure: undefined, number: 7 },
  ],
  ["takes one member's number only up to the clock", [paused(9e15), paused(4)], 1, { sure: paused(4), number: NOW_MS }],
  ['takes a sure number above the clock', [paused(5000), paused(5000)], 1, { number: 5000 }],
  ['stays above the last end, whatever the clock', [paused(9000), free(2000), free(2000)], 1, { number: 2001 }],
])('the open hold %s', (_, words, margin, expected) => {
  const open = openHold(words, margin, NOW_MS);
  if (expected === undefined) expect(open).toBeUndefined();
  else expect(open).toMatchObject(expected);
});

it.each([
  [1, 9n],
  [2, 7n],
  [3, 5n],
  [4, undefined],
])('the highest mark that %i members have reached is at %s', (members, height) => {
  const marks = [5n, undefined, 9n, 7n].map((each) => each && floorMark(each, 'one', NOW_MS));
  expect(highestReachedBy(members, marks)?.height).toBe(height);
});
