/** A home is made from files that Kubernetes mounts read-only: `start --from`. */

import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Problem } from '@quorumsign/base';
import { foldRecords } from '@quorumsign/core';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { loadConfig } from '../src/config/load-config.js';
import { readGroup } from '../src/keystore/share-files.js';
import {
  beginMountedHome,
  copyAddedShares,
  copyFirstShares,
  copyMountedFiles,
  hasMountedShares,
  type MountedHome,
  sharesOnlyMounted,
} from '../src/mounted/home.js';
import { readStore } from '../src/store/node-store.js';
import { makeCluster } from './homes.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-mounted-'));
afterAll(() => rm(folder, { recursive: true }));
const clusters = { one: join(folder, 'one'), two: join(folder, 'two') };
for (const [chainId, out] of Object.entries(clusters)) await makeCluster(out, { chainId });

let made: { from: string; home: string };
let count = 0;

/** A folder as it is mounted: alpha's home without its store. */
beforeEach(async () => {
  const [from, home] = [join(folder, `mounted-${++count}`), join(folder, `home-${count}`)];
  await cp(join(clusters.one, 'alpha'), from, { recursive: true });
  await rm(join(from, 'store'), { recursive: true });
  await changeConfig(from, 'extensions:', "floor: '40'\n    extensions:");
  await writeFile(join(from, 'first-start.json'), '{"until":"2026-01-04T00:00:00Z"}');
  made = { from, home };
});

async function changeConfig(home: string, from: string, to: string): Promise<void> {
  const file = join(home, 'quorumsign.yaml');
  await writeFile(file, (await readFile(file, 'utf8')).replace(from, to), { mode: 0o600 });
}

async function begin(now = '2026-01-01T00:00:00Z') {
  await copyMountedFiles(made.from, made.home);
  const mounted: MountedHome = { ...made, config: await loadConfig(made.home) };
  return { mounted, undo: await beginMountedHome(mounted, new Date(now)) };
}

async function stored() {
  return foldRecords((await readStore(join(made.home, 'store'))).records);
}

it('a mounted share is still needed while the home does not have its key', async () => {
  await begin();
  expect(await sharesOnlyMounted(made.from, made.home)).toEqual([]);
  await cp(join(clusters.two, 'alpha', 'shares'), join(made.from, 'shares'), { recursive: true });
  expect(await sharesOnlyMounted(made.from, made.home)).toEqual(['two']);
});

const SEED = expect.stringMatching(/^sealed-seed-/);

describe('an empty volume', () => {
  it('gets the mounted shares, and a store that begins at the floor', async () => {
    await begin();
    const { marks, epoch } = await stored();
    expect(marks.map(({ chainId, height }) => [chainId, height])).toEqual([['one', 40n]]);
    expect(epoch.number).toBe(1);
    expect(await readdir(join(made.home, 'shares'))).toEqual(['one.json', 'one.share', SEED]);
  });

  it('gets a store without marks if the floor is 0', async () => {
    await changeConfig(made.from, "'40'", '0');
    await begin();
    expect((await stored()).marks).toEqual([]);
  });

  it('is refused without a floor, which could be forgotten', async () => {
    await changeConfig(made.from, "floor: '40'\n    ", '');
    await expect(begin()).rejects.toThrow('CHAIN_FLOOR_MISSING');
  });

  it('is refused without shares to begin with, and the way out is named', async () => {
    await rm(join(made.from, 'shares'), { recursive: true });
    await expect(begin()).rejects.toThrow('quorumsign members change --renew alpha --out FILE');
    expect(await readdir(made.home)).not.toContain('store');
  });

  it('is refused some days after the shares were made: if all volumes are empty, nobody remembers what was signed', async () => {
    await expect(begin('2026-01-05T00:00:00Z')).rejects.toThrow(/was for a first start until 2026-01-04.*--paused/);
    await rm(join(made.from, 'first-start.json'));
    await expect(begin()).rejects.toThrow('is not for a first start');
  });

  it.each(['{"until":"2026-01-', '{"until":"soon"}', '{}', 'null'])(
    'is refused with %s as first-start.json',
    async (text) => {
      const file = join(made.from, 'first-start.json');
      await writeFile(file, text);
      const message = expect.stringMatching(new RegExp(`${file} is damaged.*members change --renew alpha.*--paused`));
      await expect(begin()).rejects.toMatchObject({ code: 'HOME', message });
      expect(await readdir(made.home)).not.toContain('store');
    },
  );

  it('begins again after it was interrupted while its shares were copied, or its store was made', async () => {
    await mkdir(join(made.home, 'shares'), { recursive: true, mode: 0o700 });
    await cp(join(made.from, 'shares', 'one.json'), join(made.home, 'shares', 'one.json'));
    await mkdir(join(made.home, 'store'), { recursive: true });
    await begin();
    expect((await stored()).marks).toHaveLength(1);
    expect(await readdir(join(made.home, 'shares'))).toEqual(['one.json', 'one.share', SEED]);
  });

  it('keeps the shares of another epoch that an operator has put there', async () => {
    await mkdir(join(made.home, 'shares', '2-0123456789abcdef'), { recursive: true, mode: 0o700 });
    expect(await copyFirstShares(made.from, made.home)).toBe(false);
    expect(await readdir(join(made.home, 'shares'))).toEqual(['2-0123456789abcdef']);
  });

  it('is empty again after a first start that failed, but keeps shares that somebody had put there', async () => {
    await (await begin()).undo?.();
    expect(await readdir(made.home)).toEqual(['quorumsign.yaml', 'tls']);
    await copyFirstShares(made.from, made.home);
    await (await begin()).undo?.();
    expect(await readdir(made.home)).toEqual(['quorumsign.yaml', 'shares', 'tls']);
  });

  it('becomes a newcomer if a change has admitted this cosigner', async () => {
    await writeFile(join(made.from, 'admission.json'), '{}', { mode: 0o600 });
    await begin();
    expect((await stored()).epoch.number).toBe(0);
    expect(await readdir(made.home)).toContain('admission.json');
  });
});

