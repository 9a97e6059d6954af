import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { ClosingContent, PauseRecord } from '../../src/gen/cosigner/cosigner.js';
import { planReset, type ResetClaim } from '../../src/recovery/reset.js';
import { type LastKnown, type ResetEvidence, voteSinceReset } from '../../src/recovery/reset-evidence.js';
import { type ChainResets, NEVER_RESET, RESET_NUMBER_MAX } from '../../src/signing/resets/chain-resets.js';
import { closedResets } from '../../src/signing/resets/closed-resets.js';
import { beginBudget } from '../../src/signing/signer/height-budget.js';
import { type ChainRecord, NO_RECORD, RECORD_PAUSE, readRecord } from '../../src/signing/storage/chain-record.js';
import { NO_CHANGES, type RestoredStore } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { logOf, markAt, NOW_MS } from './homes.js';

type Store = Partial<RestoredStore>;
type Case = [name: string, store: Store[], claim: Partial<ResetClaim>, expected: object, shown?: ResetEvidence];

const floor = (height: bigint): MarkRecord => floorMark(height, 'one', NOW_MS);
const underResetNumber = (resetNumber: number, more: Partial<ChainResets> = {}): Store => ({
  resets: new Map([['one', { ...NEVER_RESET, resetNumber, ...more }]]),
});
const marksOf = (resetNumber: number, height: bigint) => ({ others: new Map([[resetNumber, floor(height)]]) });
const recorded = (record: Partial<ChainRecord>, chainId = 'one'): Store => ({
  chainRecords: new Map([[chainId, { ...NO_RECORD, hold: undefined, entry: 'listed', ...record }]]),
});
const VOTED = { marks: [markAt(90n)] };
const FLOORED = { marks: [floor(90n)] };
const LOGGED = logOf([], [markAt(90n), markAt(80n)]);
const RECOVERED = { wasRecovered: true };
const PLAN = { kind: 'plan' };
const refused = (code: string) => ({ kind: 'refused', refusal: { code } });

/** A case sees the verdict, and what its batch says of the chain. */
function table(...cases: Case[]): void {
  for (const [name, parts, claim, expected, shown] of cases)
    it(name, () => {
      const known = Object.assign(foldRecords([]), ...parts);
      const verdict = planReset(
        known,
        { chainId: 'one', floor: undefined, resetNumber: 1, nowMs: NOW_MS, ...claim },
        shown,
      );
      const batch = verdict.kind === 'plan' ? verdict.records : [];
      const { resets, heights } = foldRecords(batch);
      const [sent] = batch.flatMap(({ type, payload }) => (type === RECORD_PAUSE ? PauseRecord.decode(payload) : []));
      const record = sent && readRecord(sent);
      expect({ ...verdict, resets: resets?.get('one'), hasBudget: heights.has('one'), record }).toMatchObject(expected);
    });
}

