// Plants bugs in the safety-relevant code, one at a time, in a copy of the tree. The simulator must
// find each of them: `node test/simulate/mutants.mjs`. A mutant that survives is a hole in the simulator.
// `TEXT...` runs those whose name contains one of the texts.

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { copyTree } from '../support/copy-tree.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { fail, onEnd, pass, suite, temporaryDirectory, test } from '../support/suite.mjs';
import { MUTANTS } from './mutant-list.mjs';
import { WorkerProcess } from './worker-process.mjs';

const SCHEDULES_MAX = 4000;
/** Few, because most bugs are found in the first schedules. */
const SLICE = 2;
const { chosen } = suite({ parts: MUTANTS.map(({ bug }) => bug) });
const copy = temporaryDirectory('simulate-mutants');
/** The original text of each patched file, by path. */
const originals = new Map();

copyTree(copy, ['packages', 'test/simulate', 'package.json', 'tsconfig.json', 'tsconfig.base.json']);
build();
/** A worker with the code as it is. */
const sound = stopAtEnd(newWorker());
// Now it loads the code, before any bug is planted.
await assertSound(1, {});
for (const mutant of MUTANTS.filter(({ bug }) => chosen.includes(bug)))
  await test(mutant.bug, async () => {
    onEnd(() => {
      for (const [path, original] of originals) writeFileSync(path, original);
    });
    mutant.patches.forEach(patch);
    build();
    const found = await search(mutant, SCHEDULES_MAX);
    if (found === undefined) return fail(`it has survived ${SCHEDULES_MAX} schedules`);
    await assertSound(found.seed, mutant.options);
    pass(`found after ${found.schedules} schedules: ${found.text.split('\n')[0].slice(0, 160)}`);
  });

function newWorker() {
  return new WorkerProcess(pathToFileURL(join(copy, 'test/simulate/worker.mjs')));
}

/** A schedule has found a bug only if it passes without that bug. */
async function assertSound(seed, options) {
  const { failures } = await sound.run({ from: seed, to: seed + 1, options: { traced: 1, ...options } });
  if (failures.length > 0)
    throw new Error(`seed ${seed} fails without a bug too, with ${JSON.stringify(options)}: ${failures[0].text}`);
}

/** Runs seeds from 1 until one fails. */
async function search({ options }, schedulesMax) {
  let next = 1;
  let found;
  await Promise.all(
    Array.from({ length: Math.min(availableParallelism(), 8) }, async () => {
      const worker = newWorker();
      while (found === undefined && next <= schedulesMax) {
        const from = next;
        next += SLICE;
        const { failures } = await worker.run({ from, to: next, options: { traced: 1, ...options } });
        if (failures.length > 0 && (found === undefined || failures[0].seed < found.seed)) found = failures[0];
      }
      worker.stop();
    }),
  );
  return found && { ...found, schedules: found.seed };
}

/** One mutant may change a file in several places. */
function patch({ file, from, to }) {
  const path = join(copy, file);
  const before = readFileSync(path, 'utf8');
  if (!originals.has(path)) originals.set(path, before);
  const found = before.split(from).length - 1;
  if (found !== 1) throw new Error(`expected once in ${file}, found ${found} times: ${from}`);
  writeFileSync(
    path,
    before.replace(from, () => to),
  );
}

/**
 * Compiles what changed. A mutant need not satisfy the type checker. But with a name that does not
 * exist it would only crash, and any schedule would find that.
 */
function build() {
  const { stdout, error } = spawnSync('node_modules/.bin/tsc', ['-b', 'packages/testkit'], {
    cwd: copy,
    encoding: 'utf8',
    timeout: 120_000,
  });
  // Otherwise the search would find the bug that was planted before, and count it for this one.
  if (error !== undefined) throw new Error('the compiler did not get to its end', { cause: error });
  const unknown = /^.*(Cannot find name|does not exist on type '(?!never)).*$/m.exec(stdout);
  if (unknown !== null) throw new Error(`expected a bug that runs, found ${unknown[0]}`);
}
