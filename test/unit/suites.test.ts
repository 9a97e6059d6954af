import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

type Form = [number, string] | undefined;
const path = (file: string) => fileURLToPath(new URL(`../../${file}`, import.meta.url));
const { SUITES }: { SUITES: { name: string; shows: string; both: Form; short: Form; long: Form }[] } = await import(
  path('test/suites/suites.mjs')
);
const { runSteps } = await import(path('test/suites/run-steps.mjs'));

const cell = (form: Form) => (form === undefined ? '' : `\`${form[1]}\``);
const rows = SUITES.map(
  ({ name, shows, both, short, long }) =>
    `| ${name} | ${shows} | ${cell(both ?? short)} | ${both ? 'the same' : cell(long)} |\n`,
);

it('the page has the suites that .ci/run runs', async () => {
  const head =
    '# The suites\n\nThis table is written from `suites/suites.mjs`.\n\n| name | what it shows | `.ci/run` | `.ci/run --all` |\n| --- | --- | --- | --- |\n';
  await expect(head + rows.join('')).toMatchFileSnapshot(path('test/SUITES.md'));
});

it('every script that checks something is a suite, or is named as left out', () => {
  const scripts = Object.keys(JSON.parse(readFileSync(path('package.json'), 'utf8')).scripts);
  const named = `${rows.join('')}${readFileSync(path('CONTRIBUTING.md'), 'utf8')}`.match(/(?<=npm run )[\w:-]+/g);
  // test:chain is two rows of test:interop.
  const checks = scripts.filter(
    (name) => /^(test:|bench|fuzz|simulate|chaos|model)/.test(name) && name !== 'test:chain',
  );
  expect(checks.filter((name) => !named?.includes(name))).toEqual([]);
});

// macOS has no `timeout`.
it.runIf(spawnSync('timeout', ['1', 'true']).status === 0).each([
  ['passes', 'true', true, '1 passed, 0 failed'],
  ['fails', 'false', true, '0 passed, 1 failed'],
  ['hangs', 'sleep 60', true, '0 passed, 1 failed'],
  ['skips', 'echo "!! SKIPPED" >&2', true, '0 passed, 0 failed'],
  ['skips in a release', 'echo "!! SKIPPED"', false, '0 passed, 1 failed'],
  ['skips in colour', 'echo "\x1b[22m\x1b[39m!! SKIPPED"', false, '0 passed, 1 failed'],
])('a step that %s is counted so', async (name, command, maySkip, last) => {
  let output = '';
  const write = (text: string) => {
    output += text;
  };
  const isGood = await runSteps([{ name, seconds: name === 'hangs' ? 0.1 : 60, command }], { maySkip, write });
  expect([isGood, output.trimEnd().split('\n').at(-1)]).toEqual([last.endsWith('0 failed'), last]);
});
