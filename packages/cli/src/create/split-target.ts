/** Flags for all cosigners (`VALUE`) or for one of them (`NAME=VALUE`). */

import { usageError } from '@quorumsign/base';

export interface Target {
  /** Undefined: all cosigners. */
  readonly name: string | undefined;
  readonly value: string;
}

/** @throws Problem `USAGE` if no cosigner has the name */
export function splitTarget(text: string, names: readonly string[], flag: string): Target {
  const match = /^([A-Za-z0-9._-]+)=(.*)$/.exec(text);
  if (match?.[1] === undefined || match[2] === undefined) return { name: undefined, value: text };
  if (names.includes(match[1])) return { name: match[1], value: match[2] };
  throw usageError(`${flag}: ${match[1]} is not a cosigner; before "=", give one of ${names.join(', ')}`);
}