describe('a reset', () => {
  const budget = { heights: new Map([['one', beginBudget(90n, NOW_MS)]]) };
  const unused = { isUsed: false, hasBudget: false };
  table(
    ['leaves reset number 0 without a vote too', [], {}, { resetNumber: 1 }],
    [
      'goes to the highest number',
      [underResetNumber(RESET_NUMBER_MAX - 1), VOTED],
      { resetNumber: RESET_NUMBER_MAX },
      { resetNumber: RESET_NUMBER_MAX },
    ],
    [
      'goes no further',
      [underResetNumber(RESET_NUMBER_MAX), VOTED],
      { resetNumber: RESET_NUMBER_MAX + 1 },
      refused('TOO_FAR'),
    ],
    [
      'goes back to the mark of the reset number before',
      [underResetNumber(1, marksOf(0, 90n))],
      { resetNumber: 0 },
      { mark: floor(90n), isUsed: true },
    ],
    [
      'does not take its last floor into a new reset number',
      [underResetNumber(1, { floor: 90n }), FLOORED],
      { resetNumber: 2 },
      { mark: undefined },
    ],
    [
      'does not do so after votes that only the log has',
      [underResetNumber(0, { floor: 90n }), FLOORED, LOGGED],
      {},
      { mark: undefined },
    ],
    ['forgets the highest vote and the budget of heights', [LOGGED, budget], {}, { forgets: 90n, ...unused }],
    [
      'does not count the votes of another chain',
      [logOf([], [markAt(9n, { chainId: 'two' })])],
      {},
      { forgets: undefined },
    ],
    [
      'keeps its date when it is repeated',
      [underResetNumber(1, { resetMs: 5 }), budget],
      {},
      { resets: { resetMs: 5 }, ...unused },
    ],
    [
      'keeps the budget of a reset number that it keeps',
      [LOGGED, budget],
      { resetNumber: 0 },
      { isUsed: true, hasBudget: true },
    ],
    [
      'lets nobody correct a floor that covers a vote',
      [underResetNumber(1), VOTED],
      { resetNumber: 1, floor: 95n },
      { resets: { floor: 0n } },
    ],
  );

  const closing = (store: Store) =>
    ClosingContent.encode({
      ...ClosingContent.decode(new Uint8Array()),
      lives: closedResets({ ...VOTED, ...store }, ['one']),
    }).finish();
  const closings = [closing(underResetNumber(1)), closing({}), Uint8Array.of(255)].map((content) => ({
    content,
    attestation: new Uint8Array(),
  }));
  const changes = { ...NO_CHANGES, start: { end: undefined, closings, agreements: [] } };
  table([
    'finds the mark of its new reset number in a closing, beside one of a liar',
    [{ changes }],
    {},
    { mark: { height: 90n, signBytes: undefined } },
  ]);
});

describe('a floor that may hide votes', () => {
  const floored = { ...underResetNumber(1), ...FLOORED };
  const hidden = { refusal: { code: 'HIDDEN_VOTES', from: 1, height: 90n } };
  const pooled = { ...RECOVERED, begunMs: 5 };
  const resumed = floor(90n);
  table(
    ['bars the way back after a recovery', [floored, pooled], { resetNumber: 0, floor: 89n }, hidden],
    ['bars the way back after a resume', [floored, recorded({ resetNumber: 1, resumed })], { resetNumber: 0 }, hidden],
    ['bars a higher number after a recovery alone', [floored, RECOVERED], { resetNumber: 2 }, hidden],
    [
      'can be taken along, and then cannot be corrected',
      [floored, RECOVERED],
      { resetNumber: 2, floor: 90n },
      { resets: { floor: 0n } },
    ],
    ['is forgotten by a flag that names it', [floored, RECOVERED], { resetNumber: 2, forgets: 90n }, PLAN],
    ['bars no higher number after a pooled recovery', [floored, pooled], { resetNumber: 2 }, PLAN],
    ['stays under the same number', [floored, RECOVERED], { resetNumber: 1 }, { mark: floor(90n) }],
    ['bars nothing once the cluster has signed', [FLOORED, RECOVERED, LOGGED], { resetNumber: 1 }, PLAN],
    ['is not one of a store without records', [floored, { chainRecords: undefined }], { resetNumber: 0 }, PLAN],
    ['is not one without a resume', [floored, recorded({ resetNumber: 1 })], { resetNumber: 0 }, PLAN],
    ['is not one with a resume under another reset number', [floored, recorded({ resumed })], { resetNumber: 0 }, PLAN],
  );
});

describe('the floor of the configuration', () => {
  const file = { configuredFloor: 90n };
  const none = { resets: { others: new Map() } };
  table(
    ['raises the mark of the old reset number', [VOTED], { configuredFloor: 91n }, { resets: marksOf(0, 91n) }],
    ['is not left behind if the new reset number has it too', [], { ...file, floor: 90n }, none],
    ['is not left behind on the way back', [underResetNumber(2)], { ...file, resetNumber: 1 }, none],
    [
      'is left behind although the last reset had it too',
      [underResetNumber(1, { floor: 90n }), FLOORED],
      { ...file, resetNumber: 2 },
      { resets: marksOf(1, 90n) },
    ],
    [
      'is not covered by a later reset number',
      [underResetNumber(0, marksOf(2, 95n))],
      file,
      {
        resets: {
          others: new Map([
            [2, floor(95n)],
            [0, floor(90n)],
          ]),
        },
      },
    ],
  );
});

