/** A snapshot of the store replaces everything before it. Anything that it leaves out is lost. */

import { encodeVoteSignBytes, parseSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { Admission } from '../src/gen/cosigner/cosigner.js';
import { FIRST_EPOCH } from '../src/signing/epoch.js';
import { beginBudget } from '../src/signing/signer/height-budget.js';
import * as records from '../src/signing/storage/records.js';
import { foldRecords } from '../src/signing/storage/replay.js';
import { blockOf } from './core-cluster.js';
import { CHAIN, EpochCluster } from './epochs/epoch-cluster.js';

const id = (byte: number) => new Uint8Array(16).fill(byte);
const message = parseSignBytes(
  encodeVoteSignBytes({
    type: 'prevote',
    height: 7n,
    round: 0,
    blockId: blockOf(1),
    timestamp: { seconds: 1n, nanos: 0 },
    chainId: CHAIN,
  }),
);
const { height, round, step } = message;
const proof = new Uint8Array(32);
const position = { store: id(1), boot: id(2), recovered: 3n, batches: 4n, proof, admission: Admission.ADMITTED };

/** A state with a value in every field, none of which an empty store has. */
const FULL: records.RestoredStore = {
  raft: {
    hardState: { term: 5n, vote: 'b', commit: 11n },
    snapshot: { index: 10n, term: 4n, data: new Uint8Array() },
    entries: [{ index: 11n, term: 5n, data: Uint8Array.of(1) }],
  },
  marks: [{ height, round, step, signBytes: message, chainId: CHAIN, timeMs: 12 }],
  peerStores: new Map([['b', position]]),
  admission: Admission.REFUSED,
  refusal: 'older than it was',
  lost: ['c'],
  closedFor: 'ab'.repeat(32),
  heights: new Map([
    [
      CHAIN,
      {
        ...beginBudget(7n, 12),
        pace: 600,
        paceMs: 9000,
        behind: 3,
        room: 5,
        keptMs: 2000,
      },
    ],
  ]),
  epoch: { number: 2, name: 'cd'.repeat(8) },
  wasRecovered: true,
  begunMs: 1_700_000_000_000,
  changes: { ...records.NO_CHANGES, left: 1 },
};

describe('a snapshot of the store', () => {
  it('keeps the whole state of the store', () => {
    expect(foldRecords(records.dumpRecords(FULL))).toEqual(FULL);
  });

  it('has records of every kind except truncations, which are already applied', () => {
    const kinds = Object.entries(records).filter(([name]) => name.startsWith('RECORD_') && name !== 'RECORD_TRUNCATE');
    const dumped = new Set(records.dumpRecords(FULL).map(({ type }) => type));
    expect(kinds.length).toBeGreaterThan(8);
    for (const [name, type] of kinds) expect(dumped.has(type as number), name).toBe(true);
  });

  it('keeps also those parts that a running cosigner does not use', () => {
    const cluster = new EpochCluster(['a', 'b', 'c'], 2);
    cluster.kill('a');
    const state = { ...FULL, epoch: FIRST_EPOCH, begunMs: 0, admission: Admission.RECOVERED, refusal: '' };
    cluster.member('a').disk.splice(0, Number.POSITIVE_INFINITY, ...records.dumpRecords(state));
    cluster.start('a');
    expect(foldRecords(cluster.core('a').dump())).toEqual({ ...state, chainRecords: expect.any(Map) });
  });
});
