/** Homes that pool what they know: which shares they use, who takes part, and what the operator is asked. */

import { describe, expect, it } from 'vitest';
import { Admission } from '../../src/gen/cosigner/cosigner.js';
import { knowledgeOf } from '../../src/recovery/knowledge.js';
import { approveRecovery, planRecovery } from '../../src/recovery/plan-recovery.js';
import { recoveredRecords } from '../../src/recovery/recovered-records.js';
import type { HomeContents } from '../../src/recovery/types.js';
import {
  backup,
  begunBy,
  changeOf,
  deps,
  disksAsked,
  epochWith,
  FIRST,
  inputOf,
  markAt,
  NEWCOMER,
  planOf,
  pooled,
  remembers,
  sharesOf,
  survivor,
  underWay,
  written,
} from './homes.js';

const refresh = changeOf(FIRST, 'a1 b2 c3', 2);
const replacement = changeOf(FIRST, 'a1 b2 d4', 2);
const FOUR = epochWith('a1 b2 c3 d4', 3);
const FIVE = epochWith('a1 b2 c3 d4 e5', 3);

describe('the shares', () => {
  const both = [sharesOf(FIRST), sharesOf(refresh.to)];

  it('are those of the latest epoch of which t homes have shares', () => {
    const a = survivor('a', begunBy(refresh), both);
    expect(planOf(pooled([a, backup('b', both)], { destroyed: ['b'] })).from).toEqual(refresh.to.epoch);
    expect(planOf(pooled([a, backup('b')], { destroyed: ['b'] }))).toMatchObject({
      from: FIRST.epoch,
      epoch: { number: 3 },
      warnings: expect.arrayContaining([{ kind: 'older-shares', latest: refresh.to.epoch }]),
    });
    expect(planOf(pooled([a, backup('b', both)], { destroyed: ['b'], epoch: '1' })).from).toEqual(FIRST.epoch);
  });

  it('are not those of a change that the operators have withdrawn from', () => {
    const homes = ['a', 'b'].map((name) => survivor(name, underWay(refresh, { authorised: false, holds: true }), both));
    expect(planOf(pooled(homes)).from).toEqual(FIRST.epoch);
  });

  it('are the older ones if those who leave with a change could sign by themselves', () => {
    const fewer = changeOf(FIVE, 'a1 b2 f6', 2);
    const staying = ['a', 'b'].map((name) => survivor(name, underWay(fewer), [sharesOf(FIVE), sharesOf(fewer.to)]));
    const leaving = ['c', 'd', 'e'].map((name) => survivor(name, underWay(fewer), [sharesOf(FIVE)]));
    expect(planOf(pooled([...staying, ...leaving]))).toMatchObject({ from: FIVE.epoch, bystanders: [] });
    expect(pooled([...staying, ...leaving], { epoch: '2', destroyed: ['c', 'd', 'e'] })).toMatchObject({
      refusal: { kind: 'quorum-outside', bystanders: ['c', 'd', 'e'], atLeast: 1 },
    });
  });

  it('must fit together', () => {
    const dealt = (fill: number) => {
      const { chains, ...rest } = sharesOf(FIRST);
      return [{ ...rest, chains: chains.map((each) => ({ ...each, sharing: new Uint8Array(32).fill(fill) })) }];
    };
    expect(pooled([survivor('a', {}, dealt(1)), survivor('b', {}, dealt(2))])).toMatchObject({
      refusal: { kind: 'too-few-shares' },
    });
    expect(pooled([survivor('a'), backup('b', [sharesOf(refresh.to)])])).toMatchObject({
      refusal: { kind: 'too-few-shares', epochs: [{ label: '1', holders: ['a'] }, { holders: ['b'] }] },
    });
  });
});

