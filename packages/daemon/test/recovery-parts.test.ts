import { randomBytes } from 'node:crypto';
import { FRAME_BYTES_MAX } from '@quorumsign/net/peer';
import { expect, it } from 'vitest';
import { MESSAGE_BYTES_MAX, PartJoiner, partsOf } from '../src/recovery/frame-parts.js';

it('messages of a recovery go in frames, and come out whole, one after the other', () => {
  const joiner = new PartJoiner();
  const sizes = [10, 2 * FRAME_BYTES_MAX + 1, FRAME_BYTES_MAX, FRAME_BYTES_MAX + 1];
  const counts = sizes.map((size) => {
    const message = randomBytes(size);
    const parts = partsOf(message);
    expect(parts.every(({ length }) => length <= FRAME_BYTES_MAX)).toBe(true);
    const taken = parts.flatMap((part) => [joiner.take(part)]).filter((each) => each !== undefined);
    expect(taken.map((each) => message.equals(each))).toEqual([true]);
    return parts.length;
  });
  expect(counts).toEqual([1, 3, 1, 2]);
});

it('the longest message arrives, and a longer one is refused on both sides with the limit', () => {
  const limit = new RegExp(`at most ${MESSAGE_BYTES_MAX} bytes`);
  expect(() => partsOf(new Uint8Array(MESSAGE_BYTES_MAX + 1))).toThrow(limit);
  const parts = partsOf(new Uint8Array(MESSAGE_BYTES_MAX));
  const joiner = new PartJoiner();
  expect(parts.map((part) => joiner.take(part)).at(-1)?.length).toBe(MESSAGE_BYTES_MAX);
  const more = parts.slice(0, -1);
  expect(() => [...more, ...more].map((part) => joiner.take(part))).toThrow(limit);
});
