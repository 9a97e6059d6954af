/** A refusal of the planner, with its exit code. */

import type { RecoveryRefusal } from '@quorumsign/core';
import { refusalText } from '@quorumsign/home';
import { CliError } from '../../errors.js';

/** Something is wrong with what was typed, and not with the homes. */
const MISTYPED: readonly RecoveryRefusal['kind'][] = [
  'copy-not-named',
  'stranger',
  'lost-and-restored',
  'gone-but-here',
  'restored-but-absent',
  'no-such-chain',
];

export function refusalError(refusal: RecoveryRefusal): CliError {
  const code = MISTYPED.includes(refusal.kind) ? 'USAGE' : 'REFUSED';
  return new CliError({ code, problem: `${refusalText(refusal)}. Nothing was changed` });
}
