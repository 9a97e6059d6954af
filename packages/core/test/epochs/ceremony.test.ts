import { describe, expect, it } from 'vitest';
import { rememberCurve } from '../../../../test/support/remember-curve.js';
import { changeRecord, NO_CHANGES, RECORD_CLOSING } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { CHAIN, EpochCluster, voteOf } from './epoch-cluster.js';

rememberCurve();

const ABC = ['a', 'b', 'c'];
const ALL = [...ABC, 'd', 'e'];

/** 2 of a, b, c, and a change to 3 of a to e, with a and b as dealers. */
function onTheWay() {
  const cluster = new EpochCluster(ABC, 2, ['d', 'e']);
  expect(cluster.vote('a', 1n)).toBe('signed');
  return { cluster, change: cluster.change(ALL, 3, ['a', 'b']) };
}

function hasClosed(cluster: EpochCluster, name: string): boolean {
  return cluster.member(name).disk.some(({ type }) => type === RECORD_CLOSING);
}

function holds(cluster: EpochCluster, name: string): boolean {
  return foldRecords(cluster.member(name).disk).changes.changes.at(-1)?.holds === true;
}

const areIn = (cluster: EpochCluster, epoch: number, names: readonly string[]) =>
  names.every((name) => cluster.core(name).status().epoch.number === epoch);
const areDone = (cluster: EpochCluster, names: readonly string[]) =>
  names.every((name) => cluster.core(name).status().change === undefined);
const withdraw = (cluster: EpochCluster, name: string) =>
  cluster.input(name, (core) => core.withdrawFromChange(() => {}));

