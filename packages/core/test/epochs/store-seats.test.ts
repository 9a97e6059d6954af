import { describe, expect, it } from 'vitest';
import { ALONE_MS, Refusals } from '../../src/epochs/store-seats.js';
import { EpochCluster } from './epoch-cluster.js';

const NAMES = ['a', 'b', 'c'];

function running(): EpochCluster {
  const cluster = new EpochCluster(NAMES, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  return cluster;
}

function change(cluster: EpochCluster, renewed: string[] = []): void {
  const { number } = cluster.core('a').status().epoch;
  cluster.authorise(cluster.change(NAMES, 2, ['a', 'b'], renewed), NAMES);
  cluster.until(() => cluster.epochs().every((epoch) => epoch === number + 1));
  cluster.run(500);
}

describe('an old machine is superseded, however many epochs later', () => {
  it.each(['renewed', 'restored'])('of a %s member', (how) => {
    const cluster = running();
    const old = cluster.core('c').claim();
    if (how === 'renewed') {
      cluster.renew('c');
      change(cluster, ['c']);
    } else {
      for (const name of NAMES) cluster.kill(name);
      for (const name of NAMES) cluster.recover(name, 10n, []);
      cluster.run(1000);
    }
    for (let epochs = 0; epochs < 2; epochs++) {
      expect(cluster.core('a').standingOf('c', old)).toBe('superseded');
      expect(cluster.core('a').standingOf('c', cluster.core('c').claim())).toBe('rightful');
      if (epochs === 0) change(cluster);
    }
    // Alone, a could itself be a machine that a recovery has left behind.
    for (const name of ['b', 'c']) cluster.kill(name);
    cluster.run(100);
    expect(cluster.core('a').standingOf('c', old)).toBe('other');
  });
});

it('a member that has missed an epoch with its own store stays rightful', () => {
  const cluster = running();
  const behind = cluster.core('c').claim();
  change(cluster);
  expect(cluster.core('a').standingOf('c', behind)).toBe('rightful');
});

it('a new store comes before the old one only while its change is approved', () => {
  const cluster = running();
  const old = cluster.core('c').claim();
  cluster.renew('c');
  const standings = () => [old, cluster.core('c').claim()].map((claim) => cluster.core('a').standingOf('c', claim));
  expect(standings()).toEqual(['rightful', 'other']);
  cluster.authorise(cluster.change(NAMES, 2, ['a', 'b'], ['c']), ['a']);
  expect(standings()).toEqual(['unknown', 'rightful']);
  cluster.input('a', (core) => core.withdrawFromChange(() => {}));
  cluster.run(100);
  expect(standings()).toEqual(['rightful', 'other']);
});

it('a claim that cannot be read is unknown', () => {
  expect(running().core('a').standingOf('c', Uint8Array.of(0xff))).toBe('unknown');
});

describe('a cosigner that is refused as superseded', () => {
  const refuse = (cluster: EpochCluster, peer: string) => () => cluster.input('c', (core) => core.superseded(peer));
  function alone(): EpochCluster {
    const cluster = running();
    for (const name of ['a', 'b']) cluster.kill(name);
    cluster.run(100);
    return cluster;
  }

  it('ends with FENCED when enough members say so', () => {
    const cluster = alone();
    for (const peer of ['a', 'a', 'stranger']) expect(refuse(cluster, peer)).not.toThrow();
    expect(refuse(cluster, 'b')).toThrow(/^FENCED: c has got a new store in a later epoch, as a and b can tell/);
  });

  it('ends later if only one of the members that it knows is left', () => {
    const cluster = alone();
    refuse(cluster, 'a')();
    cluster.run(ALONE_MS);
    expect(refuse(cluster, 'a')).toThrow(/^FENCED/);
  });

  it('goes on while its epoch signs, whatever a liar says', () => {
    const cluster = running();
    cluster.kill('a');
    refuse(cluster, 'a')();
    cluster.run(ALONE_MS);
    expect(refuse(cluster, 'a')).not.toThrow();
  });
});

it('refusals of one peer that are far apart do not end a cosigner', () => {
  const members = ['a', 'b', 'c'].map((name, at) => ({ name, identifier: at + 1 }));
  const alone = {
    epoch: { number: 1, name: '' },
    members,
    threshold: 2,
    connected: [],
    change: undefined,
    isClosed: false,
  };
  const refusals = new Refusals();
  const heard = [0, 3_600_000, 3_605_000, 3_610_000].map((nowMs) => refusals.heard('b', alone, nowMs));
  expect(heard).toEqual([undefined, undefined, undefined, 'b']);
});
