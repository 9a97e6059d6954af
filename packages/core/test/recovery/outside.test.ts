/** What the planner refuses for the operator's answers, and for the machines that stay outside. */

import { describe, expect, it } from 'vitest';
import { Admission } from '../../src/gen/cosigner/cosigner.js';
import { recoveredRecords } from '../../src/recovery/recovered-records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { backup, changeOf, epochWith, FIRST, planOf, pooled, sharesOf, survivor, underWay, written } from './homes.js';

const FIVE = epochWith('a1 b2 c3 d4 e5', 3);
const fewer = changeOf(FIVE, 'a1 b2 f6', 2);
const both = [sharesOf(FIVE), sharesOf(fewer.to)];
const homes = (names: string, ...rest) => [...names].map((name) => survivor(name, ...rest));

it('writes a store with a floor that waits for all who are not gone', () => {
  const own = recoveredRecords(planOf(pooled(homes('ab'))), 'a');
  expect(own?.shares).toMatchObject({ sources: [FIRST.epoch], recoveredFrom: [FIRST.epoch], chainIds: ['one'] });
  expect(foldRecords(own?.records ?? [])).toMatchObject({
    admission: Admission.RECOVERED,
    lost: ['c'],
    marks: [{ height: 77n }],
  });
});

it.each<[string, Parameters<typeof pooled>]>([
  ['no-shares', [homes('ab', {}, [sharesOf(FIRST, [])])]],
  ['no-such-epoch', [homes('ab', {}, [...both, sharesOf(changeOf(FIVE, 'a1', 1).to)]), { epoch: '2' }]],
  ['later-epoch', [homes('ab', { epoch: fewer.to.epoch })]],
  ['stranger', [homes('ab'), { destroyed: ['x'] }]],
  ['no-such-chain', [homes('ab'), { heights: new Map([['two', 7n]]) }]],
])('it is refused with %s', (kind, given) => {
  expect(pooled(...given)).toMatchObject({ refusal: { kind } });
});

describe('no other epoch may sign beside it:', () => {
  const outside = (...given: Parameters<typeof pooled>) => {
    const outcome = pooled(...given);
    if (outcome.kind === 'plan') return [];
    if (outcome.kind === 'asks') return 'asks';
    return outcome.refusal.kind === 'quorum-outside' ? outcome.refusal.outside : outcome.refusal.kind;
  };

  it('not that of the old machine of a restored cosigner', () => {
    const here = [survivor('a'), backup('b')];
    expect(outside(here, { lost: ['c'], restored: ['b'] })).toEqual(['b', 'c']);
    expect(outside(homes('ab'), { lost: ['c'], restored: ['b'] })).toEqual(['b', 'c']);
    expect(outside(here, { lost: ['c'], restored: ['b'], destroyed: ['b'] })).toEqual([]);
  });

  it('not the one before', () => {
    const here = homes('ab', {}, both);
    expect(outside(here, { epoch: '2', lost: [...'cdef'] })).toEqual(['c', 'd', 'e']);
    expect(outside(here, { epoch: '2', lost: [...'cef'], destroyed: ['d'] })).toEqual([]);
  });

  it('not the next one, also in a second run whose store has forgotten the change', () => {
    const here = homes('cde', underWay(fewer), [sharesOf(FIVE)]);
    expect(outside(here, { lost: [...'abf'] })).toEqual(['a', 'b', 'f']);
    const plan = planOf(pooled(here, { lost: ['a'], destroyed: ['b', 'f'] }));
    const again = here.map((home) => written(home, plan));
    expect(outside(again, { lost: [...'abf'] })).toEqual(['a', 'b', 'f']);
  });

  it('not one whose members are enough together with a liar', () => {
    const before = epochWith('a1 b2 c3 d4', 3);
    const here = homes('ab', {}, [sharesOf(before), sharesOf(changeOf(before, 'a1 b2 f6', 2).to)]);
    expect(outside(here, { epoch: '2', lost: [...'cdf'] })).toEqual(['c', 'd']);
    expect(outside(here, { epoch: '2', lost: [...'cf'], destroyed: ['d'] })).toEqual([]);
  });
});
