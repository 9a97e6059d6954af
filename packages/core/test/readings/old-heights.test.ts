import { parseSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { pauseStopped } from '../../src/recovery/pause.js';
import { planReset } from '../../src/recovery/reset.js';
import { storedHandOver } from '../../src/signing/holds/hand-over.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { CHAIN, START_MS } from '../epochs/epoch-cluster.js';
import { OperatedCluster } from '../holds/operated-cluster.js';

const NAMES = ['a', 'b', 'c'];

function signing() {
  const cluster = new OperatedCluster(NAMES, 2);
  cluster.run(1000);
  const votes = [1n, 2n, 3n, 4n, 5n].map((height) => cluster.own('a', height));
  cluster.run(500);
  const testify = (tip: bigint, below: bigint, names = NAMES, hasSilent = false) => {
    const coverage = { unreadBelow: [below], tip, hasSilent };
    const liveReadings = { readings: [{ height: tip, ageMs: 0 }], blockMs: 1000, coverage };
    for (const name of names) cluster.input(name, (core) => core.heightsSeen(CHAIN, liveReadings));
    cluster.run(50);
  };
  const ask = (height: bigint) => {
    const outcomes = [];
    cluster.input('a', (core) => core.sign(cluster.precommit(height, 0, 9), undefined, (each) => outcomes.push(each)));
    cluster.run(200);
    return outcomes;
  };
  return { cluster, votes, testify, ask };
}

describe('a vote at a height that the chain has left behind', () => {
  it('is signed as soon as the commits above it are clear', () => {
    const { cluster, testify, ask } = signing();
    testify(50n, 49n);
    const outcomes = ask(6n);
    expect([outcomes, cluster.member('b').lookedBack]).toEqual([[], [6n]]);
    testify(50n, 6n);
    expect(outcomes).toMatchObject([{ kind: 'signed' }]);
  });

  it.each(NAMES)('is not signed beside an old vote that only the endpoint of %s has', (name) => {
    const { cluster, testify, ask } = signing();
    testify(50n, 49n, [name]);
    const outcomes = ask(6n);
    expect([outcomes, cluster.member(name).lookedBack]).toEqual([[], [6n]]);
    cluster.show(cluster.secondSignersVote(20n), [name]);
    cluster.run(500);
    expect(outcomes).toMatchObject([{ kind: 'denied', code: 'HELD' }]);
  });

  it.each(NAMES)('is denied at %s if they are pruned. The leader stays, and the tip is signed', (name) => {
    const { cluster, testify } = signing();
    const { term } = cluster.core('a').status();
    testify(50n, 49n);
    expect(cluster.answer(name, cluster.precommit(6n))).toMatchObject({ kind: 'denied', code: 'LEFT_BEHIND' });
    cluster.own(name, 51n);
    expect([term > 0n, cluster.core('a').status().term]).toEqual([true, term]);
  });

  it('is signed again when the endpoints that passed it have been gone for minutes', () => {
    const { cluster, testify } = signing();
    testify(5000n, 4999n);
    cluster.run(121_000);
    cluster.own('a', 6n);
  });

  it('waits in the next epoch too, before an endpoint has spoken again', () => {
    const { cluster, testify, ask } = signing();
    testify(50n, 49n);
    cluster.authorise(cluster.change(NAMES, 2, NAMES), NAMES);
    cluster.until(() => NAMES.every((name) => cluster.core(name).status().epoch.number === 2));
    cluster.run(1000);
    expect(cluster.answer('a', cluster.precommit(6n)).kind).toBe('denied');
    expect(ask(51n)).toMatchObject([{ kind: 'signed' }]);
  });
});

describe('a reset that no endpoint has checked', () => {
  function reset(floor?: bigint, behindMs = 0) {
    const signed = signing();
    const { cluster } = signed;
    if (behindMs > 0) cluster.own('a', 6n, 2000);
    for (const name of NAMES) {
      cluster.kill(name);
      const { disk } = cluster.member(name);
      const claim = { chainId: CHAIN, floor, resetNumber: 1, nowMs: START_MS + cluster.nowMs - behindMs };
      disk.push(...planReset(foldRecords(disk), claim).records);
    }
    for (const name of NAMES) cluster.start(name);
    cluster.run(1000);
    const kinds = (...heights: bigint[]) =>
      heights.map((height) => cluster.answer('a', cluster.precommit(height, 0, 9)).kind);
    return { ...signed, kinds };
  }

  it('forgets no vote if the node goes on from the old chain', () => {
    const { cluster, votes, kinds } = reset();
    cluster.show(votes[1]);
    expect(kinds(3n, 4n, 5n)).not.toContain('signed');
    expect(kinds(6n, 7n)).toContain('signed');
  });

  it('waits with the first vote for an endpoint that polling has not found yet', () => {
    const { cluster, votes, testify, ask, kinds } = reset(1n);
    testify(0n, 0n, NAMES, true);
    const outcomes = ask(2n);
    expect([outcomes, cluster.member('b').lookedBack]).toEqual([[], [2n]]);
    cluster.show(votes[0]);
    cluster.run(1500);
    expect([outcomes[0]?.kind, ask(3n)[0]?.kind, ...kinds(4n)]).toEqual(['signed', 'signed', 'signed']);
  });

  it.each(NAMES)('forgets no vote if the endpoint of %s has gone on with the old chain', (name) => {
    const { cluster, votes, testify, kinds } = reset();
    cluster.show(votes[4], [name]);
    testify(9n, 8n, [name]);
    for (const other of NAMES) expect(cluster.answer(other, cluster.precommit(1n, 0, 9)).kind).not.toBe('signed');
    cluster.show(votes[4]);
    testify(9n, 1n);
    expect(kinds(1n, 2n)).not.toContain('signed');
  });

  it.each([
    ['begins again', undefined, 1n],
    ['is rolled back', 2n, 3n],
  ])('signs a chain that %s, beside an endpoint that has halted with the old one', (_, floor, first) => {
    const { cluster, votes, testify, kinds } = reset(floor);
    testify(4n, 1n);
    cluster.show(votes[3]);
    expect(kinds(first, first + 1n, first + 2n)).toEqual(['signed', 'signed', 'signed']);
  });

  it('takes no state of the old chain, also if its clock was behind', () => {
    const { cluster, votes } = reset(undefined, 60_000);
    const message = parseSignBytes(votes[3].signBytes);
    const floor = { ...message, timeMs: 1, signBytes: message };
    const claim = { floor, proof: { message, signature: votes[3].signature } };
    const outcome = cluster.order('a', { kind: 'resume', chainId: CHAIN, hold: undefined, claim });
    expect(outcome).toMatchObject({ code: 'BEFORE_RESET' });
  });

  it('signs a chain that is rolled back to its floor', () => {
    const { cluster, votes, kinds } = reset(2n);
    cluster.show(votes[1]);
    expect(kinds(3n)).toEqual(['signed']);
  });
});

describe('the state that is handed out', () => {
  it.each(NAMES)('covers a vote that only %s has seen during the pause', (name) => {
    const { cluster } = signing();
    expect(cluster.pause('a')).toMatchObject({ mark: { height: 5n } });
    cluster.show(cluster.secondSignersVote(29n), [name]);
    expect(cluster.pause('a')).toMatchObject({ mark: { height: 29n } });
  });

  it('covers it in a stopped home too', () => {
    const { cluster } = signing();
    cluster.pause('a');
    cluster.show(cluster.secondSignersVote(29n), ['c']);
    cluster.run(12_000);
    for (const name of NAMES) {
      const store = foldRecords(cluster.member(name).disk);
      expect([storedHandOver(store, CHAIN)?.height, pauseStopped(store, CHAIN, 1).mark?.height]).toEqual([29n, 29n]);
    }
  });
});
