/** The planner's rules one by one, with what homes say made by hand. A home may be old, or may lie. */

import { generateKeyPairSync } from 'node:crypto';
import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import type { Attendance } from '../../src/recovery/attendance.js';
import { copyOf, hasSeat } from '../../src/recovery/attendance.js';
import { knowledgeOf } from '../../src/recovery/knowledge.js';
import { digestOf } from '../../src/recovery/known-chains.js';
import { bystandersSuffice, judgeOutside } from '../../src/recovery/outside.js';
import { carriedChains } from '../../src/recovery/recovered-chains.js';
import { type RecordCarrying, recoveredRecord } from '../../src/recovery/recovered-holds.js';
import {
  markAfter,
  tooLow,
  underLastResetNumber,
  type Witness,
  warningsOf,
  witnessesByChain,
} from '../../src/recovery/recovered-marks.js';
import { recoveredRecords } from '../../src/recovery/recovered-records.js';
import { recoveredResets } from '../../src/recovery/recovered-resets.js';
import type { ResetEvidence } from '../../src/recovery/reset-evidence.js';
import type { KnownRecord, KnownStore } from '../../src/recovery/types.js';
import { NO_EPOCH } from '../../src/signing/epoch.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import {
  backup,
  deps,
  epochWith,
  FIRST,
  inputOf,
  KEY,
  markAt,
  NEWCOMER,
  NOW_MS,
  planOf,
  pooled,
  remembers,
  sharesOf,
  signatureOf,
  survivor,
} from './homes.js';

const chainId = 'one';
const CHAIN = { chainId, key: KEY, nextKey: undefined, holders: [] };
const CARRYING = { chainId, margin: 0, wallMs: NOW_MS };
const PLAIN: KnownRecord = { chainId, resetNumber: 0, resetMs: 0, earlier: [], number: 0 };
const floor = (height: bigint, timeMs = NOW_MS) => floorMark(height, chainId, timeMs);
const bare = (height: bigint, timeMs = NOW_MS): MarkRecord => ({ ...floor(height, timeMs), round: 0 });
const knows = (more: Partial<Witness> = {}): Witness => ({
  chainId,
  cosigner: 'a',
  epoch: 1,
  knownRecord: undefined,
  keys: [],
  signed: [],
  intents: [],
  ...more,
});
const says = (knownRecord: Partial<KnownRecord> = {}, more: Partial<Witness> = {}) =>
  knows({ knownRecord: { ...PLAIN, ...knownRecord }, ...more });
const voted = (mark: MarkRecord, more: Partial<Witness> = {}) => knows({ signed: [{ mark }], ...more });

