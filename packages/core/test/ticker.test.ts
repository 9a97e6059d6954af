import { expect, it } from 'vitest';
import { Ticker } from '../src/signing/ticker.js';

it('inputs that take time do not put off a tick that is overdue', () => {
  let nowMs = 0;
  const timers = new Set<{ readonly dueMs: number }>();
  const setTimer = (delayMs: number) => {
    const timer = { dueMs: nowMs + delayMs };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const ticker = new Ticker({ clock: { nowMs: () => nowMs, setTimer }, quietMs: () => 10 - nowMs, tick: () => {} });
  for (; nowMs < 100; nowMs += 3) ticker.plan();
  expect([...timers]).toEqual([{ dueMs: 10 }]);
});
