import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { ClosingContent, PauseRecord } from '../../src/gen/cosigner/cosigner.js';
import { planReset, type ResetClaim } from '../../src/recovery/reset.js';
import { type LastKnown, type ResetEvidence, voteOfThisLife } from '../../src/recovery/reset-evidence.js';
import { type ChainLives, FIRST_LIFE, LIFE_MAX } from '../../src/signing/resets/chain-lives.js';
import { closedLives } from '../../src/signing/resets/closed-lives.js';
import { beginBudget } from '../../src/signing/signer/height-budget.js';
import { type ChainRecord, NO_RECORD, RECORD_PAUSE, readRecord } from '../../src/signing/storage/chain-record.js';
import { NO_CHANGES, type RestoredStore } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { logOf, markAt, NOW_MS } from './homes.js';

type Store = Partial<RestoredStore>;
type Case = [name: string, store: Store[], claim: Partial<ResetClaim>, expected: object, shown?: ResetEvidence];

const floor = (height: bigint): MarkRecord => floorMark(height, 'one', NOW_MS);
const inLife = (life: number, more: Partial<ChainLives> = {}): Store => ({
  lives: new Map([['one', { ...FIRST_LIFE, life, ...more }]]),
});
const marksOf = (life: number, height: bigint) => ({ others: new Map([[life, floor(height)]]) });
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
      const verdict = planReset(known, { chainId: 'one', floor: undefined, life: 1, nowMs: NOW_MS, ...claim }, shown);
      const batch = verdict.kind === 'plan' ? verdict.records : [];
      const { lives, heights } = foldRecords(batch);
      const [sent] = batch.flatMap(({ type, payload }) => (type === RECORD_PAUSE ? PauseRecord.decode(payload) : []));
      const record = sent && readRecord(sent);
      expect({ ...verdict, lives: lives?.get('one'), hasBudget: heights.has('one'), record }).toMatchObject(expected);
    });
}

describe('a reset', () => {
  const budget = { heights: new Map([['one', beginBudget(90n, NOW_MS)]]) };
  const unused = { isUsed: false, hasBudget: false };
  table(
    ['leaves the first life without a vote too', [], {}, { life: 1 }],
    ['goes to the highest number', [inLife(LIFE_MAX - 1), VOTED], { life: LIFE_MAX }, { life: LIFE_MAX }],
    ['goes no further', [inLife(LIFE_MAX), VOTED], { life: LIFE_MAX + 1 }, refused('TOO_FAR')],
    [
      'goes back to the mark of the life before',
      [inLife(1, marksOf(0, 90n))],
      { life: 0 },
      { mark: floor(90n), isUsed: true },
    ],
    [
      'does not take its last floor into a new life',
      [inLife(1, { floor: 90n }), FLOORED],
      { life: 2 },
      { mark: undefined },
    ],
    [
      'does not do so after votes that only the log has',
      [inLife(0, { floor: 90n }), FLOORED, LOGGED],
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
      [inLife(1, { resetMs: 5 }), budget],
      {},
      { lives: { resetMs: 5 }, ...unused },
    ],
    ['keeps the budget of a life in which it stays', [LOGGED, budget], { life: 0 }, { isUsed: true, hasBudget: true }],
    [
      'lets nobody correct a floor that covers a vote',
      [inLife(1), VOTED],
      { life: 1, floor: 95n },
      { lives: { floor: 0n } },
    ],
  );

  const closing = (store: Store) =>
    ClosingContent.encode({
      ...ClosingContent.decode(new Uint8Array()),
      lives: closedLives({ ...VOTED, ...store }, ['one']),
    }).finish();
  const closings = [closing(inLife(1)), closing({}), Uint8Array.of(255)].map((content) => ({
    content,
    attestation: new Uint8Array(),
  }));
  const changes = { ...NO_CHANGES, start: { end: undefined, closings, agreements: [] } };
  table([
    'finds the mark of its new life in a closing, beside one of a liar',
    [{ changes }],
    {},
    { mark: { height: 90n, signBytes: undefined } },
  ]);
});

