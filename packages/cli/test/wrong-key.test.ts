import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';

it('a cosigner with the share of another key stays away from its nodes, until resume names that key', async () => {
  const cluster = await RunningCluster.create();
  onTestFinished(() => cluster.end());
  const side = (name: string) =>
    cluster
      .cosigner(name)
      ?.status()
      .chains.find(({ chainId }) => chainId === 'side-1');
  const out = join(cluster.folder, 'other');
  const generate = ['keys', 'generate', '--chain-id', 'side-1', '--plaintext-shares', '--out', out, '-o', 'json'];
  const { address } = JSON.parse(await cluster.must('alpha', ...generate));
  await cluster.addSide();
  await cluster.listSide(ALL);
  await cluster.start();
  await cluster.must('alpha', 'resume', 'side-1', '--floor', '5', '--yes');
  await cluster.must('alpha', 'pause', 'main-1');
  await cluster.stop();
  expect(await cluster.must('beta', 'state', 'show')).toContain('main-1  held (operator)');

  await cluster.copyShares(out, ALL);
  await cluster.start();
  for (const name of ALL) expect(side(name)).toMatchObject({ pause: { cause: 'wrong-key' }, nodes: [] });
  const resume = ['resume', 'side-1', '--floor', '9', '--yes'];
  expect((await cluster.command('alpha', ...resume)).err).toContain('WRONG_KEY');
  await cluster.must('alpha', ...resume, '--address', address);
  for (const name of ALL) await vi.waitFor(() => expect(side(name)?.nodes).toHaveLength(1), PATIENCE);
  expect((await cluster.sideVotes(9n, 10n)).signed).toEqual([false, true]);
});
