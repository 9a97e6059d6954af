/** What the operator says of resets and holds, and who counts as taking part. */

import { describe, expect, it } from 'vitest';
import { Admission } from '../../src/gen/cosigner/cosigner.js';
import { attendanceOf } from '../../src/recovery/attendance.js';
import {
  backup,
  changeOf,
  epochWith,
  FIRST,
  inputOf,
  markAt,
  NEWCOMER,
  planOf,
  pooled,
  type Said,
  sharesOf,
  survivor,
  underWay,
} from './homes.js';

const GONE = { destroyed: ['c'] };
const heightsOf = (...chainIds: string[]) => new Map(chainIds.map((chainId) => [chainId, 77n]));
const homesWith = (...chainIds: string[]) => ['a', 'b'].map((name) => survivor(name, {}, [sharesOf(FIRST, chainIds)]));

describe('the name of the recovered epoch', () => {
  const nameOf = (said: Said, homes = homesWith('one', 'two')) =>
    planOf(pooled(homes, { ...GONE, heights: heightsOf('one', 'two'), ...said })).epoch.name;
  const numbers = (...entries: [string, number][]) => ({ resetNumbers: new Map(entries) });

  it('differs for each answer, so that machines with different plans never meet', () => {
    const answers = [
      {},
      numbers(['one', 1]),
      numbers(['one', 2]),
      numbers(['two', 1]),
      { held: ['one'] },
      { held: ['two'] },
    ];
    expect(new Set(answers.map((said) => nameOf(said))).size).toBe(answers.length);
  });

  it('does not depend on the order of the answers', () => {
    expect(nameOf(numbers(['two', 2], ['one', 1]))).toBe(nameOf(numbers(['one', 1], ['two', 2])));
    expect(nameOf({ held: ['two', 'one'] })).toBe(nameOf({ held: ['one', 'two'] }));
    expect(nameOf({ held: [] })).toBe(nameOf({}));
  });
});

describe('a chain that the operator names', () => {
  const refusal = { kind: 'refused', refusal: { kind: 'no-such-chain', chainId: 'typo', chainIds: ['one'] } };

  it.each<Said>([{ held: ['typo'] }, { resetNumbers: new Map([['typo', 1]]) }])(
    'is refused if no home knows it',
    (said) => {
      expect(pooled(homesWith('one'), { ...GONE, ...said })).toMatchObject(refusal);
    },
  );

  it('may be held although too few homes have its share', () => {
    const homes = [survivor('a', {}, [sharesOf(FIRST, ['one', 'two'])]), survivor('b')];
    const input = { ...GONE, held: ['two'] };
    expect(planOf(pooled(homes, input)).leftOut).toMatchObject([{ chainId: 'two' }]);
  });

  it('may get a height although only a store knows it', () => {
    const homes = [survivor('a', { marks: [markAt(9n, { chainId: 'two' })] }), survivor('b')];
    expect(pooled(homes, { ...GONE, heights: heightsOf('one', 'two') }).kind).toBe('plan');
  });
});

describe('the attendance', () => {
  const attend = (homes, takers = ['a', 'b'], from = FIRST) =>
    attendanceOf(inputOf(homes), {
      ...from,
      chains: [],
      leftOut: [],
      shares: takers.map((cosigner) => ({ cosigner })),
    });
  const [alpha, , gamma] = FIRST.members;
  const whereIsGamma = (state, of = FIRST) =>
    attend([survivor('a'), survivor('b'), survivor('c', state)]).whereIs(gamma, of);

  it('has a taker on its own disk inside', () => {
    expect(attend([survivor('a'), survivor('b')]).whereIs(alpha, FIRST)).toBe('inside');
  });

  it('takes a taker whose store has no seat for a copy', () => {
    expect(attend([survivor('a'), survivor('b', NEWCOMER)]).copies).toEqual([{ cosigner: 'b', reason: 'new-store' }]);
  });

  it('lists only takers as copies', () => {
    expect(attend([survivor('a'), survivor('b'), backup('c')]).copies).toEqual([]);
  });

  it('lists the missing members by name', () => {
    expect(attend([survivor('a')], ['a'], epochWith('a1 c2 b3', 2)).gone).toEqual(['b', 'c']);
  });

  it('has a home that takes no part as a bystander only while its store can sign', () => {
    expect(whereIsGamma({})).toBe('bystander');
    expect(whereIsGamma({ admission: Admission.REFUSED })).toBe('unseen');
    expect(whereIsGamma(NEWCOMER)).toBe('unseen');
  });

  it('has a newcomer as a bystander of the epoch that its change leads to', () => {
    const [change, other] = [changeOf(FIRST, 'a1 b2 c4', 2), changeOf(FIRST, 'a1 b2 c5', 2)];
    expect(whereIsGamma({ ...NEWCOMER, ...underWay(change) }, change.to)).toBe('bystander');
    expect(whereIsGamma({ ...NEWCOMER, ...underWay(other) }, change.to)).toBe('unseen');
  });
});
