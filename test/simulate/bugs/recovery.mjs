// Bugs of the planner of a recovery.

import { bug } from './bug.mjs';

const RECOVERY = 'packages/core/src/recovery';

const planted = (text, file, from, to) =>
  bug(`recovery: ${text}`, [{ file: `${RECOVERY}/${file}`, from, to }], { recoveries: 1 });

export const RECOVERY_BUGS = [
  planted(
    'a liar does not count among the machines outside',
    'outside.ts',
    'unseen.length + margin - threshold + 1',
    'unseen.length - threshold + 1',
  ),
  planted(
    'a home without the shares counts as if it retired its store',
    'attendance.ts',
    "canSignIn(home, of)) return 'bystander';",
    "canSignIn(home, of)) return 'inside';",
  ),
  planted(
    'a snapshot is not found by what another home remembers',
    'attendance.ts',
    'own.stand.batches < seen.batches',
    'own.stand.batches < 0n',
  ),
  planted(
    'a machine approves a plan that is older than its home',
    'plan-recovery.ts',
    'encodeKnowledge(stated), encodeKnowledge(own)',
    'encodeKnowledge(stated), encodeKnowledge(stated)',
  ),
  planted('a height below a signature is taken', 'recovered-marks.ts', 'height: height + 1n', 'height: height + 100n'),
  planted(
    'what the homes know of a halted height does not count',
    'recovered-marks.ts',
    'hrs.height === height + 1n',
    'hrs.height === height + 2n',
  ),
  planted(
    'a known vote is not served again',
    'recovered-marks.ts',
    'return distinct(digests).length === 1;',
    'return distinct(digests).length === 0;',
  ),
  planted(
    'a backup that lacks one chain blocks all',
    'held-shares.ts',
    'if (kept.length === 0) return undefined;',
    'if (kept.length < found.length) return undefined;',
  ),
  planted('a change under way is not counted', 'known-epochs.ts', '[change.to, change.from]', '[change.from]'),
];
