/** The marks of recovered stores, and what the homes hold against the operator's heights. */

import { generateKeyPairSync } from 'node:crypto';
import { floorMark, isFloor } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import type { PlannedChain } from '../../src/recovery/outcome.js';
import { planRecovery } from '../../src/recovery/plan-recovery.js';
import type { ClaimedSignature, HomeContents } from '../../src/recovery/types.js';
import { NEVER_RESET } from '../../src/signing/resets/chain-resets.js';
import { beginBudget } from '../../src/signing/signer/height-budget.js';
import type { RestoredStore } from '../../src/signing/storage/records.js';
import {
  deps,
  epochWith,
  inputOf,
  logOf,
  markAt,
  NOW_MS,
  planOf,
  pooled,
  sharesOf,
  signatureOf,
  survivor,
  written,
} from './homes.js';

const prevote = markAt(90n);
const precommit = markAt(90n, { type: 'precommit' });
const other = markAt(90n, { block: 2 });
const inHistory = (home: HomeContents, ...signatures: HomeContents['history']['signatures']): HomeContents => ({
  ...home,
  history: { place: 'audit', signatures },
});

function haltedWith(a: Partial<RestoredStore>, b: Partial<RestoredStore> = {}): PlannedChain | undefined {
  return planOf(pooled([survivor('a', a), survivor('b', b)], { height: 89n })).chains[0];
}

describe('a height below what any home has signed is refused:', () => {
  it.each([
    ['a signature in its log', survivor('b', logOf([signatureOf(prevote)])), undefined, true],
    ['a signature in its history', inHistory(survivor('b'), signatureOf(prevote)), 'audit', true],
    ['its mark', survivor('b', { marks: [prevote] }), undefined, false],
    ['a home without shares', survivor('b', { marks: [prevote] }, []), undefined, false],
  ])('%s', (_name, b, place, isVerified) => {
    expect(pooled([survivor('a'), b, survivor('c')], { height: 88n })).toEqual({
      kind: 'refused',
      refusal: {
        kind: 'height-too-low',
        chainId: 'one',
        height: 88n,
        signed: 90n,
        cosigner: 'b',
        place,
        isVerified,
        isBeforeReset: false,
      },
    });
  });

  it('not for a signature of another key, an intent or a floor', () => {
    const forged = signatureOf(prevote, generateKeyPairSync('ed25519').privateKey);
    const b = survivor('b', { ...logOf([forged], [prevote]), marks: [floorMark(95n, 'one', NOW_MS)] });
    const { chains, warnings } = planOf(pooled([survivor('a'), inHistory(b, forged)]));
    expect(chains.map(({ mark }) => [mark.height, isFloor(mark)])).toEqual([[77n, true]]);
    expect(warnings).toEqual([{ kind: 'lowers-floor', chainId: 'one', cosigner: 'b', from: 95n, to: 77n }]);
  });

  it('also when a forged signature above it hides the true one', () => {
    const forged = { ...signatureOf(markAt(500n)), signature: new Uint8Array(64) };
    expect(pooled([inHistory(survivor('a'), signatureOf(prevote), forged), survivor('b')])).toMatchObject({
      refusal: { signed: 90n },
    });
  });

  it('also after an earlier recovery, but not if the current store has signed since a reset', () => {
    const before = survivor('a', { marks: [prevote] });
    const gone = { destroyed: ['a', 'b', 'c'] };
    const after = written(before, planOf(pooled([before, survivor('b')], { height: 95n })));
    expect(pooled([after, survivor('b')], gone)).toMatchObject({
      refusal: { kind: 'height-too-low', place: 'store.retired-1' },
    });
    const stores = [...after.stores.slice(0, 1), ...survivor('a', { marks: [markAt(7n)] }).stores];
    expect(pooled([{ ...before, stores }, survivor('b')], gone).kind).toBe('plan');
  });
});

