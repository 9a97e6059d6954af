import { compareHrs, equalBytes, floorMark, type MarkRecord } from '@quorumsign/sign-state';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Carrying, highestMark, markOfOther, markToBegin } from '../../src/epochs/proofs/carried-marks.js';
import { underResetNumber } from '../../src/epochs/proofs/carried-resets.js';
import type { VerifiedClosing } from '../../src/epochs/proofs/closings.js';
import type { StorePosition } from '../../src/gen/cosigner/cosigner.js';
import { BELIEVED_AHEAD_MAX } from '../../src/signing/fence/fence-rule.js';
import { CHAIN, markAt, positionOf } from './a-change.js';

const CARRYING: Carrying = {
  threshold: 2,
  margin: 0,
  waitedMs: Infinity,
  own: undefined,
  signedHeight: 0n,
  wallMs: 9,
};

function closing(
  identifier: number,
  mark: MarkRecord | undefined,
  remembered: readonly (readonly [number, StorePosition])[] = [],
  position = positionOf(identifier, 1, 0, 10),
): VerifiedClosing {
  return {
    member: { name: `m${identifier}`, identifier, address: '' },
    position,
    remembered: new Map(remembered.map(([other, known]) => [`m${other}`, known])),
    marks: new Map(mark === undefined ? [] : [[CHAIN, mark]]),
    results: [],
  };
}

const begin = (closings: readonly VerifiedClosing[], carrying: Partial<Carrying> = {}) =>
  markToBegin(CHAIN, closings, { ...CARRYING, ...carrying });

describe('the highest of some marks', () => {
  it('keeps its bytes if all marks at this height, round and step have them', () => {
    expect(highestMark([markAt(4n), markAt(7n), markAt(7n)], 99)).toEqual({ ...markAt(7n), timeMs: 99 });
    expect(highestMark([markAt(7n, 1), markAt(7n, 2)], 99)?.signBytes).toBeUndefined();
    expect(highestMark([markAt(7n), floorMark(7n, CHAIN, 1)], 99)).toEqual(floorMark(7n, CHAIN, 99));
    expect(highestMark([], 99)).toBeUndefined();
  });
});

