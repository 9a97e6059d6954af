// Chooses the steps of `.ci/run` by its flags. It runs before anything is installed.

import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { areTiersChecked, RECORD, recordTiers } from './audit-tiers.mjs';
import { runSteps, stepsOf } from './run-steps.mjs';
import { SUITES } from './suites.mjs';
import '../support/temporary-on-disk.mjs';

const { all, release, only, 'may-skip': maySkip } = readFlags();
const tiersHaveChanged = !areTiersChecked();
const steps = stepsOf(SUITES, { all, release, only, tiersHaveChanged });
if (tiersHaveChanged)
  console.log(`${RECORD} is outdated. It is written when mutants and model pass in one run; commit it then.`);
if (release) {
  const { QUORUMSIGN_TEST_SEED: seed = `${randomInt(2 ** 31)}` } = process.env;
  Object.assign(process.env, { QUORUMSIGN_TEST_SEED: seed });
  console.log(`A release tries new cases in the property tests: QUORUMSIGN_TEST_SEED=${seed}`);
}
const interruption = new AbortController();
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => interruption.abort());
process.stdout.on('error', () => interruption.abort());
const write = (text) => process.stdout.write(text);
const { results, isGreen } = await runSteps(steps, {
  maySkip,
  release,
  write,
  signal: interruption.signal,
});
const hasPassed = ({ name }) => results.find((each) => each.name === name)?.verdict === 'passed';
if (tiersHaveChanged && SUITES.filter(({ when }) => when === 'tiers').every(hasPassed)) recordTiers();
process.exitCode = isGreen ? 0 : 1;

function readFlags() {
  const names = { type: 'string', multiple: true, default: [] };
  try {
    const options = { all: { type: 'boolean' }, release: { type: 'boolean' }, only: names, 'may-skip': names };
    const { values } = parseArgs({ options: { ...options, help: { type: 'boolean', short: 'h' } } });
    if (values.help) {
      const [head] = /(?<=\n)(#.*\n)+/.exec(readFileSync('.ci/run', 'utf8'));
      process.stdout.write(head.replace(/^# ?/gm, ''));
      process.exit(0);
    }
    const unknown = [...values.only, ...values['may-skip']].find((name) => !SUITES.some((each) => each.name === name));
    if (unknown !== undefined) throw new Error(`There is no suite ${unknown}. test/SUITES.md has their names.`);
    return values;
  } catch (error) {
    console.error(error.message);
    process.exit(2);
  }
}
