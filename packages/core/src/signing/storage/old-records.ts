/**
 * Layouts that releases up to 0.3.0 have written into stores. Every such store must open whole, for
 * good. It is converted in memory only, so its id and its batch count stay as the fence knows them.
 */

import { rawField } from '../wire/raw-fields.js';

const CHANGE_ID_BYTES = 32;

/** The weight of a stored pace that does not say how long it was measured. */
export const UNSAID_PACE_MS = 60_000;

/**
 * The first release (commit 3d3ecd5) gave the field numbers of `ChangeRecord` other meanings. Both
 * layouts are released, so neither can move. Read with today's schema, "has dealt" would mean "takes
 * part", and a carried mark would mean "has agreed to another change".
 *
 * No command of that release began a change of epoch, so only a program that drove its core can
 * have written such bytes. They are recognised by what today's layout never has.
 *
 * @returns undefined for a record of today's layout; otherwise whether a change was under way
 */
export function firstLayoutOfChanges(record: Uint8Array): 'under way' | 'over' | undefined {
  // Field 1 was the change itself, whose field 2 is an epoch of 2 or more. Today that is a boolean.
  const epoch = rawField(rawField(record, 1), 2);
  if (typeof epoch === 'number' && epoch > 1) return 'under way';
  // Fields 3 and 6 were lists of ids. Today 3 is a number, and 6 holds a whole change.
  const isId = (value: unknown): boolean => value instanceof Uint8Array && value.length === CHANGE_ID_BYTES;
  return isId(rawField(record, 3)) || isId(rawField(record, 6)) ? 'over' : undefined;
}

/**
 * Release 0.2.0 wrote pause records without a permit. It knew only one numbered hold, the stand-by of
 * a new store, and a resume had ended that.
 */
export function missingPermit(wasResumed: boolean): { hold: undefined; number: number; entry: 'unknown' } {
  return { hold: undefined, number: wasResumed ? 1 : 0, entry: 'unknown' };
}
