/** Marks as they go from one cosigner to another. */

import type { Problem } from '@quorumsign/base';
import {
  decodeMarkRecord,
  encodeMarkRecord,
  type MarkRecord,
  parseSignBytes,
  STEP_NUMBER,
  type Step,
} from '@quorumsign/sign-state';
import type { ReportedMark } from '../../gen/cosigner/cosigner.js';
import { NOTHING } from '../bytes.js';
import { badInput, isMarkError, readFromPeer } from '../errors.js';

const STEPS: readonly Step[] = ['proposal', 'prevote', 'precommit'];

export function reportedMark({ chainId, height, round, step, signBytes }: MarkRecord, durable: boolean): ReportedMark {
  return { chainId, height, round, step: STEP_NUMBER[step], signBytes: signBytes?.bytes ?? NOTHING, durable };
}

/** @throws Problem `MARK_REFUSED` for a mark that contradicts itself or cannot be read */
export function markFromPeer(reported: ReportedMark): MarkRecord {
  return readFromPeer('MARK_REFUSED', isMarkError, () => {
    const { chainId, height, round } = reported;
    const step = STEPS[reported.step - 1];
    if (step === undefined) throw refused(`expected step 1 to 3 in a mark, found ${reported.step}`);
    if (reported.signBytes.length === 0) {
      // As it would be read from the disk. A mark that cannot be read would keep this cosigner from
      // starting again.
      return decodeMarkRecord(encodeMarkRecord({ chainId, height, round, step, signBytes: undefined, timeMs: 0 }));
    }
    const signBytes = parseSignBytes(reported.signBytes);
    const isSame =
      signBytes.chainId === chainId &&
      signBytes.height === height &&
      signBytes.round === round &&
      signBytes.step === step;
    if (!isSame) throw refused(`expected a mark of ${chainId} with the HRS of its sign bytes, found another`);
    return { chainId, height, round, step, signBytes, timeMs: 0 };
  });
}

function refused(problem: string): Problem {
  return badInput('MARK_REFUSED', problem);
}
