import { encodeVoteSignBytes, floorMark } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { planReset, type ResetClaim } from '../../src/recovery/reset.js';
import { mismatchProblem } from '../../src/signing/requests/mismatch-problem.js';
import { beginBudget } from '../../src/signing/signer/height-budget.js';
import { heightBudgetRecord } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import type { CoreChain, Outcome } from '../../src/signing/types.js';
import { blockOf } from '../core-cluster.js';
import { CHAIN, EpochCluster } from './epoch-cluster.js';

const NAMES = ['a', 'b', 'c'];
const OTHER = 'chain-2';

/** 2 of a, b and c, who have signed `CHAIN` at height 900, and have one more chain. */
class TwoChains extends EpochCluster {
  #other: ReadonlyMap<string, CoreChain> = new Map();
  #otherHeight = 0n;

  static signed(newcomers: readonly string[] = []): TwoChains {
    const cluster = new TwoChains(NAMES, 2, newcomers);
    cluster.#other = cluster.dealChain(OTHER, NAMES, 2);
    for (const [name, chain] of cluster.#other) {
      cluster.kill(name);
      cluster.keepChain(name, chain);
      cluster.member(name).disk.push(heightBudgetRecord(OTHER, beginBudget(1000n, 1_700_000_000_000)));
      cluster.up(name);
    }
    expect(cluster.vote('a', 900n)).toBe('signed');
    cluster.run(500);
    return cluster;
  }

  up(name: string): void {
    this.start(name);
    const chain = this.#other.get(name);
    if (chain !== undefined) this.input(name, (core) => core.setChain(chain));
  }

  /** Stops a cosigner, and runs `state reset` there. */
  reset(name: string, claim: Partial<ResetClaim> = {}): void {
    this.kill(name);
    const { disk } = this.member(name);
    const verdict = planReset(foldRecords(disk), {
      chainId: CHAIN,
      floor: undefined,
      resetNumber: 1,
      nowMs: 5,
      ...claim,
    });
    if (verdict.kind === 'refused') throw new Error(verdict.refusal.code);
    disk.push(...verdict.records);
  }

  resetAndStart(...names: string[]): void {
    for (const name of names) this.reset(name);
    for (const name of names) this.up(name);
    this.run(1000);
  }

