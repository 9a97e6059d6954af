/** Numbers and durations on the command line. */

import { usageError } from '@quorumsign/base';
import { parseDurationMs } from '@quorumsign/home';

/**
 * Only digits are allowed, so that `1e3`, `0x10` or blanks are not misread.
 *
 * @returns undefined if the flag was not given. @throws Problem `USAGE`
 */
export function wholeNumber(flag: string, text: string): number;
export function wholeNumber(flag: string, text: string | undefined): number | undefined;
export function wholeNumber(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^[0-9]{1,9}$/.test(text)) return Number(text);
  throw usageError(`${flag}: expected a whole number, found ${JSON.stringify(text)}`);
}

/** @throws Problem `USAGE` */
export function durationMs(flag: string, text: string): number {
  const ms = parseDurationMs(text);
  if (ms !== undefined) return ms;
  throw usageError(`${flag}: expected a duration such as 5m or 1h, found ${JSON.stringify(text)}`);
}