describe('the count of machines that could come back', () => {
  it('has those of every later epoch that any home knows', () => {
    const wider = changeOf(FIRST, 'a1 d4 e5', 2);
    const homes = [survivor('a', begunBy(wider), [sharesOf(wider.to)]), backup('b'), backup('c')];
    expect(disksAsked(pooled(homes, { destroyed: ['b', 'c'] }))).toEqual(['d', 'e']);
    // The survivor has none of these shares. It keeps its store, and so it counts.
    expect(pooled(homes, { destroyed: ['a', 'b', 'c', 'd'], lost: ['e'] })).toMatchObject({
      refusal: { kind: 'quorum-outside', outside: ['a', 'e'], bystanders: ['a'], atLeast: 1 },
    });
    const plan = planOf(pooled(homes, { destroyed: ['b', 'd', 'e'] }));
    expect(plan).toMatchObject({ takers: ['b', 'c'], gone: ['a'], recoveredFrom: [FIRST.epoch, wider.to.epoch] });
    expect(recoveredRecords(plan, 'a')).toBeUndefined();
  });

  it('has those of every change under way that any home knows', () => {
    const wider = changeOf(FIRST, 'a1 d4 e5', 2);
    expect(disksAsked(pooled([survivor('a'), survivor('b', underWay(wider))]))).toEqual(['d', 'e']);
  });

  it('has the old machine of a renewed member, also if its backup is in the new home', () => {
    const renewal = changeOf(FIRST, 'a1 c3 b4', 2);
    const b = survivor('b', begunBy(renewal), [sharesOf(FIRST)]);
    expect(disksAsked(pooled([survivor('a', underWay(renewal)), b]))).toEqual(['b', 'c']);
  });

  it('has the old machine of a member that was restored before the last change, if a snapshot brings its epoch back', () => {
    const recovered = planOf(pooled([survivor('a'), backup('b')], { destroyed: ['c'] })).epoch;
    const next = changeOf({ ...FIRST, epoch: recovered }, 'a1 b2 d4', 2);
    const retired = survivor('b').stores.map((store) => ({ ...store, isCurrent: false }));
    const [b, d] = ['b', 'd'].map((name) => survivor(name, begunBy(next), [sharesOf(FIRST, []), sharesOf(next.to)]));
    const homes = b && d ? [{ ...b, stores: [...b.stores, ...retired] }, survivor('c'), d] : [];
    expect(disksAsked(pooled(homes, { destroyed: ['a'] }))).toEqual(['b']);
  });

  it('has a newcomer unless its own store has got the shares', () => {
    const wider = changeOf(FIRST, 'a1 d4 e5', 2);
    const a = survivor('a', underWay(wider), [sharesOf(FIRST), sharesOf(wider.to)]);
    const d = (holds: boolean) => survivor('d', { ...NEWCOMER, ...underWay(wider, { holds }) }, [sharesOf(wider.to)]);
    expect(disksAsked(pooled([a, d(true)], { destroyed: ['b'] }))).toEqual([]);
    expect(disksAsked(pooled([a, d(false)], { destroyed: ['b'] }))).toEqual(['d', 'e']);
  });

  it('leaves out the epoch of an old backup if its end is known', () => {
    const moved = changeOf(FIRST, 'a1 d4 e5', 2);
    const homes = ['a', 'd'].map((name) => survivor(name, begunBy(moved), [sharesOf(moved.to)]));
    expect(disksAsked(pooled([...homes, backup('b')]))).toEqual([]);
    // A snapshot has forgotten that it has closed the epoch.
    expect(disksAsked(pooled([...homes, survivor('b')]))).toEqual(['c']);
  });

  it('is refused if no home knows the members of a later epoch, unless the operator has ruled it out', () => {
    const homes = [survivor('a', { epoch: refresh.to.epoch }), survivor('b')];
    expect(pooled(homes)).toMatchObject({ refusal: { kind: 'later-epoch', cosigner: 'a', place: 'store' } });
    expect(pooled(homes, { olderShares: true, destroyed: ['a'] }).kind).toBe('plan');
  });

  it('does not ask for the members of a retired store after the shares were refreshed', () => {
    const homes = ['a', 'b'].map((name) => survivor(name));
    const plan = planOf(pooled(homes));
    const next = changeOf({ ...FIRST, epoch: plan.epoch }, 'a1 b2 c3', 2);
    const retired = survivor('a', { epoch: plan.epoch }).stores.map((store) => ({ ...store, isCurrent: false }));
    const a = survivor('a', begunBy(next));
    expect(pooled([{ ...a, stores: [...a.stores, ...retired] }, backup('b')], { destroyed: ['b', 'c'] }).kind).toBe(
      'plan',
    );
  });

  it('comes with a warning if the members may have changed without any of these homes', () => {
    const kinds = (homes: HomeContents[]) =>
      planOf(pooled(homes, { destroyed: ['b'] })).warnings.map(({ kind }) => kind);
    expect(kinds([survivor('a'), backup('b')])).toEqual(['later-epochs-unknown']);
    expect(kinds([survivor('a'), survivor('b')])).toEqual([]);
  });
});

