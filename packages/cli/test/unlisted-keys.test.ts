/** A change of epoch passes on every key on disk, or does not begin. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { addressOf } from '@quorumsign/home/keystore';
import { afterEach, expect, it } from 'vitest';
import { freePort } from './ports.js';
import { ALL, RunningCluster } from './running-cluster.js';

let cluster: RunningCluster;
afterEach(() => cluster.end());

/** `side-1` has signed up to height 3, and all cosigners run without its entry. */
async function signedAndUnlisted(): Promise<void> {
  await cluster.listSide(ALL, 'floor: "1",');
  await cluster.start();
  expect((await cluster.sideVotes(2n, 3n)).signed).toEqual([true, true]);
  await cluster.stop();
  await cluster.unlistSide(ALL);
  await cluster.start();
}

it.each([
  ['in the clear', false],
  ['encrypted', true],
])(
  'a refresh in the first epoch passes on the key of a chain that is not in quorumsign.yaml: %s',
  async (_, isEncrypted) => {
    cluster = await RunningCluster.create(isEncrypted);
    await cluster.addSide();
    for (const name of ALL)
      await cluster.configure(name, (text) => text.replace(/^keys: .*$/m, 'keys: { refresh: 30d }'));
    await cluster.start();
    await cluster.have(ALL, ['2 main-1', '2 side-1']);
    expect((await cluster.command('alpha', 'keys', 'show')).err).toContain(`side-1 (${cluster.address})`);
  },
);

it.each(['a key of its own', 'keyOf'])(
  'the chain signs above its old mark when it is listed again: %s',
  async (kind) => {
    cluster = await RunningCluster.create();
    if (kind === 'keyOf') {
      await cluster.listSide(ALL, 'keyOf: main-1,');
      await cluster.start();
      await cluster.stop();
    } else await cluster.addSide();
    await signedAndUnlisted();
    for (const epoch of [2, 3]) {
      await cluster.apply(await cluster.propose('keys', 'refresh'), ALL);
      await cluster.have(ALL, [`${epoch} main-1`, `${epoch} side-1`]);
    }
    await cluster.listSide(ALL);
    for (const name of ALL) await cluster.must(name, 'config', 'reload');
    expect((await cluster.sideVotes(2n, 3n, 4n)).signed).toEqual([false, false, true]);
  },
);

it('a change of members passes on an unlisted key, also to a newcomer', async () => {
  cluster = await RunningCluster.create();
  await cluster.addSide();
  await signedAndUnlisted();
  const flags = ['--add', `delta=127.0.0.1:${await freePort()}`, '--out', join(cluster.folder, 'change.json')];
  const id = await cluster.propose('members', 'change', '--remove', 'beta', '--remove', 'gamma', ...flags);
  expect(await cluster.must('alpha', 'members', 'show')).toContain('Keys passed on: main-1, side-1.');
  await cluster.admit('delta');
  await cluster.apply(id, ALL);
  await cluster.have(['alpha', 'delta'], ['2 main-1', '2 side-1']);
  expect(await cluster.ended('gamma')).toBe(3);
  expect(cluster.log('gamma')).toContain('Its shares are destroyed');
  expect(await cluster.onDisk('gamma')).toEqual([]);
  expect(await cluster.must('delta', 'state', 'show')).toMatch(/side-1 +height 3 /);
  await cluster.listSide(['alpha', 'delta']);
  for (const name of ['alpha', 'delta']) await cluster.must(name, 'config', 'reload');
  const { signed, publicKey } = await cluster.sideVotes(3n, 4n);
  expect([signed, addressOf(publicKey)]).toEqual([[false, true], cluster.address]);
});

it('a member that leaves keeps the shares of a key that was not passed on, and says so', async () => {
  cluster = await RunningCluster.create();
  await cluster.addSide(['gamma']);
  await cluster.listSide(['gamma']);
  await cluster.start();
  await cluster.lead(['beta', 'gamma']);
  await cluster.apply(await cluster.propose('members', 'change', '--remove', 'gamma'), ['alpha', 'beta']);
  expect(await cluster.ended('gamma')).toBe(3);
  // A service manager starts it again.
  for (const said of [cluster.log('gamma'), (await cluster.command('gamma', 'start')).err]) {
    expect(said).toMatch(new RegExp(`REMOVED: .*side-1 \\(${cluster.address}\\) is kept`));
    expect(said).not.toMatch(/nothing needs it/i);
  }
  expect(await cluster.onDisk('gamma')).toEqual(['1 side-1']);
});

it('no change begins beside a share that was copied in after the start, until the cosigner has opened it', async () => {
  cluster = await RunningCluster.create();
  await cluster.start();
  const early = await cluster.propose('keys', 'refresh');
  await cluster.addSide();
  for (const args of [
    ['keys', 'refresh'],
    ['members', 'apply', early, '--yes', '--detach'],
  ]) {
    const { code, err } = await cluster.command('alpha', ...args);
    expect([code, err]).toEqual([1, expect.stringMatching(/has not opened the key share of side-1.*config reload/)]);
  }
  await cluster.listSide(ALL);
  for (const name of ALL) await cluster.must(name, 'config', 'reload');
  await cluster.apply(await cluster.propose('keys', 'refresh'), ALL);
  await cluster.have(ALL, ['2 main-1', '2 side-1']);
});

it('a damaged share of an unlisted chain stops no cosigner, and holds up the scheduled refresh', async () => {
  cluster = await RunningCluster.create();
  await cluster.addSide();
  for (const name of ALL) {
    const file = join(cluster.shares(name), 'side-1.share');
    await writeFile(file, (await readFile(file)).subarray(0, 40));
    await cluster.configure(name, (text) => text.replace(/^keys: .*$/m, 'keys: { refresh: 30d }'));
  }
  await cluster.start();
  expect(cluster.log('alpha')).toContain('The key share of side-1, which is not in quorumsign.yaml, cannot be opened');
  await cluster.lead(['beta', 'gamma']);
  await cluster.logs('alpha', 'the shares are not refreshed now');
  expect(cluster.log('alpha')).toContain('has not opened the key share of side-1');
  await cluster.have(ALL, ['1 main-1', '1 side-1']);
});

it('a chain that waits for its key does not hold up a change, and gets its key afterwards', async () => {
  cluster = await RunningCluster.create();
  await cluster.listSide(ALL, 'key: generate,');
  await cluster.start();
  await cluster.apply(await cluster.propose('keys', 'refresh'), ALL);
  await cluster.have(ALL, ['2 main-1']);
  await cluster.must('alpha', 'keys', 'generate', '--chain-id', 'side-1');
  await cluster.have(ALL, ['2 main-1', '2 side-1']);
});
