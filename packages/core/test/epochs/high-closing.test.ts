import { floorMark } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { markRecord } from '../../src/signing/storage/records.js';
import { markAt } from './a-change.js';
import { CHAIN, EpochCluster } from './epoch-cluster.js';

const ALL = ['a', 'b', 'c', 'd'];

it('a member whose closing is far above the chain is named once, and another closing lets the epoch begin', () => {
  const cluster = new EpochCluster(ALL, 3);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.lead('a');
  cluster.kill('d');
  cluster.member('d').disk.push(markRecord(floorMark(1_000_000n, CHAIN, 1)));
  cluster.start('d');
  cluster.run(500);
  cluster.authorise(cluster.change(ALL, 3, ['a', 'b', 'c']), ALL);
  const parties = () => cluster.core('a').status().change?.parties ?? [];
  cluster.until(() => parties().every(({ holds }) => holds));
  cluster.kill('c');
  cluster.run(2000);
  const reason = expect.stringMatching(/^CLOSING_REFUSED: .* at height 1000000, is far from/);
  expect(parties().map(({ refusal }) => refusal)).toEqual([undefined, undefined, undefined, reason]);
  const warnings = cluster.member('a').events.filter(({ kind }) => kind === 'bad-ceremony');
  expect(warnings).toEqual([{ kind: 'bad-ceremony', peer: 'd', reason }]);
  cluster.start('c');
  cluster.until(() => cluster.epochs().every((each) => each === 2));
  expect(cluster.vote('a', 2n)).toBe('signed');
});

it('a lost member is replaced although only one other has marked the first vote after three weeks', () => {
  const cluster = new EpochCluster(ALL, 3, ['e']);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  for (const name of ALL) cluster.kill(name);
  cluster.nowMs += 21 * 86_400_000;
  cluster.member('c').disk.push(markRecord({ ...markAt(300_000n), signBytes: undefined, chainId: CHAIN }));
  const left = ['a', 'b', 'c'];
  for (const name of left) cluster.start(name);
  cluster.run(2000);
  const next = [...left, 'e'];
  cluster.authorise(cluster.change(next, 3, left), next);
  cluster.until(() => next.every((name) => cluster.core(name).status().epoch.number === 2));
  expect(next.flatMap((name) => cluster.member(name).events).filter(({ kind }) => kind === 'bad-ceremony')).toEqual([]);
  expect(cluster.vote('e', 300_000n, 2)).not.toBe('signed');
  expect(cluster.vote('e', 300_001n)).toBe('signed');
});

it('a lone vote far above the chain does not pass on because another member closes some seconds late', () => {
  const cluster = new EpochCluster(ALL, 3);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  for (const name of ALL) cluster.kill(name);
  cluster.nowMs += 21 * 86_400_000;
  cluster.member('d').disk.push(markRecord({ ...markAt(300_000n), signBytes: undefined, chainId: CHAIN }));
  for (const name of ALL) cluster.start(name);
  cluster.run(2000);
  cluster.lead('a');
  cluster.authorise(cluster.change(ALL, 3, ['a', 'b', 'c']), ALL);
  const parties = () => cluster.core('a').status().change?.parties ?? [];
  cluster.until(() => parties().every(({ holds }) => holds));
  cluster.kill('c');
  cluster.run(3000);
  cluster.start('c');
  cluster.until(() => cluster.epochs().every((each) => each === 2));
  expect(cluster.vote('a', 2n)).toBe('signed');
});
