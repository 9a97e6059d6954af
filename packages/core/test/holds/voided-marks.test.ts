import { parseSignBytes } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { correctionRecord, NO_RECORD } from '../../src/signing/storage/chain-record.js';
import { markRecord } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { CHAIN, voteOf } from '../epochs/epoch-cluster.js';
import { at } from './operated-cluster.js';

const corrected = (mark) => foldRecords([markRecord(mark), correctionRecord(CHAIN, NO_RECORD), markRecord(at(5n))]);

it('a start takes the correction of a floor, and refuses a store that voids a vote', () => {
  expect(corrected(at(100n)).marks).toMatchObject([{ height: 5n }]);
  const signBytes = parseSignBytes(voteOf(100n, 1));
  expect(() => corrected({ ...at(100n), round: 0, step: signBytes.step, signBytes })).toThrow(/a signed message/);
});
