/** Frames that are cheap to send, and expensive to decode or to keep. */

import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { describe, expect, it } from 'vitest';
import { decodeCeremony } from '../src/epochs/ceremony/ceremony-frames.js';
import { decodeSnapshotData } from '../src/signing/replication/entry-data.js';
import { decodeFrame } from '../src/signing/wire/peer-decoding.js';
import { CoreCluster } from './core-cluster.js';

/** Puts bytes into a field of a field, and so on. The numbers are those of `cosigner.proto`. */
function nested(path: readonly number[], content: Uint8Array): Uint8Array {
  return path.reduceRight(
    (inner, field) => new BinaryWriter().tag(field, WireType.LengthDelimited).bytes(inner).finish(),
    content,
  );
}

function emptyItems(field: number, count: number): Uint8Array {
  const item = nested([field], new Uint8Array());
  return new Uint8Array(Buffer.alloc(count * item.length, item));
}

it('a short frame does not keep the memory that it shares with other buffers', () => {
  const frame = nested([13], new Uint8Array(8).fill(7));
  const pool = Buffer.alloc(65_536);
  pool.set(frame, 100);
  const { epoch } = decodeFrame(pool.subarray(100, 100 + frame.length));
  expect([...epoch]).toEqual(Array(8).fill(7));
  expect(epoch.buffer.byteLength).toBe(frame.length);
});

describe('a frame of a lying peer', () => {
  it.each([60_000, 140_000])('with %i empty items in any field ends no cosigner', async (count) => {
    const cluster = await CoreCluster.create({ seed: 1, members: 4, threshold: 3 });
    expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
    cluster.run(200);
    const leader = cluster.leader() as string;
    const liar = cluster.names.find((name) => name !== leader) as string;
    for (let field = 1; field <= 20; field++) cluster.deliver(liar, leader, emptyItems(field, count));
    expect(cluster.ask(leader, cluster.vote({ height: 1n })).kind).toBe('signed');
  });

  it.each<[string, (bytes: Uint8Array) => unknown, Uint8Array]>([
    ['replies', decodeFrame, emptyItems(8, 200_000)],
    ['entries of one append', decodeFrame, nested([1], emptyItems(6, 200_000))],
    ['packed ids', decodeFrame, nested([9], new Uint8Array(200_000))],
    ['closings', decodeCeremony, nested([15], emptyItems(5, 200_000))],
    ['items of a snapshot', decodeSnapshotData, emptyItems(2, 200_000)],
  ])('with too many %s is refused while it is decoded', (_, decode, bytes) => {
    expect(() => decode(bytes)).toThrow(/FRAME_MALFORMED: expected at most (131072|163840) numbers/);
  });

  it.each([
    ['name of its epoch', [13]],
    ['id of a change', [15, 1]],
    ['name of a recovered epoch', [15, 8, 1]],
    ['digest of shares', [15, 2, 4, 1]],
  ])('with a long %s is refused', (_, path) => {
    expect(() => decodeFrame(nested(path, new Uint8Array(32)))).not.toThrow();
    expect(() => decodeFrame(nested(path, new Uint8Array(33)))).toThrow(/NAME_REFUSED/);
  });

  it('is not kept in memory by a short field of it', () => {
    const padded = Buffer.concat([nested([13], new Uint8Array(8)), nested([99], new Uint8Array(100_000))]);
    expect(decodeFrame(padded).epoch.buffer.byteLength).toBe(8);
  });
});
