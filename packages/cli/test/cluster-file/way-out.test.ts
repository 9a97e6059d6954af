import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findSealedSeed } from '@quorumsign/home/keystore';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { leave as leaveCluster } from '../../src/cluster-file/operations/leave.js';
import { ALL } from '../running-cluster.js';
import { GONE, Lab } from './lab.js';

let lab: Lab;
beforeEach(async () => {
  lab = await Lab.create();
});
afterEach(() => lab.cluster.end());

it('one chain leaves after all checks, while the other signs on, and can come back', async () => {
  const { keyFile } = lab.addChain('one');
  const key = JSON.parse(readFileSync(keyFile, 'utf8'));
  lab.file.chains.push({ chainId: 'two', key: 'generate', rpc: 'none' });
  await lab.apply();
  rmSync(keyFile);
  await lab.forward('resume', '--floor=70', 'one');
  await lab.forward('keys refresh');
  const out = join(lab.desk, 'out');
  const read = (path) => JSON.parse(readFileSync(join(out, path), 'utf8'));
  const held = () =>
    lab.cluster
      .cosigner('alpha')
      .status()
      .chains.flatMap(({ chainId, pause }) => (pause ? chainId : []));
  const leave = (more = {}) =>
    leaveCluster(lab.context, {
      file: lab.save(),
      only: [],
      chainId: 'one',
      to: 'cometbft',
      out,
      approve: async () => true,
      show: () => {},
      ...more,
    });

  await expect(leave({ chainId: 'two' })).rejects.toThrow('no seed of two');
  await expect(leave({ chainId: 'typo' })).rejects.toThrow('No cosigner shows a key');
  await expect(leave({ out: lab.desk })).rejects.toThrow('WOULD_OVERWRITE');
  await expect(leave({ only: ['alpha'] })).rejects.toThrow('needs 2 cosigners');
  renameSync(join(lab.desk, 'offline'), join(lab.desk, 'safe'));
  await expect(leave()).rejects.toThrow('Bring the backup keys of 2');
  renameSync(join(lab.desk, 'safe'), join(lab.desk, 'offline'));
  await leave({ approve: async () => false });
  lab.between = async ({ what }, pass) => (what === 'pause one' ? GONE : pass());
  await expect(leave()).rejects.toThrow('No key was written');
  lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : pass());
  await expect(leave()).rejects.toThrow('name the others with --only');
  expect([held(), existsSync(out)]).toEqual([[], false]);

  await leave({ only: ['alpha', 'beta'] });
  expect(held()).toEqual(['one']);
  expect(read('one/priv_validator_key.json')).toEqual(key);
  expect(read('one/priv_validator_state.json')).toMatchObject({ height: '70', step: 3 });
  expect(readFileSync(join(lab.desk, 'out', '.gitignore'), 'utf8')).toBe('*\n');
  await expect(leave({ only: ['alpha', 'beta'] })).rejects.toThrow('WOULD_OVERWRITE');

  lab.between = (_call, pass) => pass();
  await expect(lab.forward('resume', `--state=${out}/one/priv_validator_state.json`, 'one')).rejects.toThrow(
    'keys export wrote',
  );
  await lab.forward('resume', '--floor=80', 'one');
  await expect(leave()).rejects.toThrow('one IS NOT PAUSED');
  rmSync(out, { recursive: true });
  await leave({ chainId: 'two', to: 'horcrux' });
  expect([held(), read('cosigner_3/two_shard.json').id]).toEqual([['two'], 3]);
}, 180_000);

it('a cluster made by apply gives its key file back, on a machine that came later', async () => {
  const { cluster } = lab;
  const { address, keyFile } = lab.addChain('one');
  const key = JSON.parse(readFileSync(keyFile, 'utf8'));
  await lab.apply();
  for (const name of ALL) expect((await findSealedSeed(cluster.shares(name), address)).kind).toBe('good');
  rmSync(keyFile);
  lab.file.cosigners[2] = { ...(await lab.entry('delta')), replaces: 'gamma' };
  await lab.apply();

  // docs/separate-administrators.md#leaving
  const out = join(cluster.folder, 'out');
  const leave = (machine: string, flag: string) =>
    cluster.command(
      'delta',
      'keys',
      'export',
      '--to=cometbft',
      `--out=${out}`,
      `--passphrase-file=${lab.passphraseFile(machine)}`,
      flag,
    );
  expect((await leave('alpha', '--dry-run')).err).toContain('KEY_FILE_LOCKED');
  const [, change = ''] = /quorumsign (members change .*)/.exec((await leave('delta', '--dry-run')).out) ?? [];
  const { id, apply } = JSON.parse(await cluster.must('delta', ...change.split(' '), '-o', 'json'));
  await cluster.apply(id, apply);
  await cluster.have(['delta'], ['3 one']);
  const rehearsal = await leave('delta', '--dry-run');
  expect(rehearsal.out, rehearsal.err).toContain('Next, stop this cosigner');
  await cluster.stop();
  expect((await leave('delta', '--yes')).code).toBe(0);
  expect(JSON.parse(readFileSync(join(out, 'one', 'priv_validator_key.json'), 'utf8'))).toEqual(key);
});