describe('a height far above everything known', () => {
  const warnings = (a: Partial<RestoredStore>, height: bigint, afterMs: number) =>
    planOf(
      planRecovery(inputOf([survivor('a', a), survivor('b')], { height }), { ...deps, wallMs: () => NOW_MS + afterMs }),
    ).warnings;

  it.each([
    ['a mark', { marks: [markAt(5n)] }],
    ['a signature', logOf([signatureOf(markAt(5n))])],
    ['an estimate', { heights: new Map([['one', beginBudget(5n, NOW_MS)]]) }],
    ['a floor', { marks: [floorMark(5n, 'one', NOW_MS)] }],
  ])('gives a warning, by %s and the time that has passed', (_name, a) => {
    expect(warnings(a, 50_000_000n, 60_000)).toEqual([
      { kind: 'height-far-ahead', chainId: 'one', height: 50_000_000n, known: 5n, knownMs: NOW_MS, reachable: 705n },
    ]);
    expect(warnings(a, 705n, 60_000)).toEqual([]);
    expect(warnings(a, 50_000n, 86_400_000)).toEqual([]);
  });

  it('gives it sooner if the usual pace of the chain is known', () => {
    const a = { heights: new Map([['one', { ...beginBudget(57n, NOW_MS), pace: 1800 }]]) };
    expect(warnings(a, 570n, 60_000)).toMatchObject([{ kind: 'height-far-ahead', reachable: 247n }]);
    expect(warnings(a, 90n, 60_000)).toEqual([]);
  });
});

describe('at a halted height', () => {
  it('a vote that a survivor has on disk is served again', () => {
    expect(haltedWith({ marks: [prevote], ...logOf([], [prevote]) })?.mark).toEqual(prevote);
    const signatures = [precommit, prevote].map((each) => signatureOf(each));
    expect(haltedWith({}, logOf(signatures))).toMatchObject({ mark: precommit, served: signatures });
  });

  it.each([
    ['a mark', { marks: [other] }],
    ['an intent', logOf([], [other])],
    ['a signature', logOf([signatureOf(other)])],
  ])('it is not served if a home knows other bytes there by %s', (_name, b) => {
    expect(haltedWith({ marks: [prevote], ...logOf([signatureOf(prevote)]) }, b)).toMatchObject({
      mark: { ...prevote, signBytes: undefined },
      served: [],
    });
  });

  it('a mark without bytes stops a vote, unless its signature exists', () => {
    const b = { marks: [{ ...prevote, signBytes: undefined }] };
    expect(haltedWith({ marks: [prevote] }, b)?.mark.signBytes).toBeUndefined();
    expect(haltedWith(logOf([signatureOf(prevote)]), b)?.mark).toEqual(prevote);
  });

  it('nothing is signed at the step of an intent, and the votes before it are served', () => {
    expect(haltedWith(logOf([signatureOf(prevote)], [prevote, precommit]))).toMatchObject({
      mark: { ...precommit, signBytes: undefined },
      served: [signatureOf(prevote)],
    });
  });

  it('a liar cannot lower a mark, put other bytes there, or have a forged signature served', () => {
    expect(haltedWith({ marks: [precommit] }, { marks: [floorMark(3n, 'one', NOW_MS)] })?.mark).toEqual(precommit);
    const input = inputOf([survivor('a', { marks: [precommit] }), survivor('b', { marks: [other] })], { height: 89n });
    const signature = new Uint8Array(64);
    const homes = input.homes.map((home) => ({
      ...home,
      chains: home.chains.map((chain) => ({ ...chain, signed: chain.signed.map((each) => ({ ...each, signature })) })),
    }));
    expect(planOf(planRecovery({ ...input, homes }, deps)).chains).toMatchObject([{ mark: precommit, served: [] }]);
  });

  it('the operator is warned', () => {
    const a = survivor('a', logOf([signatureOf(prevote)]));
    const warning = { kind: 'signed-at-next-height', chainId: 'one', height: 90n, round: 0, step: 'prevote' };
    expect(planOf(pooled([a, survivor('b')], { height: 89n })).warnings).toEqual([{ ...warning, isServed: true }]);
  });
});

