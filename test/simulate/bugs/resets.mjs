// Bugs in `state reset`, and in the lives of a chain.

import { bug, EPOCHS, REPORTS, STATE } from './bug.mjs';

const RESET = 'packages/core/src/recovery/reset.ts';
const RESETS = { resets: 1 };

export const RESET_BUGS = [
  bug(
    'a reset drops the mark of the life that it leaves',
    [{ file: RESET, from: 'others: othersOf(marks, life),', to: 'others: new Map(),' }],
    RESETS,
  ),
  bug(
    'a repeated reset begins one more life',
    [
      { file: RESET, from: '{ chainId, life, configuredFloor', to: '{ chainId, configuredFloor' },
      { file: RESET, from: 'const from = before.life;', to: 'const from = before.life;\n  const life = from + 1;' },
    ],
    RESETS,
  ),
  bug(
    'a reset takes the old mark into the new life',
    [{ file: RESET, from: 'const kept = marks.get(life) ??', to: 'const kept = own ?? marks.get(life) ??' }],
    RESETS,
  ),
  bug(
    'after a reset, cosigners of two lives sign together',
    [
      { file: REPORTS, from: 'if (this.#isShared(member, chainId))', to: 'if (true)' },
      {
        file: STATE,
        from: 'if (message !== undefined && this.#isOfLife(message, intent))',
        to: 'if (message !== undefined)',
      },
    ],
    RESETS,
  ),
  bug(
    'after a reset, signatures of the old life still count',
    [{ file: STATE, from: 'if (!this.#isOfLife(message, result)) return;', to: '' }],
    RESETS,
  ),
  bug(
    'after a reset, the next epoch begins with the marks of the first life',
    [
      {
        file: `${EPOCHS}/proofs/carried-lives.ts`,
        from: 'if (life === 0) return { ...closing',
        to: 'if (life >= 0) return { ...closing',
      },
    ],
    { ...RESETS, changes: 1 },
  ),
];