it('a second machine that fails during a replacement needs only truthful answers', () => {
  const homes = [survivor('a', underWay(replacement)), backup('b')];
  expect(disksAsked(pooled(homes))).toEqual(['b', 'c', 'd']);
  // Nobody can reach the machine of b. That of d never ran.
  const input = inputOf(homes, { destroyed: ['c', 'd'], lost: ['b'] });
  const [onA, onB] = input.homes.map((own) => planOf(approveRecovery(own, input, deps)));
  expect(onA).toMatchObject({ takers: ['a', 'b'], gone: ['c'], restored: ['b'] });
  expect(onB).toEqual(onA);
});

describe('a home is a copy without being told', () => {
  it.each([
    ['no-store', survivor('a'), backup('b')],
    ['unreadable-store', survivor('a'), { ...backup('b'), hasStore: true }],
    ['refused-store', survivor('a'), survivor('b', { admission: Admission.REFUSED })],
    ['new-store', survivor('a'), survivor('b', { admission: Admission.FIRST })],
    ['older-store', survivor('a', remembers('b', 11n)), survivor('b')],
    ['other-store', survivor('a', remembers('b', 1n, 'another')), survivor('b')],
  ])('with %s', (reason, a, b) => {
    expect(pooled([a, b])).toMatchObject({ draft: { copies: [{ cosigner: 'b', reason }] } });
    expect(disksAsked(pooled([a, b]))).toEqual(['b', 'c']);
  });

  it('but not with all the batches that another home remembers, unless the operator says so', () => {
    const homes = [survivor('a', remembers('b', 10n)), survivor('b')];
    expect(planOf(pooled(homes)).copies).toEqual([]);
    expect(disksAsked(pooled(homes, { restored: ['b'] }))).toEqual(['c']);
    expect(disksAsked(pooled(homes, { copies: ['b'] }))).toEqual(['b', 'c']);
    const [said, flagged] = [{ copies: ['b'] }, { restored: ['b'] }].map((each) =>
      pooled(homes, { ...each, destroyed: ['b'] }),
    );
    expect(said).toEqual(flagged);
  });
});

describe('the operator', () => {
  it('is asked of an absent disk only if the answer matters', () => {
    expect(disksAsked(pooled([survivor('a'), survivor('b')]))).toEqual([]);
    expect(disksAsked(pooled([survivor('a'), backup('b'), survivor('c')]))).toEqual([]);
    expect(disksAsked(pooled([survivor('a'), backup('b')], { destroyed: ['c'] }))).toEqual([]);
    expect(pooled([survivor('a', { marks: [markAt(5n)] }), backup('b')], { heights: new Map() })).toMatchObject({
      questions: [
        { kind: 'disk', cosigner: 'b', takesPart: true },
        { kind: 'disk', cosigner: 'c', takesPart: false },
        { kind: 'height', chainId: 'one', signed: 5n },
      ],
    });
  });

  it('is told which disks must be destroyed if the answers leave a quorum outside', () => {
    expect(pooled([survivor('a'), backup('b')], { lost: ['b', 'c'] })).toMatchObject({
      refusal: { kind: 'quorum-outside', outside: ['b', 'c'], threshold: 2, margin: 0, atLeast: 1 },
    });
  });

  it.each([
    ['stranger', { lost: ['x'] }],
    ['restored-but-absent', { restored: ['c'] }],
    ['no-such-chain', { heights: new Map([['two', 7n]]) }],
    ['no-such-epoch', { epoch: '7' }],
  ])('is refused an answer that is wrong: %s', (kind, said) => {
    expect(pooled([survivor('a'), survivor('b')], said)).toMatchObject({ refusal: { kind } });
  });
});

describe('a backup that is older than one chain', () => {
  const both = [sharesOf(FIRST, ['one', 'two'])];
  const a = survivor('a', { marks: [markAt(9n, { chainId: 'two' })] }, both);
  const heights = new Map(Object.entries({ one: 77n, two: 20n }));

  it('does not block the other chains, and the chain that is left out keeps its mark', () => {
    const plan = planOf(pooled([a, backup('b')], { destroyed: ['b'], heights }));
    expect(plan).toMatchObject({
      chains: [{ chainId: 'one' }],
      leftOut: [{ chainId: 'two', holders: ['a'] }],
      otherMarks: [{ chainId: 'two', height: 9n }],
    });
    expect(recoveredRecords(plan, 'a')?.shares.chainIds).toEqual(['one']);
  });

  it('takes no part if enough others have every chain', () => {
    expect(planOf(pooled([a, backup('b'), survivor('c', {}, both)], { heights }))).toMatchObject({
      takers: ['a', 'c'],
      gone: ['b'],
      leftOut: [],
    });
  });

  it('takes part if that saves a chain', () => {
    const homes = [a, survivor('b'), survivor('c', {}, [sharesOf(FIRST, ['two'])])];
    expect(planOf(pooled(homes, { heights })).chains).toMatchObject([{ lacking: ['c'] }, { lacking: ['b'] }]);
  });

  it('gets a floor for a chain whose key it has', () => {
    const further = { ...a, furtherChains: [{ chainId: 'two', keyOf: 'one' }] };
    expect(planOf(pooled([further, survivor('b')], { heights }))).toMatchObject({
      chains: [{ chainId: 'one' }, { chainId: 'two', height: 20n }],
      leftOut: [],
    });
  });
});

