import { floorMark } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { DEFAULT_LIMITS } from '../../src/signing/limits.js';
import { markRecord } from '../../src/signing/storage/records.js';
import { CHAIN, EpochCluster } from './epoch-cluster.js';

const ABC = ['a', 'b', 'c'];

/** The key of a member's first chain under a further id, as `keyOf` makes it. @returns why not */
function addFurther(cluster: EpochCluster, name: string, chainId = 'chain-2'): string | undefined {
  const [first] = cluster.member(name).shareSets.at(-1)?.chains ?? [];
  if (first === undefined) throw new Error('no share');
  const chain = { ...first, chainId, limits: DEFAULT_LIMITS, rawBytes: {} };
  const problem = cluster.input(name, (core) => core.setChain(chain));
  if (problem === undefined) cluster.keepChain(name, chain);
  return problem;
}

it('an epoch ends also after a chain was added while running', () => {
  const cluster = new EpochCluster(ABC, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  for (const [name, chain] of cluster.dealChain('chain-2', ABC, 2)) {
    cluster.input(name, (core) => core.setChain(chain));
    cluster.keepChain(name, chain);
  }
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
  cluster.run(20_000);
  expect(cluster.epochs()).toEqual([2, 2, 2]);
});

it('a refresh before the first vote leaves a chain with a floor closed to any height', () => {
  const cluster = new EpochCluster(ABC, 2);
  for (const name of ABC) {
    cluster.kill(name);
    cluster.member(name).disk.splice(0, Number.POSITIVE_INFINITY, markRecord(floorMark(1000n, CHAIN, 1)));
    cluster.start(name);
  }
  cluster.run(2000);
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
  cluster.run(20_000);
  expect(cluster.epochs()).toEqual([2, 2, 2]);
  expect([cluster.vote('a', 9_000_000n), cluster.vote('a', 1001n)]).toEqual(['denied', 'signed']);
});

it('a chain is added while a dead cosigner has not begun the epoch yet, and that one follows later', () => {
  const cluster = new EpochCluster(ABC, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
  cluster.until(() => ['a', 'b'].every((name) => cluster.core(name).status().isClosed));
  cluster.kill('c');
  cluster.run(3000);
  expect(cluster.core('a').status().epoch.number).toBe(2);
  expect(cluster.core('a').status().change).toBeDefined();
  // The key of the first chain under a further id, as `keyOf` makes it.
  for (const name of ['a', 'b']) {
    const [first] = cluster.member(name).shareSets.at(-1)?.chains ?? [];
    if (first === undefined) throw new Error('no share');
    const chain = { ...first, chainId: 'chain-2', limits: DEFAULT_LIMITS, rawBytes: {} };
    expect(cluster.input(name, (core) => core.setChain(chain))).toBeUndefined();
    const { shareSets } = cluster.member(name);
    cluster.member(name).shareSets = shareSets.map((each) =>
      each.epoch.number === 2 ? { ...each, chains: [...each.chains, chain] } : each,
    );
  }
  // Its shares of the epoch are stated again after a restart.
  cluster.kill('b');
  cluster.start('b');
  cluster.start('c');
  cluster.run(5000);
  expect(cluster.epochs()).toEqual([2, 2, 2]);
  expect(cluster.vote('c', 2n)).toBe('signed');
});

it('a chain is not added while the epoch may end: the change would leave it out', () => {
  const cluster = new EpochCluster(ABC, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ['a']);
  const chain = cluster.dealChain('chain-2', ABC, 2).get('a');
  if (chain === undefined) throw new Error('no share');
  expect(cluster.input('a', (core) => core.setChain(chain))).toContain('add chain-2 when it is over');
});

it('a cosigner that authorised a change before the others got another chain withdraws, and then all refresh', () => {
  const cluster = new EpochCluster(ABC, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ['a']);
  cluster.run(1000);
  for (const name of ['b', 'c']) expect(addFurther(cluster, name)).toBeUndefined();
  expect(addFurther(cluster, 'a')).toContain('when it is over');
  cluster.input('a', (core) => core.withdrawFromChange(() => {}));
  cluster.run(1000);
  expect(addFurther(cluster, 'a')).toBeUndefined();
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
  cluster.run(20_000);
  expect(cluster.epochs()).toEqual([2, 2, 2]);
});

it('a chain that no change passed on comes back, and the new members know what was signed for it', () => {
  const next = ['d', 'e', 'f'];
  const cluster = new EpochCluster(ABC, 2, next);
  for (const name of ABC) expect(addFurther(cluster, name)).toBeUndefined();
  expect(cluster.vote('a', 5n, 1)).toBe('signed');
  // All restart without the entry of the first chain.
  for (const name of ABC) {
    cluster.kill(name);
    const member = cluster.member(name);
    member.shareSets = member.shareSets.map((each) => ({
      ...each,
      chains: each.chains.filter(({ chainId }) => chainId !== CHAIN),
    }));
    cluster.start(name);
  }
  cluster.run(2000);
  cluster.authorise(cluster.change(next, 2, ['a', 'b']), ['a', 'b', ...next]);
  cluster.run(30_000);
  for (const name of next) expect(addFurther(cluster, name, CHAIN)).toBeUndefined();
  cluster.run(2000);
  // A node that is behind asks for an older height first. Only the first one is left out.
  expect([cluster.vote('d', 4n, 2), cluster.vote('d', 5n, 2)]).not.toContain('signed');
  expect(cluster.vote('d', 6n, 2)).toBe('signed');
});

it('a change is refused where its chains differ, and the refusal says what to do on which machine', () => {
  const cluster = new EpochCluster(ABC, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  const without = cluster.change(ABC, 2, ['a', 'b']);
  const chain = cluster.dealChain('chain-2', ABC, 2).get('a');
  if (chain === undefined) throw new Error('no share');
  cluster.input('a', (core) => core.setChain(chain));
  cluster.keepChain('a', chain);
  const apply = (name: string, change: typeof without) =>
    cluster.input(name, (core) => core.changeEpoch(change, () => {}));
  expect(apply('a', without)).toMatch(/proposed the change has no share of chain-2.*config reload there/);
  expect(apply('b', cluster.change(ABC, 2, ['a', 'b']))).toMatch(/has no share of chain-2.*apply the change again/);
});
