/**
 * The one table of checks. `doctor`, `config check`, the status and the alerts all follow from it.
 * A cause stands above its consequences. Of two findings with one severity, the upper one is worse.
 */

import type { Check, HomeCheck, RunningCheck } from './check.js';
import { FILE_CHECKS } from './home/files.js';
import { MACHINE_CHECKS } from './home/machine.js';
import { NETWORK_CHECKS } from './home/network.js';
import { BLOCK_CHECKS } from './running/blocks.js';
import { CANNOT_SIGN, COSIGNER_CHECKS } from './running/cosigners.js';
import { HALT_CHECKS } from './running/halts.js';
import { HOLD_CHECKS, SECOND_SIGNER } from './running/holds.js';
import { REQUEST_CHECKS } from './running/requests.js';
import { UPKEEP_CHECKS } from './running/upkeep.js';
import { STANDING_CHECKS, TOMBSTONED } from './running/validator.js';
import { VOTE_CHECKS } from './running/votes.js';

/** Reported in the place of a check that gave no result. */
export const CHECK_FAILED: Check = {
  /** A check has crashed or does not end, so its result is not known. */
  code: 'check-failed',
  severity: 'warning',
  kind: 'check',
  next: 'See whether the disk of this home answers. If it does, report this as a bug',
};

export const RUNNING_CHECKS: readonly RunningCheck[] = [
  TOMBSTONED,
  SECOND_SIGNER,
  CANNOT_SIGN,
  ...HALT_CHECKS,
  ...STANDING_CHECKS,
  ...HOLD_CHECKS,
  ...VOTE_CHECKS,
  ...COSIGNER_CHECKS,
  ...REQUEST_CHECKS,
  ...BLOCK_CHECKS,
  ...UPKEEP_CHECKS,
];

export const HOME_CHECKS: readonly HomeCheck[] = [...FILE_CHECKS, ...MACHINE_CHECKS, ...NETWORK_CHECKS];

export const CHECKS: readonly Check[] = [...RUNNING_CHECKS, ...HOME_CHECKS, CHECK_FAILED];
