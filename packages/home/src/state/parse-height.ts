import { usageError } from '@quorumsign/base';
import { HEIGHT_MAX } from '../config/height.js';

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
