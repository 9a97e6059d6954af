import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { listDiskShares } from '../../src/keystore/disk-shares.js';
import { addressOf } from '../../src/keystore/ed25519.js';
import { createHomeKey, generateHomeKey, readHomeKey } from '../../src/keystore/home-key.js';
import { replaceHomeKey, rotatePassphrase } from '../../src/keystore/rotate-passphrase.js';
import { readShare, writeShare } from '../../src/keystore/share-files.js';
import { type EpochName, listEpochs, shareSetFolder, writeShareSet } from '../../src/keystore/share-sets.js';
import { removeShareSet, removeSpentShares } from '../../src/keystore/spent-shares.js';

const frost = await loadFrost();
const random = (length: number) => Uint8Array.from(randomBytes(length));
const FIRST = { number: 1, name: '' };
const later = (number: number) => ({ number, name: `${number}`.repeat(16) });
const members = [1, 2].map((identifier) => ({ name: `m${identifier}`, identifier, address: '10.0.1.5:7070' }));
const workFactor = 4;

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-spent-'));
});
afterEach(() => rm(directory, { recursive: true }));

function deal(chainId: string) {
  const secret = frost.randomSecret(random);
  const { group, shares } = frost.deal({ secret, threshold: 2, identifiers: [1, 2], epoch: 1, random });
  const [share] = shares;
  if (share === undefined) throw new Error('no share');
  return { chainId, group, share };
}

async function put(epoch: EpochName, ...chains: ReturnType<typeof deal>[]): Promise<void> {
  if (epoch.name !== '') await writeShareSet({ directory }, { cluster: 'c', epoch, threshold: 2, members }, chains);
  else for (const { chainId, group, share } of chains) await writeShare({ directory, chainId }, group, share);
}

const onDisk = async () => (await listDiskShares(directory)).map(({ epoch, chainId }) => `${epoch.number} ${chainId}`);

it.each([FIRST, later(2)])(
  'an ended epoch keeps the shares of a key that was not passed on: epoch $number',
  async (epoch) => {
    const passed = deal('passed');
    await put(epoch, passed, deal('left'), { ...passed, chainId: 'old-id' });
    await removeShareSet(directory, epoch, ['passed'], []);
    expect(await onDisk()).toEqual([`${epoch.number} left`]);
    expect(await listEpochs(directory)).toEqual([]);
  },
);

it('old shares of a rescued key go with the first change that passes it on, and no others', async () => {
  const [main, side] = [deal('main'), deal('side')];
  await put(FIRST, side, deal('main'));
  for (const number of [2, 3, 4, 5]) await put(later(number), main, side);
  // Epoch 2 is still dealt from, and epoch 5 was written after the removal was decided.
  await removeShareSet(directory, later(3), ['main', 'side'], [later(2), later(4)]);
  expect(await onDisk()).toEqual(['1 main', '2 main', '2 side', '4 main', '4 side', '5 main', '5 side']);
  expect((await listEpochs(directory)).map(({ epoch }) => epoch.number)).toEqual([2, 4, 5]);
});

it('a home that never signs again keeps what is not known to be safe', async () => {
  const [safe, unknown] = [deal('safe'), deal('unknown')];
  await put(FIRST, safe, unknown);
  await put(later(2), safe, deal('other'));
  await put(later(3), safe);
  await writeFile(join(directory, 'unknown.json'), 'damaged');
  await mkdir(join(directory, 'moved-here'));
  const kept = await removeSpentShares(
    directory,
    [safe, unknown].map(({ group }) => addressOf(group.groupKey)),
  );
  expect(kept.map(({ chainId }) => chainId)).toEqual(['unknown', 'other']);
  expect(await readdir(directory)).toEqual([`2-${later(2).name}`, 'moved-here', 'unknown.json', 'unknown.share']);
});

it('a share that an ended epoch has kept opens after the passphrase or the key of the home has changed', async () => {
  const { chainId, group, share } = deal('left');
  const folder = shareSetFolder(directory, later(2));
  const backupKey = await generateHomeKey();
  const backup = [backupKey.recipient];
  await createHomeKey({ directory, passphrase: 'old', workFactor });
  await writeShare({ directory: folder, chainId, passphrase: 'old', workFactor }, group, share);
  const open = async (passphrase: string) => {
    const homeKey = await readHomeKey({ directory, passphrase });
    return (await readShare({ directory: folder, chainId, homeKey, identifier: 1, group }, frost)).exportBytes();
  };
  await rotatePassphrase({ directory, passphrase: 'old', workFactor, backup }, 'new');
  expect(await open('new')).toEqual(share.exportBytes());
  await replaceHomeKey({ directory, passphrase: 'newer', workFactor, backup, backupKey });
  expect(await open('newer')).toEqual(share.exportBytes());
});
