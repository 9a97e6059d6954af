/**
 * A loss of power keeps only what was synced: the content of a file by a sync of the file, and its
 * name by a sync of its folder. This test follows the calls, and asks what would be left.
 */

import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, rm, stat, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest';

/** By inode, which stays over a rename: the size of a file, or the names in a folder. */
const synced = vi.hoisted(() => new Map<number, number | string[]>());
/** A sync of a folder fails once it has this name in it. */
const failing = vi.hoisted((): { name?: string; unreadable?: string } => ({}));
vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof import('node:fs/promises')>();
  const open: typeof real.open = async (path, ...rest) => {
    if (path === failing.unreadable) throw Object.assign(new Error('EACCES'), { code: 'EACCES' });
    const handle = await real.open(path, ...rest);
    handle.sync = async () => {
      const found = await handle.stat();
      const names = found.isDirectory() ? await real.readdir(path) : undefined;
      if (names?.some((name) => name === failing.name)) throw Object.assign(new Error('EIO'), { code: 'EIO' });
      synced.set(found.ino, names ?? found.size);
    };
    return handle;
  };
  return { ...real, open };
});

// Other test files of this worker may have loaded these modules without the mock.
vi.resetModules();
// The next file in this worker must not get modules that hold the mock.
afterAll(() => void vi.resetModules());
const { shareSetFolder, writeShareSet } = await import('../../src/keystore/share-sets.js');
const { removeShareSet } = await import('../../src/keystore/spent-shares.js');
const { writeFreshFolder } = await import('../../src/create/fresh-folder.js');
const { writePrivateFile } = await import('../../src/files/private-file.js');
const { sealClearKey } = await import('../../src/migrate/clear-offline-keys.js');
const { copyFirstShares } = await import('../../src/mounted/home.js');
const { generateHomeKey } = await import('../../src/keystore/home-key.js');
const { homeContext, makeCluster } = await import('../homes.js');

const frost = await loadFrost();
const epoch = { number: 2, name: '00112233aabbccdd' };
const members = [1, 2].map((identifier) => ({ name: `m${identifier}`, identifier, address: '10.0.1.5:7070' }));

let directory: string;
beforeEach(async () => {
  synced.clear();
  delete failing.name;
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-power-loss-'));
  const random = (length: number) => Uint8Array.from(randomBytes(length));
  const secret = frost.randomSecret(random);
  const { group, shares } = frost.deal({ secret, threshold: 2, identifiers: [1, 2], epoch: 2, random });
  const chains = shares.slice(0, 1).map((share) => ({ chainId: 'one', group, share }));
  await writeShareSet({ directory }, { cluster: 'one', epoch, threshold: 2, members }, chains);
});
afterEach(() => rm(directory, { recursive: true }));

const leftOf = async (path: string) => synced.get((await stat(path)).ino);

it('the shares of an epoch outlast a loss of power as soon as they are written', async () => {
  const folder = shareSetFolder(directory, epoch);
  const files = ['@epoch.json', 'one.json', 'one.share'];
  expect(await leftOf(directory)).toEqual([`2-${epoch.name}`]);
  expect(await readdir(folder)).toEqual(files);
  expect(await leftOf(folder)).toEqual(files);
  for (const file of files) expect(await leftOf(join(folder, file)), file).toBe((await stat(join(folder, file))).size);
});

it('destroyed shares do not come back after a loss of power', async () => {
  await removeShareSet(directory, epoch, ['one']);
  expect(await leftOf(directory)).toEqual([]);
});

/** The names below a folder that a loss of power would take. */
async function lostBelow(folder: string): Promise<string[]> {
  const lost: string[] = [];
  for (const { parentPath, name } of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const names = await leftOf(parentPath);
    if (!Array.isArray(names) || !names.includes(name)) lost.push(join(parentPath, name));
  }
  // A store syncs through `node:fs`, which has no mock here.
  return lost.filter((path) => !/\/store(\/|$)/.test(path));
}

it('a new cluster outlasts a loss of power under its final name, with all its folders', async () => {
  await makeCluster(join(directory, 'made', 'too', 'cluster'));
  expect(await lostBelow(directory)).toEqual([]);
});

it('so do the first shares of a mounted home', async () => {
  await writePrivateFile(join(directory, 'mounted', 'one.share'), 'a share');
  await copyFirstShares(join(directory, 'mounted'), join(directory, 'home'));
  expect(await lostBelow(directory)).toEqual([]);
});

it('so does the new name of a link to a backup key', async () => {
  const [key, link] = [join(directory, 'stick', 'key'), join(directory, 'old.key')];
  await writePrivateFile(key, (await generateHomeKey()).identity);
  await symlink(key, link);
  await sealClearKey(link, join(directory, 'new.key'), { passphrase: 'a long passphrase', workFactor: 4 });
  expect(await leftOf(directory)).toContain('new.key');
});

it('a folder is made also in one that may only be written', async () => {
  failing.unreadable = directory;
  await writeFreshFolder(join(directory, 'dropped'), homeContext(), async () => {});
  expect(await readdir(directory)).toContain('dropped');
});

it('a folder that has its final name is not undone if that name cannot be synced', async () => {
  const undo = vi.fn(async () => {});
  const out = join(directory, 'exported');
  await expect(writeFreshFolder(out, homeContext(), () => Promise.reject(new Error('no')), undo)).rejects.toThrow('no');
  expect(undo).toHaveBeenCalledTimes(1);
  failing.name = 'exported';
  await expect(writeFreshFolder(out, homeContext(), async () => {}, undo)).rejects.toThrow('EIO');
  expect(undo).toHaveBeenCalledTimes(1);
  expect(await readdir(directory)).toContain('exported');
});
