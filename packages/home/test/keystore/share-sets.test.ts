import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createHomeKey, readHomeKey } from '../../src/keystore/home-key.js';
import { rotatePassphrase } from '../../src/keystore/rotate-passphrase.js';
import { readGroup, readShare, writeShare } from '../../src/keystore/share-files.js';
import { listEpochs, removeUnfinishedShareSets, shareSetFolder, writeShareSet } from '../../src/keystore/share-sets.js';
import { removeShareSet } from '../../src/keystore/spent-shares.js';

const frost = await loadFrost();
const random = (length: number) => Uint8Array.from(randomBytes(length));
const [chainId, workFactor] = ['my-chain/1', 4];
const epoch = { number: 2, name: '00112233aabbccdd' };
const members = [
  { name: 'alpha', identifier: 1, address: '10.0.1.5:7070' },
  { name: 'delta', identifier: 4, address: '10.0.4.5:7070' },
];
const described = { cluster: 'my-cluster', epoch, threshold: 2, members };

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-shares-'));
});
afterEach(async () => await rm(directory, { recursive: true }));

function deal() {
  const secret = frost.randomSecret(random);
  const { group, shares } = frost.deal({ secret, threshold: 2, identifiers: [1, 4], epoch: 2, random });
  const [share] = shares;
  if (share === undefined) throw new Error('no share');
  return { chainId, group, share };
}

describe('the key of a home', () => {
  it('opens the shares that were written to it, and only the right passphrase opens the key', async () => {
    const homeKey = await createHomeKey({ directory, passphrase: 'correct horse', workFactor });
    const { group, share } = deal();
    await writeShare({ directory, chainId, homeKey }, group, share);
    const found = await readHomeKey({ directory, passphrase: 'correct horse' });
    expect(found).toEqual(homeKey);
    const back = await readShare({ directory, chainId, homeKey: found, identifier: 1, group }, frost);
    expect(back.exportBytes()).toEqual(share.exportBytes());
    await expect(readHomeKey({ directory, passphrase: 'wrong' })).rejects.toMatchObject({
      code: 'KEY_FILE_LOCKED',
      text: expect.stringContaining('wrong passphrase'),
    });
  });

  it('is the same after its passphrase was changed, and the old one opens nothing any more', async () => {
    const homeKey = await createHomeKey({ directory, passphrase: 'old', workFactor });
    // A share that was copied into the home has the passphrase itself.
    const { group, share } = deal();
    await writeShare({ directory, chainId, passphrase: 'old', workFactor }, group, share);
    await writeShareSet({ directory, homeKey }, described, [deal()]);
    await rotatePassphrase({ directory, passphrase: 'old', workFactor }, 'new');
    expect(await readHomeKey({ directory, passphrase: 'new' })).toEqual(homeKey);
    await expect(readHomeKey({ directory, passphrase: 'old' })).rejects.toThrow('wrong passphrase');
    const read = (keys: object) => readShare({ directory, chainId, ...keys, identifier: 1, group }, frost);
    expect((await read({ homeKey })).exportBytes()).toEqual(share.exportBytes());
    await expect(read({ passphrase: 'old' })).rejects.toThrow('KEY_FILE_LOCKED');
  });

  it('is made for a home that has none', async () => {
    const { group, share } = deal();
    await writeShare({ directory, chainId, passphrase: 'old', workFactor }, group, share);
    await rotatePassphrase({ directory, passphrase: 'old', workFactor }, 'new');
    const homeKey = await readHomeKey({ directory, passphrase: 'new' });
    const back = await readShare({ directory, chainId, homeKey, identifier: 1, group }, frost);
    expect(back.exportBytes()).toEqual(share.exportBytes());
  });

  it('also leaves shares readable that have the passphrase themselves', async () => {
    const { group, share } = deal();
    const passphrase = 'correct horse';
    await writeShare({ directory, chainId, passphrase, workFactor }, group, share);
    const homeKey = await createHomeKey({ directory, passphrase, workFactor });
    const back = await readShare({ directory, chainId, homeKey, passphrase, identifier: 1, group }, frost);
    expect(back.exportBytes()).toEqual(share.exportBytes());
  });
});

