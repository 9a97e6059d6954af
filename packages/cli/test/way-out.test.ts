/** The seed of a key, from the split to the export, in clusters that run. */

import { sign } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findSealedSeed, openSeed, renderCometbftKey, renderSealedSeed, seedFileName } from '@quorumsign/home/keystore';
import { afterEach, expect, it, vi } from 'vitest';
import { checked } from './checksum.js';
import { freePort } from './ports.js';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';
import { KEY } from './validator-key.js';

const KEY_TEXT = JSON.stringify(KEY, undefined, 2);
let cluster: RunningCluster;
afterEach(() => cluster.end());

const path = (...names: string[]): string => join(cluster.folder, ...names);
const seedFile = (name: string): string => join(cluster.shares(name), seedFileName(KEY.address));
const inEpoch = (epoch: number): string[] => [`${epoch} main-1`, `${epoch} side-1`];
const exporting = (): string[] => ['keys', 'export', '--to', 'cometbft', '--out', path('out'), '--yes'];
const exported = (name: string): Promise<string> => readFile(path('out', 'side-1', name), 'utf8');

/** `main-1` has a new key, and `side-1` that of a key file. */
async function split(): Promise<void> {
  cluster = await RunningCluster.create();
  await writeFile(path('key.json'), KEY_TEXT, { mode: 0o600 });
  const flags = ['--chain-id', 'side-1', '--key', path('key.json'), '--never-signed', '--out', path('side')];
  await cluster.must('alpha', 'keys', 'split', ...flags, ...cluster.lock);
  await cluster.copyShares(path('side'), ALL);
  await cluster.listSide(ALL, 'floor: "0",');
}

async function leaveAlone([last = '', ...others]: readonly string[]): Promise<void> {
  const change = ['members', 'change', ...others.flatMap((name) => ['--remove', name]), '--threshold', '1'];
  const propose = async () => {
    expect(cluster.cosigner(last)?.epochStatus().connected).toEqual(expect.arrayContaining(others));
    return JSON.parse(await cluster.must(last, ...change, '-o', 'json'));
  };
  const { id, epoch, apply } = await vi.waitFor(propose, PATIENCE);
  await cluster.apply(id, apply);
  await cluster.have([last], inEpoch(epoch));
}

it('t shares give back the key file that was split', async () => {
  await split();
  await cluster.start();
  expect(await cluster.must('alpha', 'keys', 'show')).toContain('ways out    cometbft, horcrux, tmkms');
  expect(await cluster.must('alpha', ...exporting(), '--dry-run')).toContain('--remove beta --remove gamma');
  await leaveAlone(ALL);
  expect(await cluster.must('alpha', ...exporting(), '--dry-run')).toContain('Next, stop this cosigner');
  expect((await readdir(cluster.folder)).filter((name) => name.startsWith('out'))).toEqual([]);
  for (const name of ['beta', 'gamma']) await cluster.ended(name);
  await cluster.stop();
  await cluster.must('alpha', ...exporting());
  expect(await exported('priv_validator_key.json')).toBe(KEY_TEXT);
  for (const name of ['beta', 'gamma']) expect(await readdir(cluster.shares(name))).toEqual([]);
});

it('t − 1 shares do not', async () => {
  await split();
  expect((await cluster.command('alpha', ...exporting())).err).toContain('the key needs 2 of them');
  expect(existsSync(path('out'))).toBe(false);
  const sealed = (await findSealedSeed(cluster.shares('alpha'), KEY.address)).sealed ?? expect.fail();
  const bytes = (base64: string): Buffer => Buffer.from(base64, 'base64');
  const { share } = JSON.parse(await readFile(join(cluster.shares('alpha'), 'side-1.share'), 'utf8'));
  expect(() => openSeed(sealed, bytes(share), bytes(KEY.pub_key.value))).toThrow('does not open it');
  expect(Buffer.from(sealed).includes(bytes(KEY.priv_key.value).subarray(0, 32))).toBe(false);
});

it('the exported state is not below any vote', async () => {
  await split();
  await cluster.start();
  // The cosigner that stays has no part in the last vote.
  await cluster.stopOne('alpha');
  expect((await cluster.sideVotes(6n, 7n)).signed.at(-1)).toBe(true);
  await cluster.start(['alpha']);
  await leaveAlone(ALL);
  await cluster.must('alpha', 'pause', 'side-1', '--yes');
  await cluster.stop();
  expect((await cluster.command('alpha', ...exporting())).err).toContain('side-1 is paused or stands by');
  expect(JSON.parse(await exported('priv_validator_state.json'))).toEqual({ height: '7', round: 0, step: 2 });
});