describe('a change of epoch', () => {
  it('keeps the public key, and takes in members that were in no epoch before', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ALL);
    cluster.until(() => areIn(cluster, 2, ALL));
    for (const [at, name] of ALL.entries()) expect(cluster.vote(name, BigInt(at + 2))).toBe('signed');
    cluster.kill('a');
    cluster.kill('b');
    for (const name of ['c', 'd', 'e']) expect(cluster.vote(name, 20n)).toBe('signed');
  });

  it('closes the old epoch once on each member', () => {
    const cluster = new EpochCluster(ABC, 2);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.lead('a');
    const change = cluster.change(ABC, 2, ['a', 'b']);
    for (const name of ['c', 'b', 'a']) {
      cluster.authorise(change, [name]);
      cluster.run(30);
    }
    cluster.until(() => areIn(cluster, 2, ABC));
    const closed = (name: string) =>
      cluster.member(name).events.filter((event) => event.kind === 'epoch' && event.what === 'closed').length;
    expect(ABC.map(closed)).toEqual([1, 1, 1]);
  });

  it('keeps the marks: a known signature is given again, and nothing else is signed there', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ALL);
    cluster.until(() => areIn(cluster, 2, ALL));
    expect(cluster.vote('d', 1n, 2)).toBe('denied');
    expect(cluster.vote('e', 1n, 1)).toBe('signed');
    for (const name of ALL) expect(cluster.core(name).status().chains[0]?.mark?.height).toBe(1n);
  });

  it('lets the old epoch sign until enough members hold their new shares', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ['a', 'b', 'c']);
    cluster.run(1000);
    expect(cluster.vote('b', 2n)).toBe('signed');
    cluster.authorise(change, ['d']);
    cluster.until(() => ['a', 'b', 'c', 'd'].every((name) => hasClosed(cluster, name) || holds(cluster, name)));
    cluster.until(() => areIn(cluster, 2, ['a', 'b', 'c', 'd']));
    expect(cluster.vote('d', 3n)).toBe('signed');
  });

  it('answers in the next epoch what a node asked for in the old one', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ALL);
    cluster.until(() => cluster.core('a').status().isClosed && cluster.core('b').status().isClosed);
    const answer = cluster.ask('a', 5n);
    cluster.until(() => answer() !== undefined);
    expect(answer()?.kind).toBe('signed');
    expect(cluster.core('a').status().epoch.number).toBe(2);
  });

  it('destroys the old shares when every member has begun, and not sooner', () => {
    const { cluster, change } = onTheWay();
    cluster.kill('e');
    cluster.authorise(change, ['a', 'b', 'c', 'd']);
    cluster.until(() => areIn(cluster, 2, ['a', 'b', 'c', 'd']));
    cluster.run(1000);
    expect(cluster.member('a').forgotten).toEqual([]);
    cluster.start('e');
    cluster.authorise(change, ['e']);
    cluster.until(() => areDone(cluster, ALL));
    cluster.run(20);
    for (const name of ABC) expect(cluster.member(name).forgotten).toEqual([1]);
    expect(cluster.member('a').shareSets.map(({ epoch }) => epoch.number)).toEqual([2]);
    expect(cluster.vote('e', 2n)).toBe('signed');
  });

  it('is over too for a member that was away when the others finished', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ALL);
    cluster.until(() => areDone(cluster, ALL));
    // As if c had crashed before it had heard so.
    cluster.kill('c');
    const { disk } = cluster.member('c');
    const known = { change, authorised: true, dealt: [], holds: true, holders: undefined, agreements: [] };
    disk.push(changeRecord({ ...NO_CHANGES, changes: [known], start: foldRecords(disk).changes.start }));
    cluster.start('c');
    expect(cluster.core('c').status().change?.epoch).toBe(2);
    cluster.until(() => areDone(cluster, ['c']));
  });

  it('leaves a member that is out of the next epoch without shares, and a later one can take it in again', () => {
    const cluster = new EpochCluster(ABC, 2, ['d']);
    expect(cluster.vote('c', 1n)).toBe('signed');
    cluster.authorise(cluster.change(['a', 'b', 'd'], 2, ['a', 'b']), [...ABC, 'd']);
    cluster.until(() => areDone(cluster, [...ABC, 'd']));
    cluster.run(50);
    expect(cluster.core('c').status().epoch.number).toBe(0);
    expect(cluster.member('c').shareSets).toEqual([]);
    cluster.kill('c');
    cluster.start('c');
    cluster.authorise(cluster.change(['b', 'c', 'd'], 2, ['b', 'd']), [...ABC, 'd']);
    cluster.until(() => areDone(cluster, [...ABC, 'd']));
    cluster.run(50);
    expect(cluster.epochs()).toEqual([0, 3, 3, 3]);
    expect(cluster.vote('c', 1n, 2)).toBe('denied');
    expect(cluster.vote('c', 3n)).toBe('signed');
  });

  it('is not proposed with the name of a former member, whose certificate is still valid', () => {
    const cluster = new EpochCluster(ABC, 2);
    for (const epoch of [2, 3]) {
      cluster.authorise(cluster.change(['a', 'b'], 2, ['a', 'b']), ['a', 'b']);
      cluster.until(() => areIn(cluster, epoch, ['a', 'b']) && areDone(cluster, ['a', 'b']));
      const adding = (name: string) => ({ remove: [], renew: [], threshold: 2, add: [{ name, address: 'new:1' }] });
      const propose = (name: string) =>
        cluster.input('a', (core) => core.proposeChange(adding(name), (each) => `${each}:1`));
      expect(propose('c')).toEqual({ problem: expect.stringContaining('a former member was called c,') });
      expect(propose('d')).toHaveProperty('id');
    }
  });

  it('replaces a lost store, under the same name and with a new identifier', () => {
    const cluster = new EpochCluster(ABC, 2);
    expect(cluster.vote('c', 1n)).toBe('signed');
    cluster.run(500);
    cluster.renew('c');
    const change = cluster.change(ABC, 2, ['a', 'b'], ['c']);
    expect(change.members.map(({ identifier }) => identifier)).toEqual([1, 2, 4]);
    cluster.authorise(change, ABC);
    cluster.until(() => areDone(cluster, ABC));
    cluster.kill('a');
    expect(cluster.vote('c', 1n, 2)).toBe('denied');
    expect(cluster.vote('c', 3n)).toBe('signed');
  });

  it('takes in a member whose operator authorises it when the others have begun', () => {
    const cluster = new EpochCluster([...ABC, 'd', 'e'], 3);
    cluster.authorise(cluster.change([...ABC, 'd', 'e'], 3, ABC), [...ABC, 'd']);
    const change = cluster.core('a').status().change;
    cluster.until(() => areIn(cluster, 2, [...ABC, 'd']));
    cluster.run(1000);
    expect(cluster.core('e').status()).toMatchObject({
      epoch: { number: 1 },
      isClosed: true,
      change: { id: change?.id },
    });
    const known = foldRecords(cluster.member('a').disk).changes.changes.at(-1)?.change;
    if (known === undefined) throw new Error('no change');
    cluster.authorise(known, ['e']);
    cluster.until(() => areDone(cluster, ALL));
    cluster.kill('a');
    cluster.kill('b');
    expect(cluster.vote('e', 2n)).toBe('signed');
  });

  it('cannot be authorised again when four others have followed it: to whom it was dealt is forgotten', () => {
    const cluster = new EpochCluster(ABC, 2);
    const changes = Array.from({ length: 5 }, () => cluster.change(ABC, 2, ['a', 'b']));
    for (const change of changes) {
      cluster.authorise(change, ['a']);
      expect(withdraw(cluster, 'a')).toBeUndefined();
    }
    const again = changes.map((change) => cluster.input('a', (core) => core.changeEpoch(change, () => {})));
    expect(again[0]).toMatch(/was given up/);
    cluster.run(20);
    cluster.kill('a');
    cluster.start('a');
    expect(cluster.input('a', (core) => core.changeEpoch(changes[0] as never, () => {}))).toMatch(/was given up/);
  });

  it('follows on another one, again and again, over restarts, and only the last shares stay', () => {
    const cluster = new EpochCluster(ABC, 2);
    for (let epoch = 2; epoch <= 6; epoch++) {
      cluster.authorise(cluster.change(ABC, 2, epoch % 2 === 0 ? ['a', 'b'] : ABC), ABC);
      cluster.until(() => areDone(cluster, ABC));
      expect(cluster.epochs()).toEqual([epoch, epoch, epoch]);
      expect(cluster.vote('a', BigInt(epoch))).toBe('signed');
      for (const name of ABC) {
        cluster.kill(name);
        cluster.start(name);
        expect(cluster.vote(name, BigInt(epoch), 2)).toBe('denied');
        expect(cluster.member(name).shareSets.map((each) => each.epoch.number)).toEqual([epoch]);
      }
    }
  });

  it('may follow when t′ have begun the one before, so that a dead newcomer blocks nothing', () => {
    const cluster = new EpochCluster(ABC, 2, ['d', 'e']);
    const second = cluster.change([...ABC, 'd'], 3, ['a', 'b']);
    cluster.authorise(second, [...ABC, 'd']);
    cluster.until(() => holds(cluster, 'd') && ABC.some((name) => hasClosed(cluster, name)));
    cluster.kill('d');
    cluster.until(() => areIn(cluster, 2, ABC));
    cluster.run(200);
    const third = cluster.change([...ABC, 'e'], 3, ABC);
    cluster.authorise(third, [...ABC, 'e']);
    cluster.until(() => areIn(cluster, 3, [...ABC, 'e']));
    expect(cluster.vote('e', 2n)).toBe('signed');
    cluster.run(200);
    for (const name of ABC) expect(cluster.member(name).shareSets.map(({ epoch }) => epoch.number)).toEqual([3]);
  });
});

