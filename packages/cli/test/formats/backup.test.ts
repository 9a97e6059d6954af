import { readFile, writeFile } from 'node:fs/promises';
import { FORMATS } from '@quorumsign/base';
import { packTar } from 'modern-tar';
import { expect, it } from 'vitest';
import { expectNewer, makeHome } from './homes.js';

it('backup of a newer release is called that', async () => {
  const home = await makeHome();
  const body = JSON.stringify({ version: FORMATS.backup.version + 1 });
  const other = { header: { name: 'something/new', size: 0 } };
  await writeFile(
    home.path('newer'),
    await packTar([other, { header: { name: 'backup.json', size: body.length }, body }]),
  );
  const { code, said } = await home.command('backup verify', home.path('newer'));
  expect(code).toBe(2);
  expectNewer(said, FORMATS.backup.title);
});

it('record of the last backup of a newer release is called that, and is kept', async () => {
  const home = await makeHome(true);
  const newer = JSON.stringify({ version: FORMATS.lastBackup.version + 1 });
  await writeFile(home.path('last-backup.json'), newer);
  const { said } = await home.command('backup --out', home.path('..', 'copies'), ...home.cluster.lock);
  expectNewer(said, FORMATS.lastBackup.title);
  expect(await readFile(home.path('last-backup.json'), 'utf8')).toBe(newer);
});