it('the seed survives a refresh, a change of all members, and a recovery from backups', async () => {
  await split();
  await cluster.start();
  await cluster.lead(['beta', 'gamma']);
  await cluster.apply(await cluster.propose('keys', 'refresh'), ALL);
  await cluster.have(ALL, inEpoch(2));

  const next = ['delta', 'epsilon'];
  const flags = [...ALL.flatMap((name) => ['--remove', name]), '--threshold', '2', '--out', path('change.json')];
  const homes = ['--ca', path('c', 'ca'), '--out', path('new'), ...cluster.lock];
  for (const name of next) {
    flags.push('--add', `${name}=127.0.0.1:${await freePort()}`);
    homes.push('--http', `${name}=127.0.0.1:${await freePort()}`);
  }
  const id = await cluster.propose('members', 'change', ...flags);
  await cluster.must('alpha', 'members', 'admit', ...checked(path('change.json')), ...homes);
  for (const name of next) await rename(path('new', name), cluster.home(name));
  for (const name of next) cluster.launch(name);
  await cluster.apply(id, ALL);
  await cluster.have(next, inEpoch(3));
  await cluster.stop();

  const passphrase = ['--passphrase-file', path('pass')];
  for (const name of next) {
    await mkdir(path(name));
    await cluster.must(name, 'backup', '--out', path(name), ...passphrase);
    await rm(cluster.home(name), { recursive: true });
    await cluster.must(name, 'backup', 'restore', path(name, ...(await readdir(path(name)))), ...passphrase);
  }
  const answers = ['--floor', 'main-1=10', '--floor', 'side-1=10', ...next.flatMap((name) => ['--destroyed', name])];
  await Promise.all(next.map((name, at) => cluster.must(name, 'recover', '--yes', ...(at === 0 ? answers : []))));
  await cluster.start(next);
  await cluster.have(next, inEpoch(5));
  await leaveAlone(next);
  await cluster.stop();
  await cluster.must('delta', ...exporting());
  expect(await exported('priv_validator_key.json')).toBe(KEY_TEXT);
});

it("one member's wrong sealed seed does not lose the right one", async () => {
  await split();
  const right = await readFile(seedFile('beta'), 'utf8');
  const sealed = (await findSealedSeed(cluster.shares('alpha'), KEY.address)).sealed ?? expect.fail();
  const wrong = sealed.with(40, (sealed[40] ?? 0) ^ 1);
  await writeFile(seedFile('alpha'), renderSealedSeed(wrong));
  await rm(seedFile('gamma'));
  expect((await cluster.command('alpha', 'keys', 'show')).err).toContain('is damaged');
  // alpha and beta deal. An honest dealer would not even send it.
  cluster.depsOf = (name, deps) =>
    name === 'alpha' ? { ...deps, shareFiles: { ...deps.shareFiles, sealedSeedOf: () => wrong } } : deps;
  await cluster.start();
  await cluster.lead(['beta', 'gamma']);
  await cluster.apply(await cluster.propose('keys', 'refresh'), ALL);
  await cluster.have(ALL, inEpoch(2));
  for (const name of ALL) expect(await readFile(seedFile(name), 'utf8'), name).toBe(right);
});

it("a cluster of 0.3.0 adds its seed, and another key's file is refused", async () => {
  await split();
  // Release 0.3.0 writes the same home without this file. `test/upgrade/seed.mjs` runs that release.
  for (const name of ALL) await rm(seedFile(name));
  await cluster.start();
  expect((await cluster.command('alpha', ...exporting(), '--dry-run')).err).toContain('has no seed of side-1');
  const add = (...flags: string[]) => cluster.command('beta', 'keys', 'add-seed', ...flags);
  const before = await readdir(cluster.shares('beta'));
  for (const [content, problem] of [
    [renderCometbftKey(new Uint8Array(32)), 'this home has no share of it'],
    [Buffer.alloc(64, 64).toString('base64'), 'has an expanded key, and no seed'],
  ] as const) {
    await writeFile(path('other'), content, { mode: 0o600 });
    expect(await add('--key', path('other'))).toMatchObject({ code: 1, err: expect.stringContaining(problem) });
  }
  expect((await add()).code).toBe(2);
  expect((await add('--sealed', path('key.json'))).code).toBe(2);
  expect(await readdir(cluster.shares('beta'))).toEqual(before);
  await cluster.must('no-home', 'keys', 'add-seed', '--key', path('key.json'), '--out', path('sealed'));
  expect((await add('--sealed', path('sealed'))).out).toContain('needs a new backup');
  expect((await add('--key', path('key.json'))).out).toContain('already');
  // The key has signed this copy too, but it does not open.
  const body = (await findSealedSeed(cluster.shares('beta'), KEY.address)).sealed.slice(0, 65).fill(7, 33);
  const pair = Buffer.from(KEY.priv_key.value, 'base64');
  const key = { kty: 'OKP', crv: 'Ed25519', d: pair.toString('base64url', 0, 32), x: pair.toString('base64url', 32) };
  const signed = Buffer.concat([Buffer.from('\0quorumsign/sealed-seed/1/signature'), body]);
  await writeFile(seedFile('beta'), renderSealedSeed([...body, ...sign(null, signed, { key, format: 'jwk' })]));
  expect((await findSealedSeed(cluster.shares('beta'), KEY.address)).kind).toBe('good');
  expect((await add('--key', path('key.json'))).out).toContain('needs a new backup');
  // beta passes it on, without a restart.
  await leaveAlone(ALL);
  await cluster.stop();
  await cluster.must('alpha', ...exporting());
  expect(await exported('priv_validator_key.json')).toBe(KEY_TEXT);
});
