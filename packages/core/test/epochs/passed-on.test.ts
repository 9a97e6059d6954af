import { expect, it } from 'vitest';
import { changeThatRemoved } from '../../src/epochs/proofs/passed-on.js';
import { CHAIN, EpochCluster } from './epoch-cluster.js';

const ABC = ['a', 'b', 'c'];

/** a leads, and these have the share of a second key. */
function withSecondKey(holders: readonly string[]): EpochCluster {
  const cluster = new EpochCluster(ABC, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.lead('a');
  for (const [name, chain] of cluster.dealChain('chain-2', ABC, 2)) {
    if (!holders.includes(name)) continue;
    cluster.input(name, (core) => core.setChain(chain));
    cluster.keepChain(name, chain);
  }
  return cluster;
}

it('a change is refused, naming the chain, when too few dealers have its share', () => {
  const cluster = withSecondKey(['a']);
  const change = cluster.change(['a', 'b'], 2, ['a', 'b']);
  cluster.authorise(change, ['a']);
  expect(() => cluster.authorise(change, ['b'])).toThrow(/has no share of chain-2.*--renew.*move its files/);
  cluster.run(20_000);
  expect(cluster.epochs()).toEqual([1, 1, 1]);
  expect(cluster.member('a').destroyed).toEqual([]);
  expect(cluster.vote('a', 2n)).toBe('signed');
});

it('a member that follows the others has only the shares destroyed that the change passed on', () => {
  const cluster = withSecondKey(['c']);
  const change = cluster.change(['a', 'b'], 2, ['a', 'b']);
  cluster.authorise(change, ['a', 'b']);
  cluster.run(20_000);
  expect(cluster.epochs()).toEqual([2, 2, 0]);
  expect(ABC.map((name) => cluster.member(name).destroyed)).toEqual([[CHAIN], [CHAIN], [CHAIN]]);
  expect(changeThatRemoved(cluster.member('c').disk)?.nonce).toEqual(change.nonce);
  expect(changeThatRemoved(cluster.member('a').disk)).toBeUndefined();
});

it('a start destroys only those shares of an ended epoch whose keys were passed on', () => {
  const cluster = withSecondKey([]);
  const [first] = cluster.member('a').shareSets;
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
  cluster.run(20_000);
  const other = cluster.dealChain('chain-2', ABC, 2).get('a');
  if (first === undefined || other === undefined) throw new Error('no share');
  cluster.kill('a');
  const member = cluster.member('a');
  member.destroyed.length = 0;
  member.shareSets.push({ ...first, chains: [...first.chains, other] });
  cluster.start('a');
  cluster.run(100);
  expect(member.destroyed).toEqual([CHAIN]);
});

it.each([[['c']], [['a', 'b']]])(
  'a leader with other keys says once why the change waits, if %j have a second key',
  (holders) => {
    const cluster = withSecondKey(holders);
    // If t members served that chain, the leader policy would end the wait.
    for (const name of holders.slice(1)) cluster.input(name, (core) => core.removeChain('chain-2'));
    cluster.lead('c');
    cluster.authorise(cluster.change(['a', 'b'], 2, ['a', 'b']), ['a', 'b']);
    cluster.run(5000);
    expect(cluster.epochs()).toEqual([1, 1, 1]);
    const told = cluster.member('c').events.flatMap((event) => (event.kind === 'bad-ceremony' ? event.reason : []));
    expect(told).toEqual([expect.stringMatching(/leader transfer.*chain-2/)]);
    cluster.lead('a');
    cluster.run(5000);
    expect(cluster.epochs().slice(0, 2)).toEqual([2, 2]);
  },
);
