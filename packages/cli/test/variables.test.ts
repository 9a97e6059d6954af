import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import { run } from '../src/index.js';
import { build } from '../src/program.js';
import { testContext } from './context.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-variables-'));
afterAll(() => rm(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

const key = join(folder, 'key');
await writeFile(key, Buffer.alloc(32, 7).toString('base64'), { mode: 0o600 });

async function runWith(environment: Record<string, string>, args: string[]): Promise<{ code: number; err: string }> {
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  const context = testContext(folder, { environment });
  return { code: await run(args, context), err: context.err };
}

const create = (out: string, ...flags: string[]): string[] => [
  ...['cluster', 'create', '--chain-id', 'c', '--threshold', '2'],
  ...['--cosigner', 'alpha=127.0.0.1:7070', '--cosigner', 'beta=127.0.0.1:7071'],
  ...['--plaintext-shares', '--out', join(folder, out), ...flags],
];

it('only the listed flags have a variable', () => {
  const variables = (command: Command): string[] => [
    ...command.options.flatMap(({ envVar }) => (envVar === undefined ? [] : `${command.name()} ${envVar}`)),
    ...command.commands.flatMap(variables),
  ];
  const all = variables(build(testContext(folder), () => {}));
  expect(all).toContain('start QUORUMSIGN_PASSPHRASE_FILE');
  expect(all).toContain('rotate-passphrase QUORUMSIGN_NEW_PASSPHRASE_FILE');
  expect(all.filter((each) => !each.endsWith('_PASSPHRASE_FILE'))).toEqual([
    'quorumsign QUORUMSIGN_HOME',
    'quorumsign QUORUMSIGN_OUTPUT',
    'quorumsign QUORUMSIGN_LOG_LEVEL',
    'quorumsign QUORUMSIGN_LOG_FORMAT',
    'start QUORUMSIGN_FROM',
    'start QUORUMSIGN_RAFT_TRACE',
  ]);
});

it('a leftover variable neither skips the stand-by nor says yes', async () => {
  const leftover = { QUORUMSIGN_NEVER_SIGNED: '1', QUORUMSIGN_YES: '1' };
  expect(await runWith(leftover, create('blind', '--key', key))).toMatchObject({ code: 3 });
  expect(await runWith(leftover, create('watched', '--key', key, '--rpc', 'http://127.0.0.1:1'))).toMatchObject({
    code: 0,
  });
  const home = join(folder, 'watched', 'alpha');
  expect(await readFile(join(home, 'quorumsign.yaml'), 'utf8')).toMatch(/^ +standby: true/im);
  expect(await runWith(leftover, ['--home', home, 'state', 'reset', 'c', '--reset-number', '1'])).toEqual({
    code: 2,
    err: expect.stringContaining('give --yes'),
  });
});

it.each([
  ['QUORUMSIGN_KEY', '--key', create('new')],
  ['QUORUMSIGN_STATE', '--state', create('new', '--key', key)],
  ['QUORUMSIGN_FLOOR', '--floor', ['keys', 'import', '--from', 'horcrux', folder]],
  ['QUORUMSIGN_FLOOR', '--floor', ['state', 'reset', 'c', '--reset-number', '1', '--yes', '-f', 'cluster.yaml']],
  ['QUORUMSIGN_RESET_NUMBER', '--reset-number', ['recover', '--yes']],
])('%s in place of %s does not fall away silently', async (name, flag, args) => {
  const { code, err } = await runWith({ [name]: '5' }, args);
  expect({ code, err }).toEqual({ code: 2, err: expect.stringMatching(`${name} is set.*Type ${flag}`) });
});

it('a typed flag, or a command without that flag, goes on beside such a variable', async () => {
  const leftover = { QUORUMSIGN_KEY: '/nowhere', QUORUMSIGN_FLOOR: '5' };
  expect(await runWith(leftover, create('typed', '--key', key, '--floor', '9'))).toMatchObject({ code: 0 });
  expect(await runWith(leftover, ['version'])).toMatchObject({ code: 0 });
});
