import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { run } from '../src/program.js';
import { testContext } from './context.js';

it.each([
  ['resu', 'resume'],
  ['resume --flo', '--floor'],
  ['resume main-1 --flo', '--floor'],
  ['--home keys state reset main-1 --reset', '--reset-number'],
])('bash completes "%s"', async (typed, expected) => {
  const context = testContext(undefined);
  expect(await run(['completion', 'bash'], context)).toBe(0);
  const line = `COMP_WORDS=(quorumsign ${typed}); COMP_CWORD=${typed.split(' ').length}`;
  const input = `${context.out}\n${line}; _quorumsign; echo $COMPREPLY`;
  expect(execFileSync('bash', { input, encoding: 'utf8' }).trim()).toBe(expected);
});
