/**
 * Strict base64 (RFC 4648, section 4) of a known length. Each value has exactly one spelling. So a
 * damaged character changes the value or is rejected.
 */

import { z } from 'zod';

/** A schema for base64 text of exactly `length` bytes. It returns the bytes. */
export function base64Bytes(length: number) {
  const expected = `expected ${length} bytes in base64`;
  return z
    .string(expected)
    .refine((text) => {
      const bytes = Buffer.from(text, 'base64');
      return bytes.length === length && bytes.toString('base64') === text;
    }, expected)
    .transform((text) => Uint8Array.from(Buffer.from(text, 'base64')));
}
