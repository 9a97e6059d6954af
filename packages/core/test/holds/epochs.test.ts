import { describe, expect, it } from 'vitest';
import { atEpoch } from '../../src/epochs/begun-store.js';
import { chainsToCarry, LONE_CHAINS_MAX, recordToBegin } from '../../src/epochs/proofs/carried-records.js';
import type { VerifiedClosing } from '../../src/epochs/proofs/closings.js';
import { CHAIN_RECORDS_MAX } from '../../src/signing/capacity.js';
import { othersOf } from '../../src/signing/resets/chain-resets.js';
import { type ChainRecord, NO_RECORD } from '../../src/signing/storage/chain-record.js';
import { markRecord } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { CHAIN } from '../epochs/epoch-cluster.js';
import { all, at, FOUR, OperatedCluster, signing, THREE } from './operated-cluster.js';

const NEW = ['d', 'e', 'f'];

function replaceAll(cluster: OperatedCluster) {
  cluster.authorise(cluster.change(NEW, 2, THREE), [...THREE, ...NEW]);
  cluster.until(() => NEW.every((name) => cluster.core(name).status().epoch.number === 2));
  for (const name of THREE) cluster.kill(name);
  cluster.restart();
}

describe('members that are all new', () => {
  it.each([
    ['operator', (cluster: OperatedCluster) => cluster.pause('a')],
    ['second-signer', (cluster: OperatedCluster) => cluster.show(cluster.secondSignersVote(2n), THREE)],
  ])('keep the hold "%s" until a resume', (cause, hold) => {
    const cluster = signing(THREE, 2, NEW);
    hold(cluster);
    replaceAll(cluster);
    expect(cluster.holds()).toEqual(all(cause));
    cluster.release('d', 5n);
    cluster.own('e', 6n);
  });

  it('sign with standBy still in their files', () => {
    const cluster = signing(THREE, 2, NEW);
    cluster.standBy = true;
    cluster.restart();
    replaceAll(cluster);
    cluster.own('d', 2n);
  });

  it('can correct a mistyped floor, but not below a mark of the old ones', () => {
    const cluster = signing(THREE, 2, NEW);
    for (const name of ['a', 'b']) cluster.input(name, (core) => core.remember(at(20n)));
    cluster.release('a', 900n);
    replaceAll(cluster);
    cluster.release('d', 9n, { replaces: 900n });
    expect(cluster.states()).toEqual(all('20'));
    expect(cluster.release('d', 9n, { replaces: 20n })).toMatchObject({ code: 'NOT_CORRECTABLE' });
    cluster.own('e', 21n);
  });

  it('know that the cluster was recovered', () => {
    const cluster = signing(THREE, 2, NEW);
    for (const name of THREE) cluster.kill(name);
    for (const name of THREE) cluster.recover(name, 10n, []);
    cluster.run(1000);
    cluster.authorise(cluster.change(NEW, 2, THREE), [...THREE, ...NEW]);
    cluster.run(3000);
    expect(foldRecords(cluster.member('d').disk).wasRecovered).toBe(true);
  });

  it('get the marks of all removed chains, and refuse one chain more', () => {
    const cluster = signing(THREE, 2, NEW);
    const marks = Array.from({ length: CHAIN_RECORDS_MAX - 1 }, (_, index) => at(70n, `removed-${index}`));
    for (const name of THREE) cluster.member(name).disk.push(...marks.map(markRecord));
    cluster.restart(THREE);
    replaceAll(cluster);
    expect(foldRecords(cluster.member('d').disk).marks).toHaveLength(CHAIN_RECORDS_MAX);
    expect(cluster.list(NEW, { chainId: 'one-more', floor: 0n })).toMatch(/never forgets one/);
  });
});

it("a far floor in one member's file does not keep an epoch from beginning", () => {
  const names = [...THREE, 'e'];
  const cluster = new OperatedCluster(FOUR, 3, ['e']);
  cluster.run(1000);
  cluster.input('a', (core) => core.allowJump(CHAIN, 50_000n, () => {}));
  cluster.kill('d');
  expect(cluster.list(['a'], { floor: 50_000n })).toBeUndefined();
  cluster.authorise(cluster.change(names, 3, THREE), names);
  cluster.run(3000);
  expect(cluster.epochs()).toEqual([2, 2, 2, -1, 2]);
  expect(cluster.states()).toEqual(['50000', '0', '0', '0']);
});

