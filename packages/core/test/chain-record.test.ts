import { parseSignBytes } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { type ChainRecord, NO_RECORD, storedRecord } from '../src/signing/storage/chain-record.js';
import { foldRecords } from '../src/signing/storage/replay.js';
import { KEY, markAt, signatureOf } from './recovery/homes.js';

function precommitAt(height: bigint) {
  const { signBytes, signature } = signatureOf(markAt(height, { type: 'precommit' }));
  return { message: parseSignBytes(signBytes), signature };
}

const FULL: Required<ChainRecord> = {
  resetNumber: 2,
  hold: 'operator',
  number: 3,
  provenVote: precommitAt(11n),
  isEveryKey: true,
  resumed: markAt(12n),
  fileFloor: markAt(13n),
  covers: { mark: markAt(14n), floors: [markAt(15n)] },
  correctedFloors: [16n],
  unsharedAbove: { mark: markAt(17n) },
  claimedMs: 18,
  suspectedVote: precommitAt(19n),
  isUntried: true,
  entry: 'standby',
  keys: [KEY, KEY.toReversed()],
  nextKeyHeight: 20n,
};

it('every field of a chain record outlasts a restart', () => {
  // A field that keeps its default here could get lost unseen.
  for (const [name, value] of Object.entries(NO_RECORD)) expect(FULL[name], name).not.toEqual(value);
  expect(foldRecords([storedRecord('one', FULL)]).chainRecords?.get('one')).toEqual(FULL);
});
