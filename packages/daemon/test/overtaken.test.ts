import { expect, it } from 'vitest';
import { isOvertaken } from '../src/admin/overtaken.js';

it.each([
  ['a pause while it waited', 15_000, 20_000, true],
  ['such a pause by a clock that is a little fast', 22_000, 20_000, true],
  ['a pause within its first second', 10_300, 10_800, true],
  ['a pause before it', 9000, 20_000, false],
  ['a pause by a clock that is an hour fast', 3_609_000, 20_000, false],
  ['a fast clock, if it has not waited', 11_000, 10_500, false],
])('a resume of second 10 and %s', (_, hold, nowMs, expected) => {
  expect(isOvertaken(hold, 10_000, nowMs)).toBe(expected);
});
