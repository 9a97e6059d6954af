import { expect, it, vi } from 'vitest';
import { createObserver } from '../src/history/observer.js';

it.each([
  ['that ran out of patience has lost its vote', 3000, 1],
  ['that was stopped in the middle of a request raises no alarm', 5, 0],
])('a node %s', (_what, latencyMs, count) => {
  const failed = vi.fn();
  createObserver({ failed }, {}, {}, {}).abandoned({ chainId: 'hub', node: 'sentry', latencyMs });
  expect(failed).toHaveBeenCalledTimes(count);
});
