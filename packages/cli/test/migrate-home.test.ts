/**
 * The migrations that write at a start. An encrypted home of the first release gets `shares/home.key`, and
 * the removal of an old key that release 0.2.0 has begun is finished.
 */

import fs from 'node:fs';
import { chmod, cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { openHome } from '@quorumsign/daemon';
import { loadFrost } from '@quorumsign/frost';
import { copyMountedFiles, loadConfig } from '@quorumsign/home';
import { readGroup, readHomeKey, readShare } from '@quorumsign/home/keystore';
import { readStore } from '@quorumsign/home/store';
import { nextKeyId } from '@quorumsign/sign-state';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { testContext } from './context.js';
import { moveHere, readReleased, unpack } from './released-homes.js';
import { ALL, RunningCluster } from './running-cluster.js';

const released = readReleased('3d3ecd5', 'first-epoch-encrypted');
const passphrase = released.passphrase ?? '';
const OLD_FILES = ['main-1.age', 'main-1.json', 'side-1.age', 'side-1.json'];
let cluster: RunningCluster;
/** Node's own modules may keep a watched function after the test. It then only passes the call on. */
let watching: object | undefined;

beforeEach(async () => {
  cluster = await RunningCluster.empty(true);
  await unpack(released, cluster);
  await moveHere(released, cluster);
});
afterEach(async () => {
  restoreDisk();
  await cluster.end();
});

/** Opens a home as `start` does, and closes it. */
async function open(name: string, { pass = 'pass', from = undefined as string | undefined } = {}) {
  const [home, log] = [cluster.home(name), [] as string[]];
  const logger = { info: (text: string) => log.push(text), warn: (text: string) => log.push(text) };
  if (from !== undefined) await copyMountedFiles(from, home);
  const options = { home, from, config: await loadConfig(home), passphraseFile: join(cluster.folder, pass), logger };
  const { store, shares } = await openHome(options, testContext(cluster.folder));
  await store.close();
  return { homeKey: shares.files.homeKey(), chains: shares.shareSets[0]?.chains.length, log: log.join('\n') };
}

const files = (name: string) => readdir(cluster.shares(name));
const contents = (name: string) => Promise.all(OLD_FILES.map((file) => readFile(join(cluster.shares(name), file))));

/** Calls `step` before and after each call that can change a path in this folder. */
function watchDisk(folder: string, step: (call: string, path: string) => void): void {
  watching = step;
  for (const call of ['mkdir', 'open', 'link', 'rename', 'rm', 'access'] as const) {
    const real: (...args: never[]) => Promise<unknown> = fs.promises[call];
    const watched = async (...args: never[]) => {
      const path = String(args[0]);
      const isWatched = watching === step && path.startsWith(folder);
      if (isWatched) step(call, path);
      const result = await real(...args);
      if (isWatched) step(call, path);
      return result;
    };
    vi.spyOn(fs.promises, call).mockImplementation(watched as never); // each has its own arguments
  }
  syncBuiltinESMExports();
}

function restoreDisk(): void {
  watching = undefined;
  vi.restoreAllMocks();
  syncBuiltinESMExports();
}

/** @returns a copy of each state in which a kill during `work` could leave the folder, by its files and their sizes */
async function statesOfKills(folder: string, work: () => Promise<unknown>): Promise<Map<string, string>> {
  const left = new Map<string, string>();
  watchDisk(folder, () => {
    const sizeOf = (name: string) => fs.statSync(join(folder, name), { throwIfNoEntry: false })?.size;
    const state = fs.readdirSync(folder).map((name) => `${name} ${sizeOf(name)}`);
    const copy = join(cluster.folder, `killed-${left.size}`);
    if (left.has(state.join())) return;
    fs.cpSync(folder, copy, { recursive: true });
    left.set(state.join(), copy);
  });
  await work();
  restoreDisk();
  return left;
}

async function putBack(copy: string, folder: string): Promise<void> {
  await rm(folder, { recursive: true });
  await cp(copy, folder, { recursive: true });
  await chmod(folder, 0o700);
}

it('adds one file, and config check says before and after what is so', async () => {
  const before = await contents('alpha');
  expect(await cluster.must('alpha', 'config', 'check')).toMatch(/warning: .*no .*home.key yet.*next start makes it/);
  expect(await files('alpha')).toEqual(OLD_FILES);
  const { homeKey, log } = await open('alpha');
  expect(log).toMatch(/has got .*home.key.*backups/);
  expect(homeKey).toBeDefined();
  expect(await readHomeKey({ directory: cluster.shares('alpha'), passphrase })).toEqual(homeKey);
  expect(await contents('alpha')).toEqual(before);
  expect(await cluster.must('alpha', 'config', 'check')).not.toContain('home.key');
  expect(await open('alpha')).toMatchObject({ homeKey, log: expect.not.stringContaining('home.key') });
});

it('a wrong passphrase changes nothing', async () => {
  await writeFile(join(cluster.folder, 'typo'), 'correct house battery\n', { mode: 0o600 });
  await expect(open('alpha', { pass: 'typo' })).rejects.toThrow('KEY_FILE_LOCKED');
  expect(await files('alpha')).toEqual(OLD_FILES);
});

it('a kill at any step leaves a home that opens, and ends with one key', async () => {
  const shares = cluster.shares('alpha');
  const before = await contents('alpha');
  const left = await statesOfKills(shares, () => open('alpha'));
  const made = await readHomeKey({ directory: shares, passphrase });
  // Nothing yet; an empty temporary file; a full one; that and the key; the key alone.
  expect(left.size).toBe(5);
  for (const [state, copy] of left) {
    await putBack(copy, shares);
    const { homeKey, chains } = await open('alpha');
    expect([chains, await files('alpha')], state).toEqual([2, ['home.key', ...OLD_FILES]]);
    expect(await readHomeKey({ directory: shares, passphrase })).toEqual(homeKey);
    if (state.includes('home.key ')) expect(homeKey).toEqual(made);
    expect(await contents('alpha')).toEqual(before);
  }
});

it('writes nothing to the store, so the fence sees the batches that the release has left', async () => {
  const stored = async () => (await readStore(join(cluster.home('alpha'), 'store'))).position;
  const before = await stored();
  expect((await open('alpha')).homeKey).toBeDefined();
  expect(await stored()).toEqual(before);
});

it('a removal that release 0.2.0 has begun is finished after a kill at any step, and keeps the next key', async () => {
  const rotating = readReleased('5b62f30d', 'states/rotating');
  await cluster.end();
  cluster = await RunningCluster.empty(rotating.passphrase !== null);
  await unpack(rotating, cluster);
  await moveHere(rotating, cluster);
  const shares = cluster.shares('alpha');
  const stored = async () => (await readStore(join(cluster.home('alpha'), 'store'))).position;
  const [next, before] = [await readGroup(shares, nextKeyId('main-1')), await stored()];
  await writeFile(join(shares, '@main-1@replacing'), '', { mode: 0o600 });
  const left = await statesOfKills(shares, () => open('alpha'));
  expect(left.size).toBeGreaterThan(8);
  for (const [state, copy] of left) {
    await putBack(copy, shares);
    expect((await open('alpha')).chains, state).toBe(1);
    expect((await readGroup(shares, 'main-1')).groupKey, state).toEqual(next.groupKey);
    expect((await files('alpha')).join(), state).not.toMatch(/replacing|\.tmp/);
  }
  expect(await stored()).toEqual(before);
});

it('mounted shares stay as they are, and the home gets the key', async () => {
  const from = cluster.home('alpha');
  await writeFile(join(from, 'first-start.json'), JSON.stringify({ until: new Date(Date.now() + 3_600_000) }));
  await cluster.configure('alpha', (text) => text.replace(/^( +)- chainId: .*\n/gm, '$&$1  floor: "200"\n'));
  const { homeKey } = await open('volume', { from });
  expect([await files('alpha'), await files('volume')]).toEqual([OLD_FILES, ['home.key', ...OLD_FILES]]);
  expect((await open('volume', { from })).homeKey).toEqual(homeKey);
});

it('a cosigner with read-only shares signs, and refuses a change with the reason', async () => {
  watchDisk(cluster.shares('alpha'), (call, path) => {
    if (call === 'access' || (call === 'open' && path.includes('home.key.')))
      throw Object.assign(new Error('read-only file system'), { code: 'EROFS' });
  });
  const advice = /home.key is missing and cannot be written. The cosigner signs without it.*writable and restart/;
  expect(await cluster.must('alpha', 'config', 'check')).toMatch(advice);
  await cluster.start();
  expect(cluster.log('alpha')).toMatch(advice);
  restoreDisk();
  const refusal = { code: 1, err: /started without shares\/home.key.*restart this cosigner/ };
  expect(await cluster.command('alpha', 'keys', 'refresh')).toMatchObject(refusal);
  const { id } = JSON.parse(await cluster.must('beta', 'keys', 'refresh', '-o', 'json'));
  await vi.waitFor(async () => {
    expect(await cluster.command('alpha', 'members', 'apply', id, '--yes', '--detach')).toMatchObject(refusal);
  }, 60_000);
  await cluster.stop();
  await cluster.start();
  await cluster.apply(await cluster.propose('keys', 'refresh'), ALL);
  await cluster.have(ALL, ['2 main-1', '2 side-1']);
});

it('a key that was lost is not replaced by a new one', async () => {
  const directory = cluster.shares('alpha');
  // This encrypts the shares to the key of the home.
  const rotate = ['--passphrase-file', join(cluster.folder, 'pass'), '--new-passphrase-file'];
  const [main] = await contents('alpha');
  await cluster.must('alpha', 'keys', 'rotate-passphrase', ...rotate, join(cluster.folder, 'pass'));
  await writeFile(join(directory, 'main-1.age'), main ?? '');
  const backup = await readFile(join(directory, 'home.key'));
  await rm(join(directory, 'home.key'));
  const advice =
    /home.key is missing, and the passphrase alone does not open \S+side-1.age. Copy home.key from a backup/;
  expect(await cluster.command('alpha', 'config', 'check')).toMatchObject({ code: 2, out: advice });
  await expect(open('alpha')).rejects.toThrow('KEY_FILE_LOCKED');
  await cluster.configure('alpha', (text) => text.replace(/^ +- chainId: side-1\n.*\n/m, ''));
  expect(await cluster.command('alpha', 'config', 'check')).toMatchObject({ code: 0, out: advice });
  expect(await open('alpha')).toMatchObject({ homeKey: undefined, log: advice });
  await writeFile(join(directory, 'home.key'), backup, { mode: 0o600, flag: 'wx' });
  const { homeKey } = await open('alpha');
  const group = await readGroup(directory, 'side-1');
  const share = await readShare({ directory, chainId: 'side-1', homeKey, identifier: 1, group }, await loadFrost());
  expect(share.identifier).toBe(1);
});
