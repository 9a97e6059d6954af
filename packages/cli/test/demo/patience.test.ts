import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { patiently } from '../../src/demo/patience.js';

const MINUTE_MS = 60_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/**
 * Waits for something that comes after `afterMs`. Something moves until then, or only until
 * `movesMs`.
 */
function waitFor(afterMs: number, movesMs: number) {
  const startMs = performance.now();
  const passedMs = () => performance.now() - startMs;
  const told: string[] = [];
  const waiting: Promise<string> = patiently(async () => passedMs() >= afterMs, {
    what: () => 'gamma to be ready',
    progress: () => Math.floor(Math.min(passedMs(), movesMs) / MINUTE_MS),
    tell: (text: string) => told.push(text),
  }).then(
    () => 'came',
    (error: Error) => error.message,
  );
  return { waiting, told };
}

it('a script waits for ten minutes if something moves each minute', async () => {
  const { waiting } = waitFor(10 * MINUTE_MS, 10 * MINUTE_MS);
  await vi.advanceTimersByTimeAsync(11 * MINUTE_MS);
  expect(await waiting).toBe('came');
});

it('a script ends two minutes after the last move, and says what did not come', async () => {
  const { waiting } = waitFor(10 * MINUTE_MS, 3 * MINUTE_MS);
  await vi.advanceTimersByTimeAsync(6 * MINUTE_MS);
  expect(await waiting).toBe('WAIT_FAILED: waited 300 s for gamma to be ready, and nothing moved in the last 120 s');
});

it('a script says what it waits for when that takes more than a second or two', async () => {
  const { told } = waitFor(MINUTE_MS, MINUTE_MS);
  await vi.advanceTimersByTimeAsync(1000);
  expect(told).toEqual([]);
  await vi.advanceTimersByTimeAsync(1000);
  expect(told).toEqual([expect.stringMatching(/^waiting for gamma to be ready, for 2 s now/)]);
  await vi.advanceTimersByTimeAsync(MINUTE_MS);
});
