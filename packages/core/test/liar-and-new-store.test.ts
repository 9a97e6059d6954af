/**
 * A 3-of-4 cluster tolerates one liar. Here, cosigners have new stores. The liar sends false
 * reports, and uses what it has kept from before.
 */

import { parseSignBytes } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { EntryData } from '../src/gen/cosigner/cosigner.js';
import { encodeResult } from '../src/signing/replication/entry-data.js';
import { foldRecords } from '../src/signing/storage/replay.js';
import { CHAIN, CoreCluster } from './core-cluster.js';
import { startAnew } from './first-store.js';

const LIAR = 'c4';

/** Starts a new cluster in which the liar reports this height. */
async function begin(seed: number, height: bigint) {
  const cluster = await CoreCluster.create({ seed, members: 4, threshold: 3 });
  for (const name of cluster.names) cluster.kill(name);
  cluster.run(50);
  cluster.tamper = (from, _to, frame) => {
    if (from !== LIAR || frame.remembered === undefined) return;
    frame.remembered.marks = [
      { chainId: CHAIN, height, round: 0, step: 1, signBytes: new Uint8Array(), durable: true },
    ];
  };
  for (const name of cluster.names) startAnew(cluster, name, 1000n);
  cluster.run(5000);
  return cluster;
}

it('a height that a liar reports to a new cluster does not keep it from signing', async () => {
  const cluster = await begin(1, 1n << 60n);
  const kinds = [1001n, 1002n].map((height) => cluster.ask('c1', cluster.vote({ height }), undefined, 4000).kind);
  expect(kinds).toEqual(['signed', 'signed']);
});

it('the stores can still be read after a liar reports a height that no chain can have', async () => {
  const cluster = await begin(2, 2n ** 64n - 1n);
  for (const name of ['c1', 'c2', 'c3']) expect(() => foldRecords(cluster.member(name).disk)).not.toThrow();
});

/** The chain has begun again. The liar leads, and has a signature from before. */
async function begunAgain() {
  const cluster = await CoreCluster.create({ seed: 1, members: 4, threshold: 3 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  const signBytes = cluster.vote({ height: 1_000_000n });
  const signed = cluster.ask('c1', signBytes);
  if (signed.kind !== 'signed') throw new Error('expected a signature');
  const nothing = new Uint8Array();
  const old = { signBytes, signature: signed.signature, extensionHash: nothing, extensionSignature: nothing };
  // `state reset` on every cosigner, while all are stopped.
  for (const name of cluster.names) cluster.kill(name);
  for (const name of cluster.names) startAnew(cluster, name, 0n);
  expect(cluster.run(5000, () => cluster.leader() !== undefined)).toBe(true);
  for (let height = 1n; height <= 3n; height++)
    expect(cluster.ask('c1', cluster.vote({ height }), undefined, 4000).kind).toBe('signed');
  if (cluster.leader() !== LIAR) cluster.input(cluster.leader() as string, (core) => core.transferLeadership(LIAR));
  expect(cluster.run(2000, () => cluster.leader() === LIAR)).toBe(true);
  return { cluster, old };
}

function expectVotesWithoutLiar(cluster: CoreCluster) {
  cluster.kill(LIAR);
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  const kinds = [5n, 6n].map((height) => cluster.ask('c1', cluster.vote({ height }), undefined, 4000).kind);
  expect(kinds).toEqual(['signed', 'signed']);
}

it('after a chain has begun again, an old signature that a liar shows stops no vote', async () => {
  const { cluster, old } = await begunAgain();
  let lies = 0;
  cluster.tamper = (from, _to, frame) => {
    if (from !== LIAR) return;
    for (const entry of frame.raft.flatMap(({ entries }) => entries)) {
      if (EntryData.decode(entry.data).kind?.$case !== 'result') continue;
      entry.data = encodeResult(old);
      lies++;
    }
  };
  cluster.ask('c1', cluster.vote({ height: 4n }), undefined, 4000);
  cluster.run(500);
  expect(lies).toBeGreaterThan(0);
  expectVotesWithoutLiar(cluster);
});

it('an old signature with which a liar answers a node of the old chain stops no vote', async () => {
  const { cluster, old } = await begunAgain();
  cluster.tamper = (_from, _to, frame) => {
    for (const reply of frame.forwardReplies)
      Object.assign(reply, parseSignBytes(old.signBytes).timestamp, { denied: '', signature: old.signature });
  };
  expect(cluster.ask('c1', old.signBytes)).toMatchObject({ signature: old.signature });
  cluster.tamper = undefined;
  expectVotesWithoutLiar(cluster);
});
