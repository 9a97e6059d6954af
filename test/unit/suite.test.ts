import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const RUNNER = new URL('../support/suite.mjs', import.meta.url);

function run(code: string, ...args: string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-suite-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'harness.mjs');
  const names = 'check, checkNone, checkProgram, exempt, oneOf, onEnd, skip, suite, test, whole';
  writeFileSync(file, `// What it shows.\nimport { ${names} } from ${JSON.stringify(RUNNER)};\n${code}`);
  const { status, stdout, stderr } = spawnSync(process.execPath, [file, ...args], {
    encoding: 'utf8',
    timeout: 60_000,
  });
  return { status, text: stdout + stderr, end: `${status}: ${stdout.trimEnd().split('\n').at(-1)}` };
}

const CLEAN_UPS = "for (const name of ['first', 'second']) onEnd(async () => console.log('ends', name));";
const TWO = "for (const title of ['one', 'two']) await test(title, () => check('a', true));";

it('a failed check fails the run', () => {
  const { end, text } = run("suite(); check('a', false, 7); checkNone('b', ['why']); checkNone('c', [undefined]);");
  expect(end).toBe('1: 1 passed, 2 failed');
  expect(text).toMatch(/FAILED a\s+7\nFAILED b\s+why/);
});

it('a throw fails its test, cleans up, and the next runs', () => {
  const { end, text } = run(`suite(); await test('bad', () => { ${CLEAN_UPS} throw new Error('why'); }); ${TWO}`);
  expect(end).toBe('1: 2 passed, 1 failed');
  expect(text).toMatch(/why.*ends second\nends first.*== one/s);
});

it.each([
  ['a throw outside of a test', "throw new Error('why')"],
  ['a wait that nothing can end', 'await new Promise(() => {})'],
  ['a clean-up that throws', "onEnd(() => { throw new Error('why'); })"],
  ...['SIGINT', 'SIGHUP'].map((signal) => [
    signal,
    `await test('b', () => new Promise((done) => setTimeout(done, 50_000, process.kill(process.pid, '${signal}'))))`,
  ]),
  ['an output that nobody reads', "process.stdout.emit('error', new Error('EPIPE'))"],
])('%s fails the run, and cleans up', (_what, code) => {
  const { end, text } = run(`suite(); ${CLEAN_UPS} check('a', true); ${code};`);
  expect(end).toBe('1: 1 passed, 1 failed');
  expect(text).toContain('ends second\nends first');
});

it('an --only that matches nothing is an error', () => {
  expect(run(`suite(); ${TWO}`, '--only', 'tw').end).toBe('0: 1 passed, 0 failed');
  expect(run(`suite(); ${TWO}`, '--only', 'tw', '--only', 'three').status).toBe(2);
  expect(run("suite({ parts: ['one'] });", '--only', 'three').status).toBe(2);
});

it('a complete name chooses its part alone, and --list runs nothing', () => {
  expect(run(`suite({ parts: ['a', 'ab', 'cd'] }); ${TWO}`, '--list', '--only', 'a', 'c').text).toBe('a\ncd\n');
  expect(run(`suite(); ${TWO}`, '--list').text).toBe('one\ntwo\n');
});

it('a flag has the type of its default, and a wrong one is an error', () => {
  const code = "check('a', suite({ flags: { seconds: 60 } }).flags.seconds === 0.5);";
  expect(['--seconds=0.5', '--seconds=x', '--second=1'].map((flag) => run(code, flag).status)).toEqual([0, 2, 2]);
  expect(run(code, '--help').text).toMatch(/What it shows.*--seconds, default 60/s);
});

it('a flag may be optional, repeatable or narrowed', () => {
  const code = `const { n, to } = suite({ flags: { n: whole(1), to: oneOf(['a', 2], []) } }).flags;
    check(JSON.stringify({ n, to }), true);`;
  expect(run(code).text).toContain('{"to":[]}');
  expect(run(code, '--n=3', '--to=2', '--to=a').text).toContain('{"n":3,"to":[2,"a"]}');
  expect(['--n=0', '--n=1.5', '--to=b'].map((flag) => run(code, flag).status)).toEqual([2, 2, 2]);
  expect(run(code, '-h').text).toContain('--to, repeatable, one of a, 2');
});

it('parts may depend on the flags, and describe themselves', () => {
  const code = "suite({ flags: { name: 'a' }, parts: ({ name }) => [{ name, event: 'why' }] });";
  expect(run(code, '--name=b', '--list').text).toBe('b  why\n');
  expect(run(code, '--name=b', '--only=a').status).toBe(2);
});

it('an exempt test is neither a pass nor a skip', () => {
  const { end, text } = run("suite(); await test('t', () => exempt('a'));");
  expect(end).toBe('0: 0 passed, 0 failed');
  expect(text).toMatch(/\n\n1 exempt\n/);
});

it('a run without any check fails', () => {
  expect(run('suite();').end).toBe('1: 0 passed, 1 failed');
  expect(run("suite(); await test('empty', () => {});").end).toBe('1: 0 passed, 1 failed');
});

it('a skip is printed and is no pass', () => {
  const { end, text } = run("suite(); await test('t', () => { check('a', true); skip('b', 'why'); });");
  expect(end).toBe('0: 0 passed, 0 failed');
  expect(text).toMatch(/^!! SKIPPED b: why$/m);
});

it('programs side by side each have their own verdict', () => {
  const { end, text } = run(`suite();
    const scripts = Object.entries({ a: 'true', b: 'false', c: 'echo "!! SKIPPED"' });
    await Promise.all(scripts.map(([name, script]) => test(name, () => checkProgram(name, ['sh', '-c', script]))));`);
  expect(end).toBe('1: 1 passed, 1 failed');
  expect(text.match(/(?<=^-- )\w: \w+/gm)?.sort()).toEqual(['a: passed', 'b: failed', 'c: skipped']);
});
