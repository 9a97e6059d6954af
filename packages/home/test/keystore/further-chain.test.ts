import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { writeFurtherShare } from '../../src/keystore/further-chain.js';
import { createHomeKey } from '../../src/keystore/home-key.js';
import { readGroup, readShare, writeShare } from '../../src/keystore/share-files.js';

const frost = await loadFrost();
const random = (length: number) => Uint8Array.from(randomBytes(length));
const further = { chainId: 'hub-4', keyOf: 'hub-3', identifier: 1 };

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-further-'));
});
afterEach(async () => await rm(directory, { recursive: true }));

function deal() {
  const secret = frost.randomSecret(random);
  const { group, shares } = frost.deal({ secret, threshold: 2, identifiers: [1, 2], epoch: 1, random });
  const [share] = shares;
  if (share === undefined) throw new Error('no share');
  return { group, share };
}

it('a share is written for a further chain id, locked as the home locks its shares', async () => {
  const homeKey = await createHomeKey({ directory, passphrase: 'correct horse', workFactor: 4 });
  const { group, share } = deal();
  await writeShare({ directory, chainId: 'hub-3', homeKey }, group, share);
  await writeFurtherShare({ directory, homeKey, ...further }, frost);
  expect(await readdir(directory)).toEqual(['home.key', 'hub-3.age', 'hub-3.json', 'hub-4.age', 'hub-4.json']);
  const found = await readGroup(directory, 'hub-4');
  expect(found).toEqual(group);
  const options = { directory, chainId: 'hub-4', homeKey, identifier: 1, group: found };
  expect((await readShare(options, frost)).exportBytes()).toEqual(share.exportBytes());
});

it('files that a crash left of it are no obstacle, but the public part of another key is', async () => {
  const { group, share } = deal();
  await writeShare({ directory, chainId: 'hub-3' }, group, share);
  await writeFurtherShare({ directory, ...further }, frost);
  // The share is written last.
  await rm(join(directory, 'hub-4.share'));
  await writeFurtherShare({ directory, ...further }, frost);
  expect(await readdir(directory)).toContain('hub-4.share');
  await expect(writeFurtherShare({ directory, ...further }, frost)).rejects.toThrow('KEY_FILE_EXISTS');
  for (const name of ['hub-4.share', 'hub-4.json']) await rm(join(directory, name));
  const other = deal();
  await writeShare({ directory, chainId: 'hub-4' }, other.group, other.share);
  await rm(join(directory, 'hub-4.share'));
  await expect(writeFurtherShare({ directory, ...further }, frost)).rejects.toThrow('KEY_FILE_EXISTS');
});
