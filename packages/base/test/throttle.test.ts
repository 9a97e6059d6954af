import { expect, it } from 'vitest';
import { Throttle } from '../src/throttled-log.js';

const SOURCES_MAX = 4;
const MINUTE_MS = 60_000;

it('only the allowed number of sources is kept apart, however many addresses a stranger has', () => {
  const throttle = new Throttle(() => 0, { sourcesMax: SOURCES_MAX });
  const due = Array.from({ length: 1000 }, (_, at) => throttle.due(`address ${at}`, 'no certificate'));
  expect(due.filter((each) => each !== undefined)).toHaveLength(SOURCES_MAX);
});

it('a source that was silent for a minute is forgotten, to make room for another', () => {
  let nowMs = 0;
  const throttle = new Throttle(() => nowMs, { sourcesMax: SOURCES_MAX });
  for (let at = 0; at < 10; at++) throttle.due(`stranger ${at}`, 'no certificate');
  nowMs = MINUTE_MS;
  expect(throttle.due('colleague', 'expired')).toBe(0);
  expect(throttle.due('stranger 0', 'expired')).toBe(0);
  expect(throttle.due('colleague', 'expired')).toBe(undefined);
});
