import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { Decrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest';

/** Runs in front of each removal, and of each encryption of a share. */
const hooks = vi.hoisted(() => ({
  rm: undefined as ((path: string) => Promise<void>) | undefined,
  lock: undefined as (() => Promise<void>) | undefined,
}));
vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof import('node:fs/promises')>();
  return {
    ...real,
    rm: async (path: string, options: object) => {
      await hooks.rm?.(path);
      await real.rm(path, options);
    },
  };
});
vi.mock('../../src/keystore/home-key.js', async (original) => {
  const real = await original<typeof import('../../src/keystore/home-key.js')>();
  return {
    ...real,
    lockShare: async (...args: Parameters<typeof real.lockShare>) => {
      const locked = await real.lockShare(...args);
      await hooks.lock?.();
      return locked;
    },
  };
});

// Other test files of this worker may have loaded these modules without the mocks.
vi.resetModules();
// The next file in this worker must not get modules that hold the mock.
afterAll(() => void vi.resetModules());
const { encryptShares, sharesWithoutBackup } = await import('../../src/keystore/encrypt-shares.js');
const { createHomeKey, readHomeKey } = await import('../../src/keystore/home-key.js');
const { readBackupKey } = await import('../../src/keystore/offline-key.js');
const { replaceHomeKey, rotatePassphrase } = await import('../../src/keystore/rotate-passphrase.js');
const { listShares, readGroup, writeShare } = await import('../../src/keystore/share-files.js');
const { listEpochs, removeUnfinishedShareSets, shareSetFolder, writeShareSet } = await import(
  '../../src/keystore/share-sets.js'
);
const { removeShareSet } = await import('../../src/keystore/spent-shares.js');

const frost = await loadFrost();
const random = (length: number) => Uint8Array.from(randomBytes(length));
const [chainId, workFactor] = ['one', 4];
const epoch = { number: 2, name: '00112233aabbccdd' };
const members = [
  { name: 'alpha', identifier: 1, address: '10.0.1.5:7070' },
  { name: 'delta', identifier: 4, address: '10.0.4.5:7070' },
];
const described = { cluster: 'my-cluster', epoch, threshold: 2, members };
let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-interrupted-'));
});
afterEach(async () => {
  hooks.rm = undefined;
  hooks.lock = undefined;
  await rm(directory, { recursive: true });
});

function deal() {
  const secret = frost.randomSecret(random);
  const { group, shares } = frost.deal({ secret, threshold: 2, identifiers: [1, 4], epoch: 2, random });
  const [share] = shares;
  if (share === undefined) throw new Error('no share');
  return { chainId, group, share };
}

/** What `loadShares` of the CLI does at a start in a later epoch, as far as the files matter. */
async function start(): Promise<void> {
  await removeUnfinishedShareSets(directory);
  for (const each of await listShares(directory)) await readGroup(directory, each.chainId);
  for (const found of await listEpochs(directory)) {
    const folder = shareSetFolder(directory, found.epoch);
    for (const each of await listShares(folder)) await readGroup(folder, each.chainId);
  }
}

const epochs = [{ number: 1, name: '' }, epoch];

describe.each(epochs)('the shares of epoch $number', (over) => {
  it.each([1, 2, 3])('can be read after a process was killed when it had removed %i of their files', async (count) => {
    const { group, share } = deal();
    if (over.name === '') await writeShare({ directory, chainId }, group, share);
    else await writeShareSet({ directory }, described, [{ chainId, group, share }]);
    let removed = 0;
    hooks.rm = async () => {
      if (removed++ === count) throw Object.assign(new Error('killed'), { code: 'EIO' });
    };
    await expect(removeShareSet(directory, over, [chainId])).rejects.toThrow();
    hooks.rm = undefined;
    await expect(start(), (await readdir(directory)).join()).resolves.toBeUndefined();
    // The next start knows the chains whose secrets are left, and goes on.
    const left = (await listShares(shareSetFolder(directory, over))).map((each) => each.chainId);
    await removeShareSet(directory, over, left);
    expect((await readdir(directory)).filter((name) => !name.endsWith('.json'))).toEqual([]);
  });
});

