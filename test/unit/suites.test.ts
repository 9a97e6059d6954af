import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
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

const git = (...args: string[]) => spawnSync('git', args, { cwd: path(''), encoding: 'utf8' }).stdout;

it('every program and every filter that a suite names is there', () => {
  const [commands, files] = [rows.join(''), git('ls-files', '*.mjs', '*.test.ts')];
  // Vitest takes no notice of a filter that matches nothing, as long as another matches.
  const filters = [...commands.matchAll(/vitest run((?: \w[\w/-]*)+)/g)].flatMap(([, words]) =>
    words.trim().split(' '),
  );
  expect(filters.length).toBeGreaterThan(5);
  expect([...commands.match(/[\w/-]+\.mjs/g), ...filters].filter((each) => !files.includes(each))).toEqual([]);
});

it('every harness is run by a suite or another harness, or is named as left out', () => {
  const read = (file: string) => readFileSync(path(file), 'utf8');
  const named = rows.join('') + read('CONTRIBUTING.md') + read('package.json');
  const stories = /STORIES = '(.*)'/.exec(read('test/processes/all.mjs'))[1].split(' ');
  const harnesses = git('grep', '-lE', '^(const .* = )?suite\\(', '--', 'test/*.mjs').trim().split('\n');
  const isStarted = (file: string) =>
    stories.some((name) => file === `test/processes/${name}.mjs`) ||
    git('grep', '-lE', `['/]${basename(file)}'`, '--', 'test/*.mjs') !== '';
  expect(harnesses.length).toBeGreaterThan(20);
  expect(harnesses.filter((file) => !named.includes(file) && !isStarted(file))).toEqual([]);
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
