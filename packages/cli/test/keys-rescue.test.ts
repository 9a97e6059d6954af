/** Homes with shares of the first epoch beside a later one, as an earlier release has left them. */

import { mkdir, readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { addressOf, readGroup } from '@quorumsign/home/keystore';
import { afterEach, expect, it } from 'vitest';
import { ALL, RunningCluster } from './running-cluster.js';

let cluster: RunningCluster;
afterEach(() => cluster.end());

async function moveSide(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  for (const file of await readdir(from)) if (file.startsWith('side-1')) await rename(join(from, file), join(to, file));
}

/**
 * `side-1` has signed up to height 3. Then a change has not passed it on. All cosigners are stopped.
 *
 * @param stay - the members after the change
 */
async function leftBehind(isEncrypted: boolean, stay: readonly string[], ...change: string[]): Promise<void> {
  cluster = await RunningCluster.create(isEncrypted);
  await cluster.addSide();
  await cluster.listSide(ALL, 'floor: "1",');
  await cluster.start();
  expect((await cluster.sideVotes(2n, 3n)).signed).toEqual([true, true]);
  await cluster.stop();
  await cluster.unlistSide(ALL);
  for (const name of ALL) await moveSide(cluster.shares(name), join(cluster.folder, name));
  await cluster.start();
  await cluster.apply(await cluster.propose(...change), ALL);
  await cluster.have(stay, ['2 main-1']);
  for (const name of ALL) if (!stay.includes(name)) await cluster.ended(name);
  await cluster.stop();
  for (const name of ALL) await moveSide(join(cluster.folder, name), cluster.shares(name));
}

const RESCUE = ['keys', 'rescue', '--chain-id', 'side-1'];

it('start never advises removing the last shares of a key', async () => {
  await leftBehind(false, ALL, 'keys', 'refresh');
  const advice = /side-1 \(\w+\) was not passed on.*Keep those files.*quorumsign keys rescue --chain-id side-1/;
  for (const entry of ['', 'key: generate,', 'keyOf: side-0,']) {
    await cluster.listSide(['alpha'], entry);
    cluster.launch('alpha');
    await cluster.logs('alpha', '"msg":"started"');
    const err = cluster.log('alpha');
    await cluster.stopOne('alpha');
    expect(
      err.split('\n').find((line) => line.includes('this chain is not served')),
      entry,
    ).toMatch(advice);
    expect(err).not.toMatch(/remove|delete|generate/i);
  }
  await cluster.unlistSide(['alpha']);
  expect(await cluster.must('alpha', 'config', 'check')).toMatch(advice);
  await cluster.start();
  expect(cluster.log('alpha')).toMatch(advice);
  await cluster.listSide(['alpha']);
  for (const args of [
    ['config', 'reload'],
    ['keys', 'refresh'],
    ['keys', 'generate', '--chain-id', 'side-1'],
  ])
    expect((await cluster.command('alpha', ...args)).err, args.join(' ')).toMatch(advice);
  await cluster.have(ALL, ['1 side-1', '2 main-1']);
  await cluster.stop();
  const { err } = await cluster.recover(ALL, '--epoch', '2', '--floor', '9');
  expect(err).toMatch(/does not have the key of side-1.*keep it/);
  expect(await cluster.onDisk('beta')).toContain('1 side-1');
});

it('the same members take a key back in place, and the next refresh destroys its old shares', async () => {
  await leftBehind(true, ALL, 'keys', 'refresh');
  await cluster.start();
  await cluster.listSide(ALL);
  expect((await cluster.command('alpha', ...RESCUE)).err).toContain('with a floor');
  expect((await cluster.command('alpha', ...RESCUE, '--floor', '1')).err).toContain('need --from');
  expect((await cluster.command('alpha', 'keys', 'rescue', '--chain-id', 'side-2')).err).toContain('only of side-1');
  // The stores know better than a floor that is too low.
  await cluster.listSide(ALL, 'floor: "1",');
  for (const name of [...ALL, 'alpha']) {
    expect(await cluster.must(name, ...RESCUE)).toContain(cluster.address);
    await cluster.must(name, 'config', 'reload');
  }
  expect((await cluster.sideVotes(3n, 4n)).signed).toEqual([false, true]);
  await cluster.apply(await cluster.propose('keys', 'refresh'), ALL);
  await cluster.have(ALL, ['3 main-1', '3 side-1']);
  const { signed, publicKey } = await cluster.sideVotes(5n);
  expect([signed, addressOf(publicKey)]).toEqual([[true], cluster.address]);
});

it('the last cosigner gets a key back from the homes of removed ones, and exports it', async () => {
  await leftBehind(true, ['alpha'], 'members', 'change', '--remove', 'beta', '--remove', 'gamma', '--threshold', '1');
  expect((await cluster.command('gamma', 'start')).err).toMatch(/REMOVED: .*side-1 \(\w+\) is kept/);
  expect((await cluster.command('alpha', ...RESCUE)).err).toMatch(/do not fit. Copy shares\/ of 2 .*--from DIR/);
  const [pass, other, out] = [join(cluster.folder, 'pass'), join(cluster.folder, 'other'), join(cluster.folder, 'out')];
  await writeFile(other, 'another passphrase\n', { mode: 0o600 });
  await cluster.must('gamma', 'keys', 'rotate-passphrase', '--passphrase-file', pass, '--new-passphrase-file', other);
  const from = (...names: string[]) => names.flatMap((name) => ['--from', cluster.shares(name)]);
  const opens = (...files: string[]) => files.flatMap((file) => ['--from-passphrase-file', file]);
  const rescue = [...RESCUE, '--out', out, ...cluster.lock];
  const sure = ['--floor', '3', '--yes'];
  for (const [flags, problem] of [
    [[...from('beta', 'gamma'), '--yes'], 'Give --floor HEIGHT'],
    [[...from('beta', 'gamma'), '--floor', '3'], 'no terminal to ask at; give --yes'],
    [[...from('beta'), ...sure], '1 of the 2 needed in epoch 1'],
    [[...from('beta'), '--from', `${cluster.shares('beta')}/`, ...opens(pass), ...sure], 'of the same cosigner'],
    [[...from('beta', 'gamma'), ...sure], 'Give --from-passphrase-file'],
    [[...from('beta', 'gamma'), ...opens(pass), ...sure], 'KEY_FILE_LOCKED'],
  ] as const) {
    const { code, err } = await cluster.command('alpha', ...rescue, ...flags);
    expect([code > 0, err]).toEqual([true, expect.stringContaining(problem)]);
  }
  await cluster.must('alpha', ...rescue, ...from('beta', 'gamma'), ...opens(pass, other), ...sure);
  const [folder = ''] = await readdir(join(out, 'alpha', 'shares'));
  expect(await readdir(join(out, 'alpha', 'shares'))).toContain(`sealed-seed-${cluster.address}.json`);
  expect((await readGroup(join(out, 'alpha', 'shares', folder), 'side-1')).epoch).toBe(2);
  await cluster.copyShares(out, ['alpha']);
  await cluster.listSide(['alpha'], 'floor: "3",');
  await cluster.start(['alpha']);
  expect((await cluster.sideVotes(3n, 4n)).signed).toEqual([false, true]);
  await cluster.stop();
  const flags = ['--to', 'tmkms', '--out', join(cluster.folder, 'tmkms'), '--yes', ...cluster.lock];
  expect(await cluster.must('alpha', 'keys', 'export', ...flags)).toContain(`side-1: the key of ${cluster.address}`);
  expect(await cluster.onDisk('alpha')).toEqual(['1 side-1', '2 main-1', '2 side-1']);
});