describe('a chain that makes blocks', () => {
  const shown = { tip: 6n, farAbove: 20n, votes: [{ height: 5n, timeMs: NOW_MS }] };
  const later = { ...shown, votes: [{ height: 5n, timeMs: NOW_MS + 2001 }] };
  table(
    [
      'shows no new reset number by its height below a floor',
      [FLOORED],
      { resetNumber: 1 },
      refused('CHAIN_GOES_ON'),
      shown,
    ],
    ['shows a new reset number by a vote dated after those of the log', [LOGGED], {}, PLAN, later],
    [
      'shows none by a vote that is dated like those of the log',
      [LOGGED],
      {},
      refused('CHAIN_GOES_ON'),
      { ...shown, farAbove: 200n },
    ],
    ['does not bar the way back', [underResetNumber(1), FLOORED], { resetNumber: 0 }, PLAN, shown],
    [
      'does not refute a floor that was accepted before',
      [underResetNumber(1, { floor: 90n }), FLOORED],
      {},
      PLAN,
      shown,
    ],
  );

  const votes = [4n, 5n, 3n].map((height) => ({ height, timeMs: 9000 }));
  it.each<[string, Partial<LastKnown>]>([
    ['within the 2 s that clocks may differ', { timeMs: 7000 }],
    ['if the mark has no date', { timeMs: 0 }],
    ['if the mark is as far ahead as an honest one can be', { height: 20n }],
  ])('shows its highest vote as one of this reset number %s', (_, last) => {
    const vote = voteSinceReset({ ...shown, votes }, { height: 10n, timeMs: 9000, isVote: true, ...last });
    expect(vote).toEqual({ height: 5n, round: 0, step: 'precommit' });
  });
});

describe('the record at a reset', () => {
  const standBy = { standBy: true };
  const free = (number: number) => ({ record: { hold: undefined, number } });
  const held = (hold: string, number: number) => ({ record: { hold, number } });
  const untried = recorded({ isUntried: true });
  const typed = recorded({ hold: 'operator', number: 4, covers: { mark: undefined, floors: [] } });
  const provenVote = { message: markAt(3n).signBytes ?? expect.fail(), signature: new Uint8Array(64) };
  const mixed = {
    chainRecords: new Map([
      ...(recorded({}, 'two').chainRecords ?? []),
      ...(recorded({ entry: 'unknown' }, 'three').chainRecords ?? []),
    ]),
  };
  table(
    ['is not written for a chain that is signed', [VOTED, recorded({})], {}, { record: undefined }],
    ['is not written for a chain that was resumed', [recorded({ number: 3 })], standBy, { record: undefined }],
    ['is not made for a chain that nobody has claimed', [], {}, { record: undefined }],
    ['releases a new chain that the store has signed', [VOTED, recorded({ hold: 'new' })], {}, free(0)],
    ['holds a chain that a recovery may have forgotten', [RECOVERED], {}, held('recovery', 1)],
    ['ends a stand-by that a vote has voided', [VOTED, recorded({})], standBy, free(1)],
    ['counts a vote in the log for that', [LOGGED, untried], standBy, free(1)],
    ['does not count the floor of a file for that', [FLOORED, untried], standBy, held('standby', 1)],
    [
      'takes the records of an older release for an upgrade',
      [VOTED, recorded({ entry: 'unknown' }, 'two')],
      standBy,
      free(1),
    ],
    ['holds a chain that comes back after the upgrade', [VOTED, mixed], standBy, held('standby', 2)],
    [
      'covers no second signer by a floor of another reset number',
      [VOTED, recorded({ provenVote })],
      { ...standBy, floor: 5n },
      { record: { provenVote: { message: { height: 3n } } } },
    ],
    [
      'lets a floor that stays be corrected',
      [FLOORED, typed],
      { resetNumber: 0 },
      { record: { covers: { mark: undefined, floors: [] } } },
    ],
    [
      'lets no floor be corrected that it has raised',
      [FLOORED, typed],
      { resetNumber: 0, floor: 95n },
      { record: { covers: undefined } },
    ],
  );
});
