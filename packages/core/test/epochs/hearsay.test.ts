import { expect, it } from 'vitest';
import { Frame, type StorePosition } from '../../src/gen/cosigner/cosigner.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { emptyFrame } from '../../src/signing/wire/split-frame.js';
import { EpochCluster } from './epoch-cluster.js';

/** b and c sign while a is down. Then c's disk is put back to before that. */
function rolledBack(): EpochCluster {
  const cluster = new EpochCluster(['a', 'b', 'c'], 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  cluster.kill('a');
  cluster.run(1000);
  const snapshot = [...cluster.member('c').disk];
  expect(cluster.vote('b', 2n)).toBe('signed');
  cluster.run(500);
  cluster.kill('c');
  cluster.restore('c', snapshot);
  return cluster;
}

function passOn(cluster: EpochCluster, from: string, to: string, position: StorePosition): void {
  const frame = { ...emptyFrame(), stores: { positions: [{ cosigner: 'c', position }] } };
  cluster.deliver(from, to, Frame.encode(frame).finish());
}

it('the fence notices an older disk while the one witness is away, if that has told another peer', () => {
  const cluster = rolledBack();
  cluster.start('a');
  cluster.run(4000);
  cluster.kill('b');
  // It is on a's disk, and in its snapshots.
  const { disk } = cluster.member('a');
  const dump = cluster.core('a').dump();
  expect(foldRecords(dump).hearsay).toEqual(foldRecords(disk).hearsay);
  cluster.kill('a');
  cluster.start('a');
  expect(() => {
    cluster.start('c');
    cluster.vote('c', 2n, 2);
  }).toThrow(/^FENCED: a has heard from another cosigner that this store is older than it was/);
});

it('the witness writes down the last position of a peer that has gone, though nothing else is signed', () => {
  const cluster = rolledBack();
  const { batches } = foldRecords(cluster.core('b').dump()).peerStores.get('c') ?? {};
  cluster.run(4000);
  expect(foldRecords(cluster.member('b').disk).peerStores.get('c')?.batches).toBe(batches);
});

it('the fence misses an older disk if nobody who is there has heard of the later state', () => {
  const cluster = rolledBack();
  cluster.kill('b');
  for (const name of ['a', 'c']) cluster.start(name);
  expect(cluster.vote('c', 2n, 2)).toBe('signed');
});

it('a position that a liar invents ends nobody, and costs no vote', () => {
  const cluster = new EpochCluster(['a', 'b', 'c'], 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  const invented = { ...cluster.core('c').status().position, boot: cluster.random(16), batches: 1n << 60n };
  passOn(cluster, 'b', 'a', invented);
  passOn(cluster, 'b', 'c', invented);
  cluster.kill('b');
  cluster.cut();
  expect(cluster.vote('a', 2n)).toBe('signed');
});
