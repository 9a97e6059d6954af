import { floorMark, type MarkRecord, parseSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { Admission, LogEntry } from '../src/gen/cosigner/cosigner.js';
import { planReset, type ResetClaim, type ResetVerdict } from '../src/recovery/reset.js';
import type { ResetEvidence } from '../src/recovery/reset-evidence.js';
import { encodeIntent } from '../src/signing/replication/entry-data.js';
import { RESETS_APART_MAX } from '../src/signing/resets/chain-resets.js';
import { NO_RECORD, storedRecord } from '../src/signing/storage/chain-record.js';
import { admissionRecord, markRecord, RECORD_ENTRY } from '../src/signing/storage/records.js';
import { foldRecords } from '../src/signing/storage/replay.js';
import type { CoreRecord } from '../src/signing/types.js';
import { CHAIN, markAt } from './epochs/a-change.js';
import { voteOf } from './epochs/epoch-cluster.js';

/** Plans a reset, and appends its records. */
function reset(disk: CoreRecord[], claim: Partial<ResetClaim> = {}, shown?: ResetEvidence): ResetVerdict {
  const verdict = planReset(
    foldRecords(disk),
    { chainId: CHAIN, floor: undefined, resetNumber: 1, nowMs: 7, ...claim },
    shown,
  );
  if (verdict.kind === 'plan') disk.push(...verdict.records);
  return verdict;
}

function resetOnce(claim: Partial<ResetClaim> = {}): CoreRecord[] {
  const disk = [markRecord(markAt(900n))];
  expect(reset(disk, claim)).toMatchObject({ from: 0, resetNumber: 1, forgets: 900n, earlierMs: 0 });
  return disk;
}

function markOf(disk: readonly CoreRecord[]): MarkRecord | undefined {
  return foldRecords(disk).marks[0];
}

describe('planReset', () => {
  it('keeps its reset number when it is run again after a kill', () => {
    expect(reset(resetOnce())).toMatchObject({ from: 1, resetNumber: 1, forgets: undefined, mark: undefined });
  });

  it('corrects the floor of the reset before, up and down', () => {
    const disk = resetOnce({ floor: 5000n });
    for (const [floor, height] of [
      [9000n, 9000n],
      [50n, 50n],
      [undefined, 50n],
      [0n, undefined],
    ]) {
      expect(reset(disk, { floor })).toMatchObject({ resetNumber: 1 });
      expect(markOf(disk)?.height).toBe(height);
    }
  });

  it('lowers no other floor within a life, because that may hide votes', () => {
    const disk = [...resetOnce({ floor: 5n }), markRecord(floorMark(80n, CHAIN, 1))];
    expect(reset([...disk], { resetNumber: 1, floor: 5n })).toMatchObject({ mark: { height: 80n } });
    expect(reset(disk, { resetNumber: 2, floor: 5n })).toMatchObject({ resetNumber: 2, mark: { height: 5n } });
  });

  it('names the votes that a later run forgets, also those that only the log knows', () => {
    const data = encodeIntent(parseSignBytes(voteOf(7n)), 1);
    const entry = { type: RECORD_ENTRY, payload: LogEntry.encode({ index: 1n, term: 1n, data, kind: 0 }).finish() };
    for (const vote of [markRecord(markAt(7n)), entry])
      expect(reset([...resetOnce(), vote], { resetNumber: 2 })).toMatchObject({
        from: 1,
        resetNumber: 2,
        forgets: 7n,
        earlierMs: 7,
      });
  });

  it('forgets nothing if the store has the wanted number already', () => {
    const disk = [...resetOnce(), markRecord(markAt(7n))];
    expect(reset(disk, { resetNumber: 1 })).toMatchObject({ resetNumber: 1, forgets: undefined });
    expect(markOf(disk)).toEqual(markAt(7n));
  });

  it('leaves a refused store refused', () => {
    const disk = [admissionRecord(Admission.REFUSED, { refusal: 'older' })];
    reset(disk);
    expect(foldRecords(disk)).toMatchObject({ admission: Admission.REFUSED, refusal: 'older' });
  });

  it.each([
    ['a reset number whose mark it may have dropped', { resetNumber: 2 + RESETS_APART_MAX }, 'TOO_FAR'],
    ['the way back from a reset number with votes', { resetNumber: 0 }, 'SIGNED_SINCE'],
  ])('refuses %s', (_, claim, code) => {
    expect(reset([...resetOnce(), markRecord(markAt(7n))], claim)).toMatchObject({ refusal: { code } });
  });

  it('goes as far as it keeps marks', () => {
    expect(reset(resetOnce(), { resetNumber: 1 + RESETS_APART_MAX })).toMatchObject({ kind: 'plan' });
  });
});

describe('beside a chain that makes blocks', () => {
  const VOTED_MS = 4_000_000_000_000;
  const voted = (): CoreRecord[] => [markRecord({ ...markAt(900n), timeMs: VOTED_MS })];
  const chain = (height: bigint, laterMs: number): ResetEvidence => ({
    tip: height + 1n,
    farAbove: height + 100n,
    votes: [{ height, timeMs: VOTED_MS + laterMs }],
  });
  const passed = (laterMs: number): ResetEvidence => ({
    ...chain(2000n, 99_000),
    header: { height: 899n, timeMs: VOTED_MS + laterMs },
  });

  it('a reset is refused while the chain goes on with our votes', () => {
    for (const shown of [chain(900n, 60_000), chain(880n, -20_000), chain(950n, 50_000), passed(-1000)])
      for (const claim of [{}, { floor: 5n }, { forgets: 899n }])
        expect(reset(voted(), claim, shown)).toMatchObject({ refusal: { code: 'CHAIN_GOES_ON', height: 900n } });
  });

  it('a floor that has let a reset pass is not taken back while the chain shows those votes', () => {
    const again = (claim: Partial<ResetClaim>, shown = chain(900n, 0)) => {
      const disk = voted();
      reset(disk, { resetNumber: 1, floor: 900n, nowMs: VOTED_MS + 5000 });
      return reset(disk, claim, shown);
    };
    for (const claim of [{ floor: 5n }, { resetNumber: 1, floor: 0n }, { resetNumber: 2 }])
      expect(again(claim)).toMatchObject({ refusal: { code: 'CHAIN_GOES_ON', height: 900n } });
    for (const claim of [{ resetNumber: 1 }, { resetNumber: 0 }, { floor: 5n, forgets: 900n }])
      expect(again(claim, chain(950n, 60_000)).kind).toBe('plan');
    expect(again({ floor: 5n }, chain(20n, 60_000))).toMatchObject({ mark: { height: 5n } });
  });

  it('a member that missed a reset catches up beside the running chain', () => {
    for (const shown of [chain(5n, 0), chain(880n, 60_000), passed(60_000)])
      expect(reset(voted(), { resetNumber: 1 }, shown)).toMatchObject({ resetNumber: 1, mark: undefined });
  });

  it.each([
    ['the number that the store has', { resetNumber: 0 }],
    ['a rollback to the last vote that the chain has kept', { resetNumber: 1, floor: 890n }],
    ['the word that those votes are of a chain that has ended', { resetNumber: 1, forgets: 900n }],
    ['a far floor that is named twice', { resetNumber: 1, floor: 9000n, accepts: 9000n }],
  ])('takes %s', (_, claim) => {
    expect(reset(voted(), claim, chain(890n, -10_000)).kind).toBe('plan');
  });

  it('refuses a floor far above it', () => {
    expect(reset(voted(), { floor: 9000n }, chain(5n, 60_000))).toMatchObject({ refusal: { code: 'FLOOR_REFUSED' } });
  });
});

describe('the entry of a chain that is reset', () => {
  const recordOf = (disk: CoreRecord[]) => foldRecords(disk).chainRecords?.get(CHAIN);

  it('has its floor covered by an earlier life, however many follow', () => {
    const disk: CoreRecord[] = [];
    for (let resetNumber = 1; resetNumber <= 2 + RESETS_APART_MAX; resetNumber++) {
      expect(reset(disk, { resetNumber, configuredFloor: 5000n })).toMatchObject({ mark: undefined });
      expect([...(foldRecords(disk).resets?.get(CHAIN)?.others.values() ?? [])]).toMatchObject([{ height: 5000n }]);
    }
  });

  it('stands by afterwards only if it did before, also in a store without records', () => {
    expect(recordOf(resetOnce({ standBy: true }))).toMatchObject({ hold: undefined, number: 1, entry: 'unknown' });
    const unused: CoreRecord[] = [];
    reset(unused, { standBy: true, floor: 5n });
    expect(recordOf(unused)?.hold).toBe('standby');
  });

  it('stays paused', () => {
    const disk = [markRecord(markAt(9n)), storedRecord(CHAIN, { ...NO_RECORD, hold: 'operator', number: 4 })];
    reset(disk);
    expect(recordOf(disk)).toMatchObject({ hold: 'operator', number: 4 });
  });
});
