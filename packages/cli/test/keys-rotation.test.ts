/** `keys next`, `keys switch` and `keys remove`, on cosigners that run. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { halfRemovedTexts, loadConfig, readKnowledge } from '@quorumsign/home';
import { afterEach, expect, it, vi } from 'vitest';
import { NO_OLD_DISKS } from './recover-together.js';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';
import { KEY } from './validator-key.js';

const SIDE = ['--chain-id', 'side-1'];
let cluster: RunningCluster;
afterEach(() => cluster.end());

const json = async (name: string, ...args: string[]) => JSON.parse(await cluster.must(name, ...args, '-o', 'json'));
const refusal = async (name: string, ...args: string[]) => {
  const { code, err } = await cluster.command(name, ...args);
  expect(code, err).not.toBe(0);
  return err;
};
/** The others have a second to say what they know, and a busy machine may need longer. */
const eventually = <T>(step: () => Promise<T>) => vi.waitFor(step, PATIENCE);
const refusesNext = (words: string) =>
  eventually(async () => expect(await refusal('alpha', 'keys', 'next', ...SIDE)).toContain(words));
const removal = (address: string) => ['keys', 'remove', ...SIDE, '--address', address, '--yes'];
const heightAt = (name: string) => cluster.cosigner(name)?.rotations?.of('side-1')?.fromHeight;
/** A node that has just started votes with the key that it is told. @returns that key */
async function vote(height: bigint): Promise<string> {
  const { signed, publicKey } = await cluster.sideVotes(height);
  expect(signed).toEqual([true]);
  // The next node may come to any cosigner.
  await vi.waitFor(() => {
    for (const name of ALL)
      expect(cluster.cosigner(name)?.rotations?.of('side-1')?.signedHeight ?? height).toBe(height);
  }, PATIENCE);
  return Buffer.from(publicKey).toString('base64');
}
async function keyFile(): Promise<string[]> {
  const file = join(cluster.folder, 'key.json');
  await writeFile(file, JSON.stringify(KEY), { mode: 0o600 });
  return ['--key', file, '--never-signed', ...cluster.lock];
}

it('a rotation, with a restart before and after the switch; removing the old key; a second rotation', async () => {
  cluster = await RunningCluster.create(true);
  await cluster.addSide();
  await cluster.listSide(['alpha', 'beta'], 'floor: "0", nextKey: generate,');
  await cluster.listSide(['gamma'], 'floor: "0",');
  await cluster.start();
  const old = await vote(1n);
  await refusesNext('gamma: add "nextKey: generate" to side-1');
  await cluster.listSide(['gamma'], 'floor: "0", nextKey: generate,');
  await cluster.must('gamma', 'config', 'reload');
  const next = await eventually(() => json('alpha', 'keys', 'next', ...SIDE));
  expect(await eventually(() => cluster.must('alpha', 'keys', 'next', ...SIDE))).toContain(
    `rotate-cons-pub-key '{"@type":"/cosmos.crypto.ed25519.PubKey","key":"${next.publicKey}"}'`,
  );
  expect(await cluster.must('alpha', 'status', '--chain', 'side-1')).toMatch(
    /next key {2}\w{40}, from a height that is not known yet.*Set rpc for it/s,
  );
  expect(await refusal('alpha', ...removal(cluster.address))).toContain('this key is in use');

  await cluster.stopOne('gamma');
  expect((await json('alpha', 'keys', 'switch', ...SIDE, '--height', '3')).unconfirmed).toContain('gamma');
  await eventually(async () =>
    expect(await cluster.must('beta', 'keys', 'show')).toContain(`next key    ${next.address}, from height 3`),
  );
  expect(await refusal('alpha', ...removal(next.address))).toContain('counts from height 3');
  await cluster.start(['gamma']);
  await vi.waitFor(() => expect(heightAt('gamma')).toBe(3n), PATIENCE);
  expect(await vote(2n)).toBe(old);
  expect(await refusal('alpha', ...removal(cluster.address))).toContain('--without-votes');
  expect(await vote(3n)).toBe(next.publicKey);
  await cluster.logs('alpha', 'switched to the next key');
  await cluster.stop();
  cluster.launch('alpha');
  await cluster.logs('alpha', '"msg":"started"');
  expect(heightAt('alpha')).toBe(3n);
  await cluster.start(['beta', 'gamma']);
  expect(await vote(4n)).toBe(next.publicKey);

  expect(await refusal('alpha', 'keys', 'next', ...SIDE)).toContain(
    `keys remove --chain-id side-1 --address ${cluster.address}`,
  );
  await eventually(async () =>
    expect(await refusal('alpha', ...removal(cluster.address).slice(0, -1))).toContain('give --yes'),
  );
  for (const name of ['alpha', 'beta']) await eventually(() => cluster.must(name, ...removal(cluster.address)));
  await refusesNext('gamma still has the key from before');
  await vi.waitFor(() => cluster.must('gamma', ...removal(cluster.address)), PATIENCE);
  expect(await cluster.onDisk('alpha')).toEqual(['1 main-1', '1 side-1']);
  await expect(readFile(join(cluster.home('alpha'), 'next-keys.json'))).rejects.toThrow('ENOENT');

  const third = await eventually(() => json('alpha', 'keys', 'next', ...SIDE));
  await cluster.apply(await cluster.propose('keys', 'refresh'), ALL);
  await cluster.have(ALL, ['2 main-1', '2 side-1@next-key', '2 side-1']);
  expect([heightAt('alpha'), (await eventually(() => json('alpha', 'keys', 'next', ...SIDE))).address]).toEqual([
    undefined,
    third.address,
  ]);
  await cluster.must('beta', 'keys', 'switch', ...SIDE, '--height', 'now');
  await eventually(async () => expect(ALL.map(heightAt)).toEqual([1n, 1n, 1n]));
  expect(await vote(5n)).toBe(third.publicKey);
}, 120_000);

