/** Real cores on the stores of a pooled recovery. */

import { type HomeContents, planRecovery, type RecoveryPlan, recoveredRecords } from '@quorumsign/core';
import { describe, expect, it } from 'vitest';
import { storeName } from '../../../../core/src/signing/fence/own-position.js';
import { foldRecords } from '../../../../core/src/signing/storage/replay.js';
import { CHAIN, EpochCluster } from '../../../../core/test/epochs/epoch-cluster.js';
import { backup, deps, inputOf, NOW_MS, planOf } from '../../../../core/test/recovery/homes.js';
import { hashes } from '../../../../home/src/hashes.js';
import { ScheduledRefresh } from '../../../src/cosigner/scheduled-refresh.js';

const ALL = ['a', 'b', 'c'];

/** The chain stands still at height 10. The validator has voted there in rounds 0 and 1. */
function stopped(): EpochCluster {
  const cluster = new EpochCluster(ALL, 2);
  for (const round of [0, 1]) expect(cluster.vote('a', 10n, 1, round)).toBe('signed');
  cluster.run(300);
  for (const name of ALL) cluster.kill(name);
  return cluster;
}

/** Only `a` has its store. The disks of the others are destroyed. */
function recover(cluster: EpochCluster, names: readonly string[], height: bigint): RecoveryPlan {
  const homes = names.map((name): HomeContents => {
    const { shareSets, disk, storeId } = cluster.member(name);
    const known = shareSets.map(({ chains, ...rest }) => ({
      ...rest,
      chains: chains.map(({ chainId, group }) => ({ chainId, key: group.groupKey })),
    }));
    const stand = { name: storeName(storeId, hashes.hmacSha256).toHex(), batches: BigInt(disk.length) };
    const stores = [{ place: 'store', isCurrent: true, stand, state: foldRecords(disk) }];
    return { ...backup(name, known), ...(name === 'a' ? { hasStore: true, stores } : {}) };
  });
  const plan = planOf(
    planRecovery(inputOf(homes, { heights: new Map([[CHAIN, height]]), destroyed: ['b', 'c'] }), deps),
  );
  for (const name of plan.takers) {
    const member = cluster.member(name);
    const [own, from] = [recoveredRecords(plan, name), member.shareSets[0]];
    if (own === undefined || from === undefined) throw new Error(`${name} has no shares`);
    const chains = from.chains.filter(({ chainId }) => own.shares.chainIds.includes(chainId));
    member.shareSets.push({ ...from, chains, epoch: plan.epoch, recoveredFrom: own.shares.recoveredFrom });
    member.storeId = cluster.random(16);
    cluster.restore(name, own.records);
    cluster.start(name);
  }
  cluster.run(1000);
  return plan;
}

/** Lets the cosigners look for a refresh, as they do each second. None has a schedule. */
function refresher(
  cluster: EpochCluster,
  names: readonly string[],
): { look(): Promise<void>; log: string[]; clock: { ms: number } } {
  const [log, clock]: [string[], { ms: number }] = [[], { ms: 0 }];
  const say = (fields: object, text?: string) => log.push(`${text} ${JSON.stringify(fields)}`);
  const all = names.map(
    (name) =>
      new ScheduledRefresh({
        name,
        logger: { debug: say, info: say, warn: say, error: say },
        nowMs: () => clock.ms,
        // The clock of this machine is behind the one that has written its store.
        wallMs: () => NOW_MS - 1000,
        cosigner: {
          epochStatus: () => cluster.core(name).status(),
          authoriseChange: async (change) => cluster.authorise(change, [name]),
          assertNoKeyAside: async () => {},
          withdrawFromChange: async () => void cluster.input(name, (core) => core.withdrawFromChange(() => {})),
        },
        propose: () => {
          const wanted = { remove: [], add: [], renew: [], threshold: undefined };
          const proposed = cluster.input(name, (core) => core.proposeChange(wanted, (each) => `${each}:1`, true));
          if ('problem' in proposed) throw new Error(proposed.problem);
          return proposed;
        },
      }),
  );
  const look = async () => {
    for (let round = 0; round < 3; round++) {
      for (const each of all) await each.look();
      cluster.run(200);
    }
  };
  return { look, log, clock };
}

it('every cosigner serves the votes that a survivor has of a halted height, and no others there', () => {
  const cluster = stopped();
  recover(cluster, ['a', 'b'], 9n);
  for (const round of [0, 1]) {
    expect(cluster.vote('b', 10n, 2, round)).toBe('denied');
    expect(cluster.vote('b', 10n, 1, round)).toBe('signed');
  }
  expect([cluster.vote('b', 10n, 2, 2), cluster.vote('a', 11n)]).toEqual(['signed', 'signed']);
});

it('a backup that is older than one chain signs and changes the members with the survivor', () => {
  const cluster = stopped();
  const further = cluster.dealChain('chain-2', ALL, 2).get('a');
  if (further !== undefined) cluster.keepChain('a', further);
  expect(recover(cluster, ['a', 'b'], 20n).leftOut).toEqual([{ chainId: 'chain-2', holders: ['a'] }]);
  expect(cluster.vote('a', 21n)).toBe('signed');
  cluster.renew('c');
  cluster.authorise(cluster.change(ALL, 2, ['a', 'b'], ['c']), ALL);
  cluster.run(2000);
  expect(cluster.epochs()).toEqual([3, 3, 3]);
  expect(cluster.vote('c', 22n)).toBe('signed');
  expect(new Set(cluster.member('a').destroyed)).toEqual(new Set([CHAIN]));
});

describe('after a pooled recovery', () => {
  it('the cluster reshares by itself, once, and still serves the halted height', async () => {
    const cluster = stopped();
    recover(cluster, ALL, 9n);
    const { look, log, clock } = refresher(cluster, ALL);
    await look();
    expect(cluster.epochs()).toEqual([3, 3, 3]);
    expect(log.join()).toContain('refreshed after the recovery');
    expect(ALL.map((name) => cluster.member(name).shareSets.length)).toEqual([1, 1, 1]);
    expect([cluster.vote('c', 10n, 1, 0), cluster.vote('c', 10n, 1, 1)]).toEqual(['signed', 'signed']);
    clock.ms += 10 * 86_400_000;
    await look();
    expect(cluster.epochs()).toEqual([3, 3, 3]);
  });

  it('it tells the operator to replace a member that is gone, and begins no change', async () => {
    const cluster = stopped();
    recover(cluster, ['a', 'b'], 20n);
    const { look, log } = refresher(cluster, ['a', 'b']);
    await look();
    expect(log).toEqual([expect.stringMatching(/recovered without c.*members change --renew c /)]);
    expect(cluster.core('a').status().proposals).toEqual([]);
  });

  it('a refresh that is given up is tried again after a pause', async () => {
    const cluster = stopped();
    recover(cluster, ALL, 20n);
    cluster.lead('a');
    const { look, clock } = refresher(cluster, ['a', 'b']);
    const isUnderWay = () => cluster.core('a').status().change?.withdrawn === false;
    const seen = [];
    for (const minutes of [0, 2, 5, 13]) {
      clock.ms = minutes * 60_000;
      await look();
      seen.push(isUnderWay());
    }
    expect(seen).toEqual([true, false, false, true]);
  });
});

it('after a recovery that was typed on each machine, nothing is refreshed without a schedule', async () => {
  const cluster = stopped();
  for (const name of ALL) cluster.recover(name, 20n, []);
  cluster.run(1000);
  await refresher(cluster, ALL).look();
  expect(cluster.epochs()).toEqual([2, 2, 2]);
});
