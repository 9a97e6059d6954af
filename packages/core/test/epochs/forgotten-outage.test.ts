import { expect, it } from 'vitest';
import { decodeEntryData } from '../../src/signing/replication/entry-data.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { EpochCluster } from './epoch-cluster.js';

const ABC = ['a', 'b', 'c'];

for (const tries of [3, 4])
  it(`nobody lies: the network fails as the epoch ends, and the operators try ${tries} other changes meanwhile`, () => {
    const cluster = new EpochCluster(ABC, 2);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.run(500);
    const first = cluster.change(ABC, 2, ['a', 'b']);
    cluster.authorise(first, ABC);
    const hasEntry = (name: string) =>
      foldRecords(cluster.member(name).disk).raft.entries.some(({ data }) => decodeEntryData(data)?.$case === 'end');
    cluster.until(() => ABC.filter(hasEntry).length >= 2);
    for (const name of ABC) cluster.mute.add(name);
    cluster.cut();
    cluster.run(5000);
    const withdraw = () => {
      for (const name of ABC) expect(cluster.input(name, (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
      cluster.run(1000);
    };
    withdraw();
    for (let at = 0; at < tries; at++) {
      cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
      cluster.run(1000);
      withdraw();
    }
    cluster.mute.clear();
    cluster.cut();
    cluster.run(20_000);
    const again = ABC.map((name) => cluster.input(name, (core) => core.changeEpoch(first, () => {})));
    cluster.run(20_000);
    expect(cluster.epochs()).toEqual([2, 2, 2]);
    const found = `epochs ${cluster.epochs()}; closed ${ABC.map((name) => cluster.core(name).status().isClosed)}; ${again[0]}`;
    expect(
      ABC.map((name) => cluster.vote(name, 2n)),
      found,
    ).toContain('signed');
  });
