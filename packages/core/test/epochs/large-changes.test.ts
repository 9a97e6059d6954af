import { expect, it, onTestFinished, vi } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { aboutChange, encodeCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { makeDeals } from '../../src/epochs/ceremony/deals.js';
import { SlicePace } from '../../src/epochs/ceremony/sliced.js';
import { nameChange } from '../../src/epochs/planning/epoch-change.js';
import { CosignerCore } from '../../src/signing/core.js';
import { EpochCluster, frost } from './epoch-cluster.js';
import { whole } from './slices.js';

const ABC = ['a', 'b', 'c'];

/** 2 of 3 with keys of so many chains. Nobody fails, nobody lies. */
function withChains(count: number): EpochCluster {
  const cluster = new EpochCluster(ABC, 2);
  for (const name of ABC) cluster.kill(name);
  for (let at = 2; at <= count; at++)
    for (const [name, chain] of cluster.dealChain(`chain-${at}`, ABC, 2)) cluster.keepChain(name, chain);
  for (const name of ABC) cluster.start(name);
  return cluster;
}

for (const count of [1, 10])
  it(`new shares for 2 of 3 with ${count} chains: the next epoch begins`, () => {
    const cluster = withChains(count);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
    cluster.run(5000);
    expect(cluster.epochs()).toEqual([2, 2, 2]);
    expect(cluster.vote('a', 2n)).toBe('signed');
  });

it('no input does the curve work of more than two keys', () => {
  const cluster = withChains(5);
  const spies = (['dealResharing', 'checkResharingDeal', 'combineResharing'] as const).map((name) =>
    vi.spyOn(frost, name),
  );
  onTestFinished(() => void vi.restoreAllMocks());
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
  const most = spies.map(() => 0);
  cluster.until(() => {
    for (const [at, spy] of spies.entries()) {
      most[at] = Math.max(most[at] ?? 0, spy.mock.calls.length);
      spy.mockClear();
    }
    return cluster.epochs().every((epoch) => epoch === 2);
  });
  expect(Math.min(...most)).toBeGreaterThan(0);
  expect(Math.max(...most)).toBeLessThanOrEqual(2);
});

it('a deal that is false in its last key is refused, and the right one counts later', () => {
  const cluster = withChains(3);
  const change = cluster.change(ABC, 2, ['a', 'b']);
  const named = nameChange(change, hashes.sha256);
  const shareOf = (chainId: string) =>
    cluster.member('a').shareSets[0]?.chains.find((each) => each.chainId === chainId)?.share;
  const deal = whole(makeDeals(named, frost, shareOf)).get(3);
  deal?.chains.at(-1)?.subShare.fill(1);
  cluster.run(100);
  cluster.authorise(change, ['c']);
  cluster.run(100);
  cluster.deliver('a', 'c', encodeCeremony(aboutChange(named.idBytes, { deal })));
  cluster.run(10);
  expect(cluster.member('c').events.filter(({ kind }) => kind === 'bad-ceremony')).toMatchObject([
    { peer: 'a', reason: expect.stringMatching(/DEAL_REFUSED.*sub-share/) },
  ]);
  cluster.authorise(change, ['a', 'b']);
  cluster.run(3000);
  expect(cluster.epochs()).toEqual([2, 2, 2]);
});

it('a change yields for 20 s, and the next one yields again', () => {
  let nowMs = 0;
  const pace = new SlicePace(() => nowMs);
  const waitAfterSlice = (change: string, atMs: number) => {
    nowMs = atMs;
    pace.run(change, () => {});
    return pace.leftMs(true);
  };
  expect([1000, 20_000, 21_000].map((atMs) => waitAfterSlice('one', atMs))).toEqual([10, 10, 0]);
  expect(waitAfterSlice('two', 22_000)).toBe(10);
});

const SEVEN = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];

it('new shares for 5 of 7 with addresses as Kubernetes gives them: the next epoch begins', () => {
  const cluster = new EpochCluster(SEVEN, 5);
  expect(cluster.vote('a', 1n)).toBe('signed');
  const change = cluster.change(SEVEN, 5, SEVEN.slice(0, 5));
  for (const list of [change.members, change.fromMembers])
    for (const each of list) each.address = `cosigner-${each.name}.cosigners.validators.svc.cluster.local:26659`;
  cluster.authorise(change, SEVEN);
  cluster.run(3000);
  expect(SEVEN.map((name) => cluster.vote(name, 2n))).toContain('signed');
  expect(cluster.epochs()).toEqual(SEVEN.map(() => 2));
});

/** A refresh of 20 keys. @returns when each piece of curve work began at `c`, which is no dealer */
function refreshing(sliceMs: number): { cluster: EpochCluster; slicesMs: number[] } {
  const cluster = withChains(20);
  cluster.run(1000);
  cluster.lead('c');
  const slicesMs: number[] = [];
  const check = frost.checkResharingDeal.bind(frost);
  vi.spyOn(frost, 'checkResharingDeal').mockImplementation((plan, dealer, member, deal) => {
    if (member === 3) {
      slicesMs.push(cluster.nowMs);
      cluster.nowMs += sliceMs;
    }
    return check(plan, dealer, member, deal);
  });
  onTestFinished(() => void vi.restoreAllMocks());
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
  // Each deal's first key is verified when it comes.
  cluster.until(() => slicesMs.length === 4);
  slicesMs.length = 0;
  return { cluster, slicesMs };
}

it('a vote goes before the curve work of a refresh', () => {
  const { cluster, slicesMs } = refreshing(0);
  const answer = cluster.ask('c', 1n);
  cluster.until(() => answer() !== undefined);
  expect([answer()?.kind, slicesMs]).toEqual(['signed', []]);
  cluster.until(() => cluster.epochs().every((epoch) => epoch === 2));
});

it.each([
  ['rests between two keys while votes flow', true, 25],
  ['does not rest without votes', false, 5],
])('a refresh %s', (_, hasVotes, apartMs) => {
  const { cluster, slicesMs } = refreshing(5);
  if (hasVotes) cluster.ask('c', 1n);
  cluster.until(() => slicesMs.length === 10);
  const gapsMs = slicesMs.slice(1).map((atMs, at) => atMs - (slicesMs[at] ?? 0));
  expect(Math.min(...gapsMs)).toBe(apartMs);
});

it('a refresh ends although a vote is under way at every moment', () => {
  const { cluster } = refreshing(1);
  const isSigning = vi.spyOn(CosignerCore.prototype, 'isSigning', 'get').mockReturnValue(true);
  cluster.run(2000);
  expect([isSigning.mock.calls.length > 0, cluster.epochs()]).toEqual([true, [2, 2, 2]]);
});
