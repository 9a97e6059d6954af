import { expect, it } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { aboutChange, encodeCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { nameChange } from '../../src/epochs/planning/epoch-change.js';
import { decodeEntryData } from '../../src/signing/replication/entry-data.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { endWith } from './ends.js';
import { EpochCluster } from './epoch-cluster.js';

const OLD = ['a', 'b', 'c'];
const NEXT = ['d', 'e', 'f'];

it('everybody withdraws during an outage, and the new machines are set up anew: the old epoch goes on', () => {
  const cluster = new EpochCluster(OLD, 2, NEXT);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  cluster.authorise(cluster.change(NEXT, 2, ['a', 'b']), [...OLD, ...NEXT]);
  const hasEntry = (name: string) =>
    foldRecords(cluster.member(name).disk).raft.entries.some(({ data }) => decodeEntryData(data)?.$case === 'end');
  // The network fails when the end of the epoch is in the logs, and nobody knows yet that it is
  // committed.
  cluster.until(() => OLD.filter(hasEntry).length >= 2);
  for (const name of [...OLD, ...NEXT]) cluster.mute.add(name);
  cluster.cut();
  cluster.run(5000);
  const answers = [...OLD, ...NEXT].map((name) => cluster.input(name, (core) => core.withdrawFromChange(() => {})));
  cluster.run(1000);
  for (const name of NEXT) cluster.renew(name);
  cluster.mute.clear();
  cluster.cut();
  cluster.run(20_000);
  const found = `withdrawals: ${answers.map((each) => each ?? 'done')}; epochs ${cluster.epochs()}; closed ${OLD.map((name) => cluster.core(name).status().isClosed)}`;
  expect(
    OLD.map((name) => cluster.vote(name, 2n)),
    found,
  ).toContain('signed');
});

it('a liar of 3 of 4 brings back a change that everybody withdrew from, when its new machines are gone', () => {
  const all = ['a', 'b', 'c', 'd'];
  const cluster = new EpochCluster(all, 3, ['e', 'f', 'g']);
  const next = ['e', 'f', 'g'];
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  const change = cluster.change(next, 2, ['a', 'b', 'c']);
  const named = nameChange(change, hashes.sha256);
  cluster.authorise(change, [...all, ...next]);
  cluster.until(() => next.every((name) => cluster.member(name).shareSets.length > 0));
  for (const name of [...all, ...next])
    expect(cluster.input(name, (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
  cluster.run(3000);
  const end = endWith(cluster, change);
  for (const name of next) cluster.renew(name);
  cluster.run(3000);
  // They begin with another change.
  cluster.authorise(cluster.change(next, 2, ['a', 'b', 'c']), ['a', 'b', 'c']);
  cluster.run(1000);
  expect(cluster.vote('a', 2n)).toBe('signed');
  const frame = encodeCeremony(aboutChange(named.idBytes, { end }));
  for (const to of ['a', 'b', 'c']) cluster.deliver('d', to, frame);
  cluster.run(20_000);
  expect(
    ['a', 'b', 'c'].map((name) => cluster.vote(name, 3n)),
    `epochs ${cluster.epochs()}; closed ${all.map((name) => cluster.core(name).status().isClosed)}`,
  ).toContain('signed');
});
