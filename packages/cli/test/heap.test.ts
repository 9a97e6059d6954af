import { afterEach, expect, it, vi } from 'vitest';
import { collectLessOftenWhenBusy } from '../src/heap.js';

afterEach(() => void vi.useRealTimers());

it.each([
  ['many chains may double only while the process is busy', 16, [0, 100, 0]],
  ['a few chains never doubles', 15, []],
])('the heap of %s', (_, chains, percents) => {
  vi.useFakeTimers();
  const [usage, flags] = [{ user: 0 }, []];
  collectLessOftenWhenBusy(chains, { cpuUsage: () => usage }, (flag) => flags.push(flag));
  for (const seconds of [0.5, 4, 0.5]) {
    usage.user += seconds * 1e6;
    vi.advanceTimersByTime(10_000);
  }
  expect(flags).toEqual(percents.map((each) => `--heap-growing-percent=${each}`));
});
