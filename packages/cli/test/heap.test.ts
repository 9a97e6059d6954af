import { afterEach, expect, it, vi } from 'vitest';
import { collectLessOftenWhenBusy } from '../src/heap.js';

afterEach(() => void vi.useRealTimers());

it('the heap may double only while the process is busy', () => {
  vi.useFakeTimers();
  const [usage, flags] = [{ user: 0 }, []];
  collectLessOftenWhenBusy({ cpuUsage: () => usage }, (flag) => flags.push(flag));
  for (const seconds of [0.5, 4, 0.5]) {
    usage.user += seconds * 1e6;
    vi.advanceTimersByTime(10_000);
  }
  expect(flags).toEqual([0, 100, 0].map((each) => `--heap-growing-percent=${each}`));
});
