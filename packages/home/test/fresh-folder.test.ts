import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { writeFreshFolder } from '../src/create/fresh-folder.js';
import { homeContext } from './homes.js';

it('a command deletes the folder with shares that a killed run has left, and no other', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorumsign-fresh-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  for (const name of ['cluster', 'other']) await mkdir(join(directory, `${name}.0123456789ab.tmp`));
  await writeFreshFolder(join(directory, 'cluster'), homeContext(), async () => {});
  expect((await readdir(directory)).sort()).toEqual(['cluster', 'other.0123456789ab.tmp']);
});
