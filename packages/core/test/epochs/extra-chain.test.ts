import { expect, it } from 'vitest';
import type { CoreChain } from '../../src/signing/types.js';
import { EpochCluster } from './epoch-cluster.js';

const OLD = ['a', 'b', 'c', 'd', 'e'];
const NEXT = ['g', 'h', 'i'];

for (const adds of [false, true])
  it(`one member dies as the epoch ends, and ${adds ? 'two got another chain before' : 'nobody got another chain'}: the change goes on`, () => {
    const cluster = new EpochCluster(OLD, 3, NEXT);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.lead('a');
    cluster.authorise(cluster.change(NEXT, 2, ['a', 'b', 'c']), ['a', 'b', 'c', ...NEXT]);
    if (adds) {
      // On a, b and c it is refused, because a change is under way there.
      const chains = cluster.dealChain('chain-2', OLD, 3);
      for (const name of ['d', 'e']) cluster.input(name, (core) => core.setChain(chains.get(name) as CoreChain));
    }
    cluster.until(() => OLD.some((name) => cluster.core(name).status().isClosed));
    cluster.kill(cluster.core('c').status().isClosed ? 'b' : 'c');
    cluster.run(60_000);
    const up = [...OLD, ...NEXT].filter((name) => cluster.member(name).core !== undefined);
    const closed = up.map((name) => `${name} ${cluster.core(name).status().isClosed}`);
    expect(
      up.map((name) => cluster.vote(name, 2n)),
      `epochs ${cluster.epochs()}; closed: ${closed}`,
    ).toContain('signed');
  });
