import { expect, it } from 'vitest';
import { limitWait } from '../../src/redis/limit-wait.js';

/** A wait of 3 s, in a process that runs once in `everyMs`. @returns when and why it was given up */
function wait({ loadsMs = 0, everyMs = 10, answersAtMs = Number.POSITIVE_INFINITY }) {
  const timers = new Set<{ atMs: number; fire: () => void }>();
  const ends: unknown[] = [];
  let nowMs = 0;
  const setTimer = (ms, fire) => {
    const timer = { atMs: nowMs + ms, fire };
    timers.add(timer);
    return () => timers.delete(timer);
  };
  const cancel = limitWait(3000, {
    clock: { setTimer },
    isLoading: () => nowMs <= loadsMs,
    giveUp: (reason) => ends.push([nowMs, reason]),
  });
  for (; nowMs < 100_000; nowMs += everyMs) {
    for (const timer of [...timers]) if (timer.atMs <= nowMs && timers.delete(timer)) timer.fire();
    if (nowMs === answersAtMs) cancel();
  }
  return ends;
}

it('gives Redis its time and no more, from when the client is loaded', () => {
  expect(wait({})).toEqual([[3000, 'no answer within 3000 ms']]);
  expect(wait({ loadsMs: 20_000 })).toEqual([[23_000, 'no answer within 3000 ms']]);
});

it('takes an answer that came while this process stood still', () => {
  expect(wait({ everyMs: 4000, answersAtMs: 4000 })).toEqual([]);
});

it('gives up on a client that never loads, and does not blame Redis', () => {
  expect(wait({ loadsMs: Number.POSITIVE_INFINITY })).toEqual([[60_000, expect.stringContaining('this machine')]]);
});