describe('a home with a store', () => {
  it('keeps its store and its shares, whatever is mounted', async () => {
    await begin();
    const before = (await readStore(join(made.home, 'store'))).records;
    await cp(join(clusters.two, 'alpha', 'shares'), join(made.from, 'shares'), { recursive: true });
    await rm(join(made.from, 'shares', 'one.share'));
    await begin();
    expect((await readStore(join(made.home, 'store'))).records).toEqual(before);
    expect(await readdir(join(made.home, 'shares'))).toEqual(['one.json', 'one.share', SEED]);
  });

  it('takes changed files, and says whether there were any', async () => {
    await begin();
    expect(await copyMountedFiles(made.from, made.home)).toBe(false);
    await changeConfig(made.from, 'extensions:', 'limits: { roundMax: 2000 }\n    extensions:');
    await cp(join(clusters.one, 'beta', 'tls', 'key.pem'), join(made.from, 'tls', 'key.pem'));
    expect(await copyMountedFiles(made.from, made.home)).toBe(true);
    expect((await loadConfig(made.home)).chains[0]?.limits.roundMax).toBe(2000);
    const key = await readFile(join(made.home, 'tls', 'key.pem'), 'utf8');
    expect(key).toBe(await readFile(join(clusters.one, 'beta', 'tls', 'key.pem'), 'utf8'));
  });

  it('gets the share of a chain that was added, and keeps it unless it does not open', async () => {
    await begin();
    await cp(join(clusters.two, 'alpha', 'shares'), join(made.from, 'shares'), { recursive: true });
    await changeConfig(made.from, 'chains:\n', "chains:\n  - { chainId: two, floor: '1' }\n");
    await copyMountedFiles(made.from, made.home);
    const config = await loadConfig(made.home);
    const undo = await copyAddedShares({ ...made, config }, { number: 1, name: '' });
    await undo(new Error('a port is in use'));
    expect(await readdir(join(made.home, 'shares'))).toEqual([
      'one.json',
      'one.share',
      SEED,
      SEED,
      'two.json',
      'two.share',
    ]);
    // A share for another cosigner makes room for the right one.
    await undo(new Problem('KEY_FILE_LOCKED', 'not decrypted (no identity matched)', { place: 'two.age' }));
    expect(await readdir(join(made.home, 'shares'))).toEqual(['one.json', 'one.share', SEED, SEED]);
  });

  it('leaves shares of an epoch that is over where they are', async () => {
    const { mounted } = await begin();
    const epoch = { number: 2, name: '0123456789abcdef' };
    const later = join(made.home, 'shares', '2-0123456789abcdef');
    await cp(join(clusters.two, 'alpha', 'shares'), later, { recursive: true });
    await copyAddedShares(mounted, epoch);
    expect(await readdir(later)).toEqual([SEED, 'two.json', 'two.share']);
    expect((await readGroup(join(made.from, 'shares'), 'one')).epoch).toBe(1);
    expect(await hasMountedShares(made.from)).toBe(true);
  });
});
