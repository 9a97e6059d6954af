/** Bytes in the layout of the release 3d3ecd5, whose field numbers have other meanings today. */

import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { encodeMarkRecord, floorMark } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { changeThatRemoved } from '../src/epochs/proofs/passed-on.js';
import { EpochChange } from '../src/gen/cosigner/cosigner.js';
import { firstLayoutOfChanges } from '../src/signing/storage/old-records.js';
import { markRecord, NO_CHANGES, RECORD_CHANGE } from '../src/signing/storage/records.js';
import { foldRecords } from '../src/signing/storage/replay.js';
import { CHAIN } from './core-cluster.js';
import { EpochCluster } from './epochs/epoch-cluster.js';

const NAMES = ['a', 'b', 'c'];
const ID = new Uint8Array(32).fill(7);

/** @param fields - by number; `true` is a boolean */
function message(fields: Readonly<Record<number, Uint8Array | true>>): Uint8Array {
  const writer = new BinaryWriter();
  for (const [number, value] of Object.entries(fields)) {
    if (value === true) writer.tag(Number(number), WireType.Varint).bool(true);
    else writer.tag(Number(number), WireType.LengthDelimited).bytes(value);
  }
  return writer.finish();
}

describe('a ChangeRecord of the first release', () => {
  const record = (fields: Parameters<typeof message>[0]) => ({ type: RECORD_CHANGE, payload: message(fields) });
  const change = EpochChange.encode(new EpochCluster(NAMES, 2).change(NAMES, 2, ['a', 'b'])).finish();
  // change, holds, carried
  const underWay = record({ 1: change, 4: true, 5: encodeMarkRecord(floorMark(9n, CHAIN, 0)) });

  it.each([
    ['withdrawn', { 3: ID }],
    ['begun', { 6: ID }],
  ])('whose change was %s opens, with its marks and without a change', (_what, fields) => {
    const records = [markRecord(floorMark(5n, CHAIN, 0)), underWay, record(fields)];
    expect(foldRecords(records)).toMatchObject({ marks: [{ height: 5n }], changes: NO_CHANGES });
    expect(changeThatRemoved(records)).toBeUndefined();
  });

  it('with a change under way is refused, and the message says what to do', () => {
    expect(() => foldRecords([underWay])).toThrow(/first release.*finish it or withdraw from it with that release/);
  });

  it('is never taken for one that this release has written', () => {
    const cluster = new EpochCluster(NAMES, 2);
    for (const epoch of [2, 3, 4]) {
      cluster.authorise(cluster.change(NAMES, 2, ['a', 'b']), NAMES);
      cluster.until(() => cluster.epochs().every((each) => each === epoch));
      cluster.run(3000);
    }
    const written = cluster.member('a').disk.filter(({ type }) => type === RECORD_CHANGE);
    expect(foldRecords(cluster.member('a').disk).changes.past).toHaveLength(2);
    expect(written.filter(({ payload }) => firstLayoutOfChanges(payload) !== undefined)).toEqual([]);
  });
});
