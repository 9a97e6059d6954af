/**
 * The first release (commit 3d3ecd5) gave the field numbers of `ChangeRecord` and `CeremonyState`
 * other meanings. Both layouts are released, so neither can move. Read with today's schema, "has
 * dealt" would mean "takes part", and a carried mark would mean "has agreed to another change".
 *
 * No command of that release began a change of epoch, so only a program that drove its core can
 * have written such bytes. This file recognises them by what today's layout never has.
 *
 * `RememberedState` has a reused number too, and that one matters in the other direction.
 */

import { ReportedMark } from '../../gen/cosigner/cosigner.js';
import { rawField } from './raw-fields.js';

const CHANGE_ID_BYTES = 32;
const STORE_NAME_BYTES = 16;

/** @returns undefined for a record of today's layout; otherwise whether a change was under way */
export function firstLayoutOfChanges(record: Uint8Array): 'under way' | 'over' | undefined {
  // Field 1 was the change itself, whose field 2 is an epoch of 2 or more. Today that is a boolean.
  const epoch = rawField(rawField(record, 1), 2);
  if (typeof epoch === 'number' && epoch > 1) return 'under way';
  // Fields 3 and 6 were lists of ids. Today 3 is a number, and 6 holds a whole change.
  return [3, 6].some((field) => hasBytes(rawField(record, field), CHANGE_ID_BYTES)) ? 'over' : undefined;
}

/** @param frame - a frame with a ceremony */
export function hasFirstLayoutOfState(frame: Uint8Array): boolean {
  const state = rawField(rawField(frame, 15), 2);
  // Field 4 always was the name of a store. Today field 1 always is a position.
  return hasBytes(rawField(state, 4), STORE_NAME_BYTES) && !(rawField(state, 1) instanceof Uint8Array);
}

/**
 * Release 3d3ecd5 reads the last of the marks in a `RememberedState` as "the change for which the
 * sender is sealed". If that has 32 bytes and its own store is new, it seals itself, and never
 * releases a share again. A floor can have that length. No release reads `durable` in these marks,
 * so turning it over changes only the length.
 */
export function unlikeSeal(mark: ReportedMark): ReportedMark {
  const isSeal = mark.signBytes.length === 0 && ReportedMark.encode(mark).finish().length === CHANGE_ID_BYTES;
  return isSeal ? { ...mark, durable: !mark.durable } : mark;
}

function hasBytes(value: ReturnType<typeof rawField>, length: number): boolean {
  return value instanceof Uint8Array && value.length === length;
}
