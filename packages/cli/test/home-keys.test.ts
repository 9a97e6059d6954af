/** Each cosigner has a secret of its own, and no command that deals shares needs one. */

import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { listShares, readHomeKey } from '@quorumsign/home/keystore';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { unlockShare } from '../../home/src/keystore/home-key.js';
import { run } from '../src/program.js';
import { checked } from './checksum.js';
import { testContext } from './context.js';
import { freePort } from './ports.js';
import { ALL, RunningCluster } from './running-cluster.js';

const cluster = await RunningCluster.empty(false);
afterAll(() => cluster.end());
const path = (...parts: string[]) => join(cluster.folder, ...parts);
const secretOf = (name: string) => `the secret of ${name}`;
const publicKeys: Record<string, string> = {};
const keyFlags = (...pairs: string[]) => pairs.flatMap((pair) => ['--home-key', pair]);
const files = (names = ALL) => keyFlags(...names.map((name) => `${name}=${path(`${name}.json`)}`));
const keys = () => keyFlags(...ALL.map((name) => `${name}=${publicKeys[name]}`));
const create = ['cluster', 'create', '--chain-id', 'main-1', '--threshold', '2'];

beforeAll(async () => {
  for (const name of [...ALL, 'delta']) {
    await writeFile(path(`${name}.pass`), `${secretOf(name)}\n`);
    const flags = ['--out', path(`${name}.json`), '--passphrase-file', path(`${name}.pass`), '-o', 'json'];
    publicKeys[name] = JSON.parse(await cluster.must(name, 'keys', 'init', ...flags)).homeKey;
  }
  for (const name of ALL)
    create.push(
      '--cosigner',
      `${name}=127.0.0.1:${await freePort()}`,
      '--http',
      `${name}=127.0.0.1:${await freePort()}`,
    );
  const { code, err } = await cluster.command('alpha', ...create, ...files(), '--out', path('c'));
  expect(code, err).toBe(0);
  expect(err).toContain(`beta: home key ${publicKeys.beta}\n`);
  expect(err).not.toContain('one passphrase');
});

/** The cosigners whose secret and home key open a file. */
async function openers(file: string): Promise<string[]> {
  const content = await readFile(file);
  const found = [];
  for (const name of ALL) {
    const passphrase = secretOf(name);
    const homeKey = await readHomeKey({ directory: cluster.shares(name), passphrase });
    if (await unlockShare(file, content, { homeKey, passphrase }).catch(() => undefined)) found.push(name);
  }
  return found;
}

it('a secret opens the share and the key of one home only', async () => {
  for (const name of ALL)
    for (const file of ['main-1.age', 'home.key'])
      expect(await openers(join(cluster.shares(name), file))).toEqual([name]);
});

it('keys generate and keys next encrypt each share to its home', async () => {
  await cluster.must('alpha', 'keys', 'generate', '--chain-id', 'more-1', '--out', path('more'), ...keys());
  await writeFile(path('next.key'), Buffer.alloc(32, 7).toString('base64'), { mode: 0o600 });
  const next = ['--key', path('next.key'), '--never-signed', '--out', path('next')];
  await cluster.must('alpha', 'keys', 'next', '--chain-id', 'main-1', ...next, ...keys());
  for (const name of ALL)
    for (const folder of ['more', 'next']) {
      const [share] = await listShares(path(folder, name, 'shares'));
      expect(await openers(share?.file ?? '')).toEqual([name]);
    }
});

it('the Secrets of the chart have the prepared key', async () => {
  await cluster.must('alpha', ...create, ...files(), '--helm', path('helm'));
  const [, shares] = parseAllDocuments(await readFile(path('helm', 'beta.yaml'), 'utf8'));
  expect(shares?.getIn(['data', 'home.key'])).toBe(JSON.parse(await readFile(path('beta.json'), 'utf8')).lockedKey);
});

it('one passphrase for all still works, with a warning', async () => {
  const { code, err } = await cluster.command(
    'alpha',
    ...create,
    '--passphrase-file',
    path('pass'),
    '--out',
    path('one'),
  );
  expect(code).toBe(0);
  expect(err).toContain('warning: every cosigner needs this one passphrase');
});

