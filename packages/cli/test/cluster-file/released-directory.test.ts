/** What `cluster apply` of a release has written opens whole (`test/upgrade/cluster-directory.mjs`). */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { planFile } from '../../src/cluster-file/apply/apply.js';
import { loadFile, withLocalFiles } from '../../src/cluster-file/file/load.js';
import { moveHere, readReleased, unpack, unpackFiles } from '../released-homes.js';
import { ALL } from '../running-cluster.js';
import { Lab, VERSION } from './lab.js';

describe.each(['bd15f6e1', '4adfa49a'])('the cluster directory of %s', (commit) => {
  const released = readReleased(commit, 'states/applied');
  const directory = released.directory ?? {};
  let lab: Lab;

  beforeAll(async () => {
    // On that day its certificates were valid.
    vi.setSystemTime(released.madeAt);
    lab = await Lab.create();
    await unpack(released, lab.cluster);
    await unpackFiles(directory, lab.desk);
  });
  afterAll(async () => {
    vi.useRealTimers();
    await lab.cluster.end();
  });

  it('fits its stopped machines, and has its CA, its backup keys and its backups', async () => {
    const file = join(lab.desk, 'cluster.yaml');
    await writeFile(file, (await readFile(file, 'utf8')).replace(/quorumsign-[\d.]+/, `quorumsign-${VERSION}`));
    const plan = await planFile(lab.context, { file });
    expect(plan).toMatchObject({ steps: [{ kind: 'seal' }], refusals: [], away: [] });
    const { pin, caKey, backupKeys, fetched } = await withLocalFiles(await loadFile(file), {
      offline: true,
      backups: true,
    });
    expect([pin.ca, caKey?.isSealed]).toEqual([directory['offline/ca/ca.pem'], false]);
    expect(backupKeys.map(({ name }) => name)).toEqual(ALL);
    expect(new Set(fetched.map(({ cosigner }) => cosigner))).toEqual(new Set(ALL));
  });

  it('has backups that open with its offline keys', async () => {
    const last = (start: string): string =>
      join(lab.desk, Object.keys(directory).findLast((path) => path.startsWith(start)) ?? expect.unreachable());
    for (const name of ALL)
      await lab.cluster.must(name, 'backup', 'verify', last(`backups/${name}`), '--identity', last(`offline/${name}`));
  });

  it('has homes that start with the secrets of their machines', async () => {
    vi.useRealTimers();
    await moveHere(released, lab.cluster);
    for (const [name, { keys, secret = '' }] of Object.entries(released.homes)) {
      await writeFile(lab.passphraseFile(name), secret, { mode: 0o600 });
      lab.cluster.launch(name, ['--passphrase-file', lab.passphraseFile(name)]);
      expect(JSON.parse(await lab.cluster.must(name, 'keys', 'show', '-o', 'json'))).toMatchObject(keys ?? []);
    }
    for (const name of ALL) await lab.cluster.logs(name, '"msg":"ready"');
  });
});
