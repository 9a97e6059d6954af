import { describe, expect, it } from 'vitest';
import { resetsRecord } from '../../src/signing/storage/resets-record.js';
import { CHAIN, START_MS } from '../epochs/epoch-cluster.js';
import { all, FOUR, signing, standingBy, THREE } from '../holds/operated-cluster.js';

const HELD = 'second-signer';

/** All cosigners stop, and another signer votes at height 5. */
function outage(cluster) {
  for (const name of cluster.up) cluster.kill(name);
  const vote = cluster.secondSignersVote(5n);
  cluster.run(1000);
  return vote;
}

function start(cluster, names) {
  for (const name of names) cluster.start(name);
  cluster.run(1000);
}

describe('a vote that was made while the cosigners were down', () => {
  it.each([
    [THREE, 2],
    [FOUR, 3],
  ])('holds the chain on %s until a resume', (names, threshold) => {
    const cluster = signing(names, threshold);
    const vote = outage(cluster);
    start(cluster, names);
    cluster.show(vote, ['c']);
    expect(cluster.holds()).toEqual(all(HELD, names.length));
    expect(cluster.answer('a', cluster.precommit(6n)).kind).toBe('denied');
    for (const name of ['a', 'b']) cluster.release(name, 7n);
    cluster.restart();
    cluster.show(vote);
    cluster.own('a', 8n);
  });

  it('holds it when the second cosigner comes back much later', () => {
    const cluster = signing();
    const vote = outage(cluster);
    start(cluster, ['a']);
    cluster.show(vote);
    cluster.run(15_000);
    start(cluster, ['b']);
    expect(cluster.holds()).toEqual(all(HELD, 2));
  });

  it('holds it although each cosigner has seen it alone, and no endpoint shows it after a restart', () => {
    const cluster = signing();
    const vote = outage(cluster);
    for (const name of THREE) {
      start(cluster, [name]);
      cluster.show(vote);
      expect(cluster.states()).toEqual(['5']);
      cluster.kill(name);
    }
    start(cluster, THREE);
    expect(cluster.holds()).toEqual(all(HELD));
  });

  it('holds it after a recovery below that vote, if it was seen before the stores met', () => {
    const cluster = signing();
    const vote = outage(cluster);
    cluster.recover('a', 3n, ['c']);
    cluster.show(vote);
    cluster.recover('b', 3n, ['c']);
    cluster.run(1000);
    expect(cluster.holds()).toEqual(all(HELD, 2));
  });

  it('holds it beside a live endpoint that lags', () => {
    const cluster = signing();
    const vote = outage(cluster);
    start(cluster, THREE);
    cluster.witness(1n);
    cluster.show(vote);
    expect(cluster.holds()).toEqual(all(HELD));
  });

  it.each([0, 1])(
    'does not count far above the chain under reset number %i, also when the endpoints fail later',
    (resetNumber) => {
      const cluster = signing();
      const vote = cluster.secondSignersVote(5000n);
      outage(cluster);
      const resets = { resetNumber, others: new Map(), resetMs: START_MS - 3_600_000, floor: 0n, batches: 0 };
      if (resetNumber > 0) for (const name of THREE) cluster.member(name).disk.push(resetsRecord(CHAIN, resets));
      start(cluster, THREE);
      cluster.witness(1n, ['a', 'b']);
      cluster.show(vote, ['c']);
      cluster.run(12_000);
      expect(cluster.holds()).toEqual(all('-'));
    },
  );

  it('holds a chain that was reset long ago', () => {
    const cluster = signing();
    const vote = outage(cluster);
    const resets = { resetNumber: 1, others: new Map(), resetMs: START_MS - 3_600_000, floor: 0n, batches: 0 };
    for (const name of THREE) cluster.member(name).disk.push(resetsRecord(CHAIN, resets));
    start(cluster, THREE);
    cluster.show(vote, ['c']);
    expect(cluster.holds()).toEqual(all(HELD));
  });

  it("does not count if it is dated long before the cluster's own lower vote", () => {
    const cluster = signing();
    cluster.restart();
    cluster.show(cluster.secondSignersVote(5n, -3_600_000));
    cluster.own('a', 2n);
  });

  it("holds nothing if it is the cluster's own, and one member has missed it", () => {
    const cluster = signing();
    cluster.kill('c');
    cluster.run(1000);
    const vote = cluster.own('a', 2n);
    outage(cluster);
    start(cluster, ['c']);
    cluster.show(vote);
    start(cluster, ['a']);
    cluster.show(vote);
    cluster.own('c', 3n);
  });
});