it('a key from a file replaces that of a validator that does not vote, through a backup and a recovery', async () => {
  cluster = await RunningCluster.create();
  await cluster.addSide();
  await cluster.listSide(ALL, 'floor: "0",');
  const out = join(cluster.folder, 'next');
  expect(await json('alpha', 'keys', 'next', ...SIDE, ...(await keyFile()), '--out', out)).toMatchObject({
    address: KEY.address,
  });
  await cluster.copyShares(out, ALL);

  const [backup, pass] = [join(cluster.folder, 'backup'), ['--passphrase-file', join(cluster.folder, 'pass')]];
  await cluster.must('alpha', 'backup', '--out', backup, ...pass);
  await cluster.must('restored', 'backup', 'restore', join(backup, (await readdir(backup))[0] ?? ''), ...pass);
  expect((await json('restored', 'keys', 'show'))[0].next.address).toBe(KEY.address);
  // Without gamma, no refresh begins by itself and destroys the copies.
  const left = ['alpha', 'beta'];
  const floors = ['--floor', 'main-1=10', '--floor', 'side-1=10'];
  expect(await cluster.recover(left, ...NO_OLD_DISKS, ...floors)).toMatchObject({ code: 0 });
  await cluster.start(left);
  await cluster.must('alpha', 'keys', 'switch', ...SIDE, '--height', 'now');
  for (const name of left)
    await eventually(() =>
      cluster.must(name, ...removal(cluster.address), '--without-votes', '--even-if-active', cluster.address),
    );
  // The copies that the recovery has left are replaced too.
  expect(await cluster.onDisk('alpha')).toEqual(['1 main-1', '1 side-1', '2 main-1', '2 side-1']);
  expect((await cluster.command('alpha', 'keys', 'show')).err).toBe('');
  const { signed, publicKey } = await cluster.sideVotes(10n, 11n);
  expect([signed, Buffer.from(publicKey).toString('base64')]).toEqual([[false, true], KEY.pub_key.value]);
}, 120_000);