it('a signature that the chain has shown refutes a floor after a refresh too', () => {
  const cluster = signing();
  cluster.pause('a');
  cluster.show(cluster.secondSignersVote(9n));
  cluster.authorise(cluster.change(THREE, 2, THREE), THREE);
  cluster.run(2000);
  expect(cluster.epochs()).toEqual([2, 2, 2]);
  expect(cluster.release('a', 5n)).toMatchObject({ code: 'SIGNED_ABOVE' });
});

it.each([
  ['in the closed epoch', ({ isClosed }) => isClosed],
  ['while the next epoch is on its way to the disk', ({ chains }) => chains.length === 0],
])('a signature that is remembered %s forbids a vote that waits for that epoch', (_title, isDue) => {
  const cluster = signing();
  const left = new Set(THREE);
  let waiting = () => undefined;
  cluster.authorise(cluster.change(THREE, 2, THREE), THREE);
  cluster.until(() => {
    for (const name of left) {
      if (!isDue(cluster.core(name).status())) continue;
      cluster.input(name, (core) => core.remember(at(20n)));
      left.delete(name);
      if (left.size === 0) waiting = cluster.ask(name, 19n);
    }
    return left.size === 0;
  });
  cluster.run(2000);
  expect(cluster.epochs()).toEqual([2, 2, 2]);
  expect(waiting()?.kind).toBe('denied');
  expect(cluster.states()).toEqual(all('20'));
  cluster.restart();
  expect([cluster.vote('a', 19n), cluster.vote('a', 21n)]).toEqual(['denied', 'signed']);
});

it('a mark that would fall in the next epoch stops the process', () => {
  const next = { shareSet: { members: [], chains: [] }, marks: [at(4n)], resets: new Map() };
  expect(() => atEpoch(next, { name: 'a', wallMs: 0 }, foldRecords([markRecord(at(5n))]))).toThrow('would fall');
});

it('the highest mark of all earlier reset numbers is known after any number of resets', () => {
  expect([
    ...othersOf(
      new Map([
        [0, at(1025n)],
        [1, at(9n)],
      ]),
      5,
    ),
  ]).toEqual([[1, at(1025n)]]);
});

const record = (hold: ChainRecord['hold'], number: number): ChainRecord => ({
  ...NO_RECORD,
  hold,
  number,
  entry: 'listed',
});
const closing = (records: [string, ChainRecord][]) =>
  ({ marks: new Map(), records: new Map(records) }) as unknown as VerifiedClosing;
const [FREE, PAUSED] = [record(undefined, 1), record('operator', 50)];

it.each([
  ['a new member takes the pause that one closing has', [FREE, PAUSED], {}, PAUSED],
  ['but not one that was ended', [record(undefined, 50), PAUSED], {}, record(undefined, 50)],
  ['nor a hold beside t members that sign', [FREE, FREE, record('standby', 2)], {}, FREE],
  ['a member that stays keeps its record', [FREE, PAUSED], { isNew: false, own: FREE }, FREE],
  ['unless fewer can sign from now on', [FREE, PAUSED], { isNew: false, own: FREE, lowersThreshold: true }, PAUSED],
  ['a Byzantine member ends no hold', [record(undefined, 99), PAUSED, PAUSED], { threshold: 3, margin: 1 }, PAUSED],
  [
    'and its hold neither spreads nor lasts',
    [FREE, FREE, record('operator', 1e15)],
    { threshold: 3, margin: 1 },
    record('standby', 100),
  ],
])('%s', (_title, records, more, { hold, number }) => {
  const carrying = {
    threshold: 2,
    margin: 0,
    isNew: true,
    lowersThreshold: false,
    own: undefined,
    resetNumber: 0,
    wallMs: 100,
  };
  const closings = records.map((each) => closing([[CHAIN, each]]));
  expect(recordToBegin(CHAIN, closings, { ...carrying, ...more })).toMatchObject({ hold, number });
});

it('one member cannot use up the room of the others', () => {
  const many = (name: string) => closing(Array.from({ length: 100 }, (_, index) => [`${name}-${index}`, FREE]));
  expect(chainsToCarry([CHAIN], [many('invented'), many('real'), many('real')], 1).size).toBe(101 + LONE_CHAINS_MAX);
});
