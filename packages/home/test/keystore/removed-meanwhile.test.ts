/** A command reads a home while its cosigner removes the epoch that has just ended. */

import { mkdirSync, mkdtempSync, promises, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { listDiskShares } from '../../src/keystore/disk-shares.js';
import { EPOCH_FILE, listEpochs } from '../../src/keystore/share-sets.js';

let shares: string;
let ended: string;
beforeEach(() => {
  shares = mkdtempSync(join(tmpdir(), 'quorumsign-removed-'));
  ended = join(shares, '2-0123456789abcdef');
  mkdirSync(ended, { mode: 0o700 });
  writeFileSync(join(ended, EPOCH_FILE), '', { mode: 0o600 });
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  rmSync(shares, { recursive: true });
});

function removeAfterListing(folder: string, removed: string) {
  const { readdir } = promises;
  vi.spyOn(promises, 'readdir').mockImplementation(async (path, options) => {
    const names = await readdir(path, options);
    if (path === folder) rmSync(removed, { recursive: true, force: true });
    return names;
  });
  syncBuiltinESMExports();
}

it.each([listEpochs, listDiskShares])('%o leaves out a folder that goes after it was listed', async (list) => {
  removeAfterListing(shares, ended);
  expect(await list(shares)).toEqual([]);
});

it('an epoch whose description goes after it was listed is over', async () => {
  removeAfterListing(ended, join(ended, EPOCH_FILE));
  expect(await listEpochs(shares)).toEqual([]);
});

it.each([listEpochs, listDiskShares])('%o refuses a link to a folder that is away', async (list) => {
  symlinkSync(join(shares, 'not-mounted'), join(shares, '3-0123456789abcdef'));
  rmSync(ended, { recursive: true });
  await expect(list(shares)).rejects.toThrow('KEY_FILE_');
});
