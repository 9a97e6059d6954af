// Removes each safety rule once, in a copy of the tree, and checks that a test fails:
// `node test/mutants/mutants.mjs`. `TEXT` runs those whose rule contains the text. There is a copy for
// each core. A mutant that survives is a rule without a test.

import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { copyTree } from '../support/copy-tree.mjs';
import { check, onEnd, suite, temporaryDirectory, test } from '../support/suite.mjs';
import { MUTANTS } from './list.mjs';

const TREE = ['packages', 'test', 'package.json', 'tsconfig.json', 'tsconfig.base.json', 'vitest.config.ts'];
const SECONDS_MAX = 180;
/** The cache goes by a file's text, and lies in the copy. So a run compiles only the mutant anew. */
const VITEST = ['node_modules/.bin/vitest', 'run', '--bail', '1'];
const { chosen } = suite({ parts: MUTANTS.map(({ rule }) => rule) });
const waiting = MUTANTS.filter(({ rule }) => chosen.includes(rule));
/** By test file: its run without a mutant. */
const unchanged = new Map();

await Promise.all(Array.from({ length: Math.min(availableParallelism(), waiting.length) }, work));

/** Takes one mutant after the other, in a copy of its own. */
async function work() {
  const copy = temporaryDirectory('mutants');
  // Some tests start the built program. It has no mutant, so it can find none, but without it they would fail.
  copyTree(copy, TREE);
  for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift())
    await test(mutant.rule, () => plant(copy, mutant));
}

async function plant(copy, { rule, file, from, to, tests }) {
  const path = join(copy, file);
  const original = readFileSync(path, 'utf8');
  const found = original.split(from).length - 1;
  if (found !== 1) throw new Error(`${rule}: expected its line once in ${file}, found it ${found} times`);
  for (const each of tests) await assertPasses(copy, each);
  onEnd(() => writeFileSync(path, original));
  writeFileSync(
    path,
    original.replace(from, () => to),
  );
  const { status, output } = await runTests(copy, tests);
  const failing = /FAIL\s+(.+)/.exec(output)?.[1];
  check(
    `a test finds it: ${failing ?? 'none'}`,
    status !== 0 && failing !== undefined,
    output.trim().split('\n').at(-1),
  );
}

/** A test that fails in the copy anyway would seem to find every mutant. */
async function assertPasses(copy, test) {
  if (!unchanged.has(test)) unchanged.set(test, runTests(copy, [test]));
  const { status, output } = await unchanged.get(test);
  if (status !== 0) throw new Error(`${test} fails without a mutant: ${output}`);
}

/** A mutant may run for ever: `timeout` ends the test runner's own processes too. */
function runTests(cwd, tests) {
  return new Promise((resolve, reject) => {
    const child = spawn('timeout', [`${SECONDS_MAX}`, ...VITEST, ...tests], {
      cwd,
      env: { ...process.env, NO_COLOR: '1' },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (bytes) => {
        output += bytes;
      });
    child.once('error', reject).once('close', (status) => resolve({ status, output }));
  });
}