describe('a recovered record', () => {
  const liar = { margin: 1 };
  const granted = { grant: { kind: 'granted', floor: floor(77n), correctedFloors: [], warnings: [] } } as const;
  const paused = says({ hold: 'operator', number: 3 });
  const unclaimed = says({ hold: 'new' });
  const provenVote = signatureOf(markAt(90n));
  const proven = { provenVote: { signature: provenVote.signature }, isEveryKey: false };
  const unproven = { provenVote: undefined, isEveryKey: false };
  const stray = Uint8Array.from(
    Buffer.from(generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' }).x ?? '', 'base64url'),
  );
  it.each<[string, Witness[], Partial<RecordCarrying>, object]>([
    [
      'ends a pause that one home knows to be over',
      [knows(), paused, says({ number: 3 })],
      granted,
      { hold: undefined },
    ],
    ['is paused on the word of the operator', [knows()], { ...granted, isHeld: true }, { hold: 'operator', number: 1 }],
    ['numbers that pause above the last resume', [says({ number: 3 })], { ...granted, isHeld: true }, { number: 4 }],
    ['keeps a stand-by', [says({ hold: 'standby', number: 2 })], granted, { hold: 'standby', number: 2 }],
    [
      'keeps a pause beside the later hold of a recovery',
      [paused, says({ hold: 'recovery', number: 5 })],
      granted,
      { hold: 'operator' },
    ],
    ['keeps the number of a pause that one home knows', [paused], liar, { number: 3 }],
    [
      'numbers a pause above the last resume, also if the clock is behind',
      [paused],
      { ...liar, wallMs: 0 },
      { number: 1 },
    ],
    [
      'ends the hold of an earlier recovery as a resume',
      [says({ hold: 'recovery', number: 5 })],
      granted,
      { hold: undefined, number: 5, resumed: floor(77n) },
    ],
    [
      'is no resume if nothing was held',
      [says(), says({ hold: 'new', number: 9 })],
      granted,
      { number: 0, resumed: undefined },
    ],
    ['releases a new chain that has a floor', [{ ...unclaimed, floor: floor(5n) }], granted, { hold: undefined }],
    ['holds a new chain that no home signs', [unclaimed, says({ hold: 'recovery' })], granted, { hold: 'standby' }],
    [
      'keeps a corrected floor that enough homes know',
      [[5n, 7n], [9n], [7n]].map((correctedFloors) => says({ correctedFloors })),
      liar,
      { correctedFloors: [7n] },
    ],
    [
      'drops a corrected floor of another reset number',
      [says({ correctedFloors: [9n] })],
      { resetNumber: 1 },
      { correctedFloors: [] },
    ],
    ['knows from one home that the entry was gone', [says(), says({ isGone: true })], {}, { entry: 'gone' }],
    [
      'keeps the highest vote of a second signer',
      [says({ provenVote: signatureOf(markAt(80n)) }), says({ provenVote })],
      {},
      proven,
    ],
    [
      'keeps one beside a forged one',
      [says({ provenVote: { ...provenVote, signature: new Uint8Array(64) } }), says({ provenVote })],
      {},
      proven,
    ],
    ['keeps one of the next key', [says({ provenVote })], { keys: [stray, KEY] }, proven],
    ['keeps one of a chain without shares', [says({ provenVote }, { keys: [KEY] })], { keys: [] }, proven],
    [
      'keeps one from before a reset that only a possible liar knows',
      [says({ provenVote }), says({ resetNumber: 1 })],
      liar,
      proven,
    ],
    ['drops one from before a sure reset', [says({ provenVote }), says({ resetNumber: 1 })], {}, unproven],
    ['drops one of another key', [says({ provenVote }, { keys: [KEY] })], { keys: [stray] }, unproven],
    ['drops one of another chain', [says({ provenVote })], { chainId: 'two' }, unproven],
    [
      'drops one that cannot be read',
      [says({ provenVote: { ...provenVote, signBytes: Uint8Array.of(1) } })],
      {},
      unproven,
    ],
    [
      'has the key of the latest home that knows one',
      [knows({ epoch: 2 }), knows({ keys: [stray] })],
      {},
      { keys: [stray] },
    ],
    ['does not have a key that only a possible liar knows', [knows({ keys: [stray] })], liar, { keys: [KEY] }],
    [
      'keeps both keys of a chain without shares',
      [knows({ keys: [stray, KEY] })],
      { keys: [] },
      { keys: [stray, KEY] },
    ],
    ['goes on to the next key if the shares have', [knows({ keys: [stray, KEY] })], {}, { keys: [KEY] }],
  ])('%s', (_, witnesses, more, expected) => {
    const carrying = { ...CARRYING, resetNumber: 0, keys: [KEY], grant: undefined, verify: deps.verify, ...more };
    expect(recoveredRecord(witnesses, carrying)).toMatchObject(expected);
  });
});

describe('the recovered reset numbers', () => {
  it.each<[string, Witness[], [number, MarkRecord][]]>([
    [
      'keep the highest vote of an earlier reset number',
      [voted(bare(9n), { resetNumber: 1 }), voted(bare(8n), { resetNumber: 1 })],
      [[1, floor(9n)]],
    ],
    [
      'keep a floor under the reset number to which an older release was reset',
      [knows({ isResetSince: true, floor: floor(9n) })],
      [[1, floor(9n)]],
    ],
    [
      'have no mark for a reset number without one, or for a later reset number',
      [says({ earlier: [{ resetNumber: 3, height: 9n }] })],
      [],
    ],
  ])('%s', (_, witnesses, marks) => {
    const { others, resetMs } = recoveredResets(witnesses, CARRYING, 2);
    expect([[...others], resetMs]).toEqual([marks, 0]);
  });

  it('have no date of a reset under reset number 0', () => {
    expect(recoveredResets([says({ resetMs: 5 })], CARRYING).resetMs).toBe(0);
  });
});

describe('the chains of a recovery', () => {
  function carry(known: Record<string, Witness[]>, shown: Partial<ResetEvidence> = {}, accepted = [78n]) {
    const input = { ...inputOf([], { accepted }), shown: new Map([[chainId, shown]]) };
    const from = { ...FIRST, chains: [CHAIN], shares: [], leftOut: [] };
    return carriedChains(input, from, new Map(Object.entries(known)), deps);
  }

  const dated = (timeMs: number) => ({ votes: [{ height: 80n, timeMs }] });
  it.each<[string, Partial<ResetEvidence>, string | undefined]>([
    ['count a vote on a live chain whatever its date', { ...dated(1), tip: 80n }, 'SIGNED_ABOVE'],
    ['count a vote from the moment of the reset', dated(5), 'SIGNED_ABOVE'],
    ['count no vote far above the live endpoints', { ...dated(9), tip: 70n, farAbove: 79n }, undefined],
    ['take no far height by a flag that names another', { tip: 5n, farAbove: 9n }, 'ABOVE_CHAIN'],
  ])('%s', (_, shown, code) => {
    const expected = code === undefined ? { otherMarks: [] } : { kind: 'height-refuted', refusal: { code } };
    expect(carry({ one: [says({ resetNumber: 1, resetMs: 5 })] }, shown)).toMatchObject(expected);
  });

  it('have no mark of a chain that has none', () => {
    expect(carry({ two: [says()] })).toMatchObject({ otherMarks: [] });
  });

  it('take a far height that is one of several accepted ones', () => {
    expect(carry({}, { tip: 5n, farAbove: 9n }, [78n, 77n])).toHaveProperty('records');
  });

  it('are those in use: first what most homes know, and then those of each home in turn', () => {
    const b = { cosigner: 'b' };
    const carried = carry({
      unused: [says({ hold: 'new' })],
      a1: [says()],
      a2: [says()],
      b1: [says({ hold: 'new' }, { ...b, floor: floor(5n) })],
      both: [says({ hold: 'new' }), says({}, b)],
    });
    if ('kind' in carried) throw new Error(carried.kind);
    expect([...carried.records.keys()]).toEqual([chainId, 'both', 'a1', 'b1', 'a2']);
    expect(carried.records.get(chainId)?.keys).toEqual([KEY]);
    expect(carried.resets.size).toBe(0);
  });

  it('include one of which a home has only a record', () => {
    const home = { ...knowledgeOf(backup('a'), deps), chains: [], knownRecords: [PLAIN] };
    expect(witnessesByChain([home]).get(chainId)).toMatchObject([{ knownRecord: PLAIN, signed: [], intents: [] }]);
  });
});

describe('the votes of the homes', () => {
  it('refute a height by the highest one of a current store', () => {
    const signed = [{ mark: bare(80n) }, { mark: bare(90n) }, { mark: bare(99n), place: 'audit' }];
    expect(tooLow(CHAIN, 77n, [knows({ signed })], deps)).toMatchObject({ signed: 90n });
  });

  it('are put down to a reset only if all that refute are from before it', () => {
    const refusal = (other: Witness) => tooLow(CHAIN, 77n, [voted(bare(90n)), { ...other, cosigner: 'b' }], deps);
    expect(refusal(knows({ isResetSince: true }))).toMatchObject({ isBeforeReset: true });
    expect(refusal(voted(bare(90n), { resetNumber: 1 }))).toMatchObject({ isBeforeReset: false });
  });

  it('are of an ended chain as soon as one home has signed after the reset', () => {
    const reset = [knows({ resetNumber: 1 }), voted(bare(5n), { resetNumber: 1 })];
    expect(underLastResetNumber([voted(bare(90n)), ...reset], FIRST, {})).toEqual(reset);
  });

  const trusting = { ...deps, verify: () => true };
  const withSignatures = (...marks: MarkRecord[]) => [
    knows({ signed: marks.map((mark) => ({ mark, signature: new Uint8Array(64) })) }),
  ];

  it('are not verified without their bytes, or without a key', () => {
    const keyless = { ...CHAIN, key: new Uint8Array() };
    expect(tooLow(CHAIN, 77n, withSignatures(bare(90n)), trusting)).toMatchObject({ isVerified: false });
    expect(tooLow(keyless, 77n, withSignatures(markAt(90n)), trusting)).toMatchObject({ isVerified: false });
  });

  it('are served again for three steps at most', () => {
    const marks = [0, 1, 2, 3].map((round) => ({ ...markAt(78n), round }));
    expect(markAfter(CHAIN, 77n, withSignatures(...marks), trusting).served).toHaveLength(3);
  });

  it('keep their bytes beside an intent with the same ones', () => {
    const mark = markAt(78n);
    const intents = [{ ...mark, digest: digestOf(mark.signBytes ?? expect.fail(), deps) }];
    expect(markAfter(CHAIN, 77n, [voted(mark, { intents })], deps).mark).toEqual(mark);
  });

  const seen = (height: bigint, agoMs: number) => knows({ seen: { height, timeMs: NOW_MS - agoMs } });
  const FAR = 10n ** 15n;
  it.each<[string, Witness[], MarkRecord, object[]]>([
    ['warn that a mark without bytes is not served', [], bare(FAR + 1n), [{ isServed: false }]],
    ['do not warn of a floor that stays', [knows({ floor: floor(FAR) })], floor(FAR), []],
    [
      'do not measure a height from marks without a date',
      [voted(bare(5n, 0), { floor: floor(5n, 0) })],
      floor(FAR),
      [],
    ],
    [
      'measure it from the last sight of the highest block',
      [seen(9n, 2), seen(9n, 3), seen(8n, 1)],
      floor(FAR),
      [{ known: 9n, knownMs: NOW_MS - 2 }],
    ],
  ])('%s', (_, witnesses, mark, warnings) => {
    const planned = planOf(pooled([survivor('a'), survivor('b')])).chains[0] ?? expect.fail();
    expect(warningsOf({ ...planned, height: FAR, mark }, witnesses, NOW_MS)).toMatchObject(warnings);
  });
});

describe('a home', () => {
  const SECOND = epochWith('b2 c3 d4', 2, { number: 2, name: '2'.repeat(16) });

  it('is a copy if the operator says so', () => {
    expect(copyOf(knowledgeOf(survivor('a'), deps), inputOf([], { copies: ['a'] }))).toEqual({
      cosigner: 'a',
      reason: 'said',
    });
  });

  it('is no copy because a home of an earlier epoch remembers another store', () => {
    const renewed = knowledgeOf(survivor('b', { epoch: SECOND.epoch }), deps);
    expect(copyOf(renewed, inputOf([survivor('a', remembers('b', 5n, 'old'))]))).toBeUndefined();
  });

  const joining = {
    epoch: NO_EPOCH,
    admission: 'first',
    changes: [{ from: FIRST, to: SECOND, holds: true, isWithdrawn: false }],
  } as const;
  const retired = { isCurrent: false };
  it.each<[string, Partial<KnownStore>[], boolean]>([
    ['has no seat by its shares of another change', [joining], false],
    ['has a seat by a retired store', [retired, joining], true],
    ['has one by a retired store of the last change', [{ ...retired, ended: ['earlier'] }], true],
    ['has none by a store from before it left the cluster', [retired, { epoch: NO_EPOCH }], false],
  ])('%s', (_, parts, expected) => {
    const home = knowledgeOf(survivor('a'), deps);
    const stores = parts.flatMap((part) => home.stores.map((store) => ({ ...store, ...part })));
    expect(hasSeat({ ...home, stores }, FIRST)).toBe(expected);
  });

  it('has no seat in an epoch of which it is no member', () => {
    expect(hasSeat(knowledgeOf(survivor('a'), deps), SECOND)).toBe(false);
  });
});

describe('the planner', () => {
  const attending = (whereIs: Attendance['whereIs']): Attendance => ({ takers: [], copies: [], gone: [], whereIs });

  it('counts a liar among the bystanders that could sign', () => {
    const two = attending(({ identifier }) => (identifier <= 2 ? 'bystander' : 'inside'));
    expect(bystandersSuffice(two, [epochWith('a1 b2 c3 d4', 3)])).toBe(true);
  });

  it('asks for disks in the order of their names', () => {
    expect(
      judgeOutside(
        inputOf([]),
        attending(() => 'unseen'),
        [epochWith('c1 a2 b3', 2)],
      ),
    ).toEqual(['a', 'b', 'c']);
  });

  it('needs a home', () => {
    expect(() => pooled([])).toThrow(RangeError);
  });

  it('ends no epoch for a newcomer', () => {
    const epoch = { number: 2, name: '2'.repeat(16) };
    const homes = ['a', 'b'].map((name) => survivor(name, { epoch }, [sharesOf({ ...FIRST, epoch })]));
    expect(planOf(pooled([...homes, survivor('d', NEWCOMER, [])])).recoveredFrom).toEqual([epoch]);
  });

  it('dates a pooled store, and gives it no snapshot if nothing is served', () => {
    const { records = [] } = recoveredRecords(planOf(pooled([survivor('a'), survivor('b')])), 'a') ?? {};
    expect(foldRecords(records)).toMatchObject({ begunMs: NOW_MS, raft: { snapshot: undefined } });
  });
});
