// Removes each safety rule once, in a copy of the tree, and checks that a test fails:
// `npm run test:mutants`. `-- TEXT` runs those whose rule contains the text. There is a copy for
// each core. A mutant that survives is a rule without a test.

import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { copyTree } from '../support/copy-tree.mjs';
import { MUTANTS } from './list.mjs';

const TREE = ['packages', 'test', 'package.json', 'tsconfig.json', 'tsconfig.base.json', 'vitest.config.ts'];
const SECONDS_MAX = 180;
const only = process.argv[2];
const waiting = MUTANTS.filter(({ rule }) => only === undefined || rule.includes(only));
const count = waiting.length;
const survivors = [];
const copies = [];
/** By test file: its run without a mutant. */
const unchanged = new Map();

try {
  await Promise.all(Array.from({ length: Math.min(availableParallelism(), count) }, work));
} finally {
  for (const copy of copies) rmSync(copy, { recursive: true, force: true });
}
console.log(
  `\n${count - survivors.length} mutants found, ${survivors.length} survived${survivors.map((rule) => `\n  ${rule}`).join('')}`,
);
process.exitCode = survivors.length === 0 && count > 0 ? 0 : 1;

/** Takes one mutant after the other, in a copy of its own. */
async function work() {
  const copy = mkdtempSync(join(tmpdir(), 'quorumsign-mutants-'));
  copies.push(copy);
  // Built packages are out of date once a source is changed.
  copyTree(copy, TREE, (path) => !(path[0] === 'packages' && path[2] === 'dist'));
  for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) await plant(copy, mutant);
}

async function plant(copy, { rule, file, from, to, tests }) {
  const path = join(copy, file);
  const original = readFileSync(path, 'utf8');
  const found = original.split(from).length - 1;
  if (found !== 1) throw new Error(`${rule}: expected its line once in ${file}, found it ${found} times`);
  for (const test of tests) await assertPasses(copy, test);
  writeFileSync(
    path,
    original.replace(from, () => to),
  );
  const { status, output } = await runTests(copy, tests);
  writeFileSync(path, original);
  const failing = /FAIL\s+(.+)/.exec(output)?.[1];
  const isFound = status !== 0 && failing !== undefined;
  if (!isFound) survivors.push(rule);
  console.log(
    `${isFound ? 'found   ' : 'SURVIVED'} ${rule}\n           ${failing ?? output.trim().split('\n').at(-1)}`,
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
    const child = spawn('timeout', [`${SECONDS_MAX}`, 'npx', 'vitest', 'run', '--bail', '1', ...tests], {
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