it('another passphrase does not bring back shares that are destroyed at that moment', async () => {
  const homeKey = await createHomeKey({ directory, passphrase: 'old', workFactor });
  await writeShareSet({ directory, homeKey }, described, [deal()]);
  // This one has the passphrase itself, so it is written again.
  const { group, share } = deal();
  await writeShare({ directory, chainId: 'two', passphrase: 'old', workFactor }, group, share);
  hooks.lock = async () => {
    hooks.lock = undefined;
    await removeShareSet(directory, epoch, [chainId]); // the running cosigner: this epoch is over
  };
  await rotatePassphrase({ directory, passphrase: 'old', workFactor }, 'new');
  expect(await readdir(directory)).toEqual(['home.key', 'two.age', 'two.json']);
  await expect(start()).resolves.toBeUndefined();
});

/** Ends the process, as far as the files matter, when it has encrypted this many shares. */
function killAfter(count: number): void {
  let encrypted = 0;
  hooks.lock = async () => {
    if (encrypted++ === count) throw new Error('killed');
  };
}

/**
 * One share in each epoch of a home, all with the passphrase itself, as `keys split` makes them.
 */
async function copyShares(passphrase: string): Promise<string[]> {
  const { group, share } = deal();
  const folder = shareSetFolder(directory, epoch);
  await writeShareSet({ directory }, described, []);
  for (const each of [directory, folder])
    await writeShare({ directory: each, chainId: 'new', passphrase, workFactor }, group, share);
  return [join(directory, 'new.age'), join(folder, 'new.age')];
}

async function opens(file: string, key: { identity?: string; passphrase?: string }): Promise<boolean> {
  const decrypter = new Decrypter();
  if (key.identity !== undefined) decrypter.addIdentity(key.identity);
  if (key.passphrase !== undefined) decrypter.addPassphrase(key.passphrase);
  return await decrypter.decrypt(await readFile(file)).then(
    () => true,
    () => false,
  );
}

describe('a process that is killed', () => {
  const passphrase = 'correct horse';

  it.each([0, 1])('after it gave backup keys to %i of two shares leaves each readable', async (count) => {
    const identity = await generateX25519Identity();
    const backup = [await identityToRecipient(identity)];
    const files = await copyShares(passphrase);
    const encrypt = async () =>
      encryptShares(directory, await sharesWithoutBackup(directory, backup), { passphrase, workFactor, backup });
    killAfter(count);
    await expect(encrypt()).rejects.toThrow('killed');
    hooks.lock = undefined;
    const homeKey = await readHomeKey({ directory, passphrase });
    for (const file of files) expect(await opens(file, { ...homeKey, passphrase })).toBe(true);
    expect(await sharesWithoutBackup(directory, backup)).toHaveLength(2 - count);
    // The next start goes on, with the key that the home has by now.
    expect(await encrypt()).toEqual(homeKey);
    for (const file of files) expect(await opens(file, { identity })).toBe(true);
    expect(await sharesWithoutBackup(directory, backup)).toEqual([]);
  });

  it.each([0, 1])('while a lost passphrase is replaced, at share %i of two, can do it again', async (count) => {
    const identity = await generateX25519Identity();
    const file = join(directory, '..', `${randomBytes(8).toString('hex')}.key`);
    await writeFile(file, `# created\n${identity}\n`, { mode: 0o600 });
    const backupKey = await readBackupKey(file).finally(() => rm(file));
    const files = await copyShares(passphrase);
    const lost = await encryptShares(directory, await sharesWithoutBackup(directory, [backupKey.recipient]), {
      passphrase,
      workFactor,
      backup: [backupKey.recipient],
    });
    // Meanwhile the key was taken out of quorumsign.yaml.
    const replace = () => replaceHomeKey({ directory, backup: [], backupKey, passphrase: 'next', workFactor });
    killAfter(count);
    await expect(replace()).rejects.toThrow('killed');
    hooks.lock = undefined;
    await replace();
    const homeKey = await readHomeKey({ directory, passphrase: 'next' });
    expect(homeKey).not.toEqual(lost);
    for (const each of files) {
      expect(await opens(each, { ...homeKey })).toBe(true);
      expect(await opens(each, { ...lost })).toBe(false);
    }
  });
});
