/** Votes wait while an epoch begins, so it does only what they need first. */

import { expect, it } from 'vitest';
import { decodeFrame } from '../../src/core/wire/peer-decoding.js';
import { isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { EpochCluster } from './epoch-cluster.js';

const ALL = ['a', 'b', 'c'];

function refreshing() {
  const cluster = new EpochCluster(ALL, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  for (const name of ALL) cluster.member(name).events.length = 0;
  cluster.authorise(cluster.change(ALL, 2, ['a', 'b']), ALL);
  return cluster;
}

const rolesOf = (cluster, name) => cluster.member(name).events.flatMap((event) => event.role ?? []);

it('the first member is elected without a pre-vote', () => {
  const cluster = refreshing();
  cluster.run(1000);
  expect(rolesOf(cluster, 'a')).toEqual(['candidate', 'leader']);
});

it('a first member that begins late does not unseat the leader', () => {
  const cluster = refreshing();
  cluster.until(() => cluster.member('b').events.some(({ what }) => what === 'closed'));
  cluster.kill('a');
  cluster.run(2000);
  const { leader, term } = cluster.core('b').status();
  cluster.start('a');
  cluster.run(2000);
  expect(rolesOf(cluster, 'a')).toContain('candidate');
  expect(cluster.epochs()).toEqual([2, 2, 2]);
  for (const name of ALL) expect(cluster.core(name).status()).toMatchObject({ leader, term });
  expect(cluster.vote('a', 2n)).toBe('signed');
});

it('only the set that signs gets commitments at first, and the spare sets follow', () => {
  const cluster = refreshing();
  const sets = new Set();
  cluster.overhear = (bytes) => {
    const frame = isCeremony(bytes) ? undefined : decodeFrame(bytes);
    if (frame?.epoch.length > 0) for (const { signerSet } of frame.nonceRequests) sets.add(signerSet.join());
  };
  cluster.until(() => cluster.epochs().every((epoch) => epoch === 2));
  expect(cluster.vote('b', 2n)).toBe('signed');
  cluster.run(200);
  expect(sets.size).toBe(1);
  cluster.run(500);
  expect(sets.size).toBe(3);
});
