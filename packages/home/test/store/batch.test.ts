import { expect, it } from 'vitest';
import { isZero } from '../../src/store/batch.js';
import { BLOCK_BYTES } from '../../src/store/block-directory.js';

it('isZero sees each byte of its range, and no other', () => {
  const bytes = new Uint8Array(3 * BLOCK_BYTES).subarray(3);
  const [start, end] = [5, 2 * BLOCK_BYTES + 9];
  const seen = [...bytes.keys()].filter((at) => !isZero(bytes.fill(0).fill(1, at, at + 1), start, end));
  expect(seen).toEqual([...bytes.keys()].slice(start, end));
});

it('bytes behind the end of a file are not zero', () => {
  expect([0, 10, 11].map((end) => isZero(new Uint8Array(10), 0, end))).toEqual([true, true, false]);
});
