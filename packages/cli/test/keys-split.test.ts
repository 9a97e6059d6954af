import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../src/program.js';
import { type TestContext, testContext } from './context.js';
import { overridden } from './flags.js';
import { makeOnce } from './make-once.js';
import { runProgram } from './program.js';
import { KEY } from './validator-key.js';

let directory: string;
let context: TestContext;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-split-'));
  context = testContext(directory);
  await makeOnce('cluster', join(directory, 'cluster'), async () => {
    const made = await quorumsign(
      ...['cluster', 'create', '--chain-id', 'one', '--threshold', '2', '--plaintext-shares', '--never-signed'],
      ...['alpha=127.0.0.1:7070', 'beta=127.0.0.1:7071', 'gamma=127.0.0.1:7072'].flatMap((each) => [
        '--cosigner',
        each,
      ]),
      ...['--out', join(directory, 'cluster')],
    );
    expect(made).toBe(0);
  });
  context.out = '';
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const quorumsign = (...args: string[]) => run(args, context);
const home = () => join(directory, 'cluster', 'alpha');
const out = () => join(directory, 'shares');
const generate = (...more: string[]) =>
  quorumsign(
    'keys',
    'generate',
    '--home',
    home(),
    ...overridden(['--chain-id', 'two', '--out', out()], more, '--chain-id', '--out'),
  );

describe('keys generate', () => {
  it('writes a share for every cosigner, and prints the entry for quorumsign.yaml', async () => {
    expect(await generate('--plaintext-shares', '--floor', '77')).toBe(0);
    expect((await readdir(out())).sort()).toEqual(['.gitignore', 'README.txt', 'alpha', 'beta', 'gamma']);
    expect((await readdir(join(out(), 'beta', 'shares'))).sort()).toEqual([
      expect.stringMatching(/^sealed-seed-/),
      'two.json',
      'two.share',
    ]);
    expect(context.out).toContain('floor: "77"');
    await cp(join(out(), 'alpha', 'shares'), join(home(), 'shares'), { recursive: true });
    const file = join(home(), 'quorumsign.yaml');
    const before = await readFile(file, 'utf8');
    await writeFile(file, before.replace(/^chains:\n/m, 'chains:\n  - { chainId: two, floor: "77", nodes: [] }\n'));
    expect(await quorumsign('config', 'check', '--home', home())).toBe(0);
    context.out = '';
    expect(await quorumsign('keys', 'show', '--home', home())).toBe(0);
    expect(context.out).toMatch(/chain +two/);
  });

  it('overwrites nothing', async () => {
    expect(await generate('--plaintext-shares')).toBe(0);
    expect(await generate('--plaintext-shares')).toBe(2);
    expect(context.err).toContain('WOULD_OVERWRITE');
  });

  it('says why a folder cannot be made, with the path that was typed', async () => {
    const tooLong = join(directory, 'x'.repeat(250));
    expect(await generate('--plaintext-shares', '--out', tooLong)).toBe(2);
    expect(context.err).toContain(`FILE: ${tooLong}: this directory cannot be made: ENAMETOOLONG`);
    expect(context.err).not.toContain('.tmp');
    expect(await readdir(directory)).toEqual(['cluster']);
  });

  it.each([
    ['a chain that is there', ['--chain-id', 'one', '--plaintext-shares'], /has the chain one already/],
    ['neither passphrase nor --plaintext-shares', [], /--passphrase-file/],
    ['a floor that is no height', ['--plaintext-shares', '--floor', '0'], /--floor/],
  ])('refuses %s', async (_name, more, message) => {
    expect(await generate(...more)).toBe(2);
    expect(context.err).toMatch(message);
    await expect(readdir(out())).rejects.toThrow();
  });
});

describe('keys split', () => {
  it('refuses a key that may have signed without a floor', async () => {
    const key = join(directory, 'key.json');
    await writeFile(key, JSON.stringify(KEY), { mode: 0o600 });
    const args = ['--home', home(), '--chain-id', 'two', '--key', key, '--plaintext-shares', '--out', out()];
    expect(await quorumsign('keys', 'split', ...args)).toBe(3);
    expect(context.err).toContain('FLOOR_MISSING');
  });

  it('reads a key from its standard input', async () => {
    const args = ['--home', home(), '--chain-id', 'two', '--key', '/dev/stdin', '--floor', '7', '--plaintext-shares'];
    const input = JSON.stringify(KEY);
    const { code, out: said, err } = await runProgram(['keys', 'split', ...args, '--out', out()], { input });
    expect(code, err).toBe(0);
    expect(said).toContain(KEY.address);
  });

  it('does not let a file control the terminal', async () => {
    const key = join(directory, 'evil.json');
    const evil = { ...KEY, priv_key: { ...KEY.priv_key, type: '\u001b[2Jevil' } };
    await writeFile(key, JSON.stringify(evil), { mode: 0o600 });
    const args = ['--home', home(), '--chain-id', 'two', '--key', key, '--floor', '7', '--plaintext-shares'];
    expect(await quorumsign('keys', 'split', ...args, '--out', out())).toBe(2);
    expect(context.err).toContain('this key is ?[2Jevil;');
  });

  it('lists the steps in the right order', async () => {
    const key = join(directory, 'key.json');
    await writeFile(key, JSON.stringify(KEY), { mode: 0o600 });
    const args = ['--home', home(), '--chain-id', 'two', '--key', key, '--floor', '7', '--plaintext-shares'];
    expect(await quorumsign('keys', 'split', ...args, '--out', out())).toBe(0);
    const steps = [...(await readFile(join(out(), 'README.txt'), 'utf8')).matchAll(/^(\d)\. (\w+ \w+)/gm)];
    expect(steps.map(([, number, words]) => `${number} ${words}`)).toEqual([
      '1 Stop the',
      '2 Copy NAME',
      '3 Add to',
      '4 On every',
      '5 On every',
      '6 If this',
      '7 Back up',
      '8 When new',
      '9 Delete this',
    ]);
  });
});
