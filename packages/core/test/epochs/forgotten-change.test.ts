import { expect, it } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { aboutChange, encodeCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { nameChange } from '../../src/epochs/planning/epoch-change.js';
import { endWith } from './ends.js';
import { EpochCluster } from './epoch-cluster.js';

const ALL = ['a', 'b', 'c', 'd'];
const HONEST = ['a', 'b', 'c'];

for (const others of [3, 4])
  it(`a liar of 3 of 4 ends the epoch with a change that everybody withdrew from ${others} changes ago: they still sign`, () => {
    const cluster = new EpochCluster(ALL, 3);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.run(500);
    const first = cluster.change(ALL, 3, HONEST);
    const named = nameChange(first, hashes.sha256);
    const withdraw = () => {
      for (const name of ALL) expect(cluster.input(name, (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
      cluster.run(100);
    };
    cluster.authorise(first, ALL);
    const sharesOf = (name: string) =>
      cluster.member(name).shareSets.find((each) => each.epoch.name === named.id.slice(0, 16));
    cluster.until(() => ALL.every((name) => sharesOf(name) !== undefined));
    withdraw();
    // Then they try others, which do not get far: one operator is late each time.
    for (let at = 0; at < others; at++) {
      cluster.authorise(cluster.change(ALL, 3, HONEST), HONEST);
      cluster.run(100);
      for (const name of HONEST)
        expect(cluster.input(name, (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
      cluster.run(100);
    }
    expect(cluster.vote('a', 2n)).toBe('signed');
    const end = endWith(cluster, first);
    for (const to of HONEST) cluster.deliver('d', to, encodeCeremony(aboutChange(named.idBytes, { end })));
    cluster.run(20_000);
    const again = HONEST.map((name) => cluster.input(name, (core) => core.changeEpoch(first, () => {})));
    cluster.run(20_000);
    expect(
      HONEST.map((name) => cluster.vote(name, 3n)),
      `epochs ${cluster.epochs()}; authorised again: ${again}`,
    ).toContain('signed');
  });
