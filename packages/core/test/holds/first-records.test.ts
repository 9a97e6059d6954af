import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { type FirstChain, firstChainRecords, firstStoreRecords } from '../../src/signing/holds/first-records.js';
import { type ChainRecord, NO_RECORD } from '../../src/signing/storage/chain-record.js';
import { foldRecords } from '../../src/signing/storage/replay.js';

const chainId = 'chain-1';
const floor = (height: bigint): MarkRecord => floorMark(height, chainId, 0);
const EXACT = { ...floor(9n), round: 0 };
const OTHER = floorMark(500n, 'other', 0);

const FREE: ChainRecord = { ...NO_RECORD, hold: undefined, entry: 'listed', isUntried: true };
const HELD: ChainRecord = { ...NO_RECORD, hold: 'standby', number: 1, entry: 'standby' };
const typed = (height: bigint, mark?: MarkRecord) => ({ fileFloor: floor(height), covers: { mark, floors: [] } });

type Said = Partial<FirstChain>;
const chain = (said: Said): FirstChain => ({ chainId, floor: undefined, ...said });
const STANDS_BY = { standBy: true };
const NINE = { floor: floor(9n) };

describe('a first store', () => {
  it.each<[string, Said[], ChainRecord]>([
    ['releases a key that has never signed', [{}], FREE],
    ['has a typed floor that can be corrected', [NINE], { ...FREE, ...typed(9n) }],
    ['has an exact step that cannot be corrected', [{ floor: EXACT }], { ...FREE, fileFloor: EXACT }],
    ['holds a chain that stands by', [{ ...NINE, ...STANDS_BY }], HELD],
    [
      'takes a higher floor',
      [NINE, { floor: floor(10n) }],
      { ...FREE, ...typed(10n), covers: { floors: [floor(9n)] } },
    ],
    ['does not take a lower floor', [NINE, { floor: floor(8n) }], { ...FREE, ...typed(9n) }],
    ['remembers the step that a floor covers', [{ floor: EXACT }, NINE], { ...FREE, ...typed(9n, EXACT) }],
    ['keeps its hold when it gets a floor', [STANDS_BY, NINE], { ...HELD, ...typed(9n) }],
  ])('%s', (_, [first = {}, second], record) => {
    const records = firstStoreRecords([{ chainId: 'other', floor: OTHER }, chain(first)]);
    if (second !== undefined) records.push(...firstChainRecords(chain(second), foldRecords(records)));
    const { marks, chainRecords } = foldRecords(records);
    expect(chainRecords?.get(chainId)).toEqual(record);
    expect(marks).toEqual([OTHER].concat(record.fileFloor ?? []));
  });

  it('is not made with a floor that the gate refuses', () => {
    expect(() => firstStoreRecords([{ chainId, floor: OTHER }])).toThrow('OTHER_CHAIN');
  });
});