it('bad input changes nothing', async () => {
  cluster = await RunningCluster.create();
  const [main, key] = [['--chain-id', 'main-1'], await keyFile()];
  const out = ['--out', join(cluster.folder, 'next')];
  expect(await refusal('alpha', 'keys', 'next', ...SIDE, ...key, ...out)).toContain(
    'side-1 has no key that a next one could replace',
  );
  expect(await refusal('alpha', 'keys', 'next', ...main, ...key.slice(0, 2), ...out)).toContain('add --never-signed');
  expect(await refusal('alpha', 'keys', 'next', ...main, ...out)).toContain('need --key');
  for (const height of ['0', '1.5', '1e3', '9223372036854775808', ''])
    expect(await refusal('alpha', 'keys', 'switch', ...main, '--height', height)).toContain('--height takes');
  expect(await refusal('alpha', ...removal('cosmosvalcons1abc'))).toContain('40 hexadecimal digits');
  await cluster.must('alpha', 'keys', 'next', ...main, ...key, ...out);
  cluster.launch('alpha');
  await cluster.logs('alpha', '"msg":"started"');
  await cluster.copyShares(out[1] ?? '', ['alpha']);
  expect(await cluster.must('alpha', 'config', 'reload')).toContain('main-1 has a next key');
  expect(await refusal('alpha', 'keys', 'next', ...main, ...key, ...out)).toContain(
    `has the next key ${KEY.address} already`,
  );
  expect(await refusal('alpha', 'keys', 'switch', ...SIDE, '--height', '5')).toContain(
    'side-1 is no chain of this cosigner',
  );
  const remove = (address: string) => ['keys', 'remove', ...main, '--address', address, '--yes'];
  expect(await refusal('alpha', ...remove('A'.repeat(40)))).toContain('is no key of main-1');
  await cluster.listSide(['alpha'], 'keyOf: main-1,');
  expect(await refusal('alpha', 'config', 'reload')).toContain('keyOf: main-1, which has two keys');
  await cluster.must('alpha', 'keys', 'switch', ...main, '--height', 'now');
  const [{ address }] = await json('beta', 'keys', 'show');
  expect(await refusal('alpha', ...remove(address), '--without-votes', '--even-if-active', address)).toContain(
    'Take keyOf out',
  );
  await cluster.must('alpha', 'keys', 'switch', ...main, '--height', 'auto');
  await cluster.must('alpha', ...remove(KEY.address.toLowerCase()), '--even-if-active', KEY.address);
  expect(await refusal('alpha', ...remove(address))).toContain('has only one key');
  expect(await cluster.onDisk('alpha')).toEqual(['1 main-1']);
  await cluster.configure('alpha', (text) => text.replace('side-1', 'main-1@next-key'));
  expect(await refusal('alpha', 'config', 'reload')).toContain('the name of a next key');
}, 60_000);

it('recover names a home that still has the old key, and goes on when it is removed there', async () => {
  cluster = await RunningCluster.create();
  await cluster.addSide();
  await cluster.listSide(ALL, 'floor: "0", nextKey: generate,');
  await cluster.start();
  await eventually(() => cluster.must('alpha', 'keys', 'next', ...SIDE));
  await cluster.must('alpha', 'keys', 'switch', ...SIDE, '--height', 'now');
  const checked = ['--even-if-active', cluster.address];
  expect(await refusal('alpha', ...removal(cluster.address), '--without-votes')).toContain('has no rpc');
  await cluster.must('alpha', ...removal(cluster.address), '--without-votes', ...checked);
  expect(await refusal('beta', ...removal(cluster.address), '--stopped')).toContain('STORE_LOCKED');
  await cluster.stop();
  const homes = async () => {
    const reading = { unreadable: [], warn: () => {} };
    const read = async (home: string) =>
      (await readKnowledge({ home, config: await loadConfig(home), reading })).knowledge;
    return await Promise.all(['alpha', 'beta'].map((name) => read(cluster.home(name))));
  };
  expect(halfRemovedTexts(await homes())).toEqual([
    expect.stringMatching(`^beta still has .* keys remove --stopped --chain-id side-1 --address ${cluster.address}$`),
  ]);
  expect(await refusal('beta', ...removal('00'.repeat(20)), '--stopped')).toContain('removes only the old key');
  await cluster.must('beta', ...removal(cluster.address), '--stopped', ...checked);
  const answers = ['--floor', 'main-1=10', '--floor', 'side-1=10', '--lost', 'gamma'];
  const [{ leftOut }] = await Promise.all([
    json('alpha', 'recover', '--yes', ...answers),
    json('beta', 'recover', '--yes'),
  ]);
  expect(leftOut).toEqual([]);
});
