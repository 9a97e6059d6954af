// A comparison whose result is a problem for `checkNone`.

import { isDeepStrictEqual } from 'node:util';

/** Compares as JSON. Returns what was expected and found if they differ. */
export function differs(found, expected) {
  return isDeepStrictEqual(found, expected)
    ? undefined
    : `expected ${JSON.stringify(expected)}, found ${JSON.stringify(found)}`;
}
