import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const { lead } = await import(fileURLToPath(new URL('../bench/fleet-cluster.mjs', import.meta.url)));

it('the benchmark follows a leadership that moves while its command starts', async () => {
  const asked: string[] = [];
  const cluster = {
    untilLeader: async () => ['alpha', 'beta', 'gamma'][asked.length],
    runBeside: async (name: string) =>
      asked.push(name) === 1 ? { status: 1, stderr: 'not the leader' } : { status: 0, stderr: '' },
  };
  await lead(cluster, 'gamma');
  expect(asked).toEqual(['alpha', 'beta']);
});
