/** Old files are copied over a home, as `cp -a` does it: nothing is deleted. */

import { randomBytes } from 'node:crypto';
import { cp, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { nextKeyId } from '@quorumsign/sign-state';
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest';

/** How many renames and removals the process has left. A dead one does not clean up either. */
const life = vi.hoisted(() => ({ steps: Number.POSITIVE_INFINITY }));
vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof import('node:fs/promises')>();
  const mortal =
    <A extends unknown[]>(step: (...args: A) => Promise<void>) =>
    async (...args: A) => {
      if (life.steps-- <= 0) throw new Error('killed');
      await step(...args);
    };
  return { ...real, rm: mortal(real.rm), rename: mortal(real.rename) };
});
// Other test files of this worker must not share modules with this one.
vi.resetModules();
afterAll(() => void vi.resetModules());
const { listDiskShares } = await import('../../src/keystore/disk-shares.js');
const { readHomeKey } = await import('../../src/keystore/home-key.js');
const { removePrivate } = await import('../../src/files/private-file.js');
const { finishKeyRemovals, removeKeyOfChain } = await import('../../src/keystore/remove-key.js');
const { rotatePassphrase } = await import('../../src/keystore/rotate-passphrase.js');
const { readGroup, readShare, writeShare } = await import('../../src/keystore/share-files.js');
const { shareSetFolder } = await import('../../src/keystore/share-sets.js');
const { keepSpares } = await import('../../src/keystore/spare-shares.js');
const { removeShareSet } = await import('../../src/keystore/spent-shares.js');
const { addressOf } = await import('../../src/keystore/ed25519.js');

const frost = await loadFrost();
const random = (length: number) => Uint8Array.from(randomBytes(length));
const [ONE, NEXT] = ['one', nextKeyId('one')];
const [FIRST, LATER] = [
  { number: 1, name: '' },
  { number: 2, name: '00112233aabbccdd' },
];
const root = await mkdtemp(join(tmpdir(), 'quorumsign-old-files-'));
afterAll(() => rm(root, { recursive: true }));
let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(root, 'home'));
});

async function add(
  chainId: string,
  epoch = FIRST,
  { transcript, passphrase }: { transcript?: Uint8Array; passphrase?: string } = {},
): Promise<string> {
  const { group, shares } = frost.deal({
    secret: frost.randomSecret(random),
    threshold: 2,
    identifiers: [1, 2],
    epoch: epoch.number,
    random,
  });
  const options = { directory: shareSetFolder(directory, epoch), chainId, passphrase, workFactor: 4 };
  await writeShare(options, group, shares[0] ?? expect.fail(), transcript);
  await keepSpares(directory, epoch, [{ chainId, group, transcript }]);
  return addressOf(group.groupKey);
}

/** @returns a function that copies today's files back in */
async function snapshot(): Promise<() => Promise<void>> {
  const copy = await mkdtemp(join(root, 'copy'));
  await cp(directory, copy, { recursive: true });
  return () => cp(copy, directory, { recursive: true });
}

/** @returns the address of each share, which is opened */
async function start(passphrase?: string): Promise<Record<string, string | undefined>> {
  await finishKeyRemovals(directory);
  const homeKey = passphrase === undefined ? undefined : await readHomeKey({ directory, passphrase });
  const shares = await listDiskShares(directory);
  for (const { folder, chainId } of shares) {
    const group = await readGroup(folder, chainId);
    await readShare({ directory: folder, chainId, identifier: 1, group, homeKey }, frost);
  }
  return Object.fromEntries(shares.map(({ chainId, address }) => [chainId, address]));
}

/** The keys of which any file has a share. */
async function secrets(): Promise<Set<string>> {
  const names = (await readdir(directory, { recursive: true })).filter((name) => name.includes('.share'));
  const texts = await Promise.all(names.map((name) => readFile(join(directory, name), 'utf8')));
  return new Set(texts.map((text) => addressOf(Buffer.from(JSON.parse(text).groupKey, 'base64'))));
}

const remove = (address: string) => removeKeyOfChain(directory, ONE, address);
const deleteFiles = () => removePrivate(['one.json', 'one.share'].map((name) => join(directory, name)));

describe.each([FIRST, LATER])('in epoch $number', (epoch) => {
  it('old files copied in after a rotation leave the new key in use', async () => {
    const old = await add(ONE, epoch);
    const before = await snapshot();
    const next = await add(NEXT, epoch);
    const during = await snapshot();
    await remove(old);
    for (const copyIn of [before, during]) {
      await copyIn();
      expect([await start(), await secrets()]).toEqual([{ [ONE]: next }, new Set([next])]);
    }
  });

  it('old files copied in after two rotations leave the new key in use', async () => {
    const [first, second] = [await add(ONE, epoch), await add(NEXT, epoch)];
    const early = await snapshot();
    await remove(first);
    const third = await add(NEXT, epoch);
    const late = await snapshot();
    await early();
    expect(await start()).toEqual({ [ONE]: second, [NEXT]: third });
    await early();
    await remove(second);
    for (const copyIn of [early, late]) {
      await copyIn();
      expect([await start(), await secrets()]).toEqual([{ [ONE]: third }, new Set([third])]);
    }
  });

  it('a refresh leaves no copy of an old share', async () => {
    const old = await add(ONE, epoch);
    const copyIn = await snapshot();
    await add(NEXT, epoch);
    await remove(old);
    await add(NEXT, epoch);
    await copyIn();
    await removeShareSet(directory, epoch, [ONE, NEXT]);
    expect(await readdir(directory)).toEqual([`@one@${old}@removed`]);
  });
});

it('a kill at each step of a removal loses no key', async () => {
  const [old, next] = [await add(ONE, FIRST, { transcript: random(32) }), await add(NEXT)];
  const copyIn = await snapshot();
  for (const [goes, stays] of [
    [old, next],
    [next, old],
  ] as const)
    for (let steps = 0, isKilled = true; isKilled; steps++) {
      expect(steps).toBeLessThan(50);
      directory = await mkdtemp(join(root, 'home'));
      await copyIn();
      life.steps = steps;
      isKilled = await remove(goes).then(
        () => false,
        () => true,
      );
      life.steps = Number.POSITIVE_INFINITY;
      const expected = steps === 0 ? { [ONE]: old, [NEXT]: next } : { [ONE]: stays };
      expect([await start(), await secrets()], `step ${steps}`).toEqual([expected, new Set(Object.values(expected))]);
    }
});

it('an old key of which no removal is recorded is set aside, and not destroyed', async () => {
  const old = await add(ONE);
  const copyIn = await snapshot();
  await deleteFiles();
  const next = await add(ONE, FIRST, { transcript: random(32) });
  await copyIn();
  expect([await start(), await secrets()]).toEqual([{ [ONE]: next }, new Set([old, next])]);
});

it('a spare brings back no chain whose files an operator has taken out', async () => {
  const old = await add(ONE, FIRST, { transcript: random(32) });
  await deleteFiles();
  expect(await start()).toEqual({});
  const other = await add(ONE);
  expect([await start(), await secrets()]).toEqual([{ [ONE]: other }, new Set([old, other])]);
});

it('a spare opens after a change of the passphrase', async () => {
  const old = await add(ONE);
  const copyIn = await snapshot();
  const next = await add(NEXT, FIRST, { passphrase: 'old' });
  await remove(old);
  await rotatePassphrase({ directory, passphrase: 'old', workFactor: 4 }, 'new');
  await copyIn();
  expect(await start('new')).toEqual({ [ONE]: next });
});