describe('after a reset of the chain', () => {
  const reset = { resets: new Map([['one', { ...NEVER_RESET, resetNumber: 1 }]]) };
  const heightOf = (...homes: HomeContents[]) => planOf(pooled(homes, { height: 7n })).chains[0]?.mark.height;

  it('old votes refute a height until the operator says that the chain has begun again', () => {
    const old = new Map([['one', { ...NEVER_RESET, resetNumber: 1, others: new Map([[0, prevote]]) }]]);
    for (const b of [
      survivor('b', { resets: old }),
      survivor('b', { ...reset, ...logOf([signatureOf(prevote)]) }),
      inHistory(survivor('b', reset), signatureOf(prevote)),
      survivor('b', { marks: [prevote] }),
    ]) {
      const homes = [survivor('a', reset), b];
      expect(pooled(homes, { height: 7n })).toMatchObject({ refusal: { kind: 'height-too-low', isBeforeReset: true } });
      expect(pooled(homes, { height: 7n, beganAgain: ['one'] }).kind).toBe('plan');
    }
  });

  it('the history from before it does not count once there are later votes, also after a recovery', () => {
    const resets = new Map([['one', { ...NEVER_RESET, resetNumber: 1, resetMs: 2000 }]]);
    const before = survivor('a', { resets });
    const recovered = written(before, planOf(pooled([before, survivor('b', reset)], { height: 5n })), 'started');
    const kindWith = (...signatures: ClaimedSignature[]) =>
      pooled([{ ...recovered, history: { place: 'audit', signatures } }, survivor('b')], { height: 7n }).kind;
    const old = { ...signatureOf(prevote), atMs: 1000 };
    expect([kindWith(old), kindWith(old, { ...signatureOf(markAt(6n)), atMs: 3000 })]).toEqual(['refused', 'plan']);
  });

  it('that answer does not hide a vote of a chain that was never reset', () => {
    const outcome = pooled([survivor('a'), survivor('b', { marks: [prevote] })], { height: 7n, beganAgain: ['one'] });
    expect(outcome).toMatchObject({ refusal: { kind: 'height-too-low', isBeforeReset: false } });
  });

  it('a reset by mistake does not hide the vote at a halted height', () => {
    const resets = new Map([['one', { ...NEVER_RESET, resetNumber: 1, others: new Map([[0, markAt(8n)]]) }]]);
    expect(heightOf(survivor('a', { resets }), survivor('b'))).toBe(8n);
  });

  it('a store from before a recovery does not overrule a recovered one by its number', () => {
    const plan = planOf(pooled([survivor('a'), survivor('b')], { height: 6n }));
    const a = inHistory(written(survivor('a'), plan, 'started'), signatureOf(prevote));
    const stale = survivor('c', { ...reset, marks: [markAt(5n)] });
    expect(pooled([a, stale], { height: 10n, destroyed: ['b'] })).toMatchObject({
      refusal: { kind: 'height-too-low' },
    });
  });

  it('a home that has missed the reset does not lift it', () => {
    expect(heightOf(survivor('a', { ...reset, marks: [markAt(6n)] }), survivor('b', { marks: [prevote] }))).toBe(7n);
  });

  it('a liar cannot hide a vote by a reset that only it knows', () => {
    const four = [sharesOf(epochWith('a1 b2 c3 d4', 3))];
    const [a, b] = ['a', 'b'].map((name) => survivor(name, { ...reset, marks: [markAt(6n)] }, four));
    const [c, d] = ['c', 'd'].map((name) => survivor(name, { marks: [prevote] }, four));
    const outcomeOf = (...homes: (HomeContents | undefined)[]) =>
      pooled(
        homes.flatMap((each) => each ?? []),
        { height: 7n },
      );
    expect(outcomeOf(a, c, d)).toMatchObject({ refusal: { kind: 'height-too-low' } });
    expect(outcomeOf(a, b, c).kind).toBe('plan');
  });

  it('new votes refute a height, and one reset by mistake hides no vote', () => {
    const signed = inHistory(survivor('a', reset), { ...signatureOf(prevote), resetNumber: 1 });
    for (const homes of [
      [signed, survivor('b', reset)],
      [survivor('a', reset), survivor('b', { marks: [prevote] })],
    ])
      expect(pooled(homes, { height: 7n })).toMatchObject({ refusal: { kind: 'height-too-low' } });
  });
});
