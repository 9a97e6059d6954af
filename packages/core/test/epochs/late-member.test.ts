import { expect, it } from 'vitest';
import { decodeEntryData } from '../../src/signing/replication/entry-data.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { EpochCluster } from './epoch-cluster.js';

for (const restarts of [true, false])
  it(`a member whose last change is not complete agrees with the next end, ${restarts ? 'after a restart' : 'without a restart'}`, () => {
    const MEMBERS = ['a', 'b', 'c', 'd', 'e'];
    const LAST = ['g', 'h', 'i'];
    const cluster = new EpochCluster(['a', 'b', 'c'], 2, ['d', 'e', ...LAST]);
    expect(cluster.vote('a', 1n)).toBe('signed');
    const up = ['a', 'b', 'c', 'd'];
    cluster.kill('e'); // not ready yet: the first of two that 3 of 5 can lose
    cluster.authorise(cluster.change(MEMBERS, 3, ['a', 'b']), up);
    cluster.until(() => up.every((name) => cluster.core(name).status().epoch.number === 2));
    cluster.run(1000);
    if (restarts) {
      cluster.kill('d');
      cluster.start('d');
      cluster.run(1000);
    }
    expect(cluster.vote('a', 2n)).toBe('signed');
    // d's operator has not authorised the next change. c dies when the end is in the logs, before
    // it agrees.
    cluster.authorise(cluster.change(LAST, 2, ['a', 'b', 'c']), ['a', 'b', 'c', ...LAST]);
    const hasEntry = (name: string) =>
      foldRecords(cluster.member(name).disk).raft.entries.some(({ data }) => decodeEntryData(data)?.$case === 'end');
    cluster.until(() => ['a', 'b', 'd'].every(hasEntry));
    expect(foldRecords(cluster.member('c').disk).changes.agreed.length).toBe(0);
    cluster.kill('c');
    cluster.run(60_000);
    const signed = cluster.vote('a', 3n);
    expect(
      LAST.map((name) => cluster.core(name).status().epoch.number),
      `epochs ${cluster.epochs()}; a: ${signed}`,
    ).toEqual([3, 3, 3]);
  });
