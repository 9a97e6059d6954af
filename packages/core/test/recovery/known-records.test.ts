import { floorMark, parseSignBytes } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { LONE_CHAINS_MAX } from '../../src/epochs/proofs/carried-records.js';
import { knowledgeOf } from '../../src/recovery/knowledge.js';
import { decodeKnowledge, encodeKnowledge } from '../../src/recovery/knowledge-codec.js';
import { knownRecordsOf } from '../../src/recovery/known-records.js';
import type { RecoveryOutcome } from '../../src/recovery/outcome.js';
import { planRecovery } from '../../src/recovery/plan-recovery.js';
import { recoveredRecords } from '../../src/recovery/recovered-records.js';
import { planReset, type ResetClaim } from '../../src/recovery/reset.js';
import type { ResetEvidence } from '../../src/recovery/reset-evidence.js';
import type { HomeContents } from '../../src/recovery/types.js';
import { CHAIN_RECORDS_MAX } from '../../src/signing/capacity.js';
import { loggedIn } from '../../src/signing/replication/entry-data.js';
import { NEVER_RESET } from '../../src/signing/resets/chain-resets.js';
import { type ChainRecord, NO_RECORD } from '../../src/signing/storage/chain-record.js';
import type { RestoredStore } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import {
  backup,
  deps,
  epochWith,
  inputOf,
  KEY,
  logOf,
  markAt,
  NOW_MS,
  planOf,
  pooled,
  type Said,
  sharesOf,
  signatureOf,
  survivor,
  written,
} from './homes.js';

const GONE = { destroyed: ['a', 'b', 'c'] };
const FOUR = [sharesOf(epochWith('a1 b2 c3 d4', 3))];
const RESET = {
  resets: new Map([
    ['one', { ...NEVER_RESET, resetNumber: 2, resetMs: 5000, batches: 2, others: new Map([[1, markAt(900n)]]) }],
  ]),
};

const storeOf = (outcome: RecoveryOutcome): RestoredStore =>
  foldRecords(recoveredRecords(planOf(outcome), 'a')?.records ?? []);
const recordOf = (...homes: HomeContents[]) => storeOf(pooled(homes, GONE)).chainRecords?.get('one');
const recorded = (part: Partial<ChainRecord>): Partial<RestoredStore> => ({
  chainRecords: new Map([['one', { ...NO_RECORD, hold: undefined, entry: 'listed', keys: [KEY], ...part }]]),
});
const backupOf = (name: string, state: Partial<RestoredStore>): HomeContents => ({
  ...backup(name),
  backedUp: knownRecordsOf(survivor(name, state)),
});
const reset = (store: RestoredStore, claim: Partial<ResetClaim>) =>
  planReset(store, { chainId: 'one', floor: undefined, resetNumber: 1, nowMs: NOW_MS, ...claim });
const manyMarks = (name: string, length: number) => ({
  marks: Array.from({ length }, (_, at) => floorMark(9n, `${name}-${at}`, 1)),
});

it('a used number forgets nothing after a recovery from backups', () => {
  const store = storeOf(pooled([backup('a'), backupOf('b', RESET)], GONE));
  expect(store.resets?.get('one')).toMatchObject({ resetNumber: 2, resetMs: 5000, batches: 0 });
  expect(store.resets?.get('one')?.others.get(1)?.height).toBe(900n);
  for (const floor of [undefined, 0n, 5n]) {
    expect(reset(store, { resetNumber: 2, floor })).toMatchObject({ mark: { height: 77n } });
    expect(reset(store, { resetNumber: 1, floor })).toMatchObject({ refusal: { code: 'HIDDEN_VOTES' } });
  }
  expect(reset(store, { resetNumber: 3 })).toMatchObject({ resetNumber: 3, mark: undefined });
});

it('the operator gives the number that the backups are too old to know', () => {
  const store = storeOf(pooled([backup('a'), backup('b')], { ...GONE, resetNumbers: new Map([['one', 1]]) }));
  expect(reset(store, { resetNumber: 1 })).toMatchObject({ mark: { height: 77n } });
});

it('a store of `members recover`, which has no date, takes the number of the others only with its floor', () => {
  const store = { ...storeOf(pooled([survivor('a'), survivor('b')])), begunMs: 0 };
  expect(reset(store, { resetNumber: 1 })).toMatchObject({ refusal: { code: 'HIDDEN_VOTES', height: 77n } });
  expect(reset(store, { resetNumber: 1, floor: 77n })).toMatchObject({ resetNumber: 1, mark: { height: 77n } });
  expect(reset(store, { resetNumber: 1, forgets: 77n })).toMatchObject({ resetNumber: 1, mark: undefined });
});

it('a second recovery is checked against the votes of this life, and not of earlier ones', () => {
  const homes = ['a', 'b'].map((name) => survivor(name, { ...RESET, marks: [markAt(70n)] }));
  const plan = planOf(pooled(homes, { height: 7700n }));
  const again = homes.map((home) => written(home, plan, 'started'));
  expect(pooled(again, { height: 60n })).toMatchObject({ refusal: { signed: 70n, isBeforeReset: false } });
  expect(storeOf(pooled(again)).marks).toMatchObject([{ height: 77n }]);
});

