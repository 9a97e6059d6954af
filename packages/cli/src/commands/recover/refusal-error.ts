/** A refusal of the planner, with its exit code. */

import { Problem } from '@quorumsign/base';
import type { RecoveryRefusal } from '@quorumsign/core';
import { refusalText } from '@quorumsign/home';

/** Something is wrong with what was typed, and not with the homes. */
const MISTYPED: readonly RecoveryRefusal['kind'][] = [
  'stranger',
  'gone-but-here',
  'restored-but-absent',
  'no-such-chain',
];

export function refusalError(refusal: RecoveryRefusal): Problem {
  const code = MISTYPED.includes(refusal.kind) ? 'USAGE' : 'REFUSED';
  return new Problem(code, `${refusalText(refusal)}. Nothing was changed`);
}
