import { describe, expect, it } from 'vitest';
import { type Entry, type EntryVerdict, judgeEntry, type StoreFacts } from '../../src/signing/holds/entries.js';
import { type ChainRecord, NO_RECORD } from '../../src/signing/storage/chain-record.js';

type Stored = Partial<ChainRecord> | undefined;
type Given = Partial<Entry & StoreFacts>;

function judge(stored: Stored, given: Given): EntryVerdict {
  return judgeEntry(
    stored && { ...NO_RECORD, entry: 'listed', ...stored },
    { standBy: false, keys: [], hasClaim: false, isGenerated: false, ...given },
    { resetNumber: 2, hasSigned: false, isUpgrade: false, wasRecovered: false, ...given },
  );
}

const FREE = { hold: undefined };
const SIGNED = { hasSigned: true };

describe('an entry', () => {
  it.each<[string, Stored, Given, EntryVerdict['claimedBy']]>([
    ['claims nothing without a floor', undefined, {}, undefined],
    ['claims a new chain with a floor', undefined, { hasClaim: true }, 'file'],
    ['claims a key that the members have made', undefined, { isGenerated: true }, 'file'],
    ['claims such a key after a recovery too', undefined, { isGenerated: true, wasRecovered: true }, 'file'],
    ['leaves the claim to a store that has signed', undefined, { ...SIGNED, wasRecovered: true }, 'store'],
    ['leaves the claim to the store at an upgrade', undefined, { isUpgrade: true }, 'store'],
    ['gains nothing from an upgrade once it has a record', { resetNumber: 2 }, { isUpgrade: true }, undefined],
  ])('%s', (_, stored, given, claimedBy) => {
    expect(judge(stored, given)).toEqual({ record: { ...NO_RECORD, resetNumber: 2, entry: 'listed' }, claimedBy });
  });

  it.each(['standby', 'operator', 'recovery'] as const)('does not end the hold %s', (hold) => {
    const record = { hold, number: 3 };
    expect(judge(record, { ...SIGNED, hasClaim: true })).toMatchObject({ record, claimedBy: undefined });
  });

  it('does not release a chain that a recovery may have forgotten', () => {
    const verdict = judge(undefined, { hasClaim: true, wasRecovered: true, isUpgrade: true });
    expect(verdict).toMatchObject({ record: { hold: 'recovery', number: 1 }, claimedBy: undefined });
  });
});

describe('standBy', () => {
  it.each<[string, Stored, Given, ChainRecord['hold'], number]>([
    ['holds a new chain', undefined, { hasClaim: true }, 'standby', 1],
    ['holds a chain that was never signed', FREE, {}, 'standby', 1],
    ['holds a chain that has only the floor of a file', { ...FREE, isUntried: true }, SIGNED, 'standby', 1],
    ['holds a chain with an old mark', undefined, SIGNED, 'standby', 2],
    ['holds a chain that comes back', { ...FREE, entry: 'gone', number: 7 }, SIGNED, 'standby', 8],
    ['is the same hold at the next load', { hold: 'standby', entry: 'standby', number: 1 }, {}, 'standby', 1],
    ['does not stop a chain that is signed', FREE, SIGNED, undefined, 0],
    ['does not stop it after a reset has taken its mark', { ...FREE, entry: 'standby' }, {}, undefined, 0],
    ['holds a chain that was never released', { entry: 'standby' }, {}, 'standby', 1],
    ['does not stop a chain that was resumed', { ...FREE, entry: 'standby', number: 1 }, {}, undefined, 1],
  ])('%s', (_, stored, given, hold, number) => {
    const record = { hold, number, entry: 'standby' };
    expect(judge(stored, { ...given, standBy: true })).toMatchObject({ record, claimedBy: undefined });
  });

  it('does not stop a chain that is signed at an upgrade', () => {
    expect(judge(undefined, { ...SIGNED, standBy: true, isUpgrade: true }).claimedBy).toBe('store');
  });
});

describe('the recorded keys', () => {
  const [a, b, c] = [Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(3)];
  it.each<[string, Stored, Given, Uint8Array[]]>([
    ['are first those of the files', {}, { keys: [a] }, [a]],
    ['give way before anything is signed', { keys: [a] }, { keys: [c], hasSigned: false }, [c]],
    ['give way while there is only the floor of a file', { keys: [a], isUntried: true }, { keys: [c] }, [c]],
    ['gain a next key', { keys: [a] }, { keys: [a, b] }, [a, b]],
    ['go on to the next key', { keys: [a, b] }, { keys: [b] }, [b]],
    ['stay beside a stray key', { keys: [a] }, { keys: [c] }, [a]],
    ['stay beside the files from before a rotation', { keys: [b] }, { keys: [a, b] }, [b]],
    ['stay while the next key is missing', { keys: [a, b] }, { keys: [a] }, [a, b]],
    ['stay while all files are missing', { keys: [a] }, { keys: [] }, [a]],
  ])('%s', (_, stored, given, keys) => expect(judge(stored, { ...SIGNED, ...given }).record.keys).toEqual(keys));

  it('take the height of the switch from the files only together with the keys', () => {
    const heightWith = (keys) =>
      judge({ keys: [a, b], nextKeyHeight: 40n }, { ...SIGNED, keys, nextKeyHeight: 50n }).record.nextKeyHeight;
    expect([[a, b], [a], [c]].map(heightWith)).toEqual([50n, 40n, 40n]);
  });
});