describe('a floor that may hide votes', () => {
  const floored = { ...inLife(1), ...FLOORED };
  const hidden = { refusal: { code: 'HIDDEN_VOTES', from: 1, height: 90n } };
  const pooled = { ...RECOVERED, begunMs: 5 };
  const resumed = floor(90n);
  table(
    ['bars the way back after a recovery', [floored, pooled], { life: 0, floor: 89n }, hidden],
    ['bars the way back after a resume', [floored, recorded({ life: 1, resumed })], { life: 0 }, hidden],
    ['bars a higher number after a recovery alone', [floored, RECOVERED], { life: 2 }, hidden],
    [
      'can be taken along, and then cannot be corrected',
      [floored, RECOVERED],
      { life: 2, floor: 90n },
      { lives: { floor: 0n } },
    ],
    ['is forgotten by a flag that names it', [floored, RECOVERED], { life: 2, forgets: 90n }, PLAN],
    ['bars no higher number after a pooled recovery', [floored, pooled], { life: 2 }, PLAN],
    ['stays under the same number', [floored, RECOVERED], { life: 1 }, { mark: floor(90n) }],
    ['bars nothing once the cluster has signed', [FLOORED, RECOVERED, LOGGED], { life: 1 }, PLAN],
    ['is not one of a store without records', [floored, { chainRecords: undefined }], { life: 0 }, PLAN],
    ['is not one without a resume', [floored, recorded({ life: 1 })], { life: 0 }, PLAN],
    ['is not one with a resume in another life', [floored, recorded({ resumed })], { life: 0 }, PLAN],
  );
});

describe('the floor of the configuration', () => {
  const file = { configuredFloor: 90n };
  const none = { lives: { others: new Map() } };
  table(
    ['raises the mark of the life that ends', [VOTED], { configuredFloor: 91n }, { lives: marksOf(0, 91n) }],
    ['is not left behind if the new life has it too', [], { ...file, floor: 90n }, none],
    ['is not left behind on the way back', [inLife(2)], { ...file, life: 1 }, none],
    [
      'is left behind although the last reset had it too',
      [inLife(1, { floor: 90n }), FLOORED],
      { ...file, life: 2 },
      { lives: marksOf(1, 90n) },
    ],
    [
      'is not covered by a later life',
      [inLife(0, marksOf(2, 95n))],
      file,
      {
        lives: {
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
    ['shows no new life by its height below a floor', [FLOORED], { life: 1 }, refused('CHAIN_GOES_ON'), shown],
    ['shows a new life by a vote dated after those of the log', [LOGGED], {}, PLAN, later],
    ['does not bar the way back', [inLife(1), FLOORED], { life: 0 }, PLAN, shown],
    ['does not refute a floor that was accepted before', [inLife(1, { floor: 90n }), FLOORED], {}, PLAN, shown],
  );

  const votes = [4n, 5n, 3n].map((height) => ({ height, timeMs: 9000 }));
  it.each<[string, Partial<LastKnown>]>([
    ['within the 2 s that clocks may differ', { timeMs: 7000 }],
    ['if the mark has no date', { timeMs: 0 }],
    ['if the mark is as far ahead as an honest one can be', { height: 20n }],
  ])('shows its highest vote as one of this life %s', (_, last) => {
    const vote = voteOfThisLife({ ...shown, votes }, { height: 10n, timeMs: 9000, isVote: true, ...last });
    expect(vote).toEqual({ height: 5n, round: 0, step: 'precommit' });
  });
});

describe('the record at a reset', () => {
  const standBy = { standBy: true };
  const free = (number: number) => ({ record: { hold: undefined, number } });
  const held = (hold: string, number: number) => ({ record: { hold, number } });
  const untried = recorded({ isUntried: true });
  const typed = recorded({ hold: 'operator', number: 4, covers: { mark: undefined, floors: [] } });
  const foreign = { message: markAt(3n).signBytes ?? expect.fail(), signature: new Uint8Array(64) };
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
      'covers no second signer by a floor of another life',
      [VOTED, recorded({ foreign })],
      { ...standBy, floor: 5n },
      { record: { foreign: { message: { height: 3n } } } },
    ],
    [
      'lets a floor that stays be corrected',
      [FLOORED, typed],
      { life: 0 },
      { record: { covers: { mark: undefined, floors: [] } } },
    ],
    [
      'lets no floor be corrected that it has raised',
      [FLOORED, typed],
      { life: 0, floor: 95n },
      { record: { covers: undefined } },
    ],
  );
});