it('one passphrase for all has to be typed: no variable, credential or prompt gives it', async () => {
  await mkdir(path('credentials'));
  await writeFile(path('credentials', 'passphrase'), 'of a service\n');
  const environment = { QUORUMSIGN_PASSPHRASE_FILE: path('pass'), CREDENTIALS_DIRECTORY: path('credentials') };
  vi.stubEnv('QUORUMSIGN_PASSPHRASE_FILE', path('pass'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const context = testContext(undefined, { environment, promptSecret: async () => 'at the prompt' });
  expect(await run([...create, '--out', path('untyped')], context)).toBe(2);
  expect(context.err).toContain('Each cosigner needs a secret of its own');
  expect(existsSync(path('untyped'))).toBe(false);
});

it('keys init replaces no file', async () => {
  const flags = ['--out', path('alpha.json'), '--passphrase-file', path('pass')];
  expect((await cluster.command('alpha', 'keys', 'init', ...flags)).err).toContain('WOULD_OVERWRITE');
});

const generate = ['keys', 'generate', '--chain-id', 'refused-1'];
it.each<[string, () => string[]]>([
  ['The home key of gamma is missing', () => [...create, ...files(['alpha', 'beta'])]],
  ['names alpha twice', () => [...create, ...files(['alpha', ...ALL])]],
  ['delta is not a cosigner', () => [...create, ...files([...ALL, 'delta'])]],
  ['A new home needs more than a key', () => [...create, ...keys()]],
  ['is not JSON', () => [...create, ...keyFlags(`alpha=${path('pass')}`)]],
  ['needs no passphrase', () => [...create, ...files(), '--plaintext-shares']],
  ['alpha and beta have the same', () => [...create, ...files(['alpha']), ...keyFlags(`beta=${path('alpha.json')}`)]],
  [
    'beta and gamma have the same',
    () => [...generate, ...keyFlags(`beta=${publicKeys.beta}`, `gamma=${publicKeys.beta}`)],
  ],
  ['is mistyped', () => [...generate, ...keyFlags(`alpha=${publicKeys.alpha?.slice(0, -1)}`)]],
  ['Give --home-key NAME=age1', () => [...generate, ...keyFlags(`${publicKeys.alpha}`)]],
])('nothing is written: %s', async (message, args) => {
  const { code, err } = await cluster.command('alpha', ...args(), '--out', path('refused'));
  expect(err).toContain(message);
  expect({ code, isWritten: existsSync(path('refused')) }).toEqual({ code: 2, isWritten: false });
});

it('a recipient with its name twice is told how to write it', async () => {
  const flags = [...keyFlags(`alpha=alpha=${publicKeys.alpha}`), '--out', path('refused')];
  expect(await cluster.command('alpha', ...generate, ...flags)).toMatchObject({
    code: 2,
    err: expect.stringContaining('"alpha=" twice. Write --home-key alpha=age1…'),
  });
});

it('a cluster runs on its own secrets, takes a chain, and admits a newcomer', async () => {
  const pass = (name: string) => ['--passphrase-file', path(`${name}.pass`)];
  const shown = `alpha=${publicKeys.alpha}\n`;
  expect(await cluster.must('alpha', 'keys', 'show', '--home-key', ...pass('alpha'))).toBe(shown);
  cluster.launch('alpha', pass('beta'));
  expect(await cluster.ended('alpha')).toBe(2);
  const command = JSON.stringify(['/bin/cat', path('alpha.pass')]);
  await cluster.configure('alpha', (text) => text.replace('backup: []', `$&, passphraseCommand: ${command}`));
  for (const name of ALL) cluster.launch(name, name === 'alpha' ? [] : pass(name));
  for (const name of ALL) await cluster.logs(name, '"msg":"ready"');
  expect(await cluster.must('beta', 'keys', 'show', '--home-key')).toBe(`beta=${publicKeys.beta}\n`);

  const wrong = keyFlags(`alpha=${publicKeys.alpha}`, `beta=${publicKeys.beta}`, `gamma=${publicKeys.delta}`);
  await cluster.must('alpha', 'keys', 'generate', '--chain-id', 'side-1', '--out', path('side'), ...wrong);
  await cluster.copyShares(path('side'), ALL);
  await cluster.listSide(ALL, 'floor: "0",');
  for (const name of ['alpha', 'beta']) expect(await cluster.must(name, 'config', 'reload')).toContain('side-1');
  expect((await cluster.command('gamma', 'config', 'reload')).err).toContain(
    `encrypted to another home's home.key, not to ${publicKeys.gamma}`,
  );

  const add = ['--remove', 'gamma', '--add', `delta=127.0.0.1:${await freePort()}`, '--out', path('change.json')];
  await cluster.must('alpha', 'members', 'change', ...add);
  expect(await readFile(path('change.json'), 'utf8')).not.toContain('passphraseCommand');
  const where = ['--ca', path('c', 'ca'), '--out', path('new')];
  // A variable that is set for a start locks no new home.
  vi.stubEnv('QUORUMSIGN_PASSPHRASE_FILE', path('pass'));
  onTestFinished(() => void vi.unstubAllEnvs());
  await cluster.must('alpha', 'members', 'admit', ...checked(path('change.json')), ...where, ...files(['delta']));
  const homeKey = await readHomeKey({ directory: path('new', 'delta', 'shares'), passphrase: secretOf('delta') });
  expect(homeKey?.recipient).toBe(publicKeys.delta);
}, 120_000);
