import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findSealedSeed } from '@quorumsign/keystore';
import { afterAll, expect, it } from 'vitest';
import { ALL } from '../../cli/test/running-cluster.js';
import { Lab } from './lab.js';

const lab = await Lab.create();
afterAll(() => lab.cluster.end());

it('a cluster made by apply gives its key file back, on a machine that came later', async () => {
  const { cluster } = lab;
  const { address, keyFile } = lab.addChain('one');
  const key = JSON.parse(readFileSync(keyFile, 'utf8'));
  await lab.apply();
  for (const name of ALL) expect((await findSealedSeed(cluster.shares(name), address)).kind).toBe('good');
  rmSync(keyFile);
  lab.file.cosigners[2] = { ...(await lab.entry('delta')), replaces: 'gamma' };
  await lab.apply();

  // docs/operation/back-to-one-signer.md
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
  expect((await leave('delta', '--dry-run')).out).toContain('Next, stop this cosigner');
  await cluster.stop();
  expect((await leave('delta', '--yes')).code).toBe(0);
  expect(JSON.parse(readFileSync(join(out, 'one', 'priv_validator_key.json'), 'utf8'))).toEqual(key);
});