describe('nothing is done because a peer says so', () => {
  it('a member whose operator has not authorised the change goes on signing, whatever the others do', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ['a', 'c', 'd', 'e']);
    cluster.run(2000);
    expect(cluster.epochs()).toEqual([1, 1, 1, 0, 0]);
    expect(ABC.some((name) => hasClosed(cluster, name))).toBe(false);
    expect(cluster.vote('b', 2n)).toBe('signed');
  });

  it('a change that does not fit this cosigner is refused, with the reason', () => {
    const { cluster, change } = onTheWay();
    const refused = (over: Partial<typeof change>) =>
      cluster.input('a', (core) =>
        core.changeEpoch({ ...change, ...over }, () => {
          throw new Error('written');
        }),
      );
    expect(refused({ cluster: 'other' })).toMatch(/for cluster other, not for c/);
    expect(refused({ from: new Uint8Array(8).fill(1) })).toMatch(/from 0101010101010101/);
    expect(refused({ epoch: 3 })).toMatch(/still in epoch 1, and the change begins epoch 3/);
    expect(refused({ threshold: 2 })).toMatch(/above half of 5 members/);
    const many = Array.from({ length: 11 }, (_, at) => ({ name: `m${at}`, identifier: 20 + at, address: `m${at}:1` }));
    expect(refused({ members: [...change.members, ...many], threshold: 9 })).toMatch(/at most 15 cosigners/);
    expect(refused({ nonce: new Uint8Array(3) })).toMatch(/nonce of 16 bytes, found 3/);
    expect(refused({ dealers: ['a'] })).toMatch(/at least 2 dealers, and this change has 1/);
    expect(refused({ dealers: ['a', 'd'] })).toMatch(/only members of the old epoch/);
    const renumbered = change.members.map((member) => (member.name === 'd' ? { ...member, identifier: 3 } : member));
    const withoutC = renumbered.filter(({ name }) => name !== 'c');
    expect(refused({ members: withoutC, threshold: 3 })).toMatch(/d needs a new identifier: .* had 3/);
    const [chain] = change.chains;
    if (chain === undefined) throw new Error('no chain');
    expect(refused({ chains: [{ ...chain, chainId: 'other' }] })).toMatch(
      /no share of other, which the change passes on/,
    );
    const commitments = [...chain.commitments].reverse();
    expect(refused({ chains: [{ ...chain, commitments }] })).toMatch(/another key share set of chain-1/);
    expect(
      cluster.input('d', (core) => core.changeEpoch({ ...change, chains: [{ ...chain, commitments }] }, () => {})),
    ).toMatch(/the key share set that ends/);
  });

  it('a second change is refused while the first is under way', () => {
    const { cluster, change } = onTheWay();
    const other = { ...change, threshold: 4 };
    cluster.authorise(change, ['a']);
    expect(cluster.input('a', (core) => core.changeEpoch(other, () => {}))).toMatch(/under way/);
    expect(withdraw(cluster, 'a')).toBeUndefined();
    expect(cluster.input('a', (core) => core.changeEpoch(other, () => {}))).toBeUndefined();
    expect(withdraw(cluster, 'a')).toBeUndefined();
    expect(cluster.input('a', (core) => core.changeEpoch(change, () => {}))).toBeUndefined();
  });
});

