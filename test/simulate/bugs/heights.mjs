// Bugs by which the height limit refuses an honest chain.

import { bug } from './bug.mjs';

const BUDGET = 'packages/core/src/signing/signer/height-budget.ts';
const SIGNS = 'packages/core/src/signing/requests/height-signs.ts';
const TURNING = { turns: 1, faults: [], faulty: [], changes: 0, size: [3, 2], durationMs: 5000 };

export const HEIGHTS_BUGS = [
  bug(
    'an old height that is signed uses up the time of a pause',
    [{ file: BUDGET, from: 'if (gained > 0) kept.push(', to: 'if (gained < 0) kept.push(' }],
    TURNING,
  ),
  bug(
    'the ceiling goes by the usual pace',
    [{ file: BUDGET, from: 'this.#ceiling, 1 / BLOCK_MS_MIN, nowMs', to: 'this.#ceiling, 2 * this.#pace, nowMs' }],
    TURNING,
  ),
  bug(
    'lagging nodes alone hold up the node at the tip',
    [
      { file: SIGNS, from: "if (byPace === 'within') return false;\n", to: '' },
      { file: SIGNS, from: "if (byPace === 'ahead') return", to: "if (byPace !== 'unknown') return" },
    ],
    TURNING,
  ),
];