describe('a liar within the safety margin cannot make two epochs sign', () => {
  const four = [sharesOf(FOUR)];

  it('by helping machines that come back', () => {
    const homes = [survivor('a', {}, four), survivor('b', {}, four), backup('c', four)];
    expect(pooled(homes, { lost: ['c', 'd'] })).toMatchObject({ refusal: { kind: 'quorum-outside', margin: 1 } });
  });

  it('by a later epoch of its own', () => {
    const own = changeOf(FOUR, 'd4', 1);
    const homes = [
      ...['a', 'b', 'c'].map((name) => survivor(name, {}, four)),
      survivor('d', begunBy(own), [sharesOf(own.to)]),
    ];
    expect(pooled(homes)).toMatchObject({ refusal: { kind: 'quorum-outside' } });
    expect(planOf(pooled(homes.slice(0, 3))).from).toEqual(FOUR.epoch);
  });

  it('by saying that an epoch has ended', () => {
    const later = changeOf(FOUR, 'a1 e5 f6 g7', 3);
    const made = changeOf(later.to, 'a1 e5 f6 g7', 3);
    const homes = [
      backup('a', [...four, sharesOf(later.to)]),
      survivor('b', {}, four),
      survivor('c', begunBy(made), four),
    ];
    expect(disksAsked(pooled(homes, { destroyed: ['a', 'c', 'd'], olderShares: true }))).toEqual(['e', 'f', 'g']);
    const liar = knowledgeOf(survivor('c', {}, four), deps);
    const lie = { ...liar, stores: liar.stores.map((store) => ({ ...store, ended: [later.to.epoch.name] })) };
    const input = inputOf(homes.slice(0, 2), { destroyed: ['a', 'd'] });
    expect(disksAsked(planRecovery({ ...input, homes: [...input.homes, lie] }, deps))).toEqual(['e', 'f', 'g']);
  });

  it('by saying so as a member of an epoch that no other home knows', () => {
    const second = changeOf(FOUR, 'a1 b2 c3', 2).to;
    const third = changeOf(second, 'e5 f6 g7', 2).to;
    const homes = [backup('a', [sharesOf(second)]), backup('b', [sharesOf(second)]), backup('e', [sharesOf(third)])];
    const input = inputOf(homes, { destroyed: ['a', 'b', 'c'], olderShares: true });
    const liar = knowledgeOf(survivor('d', NEWCOMER, []), deps);
    const lie = { ...liar, stores: liar.stores.map((store) => ({ ...store, ended: [third.epoch.name] })) };
    expect(disksAsked(planRecovery({ ...input, homes: [...input.homes, lie] }, deps))).toEqual(['e', 'f', 'g']);
  });

  it('by saying so under the name of its successor', () => {
    const second = changeOf(FOUR, 'a1 b2 c5', 2).to;
    const third = changeOf(second, 'e6 f7 g8', 2).to;
    const homes = [backup('a', [sharesOf(second)]), backup('b', [sharesOf(second)]), backup('e', [sharesOf(third)])];
    const input = inputOf(homes, { destroyed: ['a', 'b', 'c'], olderShares: true });
    const liar = knowledgeOf(survivor('c', NEWCOMER, []), deps);
    const lie = { ...liar, stores: liar.stores.map((store) => ({ ...store, ended: [third.epoch.name] })) };
    expect(disksAsked(planRecovery({ ...input, homes: [...input.homes, lie] }, deps))).toEqual(['e', 'f', 'g']);
  });

  it('with a second liar that vouches for it', () => {
    const second = changeOf(FOUR, 'e5 f6 g7', 2).to;
    const third = changeOf(second, 'a8 b9 c10', 2).to;
    const homes = [backup('a', [sharesOf(third)]), backup('b', [sharesOf(third)]), backup('e', [sharesOf(second)])];
    const input = inputOf(homes, { destroyed: ['a', 'b', 'c'] });
    const begun = changeOf(FOUR, 'x8 y9', 2).to;
    const lies = ['x', 'y'].map((name) => {
      const liar = knowledgeOf(survivor(name, NEWCOMER, []), deps);
      return { ...liar, stores: liar.stores.map((store) => ({ ...store, begun, ended: [second.epoch.name] })) };
    });
    expect(disksAsked(planRecovery({ ...input, homes: [...input.homes, ...lies] }, deps))).toEqual(['e', 'f', 'g']);
  });

  it('by telling the machines different things', () => {
    const homes = (height: bigint) => [
      survivor('a', {}, four),
      survivor('b', {}, four),
      survivor('c', { marks: [markAt(height)] }, four),
    ];
    expect(planOf(pooled(homes(5n))).epoch).not.toEqual(planOf(pooled(homes(6n))).epoch);
  });
});

