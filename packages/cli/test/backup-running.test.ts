/** Backups of cosigners that run. `test/processes/backup.mjs` goes on to a recovery. */

import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { loadConfig } from '@quorumsign/home';
import { expect, it, vi } from 'vitest';
import { BackupWatch } from '../../daemon/src/backup/backup-watch.js';
import { type Lab, makeLab } from './backup-lab.js';
import { PATIENCE } from './running-cluster.js';

it('a scheduled refresh waits until every member has a backup, says why, and the new epoch is backed up', async () => {
  const lab = await makeLab(true);
  const { cluster } = lab;
  await lab.setUp('alpha');
  await lab.setUp('beta');
  await rm(lab.path('beta'), { recursive: true });
  await cluster.addSide();
  await cluster.listSide(['alpha', 'beta', 'gamma'], 'floor: "0",');
  for (const name of ['alpha', 'beta', 'gamma'])
    await cluster.configure(name, (text) => text.replace('keys: {', 'keys: { refresh: 30d,'));
  await cluster.start();
  await cluster.lead(['beta', 'gamma']);
  await cluster.logs('alpha', 'it waits for a backup of epoch 1 on beta, gamma;');
  const status = await cluster.must('alpha', 'status');
  expect(status).toMatch(/beta {2}epoch 1 has no backup\. Signing goes on\..*Mount its disk/);
  expect(status).toContain('No backup of epoch 1 is known on gamma. A scheduled refresh waits for it.');
  expect((await cluster.sideVotes(1n, 2n)).signed).toEqual([true, true]);

  await mkdir(lab.path('beta'));
  await cluster.must('beta', 'config', 'reload');
  await cluster.must('gamma', 'backup', '--out', lab.path('gamma'), ...lab.pass);
  const both = [expect.stringMatching(/alpha-epoch-1-\d{8}T/), expect.stringMatching(/alpha-epoch-2-\d{8}T.*age$/)];
  await vi.waitFor(async () => expect(await lab.backups('alpha')).toEqual(both), PATIENCE);

  // The passphrase is lost with the machine.
  await writeFile(lab.path('new-pass'), 'another passphrase');
  const [, newest = ''] = await lab.backups('alpha');
  await cluster.must('new', 'backup', 'restore', newest, ...lab.key, '--new-passphrase-file', lab.path('new-pass'));
  await cluster.must(
    'new',
    'keys',
    'rotate-passphrase',
    '--passphrase-file',
    lab.path('new-pass'),
    '--new-passphrase-file',
    lab.path('pass'),
  );
  expect(await cluster.onDisk('new')).toEqual(['2 main-1', '2 side-1']);
}, 120_000);

/** The watch of alpha, with ticks by hand. */
async function watchOf(lab: Lab) {
  const home = lab.cluster.home('alpha');
  const logger = { info: () => {}, warn: () => {} };
  const context = { now: vi.fn(() => new Date()), every: () => () => {} };
  const deps = { home, frost: await loadFrost(), logger, context, homeIdentity: () => undefined };
  const watch = new BackupWatch(await loadConfig(home), deps);
  const own = { epoch: 1, chains: [{ chainId: 'main-1', publicKey: new Uint8Array(32) }] };
  const status = vi.fn(() => own);
  const tick = () => watch.tick({ status, epoch: () => ({ number: 1, name: '' }) });
  const pass = async (seconds: number) => {
    for (let left = seconds; left > 0; left--) await tick();
    return { ...watch.status(own), warnings: watch.warnings(own).map(({ text }) => text) };
  };
  return { own, status, tick, pass, now: context.now };
}

it('a cosigner backs up a key that is added, and again after the disk was away or emptied', async () => {
  const lab = await makeLab();
  await lab.setUp('alpha');
  const { own, pass } = await watchOf(lab);
  const fine = { required: true, current: true, warnings: [] };
  expect(await pass(1)).toEqual(fine);
  await lab.cluster.addSide(['alpha']);
  own.chains.push({ chainId: 'side-1', publicKey: new Uint8Array(32) });
  expect(await pass(0)).toMatchObject({ current: false });
  expect(await pass(1)).toEqual(fine);
  expect(await lab.backups('alpha')).toHaveLength(2);
  await rename(lab.path('alpha'), lab.path('away'));
  expect(await pass(60)).toMatchObject({ current: false, warnings: [expect.stringContaining('does not exist')] });
  await lab.setUp('alpha');
  expect(await pass(5)).toEqual(fine);
  expect(await lab.backups('alpha')).toHaveLength(1);
});

