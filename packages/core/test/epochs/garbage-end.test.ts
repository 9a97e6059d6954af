import { expect, it } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { aboutChange, encodeCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { nameChange } from '../../src/epochs/planning/epoch-change.js';
import { EpochCluster } from './epoch-cluster.js';

const ALL = ['a', 'b', 'c', 'd'];

it('the leader does not propose an end of the epoch that the others would refuse', () => {
  const cluster = new EpochCluster(ALL, 3);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.lead('a');
  // a's operator authorises a change, withdraws from it, and authorises another one. Nobody else
  // does anything.
  const first = cluster.change(ALL, 3, ['a', 'b', 'c']);
  cluster.authorise(first, ['a']);
  cluster.run(100);
  cluster.input('a', (core) => core.withdrawFromChange(() => {}));
  cluster.run(100);
  cluster.authorise(cluster.change(ALL, 3, ['a', 'b', 'c']), ['a']);
  cluster.run(500);
  expect(cluster.vote('a', 2n)).toBe('signed');
  const holders = { digest: new Uint8Array(3000), commitments: [], members: [] };
  const frame = encodeCeremony(
    aboutChange(nameChange(first, hashes.sha256).idBytes, { end: { change: first, holders } }),
  );
  cluster.deliver('d', 'a', frame);
  cluster.run(20_000);
  const bad = cluster.member('b').events.filter(({ kind }) => kind === 'bad-frame');
  expect(
    ALL.map((name) => cluster.vote(name, 3n)),
    JSON.stringify(bad[0]),
  ).toContain('signed');
});
