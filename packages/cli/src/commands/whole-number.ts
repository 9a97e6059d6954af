/**
 * Numbers on the command line. Only digits are allowed, so that `1e3`, `0x10` or blanks are not
 * misread.
 */

import { usageError } from '@quorumsign/base';

/** @returns undefined if the flag was not given. @throws Problem `USAGE` */
export function wholeNumber(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^[0-9]{1,9}$/.test(text)) return Number(text);
  throw usageError(`${flag}: expected a whole number, found ${JSON.stringify(text)}`);
}