describe('a further recovery', () => {
  const homes = [survivor('a'), backup('b')];
  const said = { destroyed: ['b'] };
  const first = planOf(pooled(homes, said));
  const steps = ['shares', 'retired', 'store', 'started'] as const;

  it.each(steps)('needs no attempt after a machine has got as far as: %s', (step) => {
    for (const killed of homes) {
      const after = homes.map((home) => (home === killed ? written(home, first, step) : home));
      // Between two stores, a home looks like a copy. It has no other disk.
      const again = planOf(pooled(after, { destroyed: step === 'retired' ? ['a', 'b'] : ['b'] }));
      expect(again.epoch.name).not.toBe(first.epoch.name);
      expect(again).toMatchObject({ from: FIRST.epoch, takers: ['a', 'b'] });
    }
  });

  it('needs no attempt at the same height, and does not forget who was a copy', () => {
    const started = homes.map((home) => written(home, first, 'started'));
    expect(disksAsked(pooled(started))).toEqual(['b', 'c']);
    expect(planOf(pooled(started, said))).toMatchObject({
      epoch: { number: 3 },
      copies: [{ cosigner: 'b', reason: 'earlier-recovery' }],
      recoveredFrom: [FIRST.epoch, first.epoch],
    });
  });

  it('from the same backups has another name by its nonce', () => {
    const input = inputOf([backup('a'), backup('b')], { destroyed: ['a', 'b'] });
    const [one, two] = ['1', '2'].map((nonce) => planOf(planRecovery({ ...input, nonce }, deps)).epoch);
    expect(one).not.toEqual(two);
  });

  it('cannot sign beside a plan that only some machines have approved', () => {
    // The copy of b has written the first plan, and is out of reach. A second copy takes its place.
    expect(pooled([backup('b'), survivor('c')], { lost: ['a', 'b'] })).toMatchObject({
      refusal: { kind: 'quorum-outside' },
    });
    // A machine that has written the later plan approves the first one no more.
    const later = planOf(pooled([survivor('a'), survivor('c')]));
    const own = knowledgeOf(written(survivor('a'), later), deps);
    expect(approveRecovery(own, inputOf(homes, said), deps)).toMatchObject({ refusal: { kind: 'home-misstated' } });
  });
});

describe('every machine', () => {
  const homes = [survivor('a', { marks: [markAt(78n)] }), survivor('b', underWay(replacement)), backup('c')];

  it('gets the same epoch, whatever its clock and the order of the homes', () => {
    const other = planRecovery(inputOf(homes.toReversed()), { ...deps, wallMs: () => 5 });
    expect(planOf(other).epoch).toEqual(planOf(pooled(homes)).epoch);
    expect(planOf(pooled(homes, { height: 78n })).epoch).not.toEqual(planOf(pooled(homes)).epoch);
  });

  it('refuses an input that misstates or omits its home', () => {
    const own = knowledgeOf(survivor('a', { marks: [markAt(79n)] }), deps);
    expect(approveRecovery(own, inputOf(homes), deps)).toMatchObject({ refusal: { kind: 'home-misstated' } });
    expect(approveRecovery(own, inputOf(homes.slice(1)), deps)).toMatchObject({ refusal: { kind: 'home-omitted' } });
  });

  it('refuses two homes of one cosigner, and a home of another cluster', () => {
    expect(pooled([...homes, backup('a')])).toMatchObject({ refusal: { kind: 'home-twice', cosigner: 'a' } });
    expect(pooled([survivor('a'), { ...survivor('b'), cluster: 'other' }])).toMatchObject({
      refusal: { kind: 'other-cluster' },
    });
  });
});
