import { expect, it } from 'vitest';
import { CommitmentPool } from '../src/signing/coordinator/commitment-pool.js';

const SET = [1, 2];
const wanted = (target: number) => ({ signerSet: SET, members: [2], target });
const batch = Array.from({ length: 4 }, () => ({ number: 1n, bytes: new Uint8Array(64), points: undefined as never }));

it('a signature that waits asks although a batch is on its way, and again after 200 ms', () => {
  const pool = new CommitmentPool();
  expect(pool.due(wanted(4), 0).get(2)).toBe(4);
  expect([1, 200, 201].map((nowMs) => pool.dueNow(wanted(2), nowMs).get(2))).toEqual([2, undefined, 2]);
});

it('a member that is late with its commitments is not asked for them twice', () => {
  const pool = new CommitmentPool();
  pool.add(SET, 2, batch);
  expect(pool.due(wanted(100), 0).get(2)).toBe(96);
  for (const nowMs of [900, 4000, 13_000]) {
    expect(pool.due(wanted(100), nowMs).get(2)).toBeUndefined();
    pool.add(SET, 2, batch);
  }
});

it('commitments are asked for again after a second in which none came', () => {
  const pool = new CommitmentPool();
  expect([0, 999, 1000].map((nowMs) => pool.due(wanted(8), nowMs).get(2))).toEqual([8, undefined, 8]);
});

it('a new signer set gets commitments however many pools there were before', () => {
  const pool = new CommitmentPool();
  for (let at = 0; at < 2000; at++) pool.add([2, at + 3], 2, batch);
  for (const member of SET) pool.add(SET, member, batch);
  expect(pool.available(SET)).toBe(4);
});

it('a member is asked for few until it delivers, and again after ten silent seconds', () => {
  const pool = new CommitmentPool();
  const dueAt = (...times) => times.map((nowMs) => pool.due(wanted(100), nowMs).get(2));
  expect(dueAt(0, 1000, 1050, 2000)).toEqual([8, 8, undefined, 8]);
  pool.add(SET, 2, batch);
  expect(dueAt(2050, 12_000, 12_050, 13_050)).toEqual([92, undefined, 8, 8]);
});

it('commitments for waiting signatures do not hide that batches were lost', () => {
  const pool = new CommitmentPool();
  pool.due(wanted(16), 0);
  for (const nowMs of [3000, 6000]) {
    pool.dueNow(wanted(nowMs / 3000), nowMs);
    pool.add(SET, 2, batch.slice(0, 1));
  }
  expect(pool.due(wanted(16), 10_000).get(2)).toBe(8);
});