describe('a new member begins', () => {
  it('at the highest mark of t closings and its own', () => {
    expect(begin([closing(1, markAt(5n)), closing(2, markAt(7n))])).toEqual({ ...markAt(7n), timeMs: 9 });
    expect(begin([closing(1, markAt(5n)), closing(2, undefined)], { own: markAt(6n) })).toMatchObject({ height: 6n });
    expect(begin([closing(1, undefined), closing(2, undefined)])).toBeUndefined();
  });

  it('only with t closings', () => {
    expect(begin([closing(1, markAt(5n))])).toBe('waits');
  });

  it('with the t lowest closings, so that one liar cannot push its mark up', () => {
    const lie = closing(1, markAt(900n));
    const honest = [2, 3, 4].map((each) => closing(each, markAt(7n)));
    expect(begin([lie, ...honest], { threshold: 3, margin: 1 })).toMatchObject({ height: 7n });
  });

  it('after it has waited for others if a mark is suspiciously high, and never with one that nobody can reach', () => {
    const carrying = { threshold: 3, margin: 1 };
    const honest = [2, 3].map((each) => closing(each, markAt(7n)));
    const far = closing(1, markAt(500n));
    expect(begin([far, ...honest], { ...carrying, waitedMs: 0 })).toBe('waits');
    expect(begin([far, ...honest], { ...carrying, waitedMs: 300 })).toMatchObject({ height: 500n });
    expect(begin([far, ...honest], carrying)).toMatchObject({ height: 500n });
    expect(begin([far, ...honest], { ...carrying, waitedMs: 0, signedHeight: 499n })).toMatchObject({ height: 500n });
    expect(begin([closing(1, markAt(7n + BELIEVED_AHEAD_MAX + 1n)), ...honest], carrying)).toBe('waits');
  });

  describe('at a lone vote far above the others', () => {
    const carrying = { threshold: 3, margin: 1 };
    const FAR = 300_000n;
    const upTo = (closed, ceiling) => ({ ...closed, ceilings: new Map([[CHAIN, ceiling]]) });
    const closings = (mark, ...ceilings) => [
      upTo(closing(1, mark), FAR),
      ...ceilings.map((ceiling, at) => upTo(closing(2 + at, markAt(7n)), ceiling)),
    ];

    it('only if enough of them would have signed it', () => {
      expect(begin(closings(markAt(FAR), FAR, FAR), carrying)).toMatchObject({ height: FAR });
      expect(begin(closings(markAt(FAR), FAR, FAR - 1n), carrying)).toBe('waits');
      expect(begin(closings(markAt(FAR), FAR, undefined), carrying)).toBe('waits');
      expect(begin(closings(floorMark(FAR, CHAIN, 1), FAR, FAR), carrying)).toBe('waits');
    });

    it('only if no lower closing comes', () => {
      expect(begin(closings(markAt(FAR), FAR, FAR), { ...carrying, waitedMs: 0 })).toBe('waits');
      expect(begin(closings(markAt(FAR), FAR, FAR, FAR), carrying)).toMatchObject({ height: 7n });
    });

    it('only if they speak of the same reset number of the chain', () => {
      const resets = new Map([[CHAIN, { resetNumber: 1, marks: new Map() }]]);
      const reset = closings(markAt(FAR), FAR, FAR).map((each) => underResetNumber({ ...each, resets }, CHAIN, 0));
      expect(begin(reset, carrying)).toBe('waits');
    });
  });

  it('never with the closing of a member that came back on an older disk, if another one remembers', () => {
    const known = positionOf(1, 1, 0, 500);
    const rolledBack = closing(1, markAt(3n), [], positionOf(1, 2, 400, 410));
    expect(begin([rolledBack, closing(2, markAt(7n), [[1, known]])])).toBe('waits');
    const third = closing(3, markAt(5n));
    expect(begin([rolledBack, closing(2, markAt(7n), [[1, known]]), third])).toMatchObject({ height: 7n });
    const both = [closing(2, markAt(7n), [[1, known]]), closing(3, markAt(7n), [[1, known]])];
    expect(begin([rolledBack, ...both])).toMatchObject({ height: 7n });
    const restarted = closing(1, markAt(7n), [], positionOf(1, 2, 500, 510));
    expect(begin([restarted, closing(2, markAt(7n), [[1, known]])])).toMatchObject({ height: 7n });
  });

  it('at or above every signature of the old epoch, with as many liars as it tolerates', async () => {
    const sizes = fc.constantFrom([3, 2], [4, 3], [5, 3], [5, 4], [7, 5]) as fc.Arbitrary<[number, number]>;
    const drawn = fc.record({
      size: sizes,
      seed: fc.iterator(fc.nat(1000)),
      height: fc.bigInt(1n, 4n),
      block: fc.integer({ min: 1, max: 2 }),
    });
    await fc.assert(
      fc.property(drawn, ({ size: [n, t], seed, height, block }) => {
        const next = (bound: number) => (seed.next().value ?? 0) % bound;
        const shuffled = Array.from({ length: n }, (_, at) => at + 1).sort(() => next(3) - 1);
        const margin = new Set(shuffled.slice(0, next(2 * t - n)));
        const signers = new Set([...shuffled].sort(() => next(3) - 1).slice(0, t));
        const signed = markAt(height, block);
        const closings = shuffled.map((each) => {
          const some = markAt(BigInt(1 + next(6)), 1 + next(2));
          // An honest signer is exactly at the signature or above it. Liars say anything.
          const isAbove = compareHrs(some, signed) > 0;
          const mark = margin.has(each) || !signers.has(each) || isAbove ? some : signed;
          return closing(each, margin.has(each) && next(3) === 0 ? undefined : mark);
        });
        const some = closings.slice(0, t + next(n - t + 1));
        const mark = begin(some, { threshold: t, margin: 2 * t - n - 1 });
        if (mark === 'waits') throw new Error('t closings are enough');
        if (mark === undefined) throw new Error('a signature was forgotten');
        expect(compareHrs(mark, signed)).toBeGreaterThanOrEqual(0);
        const [found, expected] = [mark.signBytes?.bytes, signed.signBytes?.bytes];
        if (compareHrs(mark, signed) === 0 && found && expected) expect(equalBytes(found, expected)).toBe(true);
      }),
      { numRuns: 2000 },
    );
  });
});

describe('the mark of a chain that the change does not pass on', () => {
  const other = (closings: readonly VerifiedClosing[], carrying: Partial<Carrying> = {}) =>
    markOfOther(CHAIN, closings, { ...CARRYING, ...carrying });

  it('is not pushed up by one liar, also if the other members never signed for that chain', () => {
    const lie = closing(1, markAt(900n));
    const honest = [2, 3, 4].map((each) => closing(each, undefined));
    expect(other([lie, ...honest], { threshold: 3, margin: 1 })).toBeUndefined();
    expect(other([lie, closing(2, markAt(7n)), ...honest.slice(1)], { threshold: 3, margin: 1 })?.height).toBe(7n);
  });

  it('is not pulled down by a member that came back on an older disk', () => {
    const known = positionOf(1, 1, 0, 500);
    const rolledBack = closing(1, markAt(3n), [], positionOf(1, 2, 400, 410));
    const signer = closing(2, markAt(7n), [[1, known]]);
    expect(other([rolledBack, closing(3, undefined, [[1, known]]), signer])?.height).toBe(7n);
    // No two of these agree, and nobody waits.
    expect(other([rolledBack, signer])?.height).toBe(7n);
  });
});
