import { expect, it } from 'vitest';
import { CoreCluster } from './core-cluster.js';

it('after the death of a leader, one election is enough on slow disks', async () => {
  const cluster = await CoreCluster.create({ seed: 1 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  expect(cluster.ask('c1', cluster.vote({ height: 1n })).kind).toBe('signed');
  cluster.run(500);
  const leader = cluster.leader() as string;
  const others = cluster.names.filter((name) => name !== leader);
  const terms = () => others.map((name) => cluster.core(name).status().term);
  const [term] = terms();
  // The vote of the second one is on its way to the disk when its own turn to campaign comes.
  for (const [at, name] of others.entries()) cluster.slowDisks.set(name, 15 + 45 * at);
  cluster.kill(leader);
  expect(cluster.ask(others[0] as string, cluster.vote({ height: 2n })).kind).toBe('signed');
  cluster.run(1000);
  expect(terms()).toEqual([(term as bigint) + 1n, (term as bigint) + 1n]);
});
