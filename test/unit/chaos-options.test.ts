import { expect, it } from 'vitest';
// @ts-expect-error: plain JavaScript
import { readOptions } from '../chaos/options.mjs';

it('chaos reads its numbers and the size of the cluster', () => {
  const options = readOptions(['--size', '3-of-5', '--rounds', '2', '--seed', '0', '--only', 'disk-full']);
  expect(options).toMatchObject({ size: [3, 5], rounds: 2, seed: 0, apart: 0, minutes: undefined });
});

it.each([
  ['--minutes', 'x'],
  ['--rounds', '0'],
  ['--seed', 'x'],
  ['--apart', '1.5'],
  ['--size', 'banana'],
  ['--size', '1-of-4'],
  ['--size', '3-of-3'],
  ['--size', '5-of-9'],
  ['--only', 'leader-killed,disk-full'],
  ['--section', 'others'],
])('chaos refuses %s %s, and names the option', (option, value) => {
  expect(() => readOptions([option, value])).toThrow(`${option}: expected`);
});
