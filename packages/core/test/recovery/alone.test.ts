/** One home, and an operator who types the same answers on every machine. */

import { describe, expect, it } from 'vitest';
import { Admission } from '../../src/gen/cosigner/cosigner.js';
import { recoveredRecords } from '../../src/recovery/recovered-records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import {
  alone,
  backup,
  changeOf,
  epochWith,
  FIRST,
  planOf,
  type Said,
  sharesOf,
  survivor,
  underWay,
  written,
} from './homes.js';

const FIVE = epochWith('a1 b2 c3 d4 e5', 3);
const fewer = changeOf(FIVE, 'a1 b2 f6', 2);
const both = [sharesOf(FIVE), sharesOf(fewer.to)];

// Computed by the code of commit 23270f7. Its cosigners must meet those of today in one epoch.
it.each<[Said, string]>([
  [{}, '53ff5facc699df0b'],
  [{ lost: ['c'], restored: ['b'], destroyed: ['b'], attempt: 2 }, 'ea231d8facacf346'],
])('names the epoch as every release does: %o', (said, name) => {
  expect(planOf(alone(survivor('a'), said)).epoch).toEqual({ number: 2, name });
});

it('writes a store with a floor that waits for all who are not gone', () => {
  const own = recoveredRecords(planOf(alone(survivor('a'), { lost: ['c'] })), 'a');
  expect(own?.shares).toMatchObject({ sources: [FIRST.epoch], recoveredFrom: [FIRST.epoch], chainIds: ['one'] });
  expect(foldRecords(own?.records ?? [])).toMatchObject({
    admission: Admission.RECOVERED,
    lost: ['c'],
    begunMs: 0,
    marks: [{ height: 77n }],
  });
});

it('asks for heights, and never of a disk', () => {
  const home = { ...survivor('a'), furtherChains: [{ chainId: 'two', keyOf: 'one' }] };
  expect(alone(home)).toMatchObject({ questions: [{ kind: 'height', chainId: 'two' }] });
});

describe('it is refused with', () => {
  const first = planOf(alone(survivor('a'), { restored: ['b'] }));

  it.each<[string, Parameters<typeof alone>]>([
    ['no-shares', [survivor('a', {}, [sharesOf(FIRST, [])])]],
    ['several-epochs', [survivor('a', {}, both)]],
    ['no-such-epoch', [survivor('a', {}, [...both, sharesOf(changeOf(FIVE, 'a1', 1).to)]), { epoch: '2' }]],
    ['later-epoch', [survivor('a', { epoch: fewer.to.epoch })]],
    ['copy-not-named', [backup('a')]],
    ['copy-not-named', [survivor('a', { admission: Admission.REFUSED })]],
    ['copy-not-named', [written(survivor('a'), first)]],
    ['stranger', [survivor('a'), { destroyed: ['x'] }]],
    ['lost-and-restored', [survivor('a'), { lost: ['b'], restored: ['b'] }]],
    ['gone-but-here', [survivor('a'), { lost: ['a'] }]],
    ['too-few-left', [survivor('a'), { lost: ['b', 'c'] }]],
    ['quorum-outside', [survivor('a'), { lost: ['c'], restored: ['b'] }]],
    ['no-such-chain', [survivor('a'), { heights: new Map([['two', 7n]]) }]],
    ['attempt-used', [written(survivor('a'), first, 'started'), { restored: ['b'] }]],
  ])('%s', (kind, given) => {
    expect(alone(...given)).toMatchObject({ refusal: { kind } });
  });
});

describe('no other epoch may sign beside it:', () => {
  const outside = (...given: Parameters<typeof alone>) => {
    const outcome = alone(...given);
    if (outcome.kind !== 'refused') return [];
    return outcome.refusal.kind === 'quorum-outside' ? outcome.refusal.outside : outcome.refusal.kind;
  };

  it('not the one before', () => {
    expect(outside(survivor('a', {}, both), { epoch: '2', lost: ['f'] })).toEqual(['c', 'd', 'e']);
    expect(outside(survivor('a', {}, both), { epoch: '2', lost: ['f'], destroyed: ['d'] })).toEqual([]);
  });

  it('not the next one, also in a second run whose store has forgotten the change', () => {
    const c = survivor('c', underWay(fewer), [sharesOf(FIVE)]);
    expect(outside(c, { lost: ['a', 'b'] })).toEqual(['a', 'b', 'f']);
    const again = written(c, planOf(alone(c, { lost: ['a'], destroyed: ['b', 'f'] })));
    expect(outside(again, { lost: ['b'] })).toEqual(['b', 'f']);
  });

  it('not one whose members are enough together with a liar', () => {
    const before = epochWith('a1 b2 c3 d4', 3);
    const home = survivor('a', {}, [sharesOf(before), sharesOf(changeOf(before, 'a1 b2 f6 g7', 3).to)]);
    expect(outside(home, { epoch: '2', lost: ['c', 'd'] })).toEqual(['c', 'd']);
    expect(outside(home, { epoch: '2', lost: ['c'], destroyed: ['d'] })).toEqual([]);
  });

  it('not that of the old machines of renewed members', () => {
    const shares = [sharesOf(FIRST), sharesOf(changeOf(FIRST, 'a1 b4 c5', 2).to)];
    expect(outside(survivor('a', {}, shares), { epoch: '2' })).toEqual(['b', 'c']);
  });
});
