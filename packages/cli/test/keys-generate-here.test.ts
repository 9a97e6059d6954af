import { spawnSync } from 'node:child_process';
import { mkdtemp, readdir, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../src/index.js';
import { testContext } from './context.js';
import { PROGRAM } from './program.js';

let directory: string;
const home = () => join(directory, 'cluster', 'alpha');

beforeEach(async () => {
  directory = await realpath(await mkdtemp(join(tmpdir(), 'quorumsign-released-')));
  const context = testContext(directory);
  const args = [
    ...['cluster', 'create', '--chain-id', 'one', '--threshold', '2', '--plaintext-shares'],
    ...['alpha=127.0.0.1:1', 'beta=127.0.0.1:2', 'gamma=127.0.0.1:3'].flatMap((each) => ['--cosigner', each]),
    ...['--out', join(directory, 'cluster')],
  ];
  expect(await run(args, context), context.err).toBe(0);
});
afterEach(() => rm(directory, { recursive: true, force: true }));

describe('keys generate without --out', () => {
  // A process, because the default folder is relative.
  const generate = (...args: string[]) =>
    spawnSync(process.execPath, [PROGRAM, 'keys', 'generate', '--home', home(), '-o', 'json', ...args], {
      cwd: directory,
      encoding: 'utf8',
    });

  it('writes the shares of a new chain to shares/, and says that the key was made here', async () => {
    const { status, stdout, stderr } = generate('--chain-id', 'two', '--floor', '7', '--plaintext-shares');
    expect(status, stderr).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ out: join(directory, 'shares'), chainId: 'two', floor: '7' });
    expect(await readdir(join(directory, 'shares'))).toEqual(['.gitignore', 'README.txt', 'alpha', 'beta', 'gamma']);
    expect(stderr).toContain('two is not in quorumsign.yaml, so this machine makes its key');
  });

  it('makes no second key for a chain of the cluster', async () => {
    const { status, stderr } = generate('--chain-id', 'one', '--plaintext-shares');
    expect(status).toBe(2);
    expect(stderr).toContain('one is in quorumsign.yaml already, so no key was made');
    expect(await readdir(directory)).toEqual(['cluster']);
  });
});
