import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { writeFreshFolder } from '../src/create/fresh-folder.js';
import { homeContext } from './homes.js';

it('a command names the folder with shares that a killed run has left, and no other', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorumsign-fresh-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  for (const name of ['cluster', 'other']) await mkdir(join(directory, `${name}.0123456789ab.tmp`));
  const said: string[] = [];
  const context = homeContext({ stderr: { write: (text) => said.push(text) } });
  await writeFreshFolder(join(directory, 'cluster'), context, async () => {});
  expect(said.join('')).toContain('cluster.0123456789ab.tmp, which may hold keys or shares');
  expect(said.join('')).not.toContain('other.');
});
