import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const { findCapacity } = await import(fileURLToPath(new URL('../bench/rows/capacity.mjs', import.meta.url)));

it.each([
  [160, 150],
  [35, 30],
  [5, 0],
])('a machine that signs %i votes a second has a capacity of %i', async (most, capacity) => {
  const run = async (rate) => ({
    samples: Array.from({ length: rate }, (_, at) => ({ tookMs: 1, isMissed: at >= most })),
    used: [],
  });
  expect(await findCapacity({ run }, (rate) => rate, 1)).toEqual({ capacity, best: most });
});
