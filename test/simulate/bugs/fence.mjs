// Bugs of the rollback fence.

import { bug, FENCE_RULE, OWN_STORE } from './bug.mjs';

export const FENCE_BUGS = [
  bug('the rollback fence is off', [
    { file: FENCE_RULE, from: 'if (found >= known.batches) return undefined;', to: 'return undefined;' },
    {
      file: FENCE_RULE,
      from: 'if (position.batches <= found) return undefined;',
      to: 'if (found >= 0n) return undefined;',
    },
  ]),
  bug('an emptied volume is let in when it asks often enough', [
    {
      file: FENCE_RULE,
      from: 'if (!equalBytes(known.store, reported.store))',
      to: 'if (!equalBytes(known.store, reported.store) && reported.admission === Admission.ADMITTED)',
    },
    {
      file: OWN_STORE,
      from: 'const isNew = this.#admission !== Admission.REFUSED;',
      to: 'const isNew = false;',
    },
  ]),
  bug('the rollback fence believes hearsay', [
    { file: FENCE_RULE, from: 'proven: isOwnProof(position),', to: 'proven: true,' },
  ]),
  bug(
    'a new store signs before the others were heard',
    [
      {
        file: OWN_STORE,
        from: "if (this.#hasEnded || this.isJoining) return 'no';",
        to: "if (this.#hasEnded) return 'no';",
      },
    ],
    // Two members do not meet, and the other three elect a leader.
    { size: [5, 3], firstStarts: 1, faults: ['cut'], faultsMax: 4, durationMs: 600, changes: 0 },
  ),
];
