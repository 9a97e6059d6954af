/** The ranges of settings that are also needed without the schema. */

import { usageError } from '@quorumsign/base';

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
export const LOG_FORMATS = ['json', 'text'] as const;
export const CHAINS_MAX = 256;

/** The highest height that a chain can have (int64). */
export const HEIGHT_MAX = 2n ** 63n - 1n;

/**
 * Reads a height from a flag.
 *
 * @param hint - what else the operator could give
 * @throws Problem `USAGE`
 */
export function parseHeight(
  text: string,
  { flag = '--floor', hint = '' }: { readonly flag?: string; readonly hint?: string } = {},
): bigint {
  const height = /^[0-9]{1,19}$/.test(text) ? BigInt(text) : 0n;
  if (height >= 1n && height <= HEIGHT_MAX) return height;
  throw usageError(`${flag}: expected a height from 1 to ${HEIGHT_MAX}, found ${JSON.stringify(text)}${hint}`);
}
