/** Commands and backups in a home where one chain has an invalid entry or a damaged share. */

import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hasBackupOf, loadConfig, loadUsableConfig } from '@quorumsign/home';
import { expect, it } from 'vitest';
import { type Lab, makeLab } from './backup-lab.js';

async function labWithSide(settings: string, isEncrypted = false): Promise<Lab> {
  const lab = await makeLab(isEncrypted);
  await lab.setUp('alpha');
  await lab.cluster.addSide(['alpha']);
  await lab.cluster.listSide(['alpha'], settings);
  return lab;
}

it('restores and verifies a backup that was made beside an invalid chain entry', async () => {
  const { cluster, backups, key } = await labWithSide('flor: 5,');
  expect(await cluster.command('alpha', 'backup')).toMatchObject({
    code: 2,
    err: expect.stringContaining('may lack files of side-1'),
  });
  const [file] = await backups('alpha');
  expect(await cluster.must('new', 'backup', 'verify', file, ...key)).toContain('entry of side-1 is invalid');
  await cluster.must('new', 'backup', 'restore', file, ...key);
  expect(await cluster.onDisk('new')).toEqual(['1 main-1', '1 side-1']);
  expect(await readFile(join(cluster.home('new'), 'quorumsign.yaml'), 'utf8')).toContain('flor: 5');
});

it('runs the commands of other chains beside an invalid entry, and warns of it', async () => {
  const { cluster } = await labWithSide('flor: 5,');
  const run = (line: string) => cluster.command('alpha', ...line.split(' '));
  for (const line of [
    'keys show',
    'audit verify',
    'certs renew',
    'backup list',
    'state reset main-1 --reset-number 1 --yes',
  ])
    expect(await run(line), line).toMatchObject({
      code: 0,
      err: expect.stringContaining('entry of side-1 is invalid'),
    });
  for (const line of ['state reset side-1 --reset-number 1 --yes', 'store init', 'members change --renew beta --out -'])
    expect(await run(line), line).toMatchObject({ code: 2, err: expect.stringMatching(/^[^!]*unknown key "flor"/) });
});

it.each(['share', 'age'])('backs the other chains up beside a damaged share: .%s', async (kind) => {
  const { cluster, backups, key } = await labWithSide('', kind === 'age');
  // A start encrypts the shares to the backup key.
  cluster.launch('alpha');
  await cluster.logs('alpha', '"msg":"started"');
  await cluster.stop();
  const home = cluster.home('alpha');
  await writeFile(join(cluster.shares('alpha'), `side-1.${kind}`), 'damaged');
  const before = await backups('alpha');
  for (const _ of ['first', 'again']) {
    expect(await cluster.command('alpha', 'backup')).toMatchObject({
      code: 2,
      err: expect.stringMatching(/side-1 is damaged.*only the other keys/),
    });
    expect(await hasBackupOf(home, await loadConfig(home), { number: 1, name: '' })).toBe(false);
  }
  const file = (await backups('alpha')).find((each) => !before.includes(each)) ?? '';
  expect((await cluster.command('new', 'backup', 'verify', file, ...key)).out).toMatch(
    /main-1.*fits.*\n.*side-1.*DAMAGED/,
  );
  await cluster.command('new', 'backup', 'restore', file, ...key);
  expect(await cluster.onDisk('new')).toContain('1 main-1');
});

it('keeps the chain that has a key share when two entries name one node', async () => {
  const { cluster } = await labWithSide('');
  await cluster.configure('alpha', (text) =>
    text.replace(/^.*side-1.*\n/m, (line) => line.replace('side-1', 'pasted-1') + line),
  );
  const { bad } = await loadUsableConfig(cluster.home('alpha'));
  expect(bad.all.map(({ error }) => error.message)).toEqual([
    expect.stringContaining('side-1 has this one (chain pasted-1)'),
  ]);
});

it('writes a backup beside a missing share, and fails so that no script deletes the older ones', async () => {
  const { cluster, backups } = await labWithSide('');
  await rm(join(cluster.shares('alpha'), 'side-1.share'));
  expect(await cluster.command('alpha', 'backup')).toMatchObject({ code: 2, err: expect.stringContaining('side-1') });
  expect(await backups('alpha')).toHaveLength(1);
});

it('a partly applied reload says first what was applied', async () => {
  const { cluster, setUp } = await labWithSide('flor: 5,');
  cluster.launch('alpha');
  await cluster.logs('alpha', '"msg":"started"');
  await setUp('alpha', '{ required: true }');
  const reload = () => cluster.command('alpha', 'config', 'reload');
  const partly = /^Partly applied: backups are not made.*\nquorumsign: REFUSED: .*side-1/;
  expect(await reload()).toEqual({ code: 1, out: '', err: expect.stringMatching(partly) });
  expect((await reload()).err).toMatch(/^quorumsign: REFUSED: .*nothing was changed/s);
});