  /** Asks for the next height of the other chain. */
  voteOther(name: string): string | undefined {
    const fields = { height: ++this.#otherHeight, round: 0, blockId: blockOf(1), timestamp: { seconds: 1n, nanos: 0 } };
    let outcome: Outcome | undefined;
    this.input(name, (core) =>
      core.sign(encodeVoteSignBytes({ type: 'prevote', chainId: OTHER, ...fields }), undefined, (answer) => {
        outcome = answer;
      }),
    );
    this.until(() => outcome !== undefined);
    return outcome?.kind;
  }

  passTo(members: string[], dealers: string[]): void {
    const { number } = this.core(dealers[0] ?? '').status().epoch;
    this.authorise(this.change(members, 2, dealers), [...new Set([...members, ...dealers])]);
    this.until(() => members.every((name) => this.core(name).status().epoch.number === number + 1));
    this.run(1000);
  }

  problemAt(name: string): string | undefined {
    const { mismatch } =
      this.core(name)
        .status()
        .chains.find(({ chainId }) => chainId === CHAIN) ?? {};
    return mismatch && mismatchProblem(mismatch);
  }
}

describe('state reset', () => {
  it('keeps the identity, admission and log of the store, and what it remembers of its peers', () => {
    const cluster = TwoChains.signed();
    expect(cluster.voteOther('a')).toBe('signed');
    const before = foldRecords(cluster.member('a').disk);
    const { position } = cluster.core('a').status();
    cluster.reset('a');
    const { resets, ...after } = foldRecords(cluster.member('a').disk);
    expect(before.peerStores.size).toBe(2);
    expect(after).toEqual({
      ...before,
      marks: before.marks.filter(({ chainId }) => chainId === OTHER),
      heights: new Map([...before.heights].filter(([chainId]) => chainId === OTHER)),
    });
    expect(resets?.get(CHAIN)?.resetNumber).toBe(1);
    cluster.up('a');
    // With one batch more, a store that was put back by one would pass the fence.
    expect(cluster.core('a').status().position).toMatchObject({ store: position.store, recovered: position.batches });
    expect(foldRecords(cluster.core('a').dump()).resets).toEqual(resets);
  });

  it('leaves a fenced snapshot fenced', () => {
    const cluster = TwoChains.signed();
    const snapshot = [...cluster.member('c').disk];
    for (const name of NAMES) {
      expect(cluster.voteOther(name)).toBe('signed');
      cluster.run(500);
    }
    cluster.kill('c');
    cluster.restore('c', snapshot);
    expect(() => cluster.resetAndStart(...NAMES)).toThrow(/^FENCED: .*older than it was/);
  });

  it('lets all chains go on with one machine dead', () => {
    const cluster = TwoChains.signed();
    cluster.kill('c');
    cluster.resetAndStart('a', 'b');
    expect([cluster.voteOther('a'), cluster.vote('a', 1n), cluster.vote('b', 2n)]).toEqual(Array(3).fill('signed'));
  });

  it('lets the other chains go on while the cosigners are stopped, reset and started one at a time', () => {
    const cluster = TwoChains.signed();
    for (const [at, name] of NAMES.entries()) {
      cluster.reset(name);
      expect(cluster.voteOther(NAMES[(at + 1) % 3] ?? '')).toBe('signed');
      cluster.up(name);
      for (const asked of NAMES) expect(cluster.voteOther(asked)).toBe('signed');
    }
    expect(cluster.vote('c', 1n)).toBe('signed');
    expect(NAMES.map((name) => cluster.problemAt(name))).toEqual([undefined, undefined, undefined]);
  });

  it.each(['a', 'c'])('makes no quorum of a reset cosigner and another one, while %s leads', (leader) => {
    const cluster = TwoChains.signed();
    cluster.kill('c');
    expect(cluster.vote('a', 901n, 1)).toBe('signed');
    cluster.kill('b');
    // c has not signed at 901, and a forgets that it has.
    cluster.reset('a', { floor: 900n });
    cluster.up('a');
    cluster.up('c');
    cluster.run(1000);
    cluster.lead(leader);
    expect([cluster.vote('a', 901n, 2), cluster.vote('c', 901n, 2)]).toEqual(['gave-up', 'gave-up']);
    expect(cluster.voteOther('c')).toBe('signed');
  });

  it('signs nothing twice under the new reset number when the last cosigner is reset late', () => {
    const cluster = TwoChains.signed();
    cluster.kill('c');
    cluster.resetAndStart('a', 'b');
    expect(cluster.vote('a', 1n, 1)).toBe('signed');
    cluster.kill('a');
    cluster.resetAndStart('c');
    expect([cluster.vote('c', 1n, 2), cluster.vote('c', 2n)]).toEqual(['denied', 'signed']);
  });

  it('voids the marks that a cosigner has reported to the leader before', () => {
    const cluster = TwoChains.signed();
    cluster.kill('b');
    cluster.reset('a');
    cluster.up('a');
    cluster.reset('c', { floor: 5000n });
    cluster.up('c');
    cluster.run(1000);
    cluster.lead('a');
    cluster.resetAndStart('b');
    cluster.reset('c', { floor: 0n });
    cluster.up('c');
    cluster.run(500);
    cluster.kill('b');
    expect(cluster.vote('a', 1n)).toBe('signed');
  });

  it('can be taken back on one cosigner, which then has its old mark again', () => {
    const cluster = TwoChains.signed();
    const { marks } = foldRecords(cluster.member('a').disk);
    cluster.resetAndStart('a');
    expect(cluster.problemAt('b')).toMatch(/If the reset was a mistake, stop a, .* --reset-number 0$/);
    cluster.reset('a', { resetNumber: 0 });
    expect(foldRecords(cluster.member('a').disk).marks).toEqual(marks);
    cluster.kill('c');
    cluster.up('a');
    expect([cluster.vote('a', 900n, 2), cluster.vote('a', 901n)]).toEqual(['denied', 'signed']);
  });
});

describe('a cosigner that has missed a reset', () => {
  function missed(newcomers: readonly string[] = []): TwoChains {
    const cluster = TwoChains.signed(newcomers);
    cluster.lead('c');
    cluster.resetAndStart('a', 'b');
    expect(cluster.vote('a', 1n)).toBe('signed');
    return cluster;
  }

  it('says what to run, sends its nodes on, and signs the other chains', () => {
    const cluster = missed();
    const advice = /c missed a reset: stop c, and run there: quorumsign state reset chain-1 --reset-number 1$/;
    for (const name of NAMES) expect(cluster.problemAt(name)).toMatch(advice);
    cluster.kill('c');
    cluster.up('c');
    // At once, before it has heard of the reset.
    const answer = cluster.ask('c', 2n);
    cluster.run(1000);
    expect(answer()).toEqual({ kind: 'gave-up', reason: expect.stringMatching(advice) });
    cluster.kill('b');
    expect(cluster.voteOther('c')).toBe('signed');
  });

  it('hands the leadership over, and its marks, log entries and signatures do not lift the chain', () => {
    const cluster = missed();
    cluster.lead('c');
    expect(cluster.vote('b', 2n)).toBe('signed');
    expect(cluster.core('c').status().role).toBe('follower');
  });

  it('does not lift the chain by its closing, and begins the next epoch under the new reset number', () => {
    const cluster = missed(['d']);
    cluster.kill('b');
    cluster.passTo(['a', 'c', 'd'], ['a', 'c']);
    expect(['a', 'c', 'd'].map((name) => cluster.core(name).resetNumberOf(CHAIN))).toEqual([1, 1, 1]);
    cluster.kill('a');
    expect([cluster.vote('d', 1n, 2), cluster.vote('d', 2n)]).toEqual(['denied', 'signed']);
  });

  it('begins above the new votes also if an older release has begun the epoch with its store', () => {
    const cluster = missed();
    cluster.passTo(NAMES, NAMES);
    cluster.kill('c');
    const unread = { ...foldRecords(cluster.member('c').disk), resets: undefined, marks: [] };
    const verdict = planReset(unread, { chainId: CHAIN, floor: undefined, resetNumber: 1, nowMs: 5 });
    expect(verdict).toMatchObject({ resetNumber: 1, mark: { height: 1n } });
  });
});

it('a change of the members does not spread the reset of one cosigner', () => {
  const cluster = TwoChains.signed(['d']);
  cluster.kill('c');
  expect(cluster.vote('a', 901n, 1)).toBe('signed');
  cluster.kill('b');
  cluster.reset('a');
  cluster.up('a');
  cluster.up('c');
  cluster.run(1000);
  // Of the two that close the epoch, only a has signed at 901, under the reset number that it has left.
  cluster.passTo(['a', 'c', 'd'], ['a', 'c']);
  expect(cluster.core('d').resetNumberOf(CHAIN)).toBe(0);
  expect([cluster.vote('d', 901n, 2), cluster.vote('d', 902n)]).toEqual(['denied', 'signed']);
});

it.each([
  ['takes the reset of one cosigner back', ['a'], 'denied'],
  ['keeps a reset of all', NAMES, 'signed'],
])('a change to a lower threshold %s', (_name, reset, answer) => {
  const cluster = TwoChains.signed();
  cluster.resetAndStart(...reset);
  cluster.authorise(cluster.change(['a'], 1, ['a', 'b']), NAMES);
  cluster.until(() => cluster.core('a').status().epoch.number === 2);
  cluster.run(1000);
  expect(cluster.vote('a', 1n, 2)).toBe(answer);
});

describe('a signature that is remembered outside the store', () => {
  const remember = (cluster: TwoChains, name: string) =>
    cluster.input(name, (core) => core.remember(floorMark(20n, CHAIN, 5)));

  it('counts for a chain that was reset before the start', () => {
    const cluster = TwoChains.signed();
    cluster.resetAndStart(...NAMES);
    expect(cluster.vote('a', 1n)).toBe('signed');
    for (const name of NAMES) remember(cluster, name);
    expect(cluster.vote('a', 2n)).toBe('denied');
  });

  it.each([
    ['has begun', ({ epoch }) => epoch.number === 2],
    ['is on its way to the disk', ({ chains }) => chains.length === 0],
  ])('does not hold up the later life of an epoch that %s', (_title, isDue) => {
    const cluster = TwoChains.signed();
    cluster.resetAndStart('a', 'b');
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.authorise(cluster.change(NAMES, 2, NAMES), NAMES);
    cluster.until(() => isDue(cluster.core('c').status()));
    expect(cluster.core('c').resetNumberOf(CHAIN)).toBe(1);
    remember(cluster, 'c');
    cluster.run(1000);
    cluster.kill('b');
    cluster.run(1000);
    expect(cluster.vote('c', 2n)).toBe('signed');
  });
});
