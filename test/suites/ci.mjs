// Chooses the steps of `.ci/run` by its flags. It runs before anything is installed.

import { parseArgs } from 'node:util';
import { runSteps } from './run-steps.mjs';
import { SUITES } from './suites.mjs';
import '../support/temporary-on-disk.mjs';

const options = { all: { type: 'boolean' }, release: { type: 'boolean' }, only: { type: 'string', multiple: true } };
const { all, release, only } = parseArgs({ options }).values;
const unknown = only?.find((name) => !SUITES.some((suite) => suite.name === name));
if (unknown !== undefined) {
  console.error(`There is no suite ${unknown}. test/SUITES.md has their names.`);
  process.exit(2);
}
const steps = SUITES.filter(({ name }) => only?.includes(name) ?? true).flatMap(({ name, both, short, long }) => {
  const form = both ?? (all || release ? long : short) ?? (only && (short ?? long));
  return form === undefined ? [] : { name, seconds: form[0], command: form[1] };
});
const { QUORUMSIGN_VECTORS } = process.env;
if (!QUORUMSIGN_VECTORS && only === undefined)
  steps.push({
    name: 'published-vectors',
    seconds: 10,
    command: "echo '!! SKIPPED QUORUMSIGN_VECTORS is not set: see Test vectors in CONTRIBUTING.md'",
  });
const isGood = await runSteps(steps, { maySkip: !release, write: (text) => process.stdout.write(text) });
process.exitCode = isGood ? 0 : 1;
