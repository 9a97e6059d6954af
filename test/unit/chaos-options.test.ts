import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const CHAOS = fileURLToPath(new URL('../chaos/chaos.mjs', import.meta.url));
const list = (...args: string[]) => spawnSync(process.execPath, [CHAOS, '--list', ...args], { encoding: 'utf8' });

it('chaos takes its numbers and the size of the cluster', () => {
  const { stdout } = list('--size', '3-of-5', '--rounds', '2', '--seed', '0', '--only', 'disk-full');
  expect(stdout).toMatch(/^disk-full +\S.*\n$/);
});

it('chaos refuses a section without a report', () => {
  const { status, stderr } = spawnSync(process.execPath, [CHAOS, '--section', 'others'], { encoding: 'utf8' });
  expect([status, stderr]).toEqual([2, expect.stringContaining('--section: expected --report')]);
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
  ['--section', 'banana'],
])('chaos refuses %s %s, and names the option', (option, value) => {
  expect(list(option, value)).toMatchObject({ status: 2, stderr: expect.stringMatching(`^${option}`) });
});
