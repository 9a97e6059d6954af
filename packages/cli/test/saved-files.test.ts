/** Files as editors save them, and names as people paste them. */

import { randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findPassphrase, loadConfig, openHorcruxHome, parseConfig, parseDurationMs } from '@quorumsign/home';
import { importValidatorState } from '@quorumsign/home/keystore';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { testContext } from './context.js';
import { overridden } from './flags.js';
import { RunningCluster } from './running-cluster.js';

const SAVED: Record<string, (text: string) => Buffer> = {
  'with a byte order mark': (text) => Buffer.from(`\ufeff${text}`),
  'by PowerShell': (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le'),
  'as UTF-16BE without a mark': (text) => Buffer.from(text, 'utf16le').swap16(),
  'with spaces at the ends of lines': (text) => Buffer.from(text.replaceAll('\n', ' \t\n')),
};

let cluster: RunningCluster;
let config: string;
let outs = 0;
const inFolder = (name: string) => join(cluster.folder, name);

beforeAll(async () => {
  cluster = await RunningCluster.create();
  config = await readFile(join(cluster.home('alpha'), 'quorumsign.yaml'), 'utf8');
});
afterAll(() => cluster.end());

async function write(name: string, content: string | Buffer) {
  await writeFile(inFolder(name), content, { mode: 0o600 });
  return inFolder(name);
}

function create(...flags: string[]) {
  const members = ['--threshold', '2', '--cosigner', 'a=a.test:1', '--cosigner', 'b=b.test:1'];
  return cluster.command('alpha', 'cluster', 'create', ...members, '--out', inFolder(`out-${++outs}`), ...flags);
}

describe.each(Object.entries(SAVED))('a file that was saved %s', (_how, save) => {
  it('is the same key and state of tmkms', async () => {
    const key = `${randomBytes(32).toString('base64')}\n`;
    const addressOf = async (content: string | Buffer) => {
      const flags = ['--key', await write('key', content), '--never-signed', '--plaintext-shares', '-o', 'json'];
      const { out, err } = await cluster.command(
        'alpha',
        'keys',
        'split',
        '--chain-id',
        'x',
        '--out',
        inFolder(`out-${++outs}`),
        ...flags,
      );
      return out === '' ? expect.fail(err) : JSON.parse(out).address;
    };
    expect(await addressOf(save(key))).toBe(await addressOf(key));
    const state = '{\n"height": "850", "round": "0", "step": 2, "block_id": null\n}\n';
    expect(await importValidatorState(await write('state', save(state)))).toMatchObject({
      height: 850n,
      writtenBy: 'tmkms',
    });
  });

  it('is the same home, also in a backup', async () => {
    const home = cluster.home('beta');
    const names = ['quorumsign.yaml', 'tls/ca.pem', 'tls/cert.pem', 'tls/key.pem', 'tls/node-identity.key'];
    const clean = await Promise.all(names.map((name) => readFile(join(home, name), 'utf8')));
    const before = await loadConfig(home);
    for (const [at, name] of names.entries()) await writeFile(join(home, name), save(clean[at] ?? ''));
    try {
      expect(await loadConfig(home)).toEqual(before);
      await cluster.must('beta', 'config', 'check');
      const [out, pass] = [inFolder(`out-${++outs}`), ['--passphrase-file', inFolder('pass')]];
      await cluster.must('beta', 'backup', '--out', out, ...pass);
      await cluster.must('beta', 'backup', 'verify', join(out, ...(await readdir(out))), ...pass);
    } finally {
      for (const [at, name] of names.entries()) await writeFile(join(home, name), clean[at] ?? '');
    }
  });
});

describe('a passphrase with something that an editor does not show', () => {
  it.each([
    ['\ufeffcorrect horse\n', 'is saved as UTF-8 with a byte order mark'],
    ['correct horse \n', 'has a space after the passphrase'],
  ])('%j makes no new home, and still opens an old one', async (text, problem) => {
    const passphraseFile = await write('odd', text);
    const made = await create('--chain-id', 'x', '--passphrase-file', passphraseFile);
    expect([made.code, made.err]).toEqual([2, expect.stringContaining(problem)]);
    const context = testContext(undefined);
    expect(await findPassphrase(context, { passphraseFile, isNew: false })).toBe(text.slice(0, -1));
    expect(context.err).toContain(problem);
  });

  it('random bytes make no new home', async () => {
    const file = await write('random', Buffer.from('fffffefdfcfbfaf9f8f7f6f5', 'hex'));
    const made = await create('--chain-id', 'x', '--passphrase-file', file);
    expect([made.code, made.err]).toEqual([2, expect.stringContaining('has bytes that are not UTF-8')]);
  });
});

it.each([
  ['--chain-id', 'hub-4 ', '"hub-4 "'],
  ['--chain-id', 'hub-4\r', '"hub-4\\r"'],
  ['--chain-id', 'hub\u200b-4', '"hub\\u200b-4"'],
  ['--cluster', 'one\nimage: other', '"one\\nimage: other"'],
])('%s %j is refused', async (flag, name, shown) => {
  const { code, err } = await create(...overridden(['--chain-id', 'x'], [flag, name], flag), '--plaintext-shares');
  expect([code, err]).toEqual([2, expect.stringContaining(`${flag}: ${shown} has an invisible character`)]);
});

it.each([
  ['raft: {', 'raft:\u00a0{', 'a no-break space'],
  ['    limits:', '\tlimits:', 'indented with a tab'],
])('%j written as %j is named', (clean, written, cause) => {
  expect(() => parseConfig(config.replace(clean, written), 'q.yaml')).toThrow(cause);
});

describe('a number', () => {
  const withLimit = (limit: string) => parseConfig(config.replace('heightJump: 100', limit), 'q.yaml');

  it('with a dot before three digits is not guessed', () => {
    expect(() => withLimit('heightJump: 1.000')).toThrow(/q.yaml:\d+:\d+: heightJump: 1.000 may mean 1 or 1000/);
    expect(() => parseConfig(config.replace('    nodes:', '    floor: 850.000\n    nodes:'), 'q.yaml')).toThrow(
      /850 or 850000/,
    );
  });

  it('as Helm writes it is read', () => {
    expect(withLimit('heightJump: 1e+06').chains[0]?.limits.heightJump).toBe(1_000_000);
  });
});

it.each([
  ['1h30m', 5_400_000],
  ['1h0m0s', 3_600_000],
  ['1m0.5s', 60_500],
  ['1s500ms', 1500],
  ['30m1h', undefined],
  ['1h30', undefined],
  ['', undefined],
])('the duration %j', (text, ms) => {
  expect(parseDurationMs(text)).toBe(ms);
});

describe('the limit is named for', () => {
  it('a certificate without an end', async () => {
    const file = join(cluster.home('gamma'), 'tls', 'ca.pem');
    await rm(file);
    await symlink('/dev/zero', file);
    const { out, err } = await cluster.command('gamma', 'config', 'check');
    expect(out + err).toContain('more than 65536 bytes');
  });

  it.each([
    ['[', 'nested deeper than 64'],
    ['- ', 'nested deeper than 64'],
    [']', 'more than 1000 errors'],
    ['a: 1\n', 'more than 80000 words'],
  ])('a Horcrux config of 1 MB of %j', async (piece, limit) => {
    await mkdir(inFolder('horcrux'), { recursive: true });
    await write('horcrux/config.yaml', piece.repeat(1_000_000 / piece.length));
    await expect(openHorcruxHome(inFolder('horcrux'), undefined)).rejects.toThrow(limit);
  });

  it('a configuration with 25,000 keys', () => {
    const keys = (length: number) => Array.from({ length }, (_, at) => `k${at}: 1\n`).join('');
    expect(() => parseConfig(keys(25_000), 'q.yaml')).toThrow('more than 80000 words');
    expect(() => parseConfig(keys(1001), 'q.yaml')).toThrow('more than 1000 keys');
  });
});
