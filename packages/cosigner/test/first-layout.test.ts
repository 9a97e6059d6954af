/** Bytes in the layout of the release 3d3ecd5, whose field numbers have other meanings today. */

import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { encodeMarkRecord, floorMark } from '@quorumsign/sign-state';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { markRecord, NO_CHANGES, RECORD_CHANGE } from '../src/core/storage/records.js';
import { foldRecords } from '../src/core/storage/replay.js';
import { firstLayoutOfChanges, unlikeSeal } from '../src/core/wire/first-layout.js';
import { markFromPeer, reportedMark } from '../src/core/wire/reported-mark.js';
import { changeThatRemoved } from '../src/epochs/proofs/passed-on.js';
import { EpochChange, ReportedMark } from '../src/gen/cosigner/cosigner.js';
import { CHAIN, CoreCluster } from './core-cluster.js';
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

it('a CeremonyState of the first release is dropped, and the reason names that release', () => {
  const cluster = new EpochCluster(NAMES, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  // dealt, store, over
  const state = message({ 2: true, 4: new Uint8Array(16).fill(255), 8: true });
  cluster.deliver('b', 'a', message({ 15: message({ 1: ID, 2: state }) }));
  expect(cluster.member('a').events.filter(({ kind }) => kind === 'bad-ceremony')).toEqual([
    { kind: 'bad-ceremony', peer: 'b', reason: expect.stringMatching(/runs the first release.*Upgrade it/) },
  ]);
  expect(cluster.vote('a', 2n)).toBe('signed');
});

describe('a remembered mark, which the first release takes for a seal if it has 32 bytes', () => {
  const lengthOf = (mark: ReportedMark) => ReportedMark.encode(mark).finish().length;

  it('never has them, and means the same', () => {
    const heights = fc.integer({ min: 1, max: 62 }).map((bits) => 1n << BigInt(bits));
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 50 }), heights, (characters, height) => {
        const floor = floorMark(height, 'x'.repeat(characters), 0);
        const sent = unlikeSeal(reportedMark(floor, true));
        expect(lengthOf(sent)).not.toBe(32);
        expect(markFromPeer(sent)).toEqual(floor);
      }),
      { numRuns: 2000 },
    );
  });

  it('does not have them in the first frames of a connection', async () => {
    const cluster = await CoreCluster.create({ seed: 1 });
    const [name = ''] = cluster.names;
    const floor = floorMark(3_000_000n, 'fifteen-letters', 0);
    expect(lengthOf(reportedMark(floor, true))).toBe(32);
    const sent: number[] = [];
    cluster.tamper = (_from, _to, { remembered }) => void sent.push(...(remembered?.marks ?? []).map(lengthOf));
    cluster.kill(name);
    cluster.member(name).disk.push(markRecord(floor));
    cluster.start(name);
    cluster.run(500);
    expect(new Set(sent)).toEqual(new Set([30]));
  });
});