it.each(['invalid entry', 'missing share', 'missing generated share'])(
  'the daemon does not count a backup that lacks a chain: %s',
  async (fault) => {
    const lab = await makeLab();
    const { cluster } = lab;
    await lab.setUp('alpha');
    await cluster.addSide(['alpha']);
    await cluster.listSide(['alpha'], fault.includes('generated') ? 'key: generate,' : 'floor: "5",');
    const { pass, now } = await watchOf(lab);
    const share = join(cluster.shares('alpha'), 'side-1.share');
    const edit = (from: string, to: string) => cluster.configure('alpha', (text) => text.replace(from, to));
    await (fault === 'invalid entry' ? edit('floor: "5"', 'flor: "5"') : rename(share, lab.path('away')));
    const lacking = { current: false, warnings: [expect.stringContaining('may lack files of side-1')] };
    expect(await pass(2)).toMatchObject(lacking);
    // Each try reads the clock once.
    now.mockClear();
    expect(await pass(120)).toMatchObject(lacking);
    expect(now).toHaveBeenCalledTimes(2);
    expect((await cluster.command('alpha', 'backup')).code).toBe(2);
    expect(await lab.backups('alpha')).toHaveLength(1);
    await (fault === 'invalid entry' ? edit('flor: "5"', 'floor: "5"') : rename(lab.path('away'), share));
    expect(await pass(60)).toMatchObject({ current: true, warnings: [] });
    expect(await lab.backups('alpha')).toHaveLength(2);
  },
);

it.each(['key: generate,', 'keyOf: main-1,'])('a backup counts before the share is made: %s', async (settings) => {
  const lab = await makeLab();
  await lab.setUp('alpha');
  await lab.cluster.listSide(['alpha'], settings);
  expect(await (await watchOf(lab)).pass(1)).toMatchObject({ current: true, warnings: [] });
});

it('builds no status of its own while the cosigner builds them anyway', async () => {
  const { status, pass } = await watchOf(await makeLab());
  for (const seconds of [0, 3, 3]) await pass(seconds);
  expect(status).not.toHaveBeenCalled();
});

it('a look that hangs is a warning, and no second one begins beside it', async () => {
  const lab = await makeLab();
  await lab.setUp('alpha');
  const { tick, pass } = await watchOf(lab);
  // No file operation ends while only promises are awaited.
  const looking = tick();
  expect(await pass(30)).toMatchObject({ current: false, warnings: [expect.stringContaining('does not answer')] });
  await looking;
  expect(await pass(0)).toMatchObject({ current: true, warnings: [] });
  expect(await lab.backups('alpha')).toHaveLength(1);
});

it.each([
  ['were never set up is no warning', undefined, false, []],
  ['are made by hand is a warning', '{ required: true }', true, ['epoch 1 has no backup: run quorumsign backup']],
])('a missing backup where backups %s, and ends with the command', async (_, backup, required, warnings) => {
  const lab = await makeLab();
  if (backup !== undefined) await lab.setUp('alpha', backup);
  const { pass } = await watchOf(lab);
  expect(await pass(1)).toEqual({ required, current: false, warnings });
  await lab.backUp(...lab.pass);
  expect(await pass(1)).toEqual({ required, current: true, warnings: [] });
});

it('a directory without a backup key is a warning, as in the home of a newcomer', async () => {
  const lab = await makeLab();
  await lab.setUp('alpha');
  await lab.cluster.configure('alpha', (text) => text.replace(lab.recipient, ''));
  expect((await (await watchOf(lab)).pass(1)).warnings).toEqual([expect.stringContaining('needs a backup key')]);
  expect(await lab.cluster.must('alpha', 'config', 'check')).toContain('needs a backup key');
});