describe('a change that is given up', () => {
  it('before anybody has closed leaves the old epoch as it was, and another change can follow', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ['a', 'b', 'c']);
    cluster.run(100);
    for (const name of ABC) expect(withdraw(cluster, name)).toBeUndefined();
    cluster.authorise(change, ['d', 'e']);
    cluster.run(1000);
    expect(cluster.epochs()).toEqual([1, 1, 1, 0, 0]);
    expect(cluster.vote('c', 2n)).toBe('signed');
    cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
    cluster.until(() => areIn(cluster, 2, ABC));
  });

  it('goes on if the log says so later, though its new members take part in another one by then', () => {
    const next = ['c', 'd', 'e'];
    for (let steps = 1; ; steps += 7) {
      const cluster = new EpochCluster(ABC, 2, ['d', 'e']);
      expect(cluster.vote('a', 1n)).toBe('signed');
      cluster.authorise(cluster.change(next, 2, ['a', 'b']), ALL);
      const other = cluster.change(next, 2, ['a', 'b']);
      let left = steps;
      cluster.until(() => left-- <= 0 || areIn(cluster, 2, next));
      if (areIn(cluster, 2, next)) break;
      // The leader may have proposed the end of the epoch, and the others do not know yet.
      const leader = ABC.find((name) => cluster.core(name).status().role === 'leader') ?? '';
      cluster.mute.add(leader);
      for (const name of ALL) withdraw(cluster, name);
      for (const name of [...ALL].reverse()) cluster.input(name, (core) => core.changeEpoch(other, () => {}));
      cluster.run(50);
      cluster.mute.delete(leader);
      cluster.run(8000);
      expect(areIn(cluster, 2, next), `after ${steps} steps`).toBe(true);
    }
  });

  it('is not given up by an operator whose cosigner has begun the next epoch', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ['a', 'b', 'c', 'd']);
    cluster.until(() => areIn(cluster, 2, ['a', 'b', 'c', 'd']));
    expect(cluster.vote('a', 2n)).toBe('signed');
    expect(withdraw(cluster, 'a')).toMatch(/epoch 2 has begun here: there is no way back/);
  });
});

describe('a crash', () => {
  it('of a new member that holds its shares: it begins with the closings that the others keep', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ALL);
    cluster.until(() => holds(cluster, 'e'));
    cluster.kill('e');
    cluster.until(() => areIn(cluster, 2, ['a', 'b', 'c', 'd']));
    for (const name of ABC) {
      cluster.kill(name);
      cluster.start(name);
    }
    cluster.start('e');
    cluster.until(() => areDone(cluster, ALL));
    expect(cluster.vote('e', 1n, 2)).toBe('denied');
    expect(cluster.vote('e', 2n)).toBe('signed');
  });

  it('in which a member loses its store: its earlier sub-shares are not dealt to the new one', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ALL);
    const dealt = () => foldRecords(cluster.member('a').disk).changes.changes.at(-1)?.dealt ?? [];
    cluster.until(() => dealt().some(({ member }) => member === 'e'));
    // Only the disks remember to which store was dealt. Without d, e would be needed.
    for (const name of ['a', 'b', 'd', 'e']) cluster.kill(name);
    for (const name of ['a', 'b']) cluster.start(name);
    cluster.renew('e');
    cluster.authorise(change, ['e']);
    cluster.run(3000);
    expect(cluster.epochs()).toEqual([1, 1, 1, -1, 0]);
    expect(cluster.member('e').shareSets).toEqual([]);
  });
});

