import { chmod, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RunningCluster } from './running-cluster.js';

it('a start takes from other users the right to write the home and its settings', async () => {
  const cluster = await RunningCluster.create();
  onTestFinished(() => cluster.end());
  const paths = [cluster.home('alpha'), join(cluster.home('alpha'), 'quorumsign.yaml')];
  await chmod(paths[0], 0o777);
  await chmod(paths[1], 0o664);
  cluster.launch('alpha', []);
  await cluster.logs('alpha', '"msg":"started"');
  await cluster.logs('alpha', 'Check keys.backup and keys.passphraseCommand');
  const modes = await Promise.all(paths.map(async (path) => (await stat(path)).mode & 0o777));
  expect(modes).toEqual([0o755, 0o644]);
});
