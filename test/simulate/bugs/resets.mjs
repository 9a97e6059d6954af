// Bugs in `state reset`, and in the resets of a chain.

import { bug, EPOCHS, REPORTS, STATE } from './bug.mjs';

const RESET = 'packages/core/src/recovery/reset.ts';
const RESETS = { resets: 1 };

export const RESET_BUGS = [
  bug(
    'a reset drops the mark of the reset number that it leaves',
    [{ file: RESET, from: 'others: othersOf(marks, resetNumber),', to: 'others: new Map(),' }],
    RESETS,
  ),
  bug(
    'a repeated reset begins one more reset number',
    [
      { file: RESET, from: '{ chainId, resetNumber, configuredFloor', to: '{ chainId, configuredFloor' },
      {
        file: RESET,
        from: 'const from = before.resetNumber;',
        to: 'const from = before.resetNumber;\n  const resetNumber = from + 1;',
      },
    ],
    RESETS,
  ),
  bug(
    'a reset takes the old mark into the new reset number',
    [
      {
        file: RESET,
        from: 'const kept = marks.get(resetNumber) ??',
        to: 'const kept = own ?? marks.get(resetNumber) ??',
      },
    ],
    RESETS,
  ),
  bug(
    'after a reset, cosigners of two reset numbers sign together',
    [
      { file: REPORTS, from: 'if (this.#isShared(member, chainId))', to: 'if (true)' },
      {
        file: STATE,
        from: 'if (message !== undefined && this.#isOfResetNumber(message, intent))',
        to: 'if (message !== undefined)',
      },
    ],
    RESETS,
  ),
  bug(
    'after a reset, signatures of the old reset number still count',
    [{ file: STATE, from: 'if (!this.#isOfResetNumber(message, result)) return;', to: '' }],
    RESETS,
  ),
  bug(
    'after a reset, the next epoch begins with the marks of reset number 0',
    [
      {
        file: `${EPOCHS}/proofs/carried-resets.ts`,
        from: 'if (resetNumber === 0) return { ...closing',
        to: 'if (resetNumber >= 0) return { ...closing',
      },
    ],
    { ...RESETS, changes: 1 },
  ),
];
