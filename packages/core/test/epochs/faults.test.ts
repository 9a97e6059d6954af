import { describe, expect, it } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { aboutChange, decodeCeremony, encodeCeremony, isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { makeDeals } from '../../src/epochs/ceremony/deals.js';
import { nameChange } from '../../src/epochs/planning/epoch-change.js';
import { makeClosing } from '../../src/epochs/proofs/closings.js';
import type { Ceremony } from '../../src/gen/cosigner/cosigner.js';
import { frost, positionOf } from './a-change.js';
import { EpochCluster } from './epoch-cluster.js';
import { whole } from './slices.js';

const OLD = ['a', 'b', 'c'];
const NEXT = ['d', 'e', 'f'];

function has(cluster: EpochCluster, name: string, what: string): boolean {
  return cluster.member(name).events.some((event) => event.kind === 'epoch' && event.what === what);
}

/** Some frames of the ceremony do not reach a cosigner, until it starts again, or are altered. */
function intercept(
  cluster: EpochCluster,
  to: string,
  alter: (from: string, message: Ceremony) => Ceremony | undefined,
) {
  const core = cluster.core(to);
  const take = core.frameReceived.bind(core);
  core.frameReceived = (connection, bytes) => {
    const message = isCeremony(bytes) ? decodeCeremony(bytes) : undefined;
    const altered = message && alter(connection.peer, message);
    if (message === undefined) take(connection, bytes);
    else if (altered !== undefined) take(connection, encodeCeremony(altered));
  };
}

describe('a member that has begun the next epoch', () => {
  it('does not withdraw, even if it has signed only what was known before', () => {
    const cluster = new EpochCluster(OLD, 2, ['d', 'e']);
    cluster.vote('a', 1n);
    cluster.lead('a');
    // Only a knows of block 1 at height 5.
    cluster.mute.add('a');
    cluster.ask('a', 5n, 1);
    cluster.run(50);
    cluster.kill('a');
    cluster.mute.delete('a');
    cluster.run(1000);
    cluster.start('a');
    cluster.run(1000);
    cluster.authorise(cluster.change(['a', 'd', 'e'], 2, ['a', 'b']), ['a', 'b', 'd', 'e']);
    cluster.until(() => has(cluster, 'a', 'closed') || has(cluster, 'b', 'closed'));
    cluster.kill('e');
    cluster.until(() => has(cluster, 'a', 'begun') && has(cluster, 'd', 'begun'));
    expect(cluster.vote('d', 5n, 1)).toBe('signed');
    cluster.kill('d');
    cluster.run(50);
    expect(cluster.input('a', (core) => core.withdrawFromChange(() => {}))).toMatch(/no way back/);
    cluster.start('d');
    cluster.run(1000);
    // Otherwise b and c would open the old epoch again, and sign this.
    cluster.kill('a');
    expect(cluster.vote('b', 5n, 2)).not.toBe('signed');
  });

  for (const steps of [16, 48]) {
    it(`keeps its shares if another one dies before it has told everybody so, after ${steps} steps`, () => {
      const cluster = new EpochCluster(OLD, 2, NEXT);
      cluster.vote('a', 1n);
      cluster.authorise(cluster.change(NEXT, 2, ['a', 'b']), [...OLD, ...NEXT]);
      cluster.until(() => NEXT.some((name) => has(cluster, name, 'begun')));
      for (const deaf of ['e', 'c']) intercept(cluster, deaf, (from, message) => (from === 'd' ? undefined : message));
      let left = steps;
      cluster.until(() => left-- === 0);
      cluster.kill('d');
      cluster.run(3000);
      expect(cluster.vote('e', 2n)).toBe('signed');
    });
  }
});

describe('a member that has closed the old epoch', () => {
  it('gives no share of it after a restart, even if no new member is left', () => {
    const cluster = new EpochCluster(OLD, 2, NEXT);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.authorise(cluster.change(NEXT, 2, ['a', 'b']), [...OLD, ...NEXT]);
    cluster.until(() => OLD.every((name) => cluster.core(name).status().isClosed));
    for (const name of NEXT) cluster.kill(name);
    cluster.run(100);
    for (const name of OLD) cluster.kill(name);
    for (const name of OLD) cluster.start(name);
    for (const name of OLD) expect(cluster.core(name).status().isClosed).toBe(true);
    cluster.run(1000);
    expect(cluster.vote('a', 2n)).toBe('gave-up');
    // The change goes on when the new members are back.
    for (const name of NEXT) cluster.start(name);
    cluster.run(1000);
    expect(cluster.vote('d', 2n)).toBe('signed');
  });
});

describe('a member whose operator has not authorised the change', () => {
  it('agrees with the log, so that the change goes on if another one dies', () => {
    const cluster = new EpochCluster(OLD, 2, ['d']);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.authorise(cluster.change(['a', 'b', 'd'], 2, ['a', 'b']), ['a', 'b', 'd']);
    // Nobody hears that b agrees.
    for (const deaf of ['a', 'c', 'd'])
      intercept(cluster, deaf, (from, message) =>
        from === 'b' && message.agreements.length > 0 ? undefined : message,
      );
    cluster.until(() => cluster.core('b').status().isClosed);
    cluster.kill('b');
    cluster.until(() => ['a', 'd'].every((name) => cluster.core(name).status().epoch.number === 2));
    expect(cluster.vote('a', 2n)).toBe('signed');
  });
});

describe('a liar among 3 of 4', () => {
  it('that deals different polynomials and closes the old epoch too early: nobody follows it', () => {
    const all = ['a', 'b', 'c', 'd'];
    const cluster = new EpochCluster(all, 3);
    cluster.vote('a', 1n);
    const change = cluster.change(all, 3, ['a', 'b', 'd']);
    const named = nameChange(change, hashes.sha256);
    const share = cluster.member('d').shareSets[0]?.chains[0]?.share;
    if (share === undefined) throw new Error('no share');
    const deal = whole(makeDeals({ ...named, id: 'other' }, frost, () => share)).get(3);
    intercept(cluster, 'c', (from, message) =>
      from === 'd' && message.deal !== undefined ? { ...message, deal } : message,
    );
    const position = { ...positionOf(9, 9, 0, 1), store: cluster.member('d').storeId };
    const member = { identifier: 4, position, peerStores: new Map(), marks: [], results: [], share };
    const closing = makeClosing(named, member, { frost, ...hashes });
    cluster.authorise(change, all);
    for (const to of OLD) cluster.deliver('d', to, encodeCeremony(aboutChange(named.idBytes, { closings: [closing] })));
    cluster.run(3000);
    cluster.kill('d');
    expect(cluster.vote('a', 2n)).toBe('signed');
    // And the operators can withdraw from the change that cannot go on.
    for (const each of OLD) expect(cluster.input(each, (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
  });
});
