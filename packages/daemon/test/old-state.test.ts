import { expect, it } from 'vitest';
import { judgeStateAge } from '../src/admin/old-state.js';

const state = { chainId: 'main-1', height: 100n, timestamp: { seconds: 1000n, nanos: 0 } };

it.each([
  ['of this hour counts', 1, 5000n, undefined],
  ['of a halted chain counts, with a warning', 30, 100n, false],
  ['that no endpoint can judge counts, with a warning', 30, undefined, false],
  ['that the chain has left behind gives no floor', 30, 121n, true],
])('a state %s', (_, hours, tip, isOutrun) => {
  const judged = judgeStateAge(state, { nowMs: 1_000_000 + hours * 3_600_000, tip });
  expect(judged?.isOutrun).toBe(isOutrun);
  if (judged) expect(judged.warning).toContain('30 h ago, at height 100');
});