describe('the shares of an epoch', () => {
  it('lie in a folder of their own, with the members and the threshold', async () => {
    const homeKey = await createHomeKey({ directory, passphrase: 'p', workFactor });
    const chain = deal();
    await writeShareSet({ directory, homeKey }, described, [chain]);
    expect(await listEpochs(directory)).toEqual([described]);
    const folder = shareSetFolder(directory, epoch);
    const group = await readGroup(folder, chainId);
    const back = await readShare({ directory: folder, chainId, homeKey, identifier: 1, group }, frost);
    expect(back.exportBytes()).toEqual(chain.share.exportBytes());
  });

  it('replace what was there of the same epoch', async () => {
    await writeShareSet({ directory }, described, [deal()]);
    const chain = deal();
    await writeShareSet({ directory }, described, [chain]);
    expect((await readGroup(shareSetFolder(directory, epoch), chainId)).groupKey).toEqual(chain.group.groupKey);
    expect(await readdir(directory)).toEqual(['2-00112233aabbccdd']);
  });

  it('do not count before they are complete, and are removed then', async () => {
    await writeShareSet({ directory }, described, [deal()]);
    const folder = shareSetFolder(directory, epoch);
    await rename(folder, `${folder}.tmp`);
    expect(await listEpochs(directory)).toEqual([]);
    await removeUnfinishedShareSets(directory);
    expect(await readdir(directory)).toEqual([]);
  });

  it('leave no folder if their removal was almost over, but a share without its epoch stays', async () => {
    await writeShareSet({ directory }, described, [deal()]);
    const folder = shareSetFolder(directory, epoch);
    await rm(join(folder, '@epoch.json'));
    await removeUnfinishedShareSets(directory);
    const shares = (await readdir(folder)).filter((name) => name.endsWith('.share'));
    expect(shares).toHaveLength(1);
    for (const name of shares) await rm(join(folder, name));
    await removeUnfinishedShareSets(directory);
    expect(await readdir(directory)).toEqual([]);
  });

  it('are removed with everything that belongs to them, and nothing else', async () => {
    const { group, share } = deal();
    const passphrase = 'correct horse';
    await createHomeKey({ directory, passphrase, workFactor });
    await writeShare({ directory, chainId, passphrase, workFactor }, group, share);
    await writeShareSet({ directory }, described, [deal()]);
    await removeShareSet(directory, { number: 1, name: '' }, [chainId]);
    expect(await readdir(directory)).toEqual(['2-00112233aabbccdd', 'home.key']);
    await removeShareSet(directory, epoch, [chainId]);
    expect(await readdir(directory)).toEqual(['home.key']);
  });

  it('stay if they are of a chain that was copied there, and is not in use yet', async () => {
    const { group, share } = deal();
    const other = deal();
    await writeShare({ directory, chainId }, other.group, other.share);
    await writeShare({ directory, chainId: 'next-chain' }, group, share);
    await removeShareSet(directory, { number: 1, name: '' }, [chainId]);
    expect(await readdir(directory)).toEqual(['next-chain.json', 'next-chain.share']);
    await writeShareSet({ directory }, described, [deal()]);
    await writeShare({ directory: shareSetFolder(directory, epoch), chainId: 'next-chain' }, group, share);
    await removeShareSet(directory, epoch, [chainId]);
    expect(await readdir(shareSetFolder(directory, epoch))).toEqual(['next-chain.json', 'next-chain.share']);
    expect(await listEpochs(directory)).toEqual([]);
  });

  it('are removed under every chain id that has their key: a copy that is left would still be the share', async () => {
    const { group, share } = deal();
    for (const each of [chainId, 'upgraded']) await writeShare({ directory, chainId: each }, group, share);
    await removeShareSet(directory, { number: 1, name: '' }, [chainId]);
    expect(await readdir(directory)).toEqual([]);
  });

  it('are refused in a folder with the name of another epoch', async () => {
    await writeShareSet({ directory }, described, [deal()]);
    await rename(shareSetFolder(directory, epoch), join(directory, '3-00112233aabbccdd'));
    await expect(listEpochs(directory)).rejects.toThrow('its directory says 3');
  });
});
