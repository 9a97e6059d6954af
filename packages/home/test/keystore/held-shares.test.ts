import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Problem } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { listAllShares } from '../../src/keystore/encrypt-shares.js';
import { heldShareFolder, holdShare, listHeldShares, useHeldShare } from '../../src/keystore/held-shares.js';
import { readPublicPart, readShare, writeShare } from '../../src/keystore/share-files.js';
import { removeUnfinishedShareSets } from '../../src/keystore/share-sets.js';

const frost = await loadFrost();
const random = (length: number) => crypto.getRandomValues(new Uint8Array(length));
const chainId = 'new/1';
const FIRST = { number: 1, name: '' };
const LATER = { number: 2, name: '0123456789abcdef' };

function madeKey(epoch = 1) {
  const dealt = frost.deal({ secret: frost.randomSecret(random), threshold: 2, identifiers: [1, 2, 3], epoch, random });
  const [share] = dealt.shares;
  if (share === undefined) throw new Error('expected a share');
  return { group: dealt.group, share, transcript: random(32) };
}

let directory = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-held-'));
});
afterEach(async () => {
  await rm(directory, { recursive: true });
});

it('a share that is held is not among those in use, and another one replaces it', async () => {
  const [first, second] = [madeKey(), madeKey()];
  await holdShare({ directory, chainId }, first);
  await holdShare({ directory, chainId }, second);
  expect(await listAllShares(directory)).toEqual([]);
  expect(await listHeldShares(directory, FIRST)).toEqual([chainId]);
  const folder = heldShareFolder(directory, chainId);
  const { group, transcript } = await readPublicPart(folder, chainId);
  expect([group, transcript]).toEqual([second.group, second.transcript]);
  const share = await readShare({ directory: folder, chainId, identifier: 1, group }, frost);
  expect(share.exportBytes()).toEqual(second.share.exportBytes());
});

it('a share that is taken into use is held no more, and keeps its transcript', async () => {
  const key = madeKey();
  await holdShare({ directory, chainId }, key);
  await useHeldShare({ directory, chainId }, FIRST, key);
  expect((await listAllShares(directory)).map((each) => each.chainId)).toEqual([chainId]);
  expect(await listHeldShares(directory, FIRST)).toEqual([]);
  expect((await readPublicPart(directory, chainId)).transcript).toEqual(key.transcript);
});

it('a process that ended while it took a share into use finds it in use, or held as before', async () => {
  const key = madeKey();
  await holdShare({ directory, chainId }, key);
  await writeShare({ directory, chainId }, key.group, key.share, key.transcript);
  await rm(join(directory, 'new%2F1.share'));
  expect(await listHeldShares(directory, FIRST)).toEqual([chainId]);
  expect(await readdir(directory)).toEqual(['@new%2F1@held']);
  await writeShare({ directory, chainId }, key.group, key.share, key.transcript);
  expect(await listHeldShares(directory, FIRST)).toEqual([]);
  expect(await readdir(directory)).toEqual(['new%2F1.json', 'new%2F1.share']);
});

it('a share that is held is removed when its epoch is over', async () => {
  await holdShare({ directory, chainId }, madeKey(1));
  await holdShare({ directory, chainId: 'two' }, madeKey(2));
  const { group, share } = madeKey(2);
  await writeShare({ directory: join(directory, `2-${LATER.name}`), chainId: 'in-use' }, group, share);
  expect(await listHeldShares(directory, LATER)).toEqual(['two']);
  expect(await readdir(directory)).toEqual(['2-0123456789abcdef', '@two@held']);
});

it('the remains of a removed share do not stop a start', async () => {
  await holdShare({ directory, chainId }, madeKey());
  await rm(join(heldShareFolder(directory, chainId), 'new%2F1.share'));
  await mkdir(heldShareFolder(directory, 'empty'), { mode: 0o700 });
  expect(await listHeldShares(directory, FIRST)).toEqual([]);
});

it('a chain id may end like the name of an unfinished file', async () => {
  await holdShare({ directory, chainId: 'new.tmp' }, madeKey());
  await removeUnfinishedShareSets(directory);
  expect(await listHeldShares(directory, FIRST)).toEqual(['new.tmp']);
});

it('a share in use is never replaced', async () => {
  const [old, key] = [madeKey(), madeKey()];
  await writeShare({ directory, chainId }, old.group, old.share);
  await holdShare({ directory, chainId }, key);
  const refused = await useHeldShare({ directory, chainId }, FIRST, key).catch((error: unknown) => error);
  expect(refused instanceof Problem && refused.code).toBe('KEY_FILE_EXISTS');
});
