import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

type Form = [number, string] | undefined;
const path = (file: string) => fileURLToPath(new URL(`../../${file}`, import.meta.url));
type Suite = { name: string; when?: string; shows: string; both: Form; short: Form; long: Form };
const { SUITES }: { SUITES: Suite[] } = await import(path('test/suites/suites.mjs'));
const { runSteps, stepsOf } = await import(path('test/suites/run-steps.mjs'));
const { OVERLOADED } = await import(path('test/support/excuse.mjs'));

const cell = (form: Form) => (form === undefined ? '' : `\`${form[1]}\``);
const WHEN = { first: 'every run', always: 'the short form', tiers: 'the long form, if the tiers have changed' };
const rows = SUITES.map(
  ({ name, when, shows, both, short, long }) =>
    `| ${name} | ${shows} | ${WHEN[when] ?? ''} | ${cell(both ?? short)} | ${both ? 'the same' : cell(long)} |\n`,
);

it('the page has the suites that .ci/run runs', async () => {
  const head =
    '# The suites\n\nThis table is written from `suites/suites.mjs`.\n\n' +
    '| name | what it shows | `.ci/run` | short form, `--all` | long form, `--release` |\n| --- | --- | --- | --- | --- |\n';
  await expect(head + rows.join('')).toMatchFileSnapshot(path('test/SUITES.md'));
});

it.each([
  [{}, 'always short'],
  [{ tiersHaveChanged: true }, 'always short, tiers long'],
  [{ all: true }, 'always short, tiers short, other both'],
  [{ release: true }, 'always long, tiers long, other both, slow long'],
  [{ only: ['slow', 'tiers'] }, 'tiers short, slow long'],
  [{ only: ['tiers'], release: true }, 'tiers long'],
  [{ only: ['tiers'], tiersHaveChanged: true }, 'tiers long'],
])('%j chooses %s', (flags, chosen) => {
  const [short, long, both] = ['short', 'long', 'both'].map((command) => [1, command]);
  const suites = [
    { name: 'first', when: 'first', both },
    ...['always', 'tiers'].map((when) => ({ name: when, when, short, long })),
    { name: 'other', both },
    { name: 'slow', long },
  ];
  const steps = stepsOf(suites, flags).map(({ name, command }) => `${name} ${command}`);
  expect(steps.join(', ')).toBe(`first both, ${chosen}`);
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
  const named = rows.join('') + read('CONTRIBUTING.md') + read('test/README.md') + read('package.json');
  const stories = /STORIES = '(.*)'/.exec(read('test/processes/all.mjs'))[1].split(' ');
  const harnesses = git('grep', '-lE', '^(const .* = )?suite\\(', '--', 'test/*.mjs').trim().split('\n');
  const isStarted = (file: string) =>
    stories.some((name) => file === `test/processes/${name}.mjs`) ||
    git('grep', '-lE', `['/]${basename(file)}'`, '--', 'test/*.mjs') !== '';
  expect(harnesses.length).toBeGreaterThan(20);
  expect(harnesses.filter((file) => !named.includes(file) && !isStarted(file))).toEqual([]);
});

// macOS has no `timeout`.
const hasTimeout = spawnSync('timeout', ['1', 'true']).status === 0;

it.runIf(hasTimeout).each([
  ['passes', 'true', {}, '1 passed, 0 failed'],
  ['fails', 'false', { maySkip: ['fails'] }, '0 passed, 1 failed'],
  ['hangs', 'sleep 60', {}, '0 passed, 1 failed'],
  ['skips', 'echo "!! SKIPPED" >&2', { maySkip: ['another'] }, '0 passed, 1 failed'],
  ['skips in colour', 'echo "\x1b[22m\x1b[39m!! SKIPPED"', {}, '0 passed, 1 failed'],
  ['may skip', 'echo "!! SKIPPED"', { maySkip: ['may skip'] }, '0 passed, 0 failed, 1 skipped'],
  ['is overloaded', `echo "!! SKIPPED votes: ${OVERLOADED}"`, {}, '0 passed, 0 failed, 1 skipped'],
  ['is so in a release', `echo "!! SKIPPED votes: ${OVERLOADED}"`, { release: true }, '0 passed, 1 failed'],
])('a step that %s is counted so', async (name, command, options, last) => {
  let output = '';
  const write = (text: string) => {
    output += text;
  };
  const step = { name, seconds: name === 'hangs' ? 0.1 : 60, command };
  await runSteps([step], { maySkip: [], release: false, ...options, write, signal: new AbortController().signal });
  expect(output.trimEnd().split('\n').at(-1)).toBe(last);
});

it.runIf(hasTimeout)('a step that hangs is told so, and leaves no process', async () => {
  let output = '';
  const write = (text: string) => {
    output += text;
  };
  const step = {
    name: 'hangs',
    seconds: 1,
    command: 'trap "" TERM; sleep 600 >/dev/null 2>&1 & trap - TERM; echo "left $!"; wait',
  };
  await runSteps([step], { maySkip: [], release: false, write, signal: new AbortController().signal });
  expect(output).toContain('exceeded its limit of 1 s');
  const stateOf = (pid: string) => spawnSync('ps', ['-o', 'stat=', '-p', pid], { encoding: 'utf8' }).stdout;
  await expect.poll(() => stateOf(/left (\d+)/.exec(output)[1]), { timeout: 60_000 }).toMatch(/^(Z|$)/);
});

it.runIf(hasTimeout)('an interruption lets the running step clean up, and says how to go on', async () => {
  const interruption = new AbortController();
  let output = '';
  const write = (text: string) => {
    output += text;
    if (text.includes('at work')) interruption.abort();
  };
  const commands = {
    first: 'true',
    second: 'trap "echo cleaned; exit 0" TERM; { echo at work; exec sleep 600; } & wait',
    third: 'true',
  };
  const steps = Object.entries(commands).map(([name, command]) => ({ name, seconds: 600, command }));
  const { isGreen } = await runSteps(steps, { maySkip: [], release: true, write, signal: interruption.signal });
  expect(isGreen).toBe(false);
  expect(output).toMatch(/cleaned[\s\S]*.ci\/run --release --only second --only third\n.*\n1 passed, 2 failed\n$/);
});