describe('shares that a crash kept from being destroyed', () => {
  it('of an epoch that is over are destroyed at the next start, those of a later one never', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ALL);
    const [first] = cluster.member('a').shareSets;
    cluster.until(() => ALL.every((name) => cluster.core(name).status().change === undefined));
    cluster.run(50);
    cluster.kill('a');
    const member = cluster.member('a');
    const [second] = member.shareSets;
    if (first === undefined || second === undefined) throw new Error('no key share sets');
    const third = { ...second, epoch: { number: 3, name: '33'.repeat(8) } };
    member.shareSets = [first, second, third];
    member.forgotten.length = 0;
    cluster.start('a');
    cluster.run(10);
    expect(member.forgotten).toEqual([1]);
    expect(member.shareSets.map(({ epoch }) => epoch.number)).toEqual([2, 3]);
  });

  it('of a change that was withdrawn from stay: the others may agree on it at that moment', () => {
    const elsewhere = onTheWay();
    elsewhere.cluster.authorise(elsewhere.change, ALL);
    elsewhere.cluster.until(() => elsewhere.cluster.epochs().every((each) => each === 2));
    const second = elsewhere.cluster.member('c').shareSets.find(({ epoch }) => epoch.number === 2);
    if (second === undefined) throw new Error('no shares of epoch 2');
    const { cluster, change } = onTheWay();
    const member = cluster.member('c');
    const [first] = member.shareSets;
    if (first === undefined) throw new Error('no shares of epoch 1');
    const restarted = () => {
      cluster.run(100);
      cluster.kill('c');
      member.shareSets = [first, second];
      member.forgotten.length = 0;
      cluster.start('c');
      cluster.run(10);
      return member.forgotten;
    };
    cluster.authorise(change, ['c']);
    expect(restarted()).toEqual([]);
    expect(cluster.input('c', (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
    expect(restarted()).toEqual([]);
  });

  it('of an epoch that is still dealt from stay until every member has begun', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ALL);
    cluster.until(
      () => cluster.core('a').status().epoch.number === 2 && cluster.core('a').status().change !== undefined,
    );
    cluster.kill('a');
    cluster.start('a');
    expect(cluster.member('a').forgotten).toEqual([]);
    cluster.until(() => cluster.core('a').status().change === undefined);
    cluster.run(20);
    expect(cluster.member('a').forgotten).toEqual([1]);
  });
});

describe('two epochs', () => {
  it('have no connection with one another: a cosigner that is behind takes no part', () => {
    const { cluster, change } = onTheWay();
    cluster.kill('c');
    const [d] = ['d'];
    cluster.authorise(
      { ...change, members: change.members.filter(({ name }) => name !== 'c' && name !== 'e'), threshold: 2 },
      ['a', 'b', d],
    );
    cluster.until(() => ['a', 'b', d].every((name) => cluster.core(name).status().epoch.number === 2));
    cluster.start('c');
    cluster.run(1000);
    expect(cluster.core('c').status().connected).toEqual([]);
    expect(cluster.core('a').status().connected).not.toContain('c');
    expect(cluster.core('c').status().hasLeader).toBe(false);
  });

  it('take no chain in between: its key would not pass over', () => {
    const { cluster, change } = onTheWay();
    cluster.authorise(change, ['a']);
    const [shareSet] = cluster.member('a').shareSets;
    const chain = shareSet?.chains[0];
    if (chain === undefined) throw new Error('no chain');
    const added = {
      ...chain,
      chainId: 'other',
      limits: { heightJump: 1n, heightsPerSecond: 1n, roundMax: 1 },
      rawBytes: {},
    };
    expect(cluster.input('a', (core) => core.setChain(added as never))).toMatch(/a change of epoch is under way/);
    expect(
      cluster
        .core('a')
        .status()
        .chains.map(({ chainId }) => chainId),
    ).toEqual([CHAIN]);
    expect(voteOf(1n).length).toBeGreaterThan(0);
  });
});