describe('a vote below a floor that is ahead of the chain', () => {
  function waiting(newcomers = []) {
    const cluster = signing(THREE, 2, newcomers);
    cluster.pause('a');
    cluster.release('a', 50n);
    return cluster;
  }

  function votesLater(cluster, height, aheadMs = -100) {
    cluster.run(4000);
    const vote = cluster.secondSignersVote(height, aheadMs);
    cluster.show(vote, ['a']);
    return vote;
  }

  it('holds the chain if it was made after the resume, also when the cosigners have restarted since', () => {
    const cluster = waiting();
    cluster.run(4000);
    const vote = cluster.secondSignersVote(10n);
    cluster.run(100);
    cluster.restart();
    cluster.show(vote, ['b']);
    expect(cluster.holds()).toEqual(all(HELD));
  });

  it('holds it with a member that has followed the resume only after that vote', () => {
    const cluster = standingBy();
    cluster.kill('b');
    cluster.release('a', 50n);
    cluster.kill('c');
    votesLater(cluster, 10n);
    start(cluster, ['b']);
    cluster.run(1000);
    expect(cluster.holds()).toEqual(all(HELD, 2));
  });

  it('holds it if that vote came while the resume was only an offer', () => {
    const cluster = signing(FOUR, 3);
    for (const name of ['a', 'b']) cluster.pause(name);
    expect(cluster.release('a', 50n).code).toBe('UNCONFIRMED');
    cluster.show(cluster.secondSignersVote(48n, -100));
    cluster.witness(50n);
    cluster.run(1500);
    expect(cluster.holds()).toEqual(all(HELD, 4));
  });

  it('holds it although the command was repeated meanwhile', () => {
    const cluster = waiting();
    cluster.run(4000);
    cluster.release('a', 50n);
    cluster.kill('c');
    cluster.show(cluster.secondSignersVote(10n, -100));
    expect(cluster.holds()).toEqual(all(HELD, 2));
  });

  it("holds it after the signer's clock was far ahead for one vote", () => {
    const cluster = waiting();
    cluster.show(cluster.secondSignersVote(9n, 3_600_000));
    votesLater(cluster, 10n);
    expect(cluster.holds()).toEqual(all(HELD));
  });

  it('is not released by a member that knows only the refuted resume', () => {
    const cluster = waiting();
    cluster.kill('c');
    votesLater(cluster, 10n);
    start(cluster, ['c']);
    expect(cluster.holds()).toEqual(all(HELD));
  });

  it('is released by the same command again, also on a member that comes back held', () => {
    const cluster = waiting();
    const vote = votesLater(cluster, 10n);
    cluster.kill('c');
    expect(cluster.release('b', 50n).kind).toBe('done');
    cluster.restart();
    start(cluster, ['c']);
    cluster.show(vote);
    expect(cluster.holds()).toEqual(all('-'));
    votesLater(cluster, 20n);
    expect(cluster.holds()).toEqual(all(HELD));
  });

  it('holds new members too', () => {
    const cluster = waiting(['d', 'e']);
    votesLater(cluster, 10n);
    cluster.authorise(cluster.change(['a', 'd', 'e'], 2, THREE), [...THREE, 'd', 'e']);
    cluster.until(() => ['a', 'd', 'e'].every((name) => cluster.core(name).status().epoch.number === 2));
    cluster.run(1000);
    expect(['a', 'd', 'e'].map((name) => cluster.core(name).status().chains[0].pause?.cause)).toEqual(all(HELD));
  });

  it('holds the chain below the height of a recovery', () => {
    const cluster = signing();
    outage(cluster);
    for (const name of ['a', 'b']) cluster.recover(name, 50n, ['c']);
    votesLater(cluster, 10n);
    expect(cluster.holds()).toEqual(all(HELD, 2));
  });

  it.each([0, 2500, 60_000])(
    'holds nothing if a lagging endpoint shows it late, with a clock %i ms ahead',
    (aheadMs) => {
      const cluster = waiting();
      const votes = [cluster.secondSignersVote(9n, aheadMs - 5000), cluster.secondSignersVote(10n, aheadMs)];
      cluster.run(20_000);
      for (const vote of votes) {
        cluster.show(vote);
        cluster.run(5000);
      }
      expect(cluster.holds()).toEqual(all('-'));
    },
  );

  it('holds the chain if a signer whose clock is ahead goes on', () => {
    const cluster = waiting();
    for (let height = 10n; height < 20n; height++) votesLater(cluster, height, 60_000);
    expect(cluster.holds()).toEqual(all(HELD));
  });

  it("holds nothing if it is the cluster's own, with a date that was in the future", () => {
    const cluster = signing();
    const vote = cluster.own('a', 2n, 10_000);
    for (let height = 3n; height < 140n; height++) cluster.own('a', height);
    cluster.pause('a');
    cluster.release('a', 200n);
    cluster.restart();
    cluster.run(15_000);
    cluster.show(vote);
    expect(cluster.holds()).toEqual(all('-'));
  });
});

describe('a vote that only another member has seen', () => {
  it('refutes the floor of a resume', () => {
    const cluster = standingBy();
    cluster.show(cluster.secondSignersVote(20n), ['c']);
    expect(cluster.release('a', 19n)).toMatchObject({ code: 'SIGNED_ABOVE' });
    expect(cluster.release('a', 20n).kind).toBe('done');
  });

  it('holds the chain at once when the entries of the others come back', () => {
    const cluster = signing();
    cluster.unlist(['a', 'b'], { isInvalid: true });
    cluster.show(cluster.secondSignersVote(20n), ['c']);
    cluster.list(['a', 'b']);
    expect(cluster.holds()).toEqual(all(HELD));
  });

  it('holds the chain when that member comes back after the resume', () => {
    const cluster = standingBy();
    const vote = cluster.secondSignersVote(20n);
    cluster.kill('c');
    cluster.release('a', 19n);
    cluster.start('c');
    cluster.show(vote, ['c']);
    cluster.run(1000);
    expect(cluster.holds().slice(0, 2)).toEqual(all(HELD, 2));
  });
});
