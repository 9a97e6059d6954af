import { floorMark } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { Admission } from '../../src/gen/cosigner/cosigner.js';
import { pauseStopped } from '../../src/recovery/pause.js';
import { NO_EPOCH } from '../../src/signing/epoch.js';
import { NEVER_RESET, withoutResets } from '../../src/signing/resets/chain-resets.js';
import { type ChainRecord, NO_RECORD } from '../../src/signing/storage/chain-record.js';
import { dumpRecords, type RestoredStore } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { KEY, markAt, NOW_MS, planOf, pooled, survivor, written } from './homes.js';

const SIGNING: ChainRecord = { ...NO_RECORD, hold: undefined, number: 50, entry: 'listed', keys: [KEY] };
const RESET = { ...NEVER_RESET, resetNumber: 2, resetMs: 5000, batches: 2, others: new Map([[1, markAt(900n)]]) };

function storeWith(part: Partial<RestoredStore> = {}): RestoredStore {
  return foldRecords(dumpRecords({ ...foldRecords([]), chainRecords: new Map([['one', SIGNING]]), ...part }));
}

function paused(store: RestoredStore, nowMs = NOW_MS): RestoredStore {
  const verdict = pauseStopped(store, 'one', nowMs);
  if (verdict.kind === 'refused') throw new Error(verdict.code);
  return foldRecords([...dumpRecords(store), ...verdict.records]);
}

it('keeps the mark, what it covers, the height budget and the resets', () => {
  const store = storeWith({
    marks: [floorMark(80n, 'one', 1)],
    heights: new Map([['one', { height: 7n, timeMs: 9, pace: 3 }]]),
    resets: new Map([['one', RESET]]),
    chainRecords: new Map([['one', { ...SIGNING, resetNumber: 2, covers: { mark: markAt(7n), floors: [] } }]]),
  });
  expect(pauseStopped(store, 'one', NOW_MS)).toMatchObject({ mark: { height: 80n }, resetNumber: 2 });
  expect(paused(store)).toEqual({
    ...store,
    resets: new Map([['one', { ...store.resets?.get('one'), batches: 3 }]]),
    chainRecords: new Map([['one', { ...store.chainRecords?.get('one'), hold: 'operator', number: NOW_MS }]]),
  });
});

it('is above the last hold and its correction, also with a clock that is behind', () => {
  expect(paused(storeWith(), 3).chainRecords?.get('one')?.number).toBe(52);
});

it('does not hide from the fence that a disk was put back', () => {
  const store = { id: KEY, recovered: 12n, batches: () => 12n };
  expect(withoutResets(store, paused(paused(storeWith()))).recovered).toBe(10n);
});

it('a store without chain records is still upgraded at its next start', () => {
  expect(paused(storeWith({ chainRecords: undefined })).chainRecords?.get('one')).toMatchObject({ entry: 'unknown' });
});

it('a second recovery still finds the votes of a retired store', () => {
  const homes = ['a', 'b'].map((name) => survivor(name, { resets: new Map([['one', RESET]]), marks: [markAt(70n)] }));
  const plan = planOf(pooled(homes, { height: 7700n }));
  const again = homes
    .map((home) => written(home, plan))
    .map((home) => ({
      ...home,
      stores: home.stores.map((each) => (each.isCurrent ? { ...each, state: paused(each.state) } : each)),
    }));
  expect(pooled(again, { height: 60n })).toMatchObject({ refusal: { signed: 70n, isBeforeReset: false } });
});

it.each([
  ['has closed its epoch', { closedFor: 'ab' }, 'EPOCH_CLOSED'],
  ['is new', { admission: Admission.FIRST }, 'NOT_ADMITTED'],
  ['is fenced', { admission: Admission.REFUSED }, 'NOT_ADMITTED'],
  ['has left the cluster', { epoch: NO_EPOCH }, 'NOT_ADMITTED'],
])('refuses a store that %s', (_what, part, code) => {
  expect(pauseStopped(storeWith(part), 'one', NOW_MS)).toEqual({ kind: 'refused', code });
});
