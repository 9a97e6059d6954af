import { afterEach, expect, it, vi } from 'vitest';
import { collectLessOftenWhenBusy } from '../src/heap.js';

afterEach(() => void vi.useRealTimers());

it.each([
  ['24.1.0', ['0', '100', '0']],
  ['22.1.0', []],
])('under Node %s, a quiet, a busy and a quiet time let the heap grow by %j', (node, percents) => {
  vi.useFakeTimers();
  const [usage, flags] = [{ user: 0 }, []];
  collectLessOftenWhenBusy({ versions: { node }, cpuUsage: () => usage }, (flag) => flags.push(flag));
  for (const seconds of [0.5, 4, 0.5]) {
    usage.user += seconds * 1e6;
    vi.advanceTimersByTime(10_000);
  }
  expect(flags).toEqual(percents.map((each) => `--heap-growing-percent=${each}`));
});