it('the votes of a halted height are served under the reset number that goes on', () => {
  const { raft, resets } = storeOf(
    pooled([survivor('a', logOf([signatureOf(markAt(78n))])), survivor('b', { ...RESET, marks: [markAt(70n)] })]),
  );
  expect(loggedIn(raft, resets).results).toHaveLength(1);
});

it('a recovery keeps a pause', () => {
  const pause = { hold: 'operator', number: 9 } as const;
  const older = ['a', 'b'].map((name) => backupOf(name, recorded({ number: 8 })));
  expect(recordOf(...older, survivor('c', recorded(pause)))).toMatchObject(pause);
  expect(recordOf(backup('a'), backupOf('b', recorded(pause)))).toMatchObject(pause);
  expect(recordOf(survivor('a', recorded({ number: 9 })), backupOf('b', recorded(pause)))).toMatchObject({
    hold: undefined,
    number: 9,
  });
});

it('one Byzantine home ends no pause', () => {
  const homes = [
    survivor('a', recorded({ hold: 'operator', number: 9 }), FOUR),
    survivor('b', recorded({ number: 99 }), FOUR),
    survivor('c', {}, FOUR),
  ];
  expect(recordOf(...homes)?.hold).toBe('operator');
});

it('standBy holds a recovered chain unless a home knows that it was signed', () => {
  const a = { ...backup('a'), standBy: ['one'] };
  expect(recordOf(a, backup('b'))?.hold).toBe('standby');
  expect(recordOf(a, survivor('b', { marks: [markAt(70n)] }))).toMatchObject({ hold: undefined });
  expect(recordOf(a, backupOf('b', recorded({ number: 1 })))).toMatchObject({ hold: undefined });
});

it.each([
  [77n, undefined],
  [78n, 78n],
])('the hold of a second signer at %s ends only if the height covers it', (height, stays) => {
  const { signBytes, signature } = signatureOf(markAt(height, { type: 'precommit' }));
  const b = survivor('b', recorded({ provenVote: { message: parseSignBytes(signBytes), signature } }));
  expect(decodeKnowledge(encodeKnowledge(knowledgeOf(b, deps)))).toEqual(knowledgeOf(b, deps));
  expect(recordOf(backup('a'), b)?.provenVote?.message.height).toBe(stays);
});

it('a recorded key stays beside the shares of another one', () => {
  const keys = [new Uint8Array(32).fill(7)];
  expect(recordOf(backup('a'), survivor('b', recorded({ keys })))?.keys).toEqual(keys);
});

it('a recovery holds a chain that got no height', () => {
  const { chainRecords } = storeOf(pooled([survivor('a'), survivor('b', manyMarks('side', 1))]));
  expect([...(chainRecords ?? [])].map(([chainId, { hold }]) => [chainId, hold])).toEqual([
    ['one', undefined],
    ['side-0', 'recovery'],
  ]);
});

it('a recovery carries 512 chains', () => {
  const { marks, chainRecords } = storeOf(pooled([survivor('a'), survivor('b', manyMarks('side', CHAIN_RECORDS_MAX))]));
  expect([marks.length, chainRecords?.size]).toEqual([512, 512]);
});

it('one Byzantine home crowds no chain out', () => {
  const honest = ['b', 'c'].map((name) => survivor(name, manyMarks('side', 300), FOUR));
  const { marks } = storeOf(pooled([survivor('a', manyMarks('made-up', 600), FOUR), ...honest]));
  expect(marks).toHaveLength(1 + 300 + LONE_CHAINS_MAX);
});

it('a home without a reset or a hold writes the summary of version 1', () => {
  const versionOf = (state: Partial<RestoredStore>): unknown =>
    JSON.parse(new TextDecoder().decode(encodeKnowledge(knowledgeOf(survivor('a', state), deps)))).version;
  expect([recorded({}), RESET].map(versionOf)).toEqual([1, 2]);
});

const ABOVE = { votes: [{ height: 78n, timeMs: 1000 }] };
it.each<[string, Partial<ResetEvidence>, Partial<RestoredStore>, Said, string | undefined]>([
  ['a signature above it', ABOVE, {}, { accepted: [77n] }, 'SIGNED_ABOVE'],
  ['a signature at it, on a halted chain', ABOVE, {}, { height: 78n }, undefined],
  ['a signature from before the reset', ABOVE, { ...RESET, marks: [markAt(5n)] }, {}, undefined],
  ['the signer for which the cluster stands by', ABOVE, recorded({ hold: 'standby', number: 1 }), {}, undefined],
  ['endpoints far below it', { tip: 7n, farAbove: 20n }, {}, { accepted: [76n] }, 'ABOVE_CHAIN'],
  ['endpoints that are overruled', { tip: 7n, farAbove: 20n }, {}, { accepted: [77n] }, undefined],
])('the gate holds a height against %s', (_, shown, state, said, code) => {
  const input = { ...inputOf([survivor('a', state), survivor('b')], said), shown: new Map([['one', shown]]) };
  expect(planRecovery(input, deps)).toMatchObject(code ? { refusal: { refusal: { code } } } : { kind: 'plan' });
});
