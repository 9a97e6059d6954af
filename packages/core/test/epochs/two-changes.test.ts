import { expect, it } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { aboutChange, decodeCeremony, encodeCeremony, isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { nameChange } from '../../src/epochs/planning/epoch-change.js';
import { makeClosing } from '../../src/epochs/proofs/closings.js';
import { frost, positionOf } from './a-change.js';
import { altered, endWith } from './ends.js';
import { EpochCluster } from './epoch-cluster.js';

const ALL = ['a', 'b', 'c', 'd'];
const HONEST = ['a', 'b', 'c'];

const LIES = ['none', 'a closing', 'as leader'] as const;

for (const lie of LIES)
  it(`one liar of 3 of 4 does not split the others over two changes, after they have withdrawn from one; its lie: ${lie}`, () => {
    const cluster = new EpochCluster(ALL, 3, ['e']);
    expect(cluster.vote('a', 1n)).toBe('signed');
    const leads = lie === 'as leader' ? 'd' : 'a';
    cluster.lead(leads);
    // Everybody holds its shares of the first change. Then the operators withdraw from it, just
    // before it ends.
    const first = cluster.change(ALL, 3, HONEST);
    const named = nameChange(first, hashes.sha256);
    cluster.authorise(first, ALL);
    const sharesOf = (name: string, epoch: number) =>
      cluster
        .member(name)
        .shareSets.find(
          (each) => each.epoch.number === epoch && (epoch === 1 || each.epoch.name === named.id.slice(0, 16)),
        );
    cluster.until(() => ALL.every((name) => sharesOf(name, 2) !== undefined));
    for (const name of ALL) expect(cluster.input(name, (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
    cluster.run(3000);
    expect(cluster.epochs()).toEqual([1, 1, 1, 1, 0]);
    expect(cluster.vote('a', 2n)).toBe('signed');
    // d knows this of the first change: each member has told everybody that it holds its shares.
    const deps = { frost, ...hashes };
    const end = endWith(cluster, first);
    const share = sharesOf('d', 1)?.chains[0]?.share;
    if (share === undefined) throw new Error('no share');
    const position = { ...positionOf(9, 9, 0, 1), store: cluster.member('d').storeId };
    const closing = makeClosing(
      named,
      { identifier: 4, position, peerStores: new Map(), marks: [], results: [], share },
      deps,
    );
    // Another change, in which e takes c's place. The frames from a and b to c are late for a
    // moment.
    const core = cluster.core('c');
    const take = core.frameReceived.bind(core);
    const late: (() => void)[] = [];
    core.frameReceived = (connection, bytes) => {
      if (connection.peer !== 'd') late.push(() => take(connection, bytes));
      else if (lie !== 'as leader') take(connection, bytes);
      else if (!isCeremony(bytes)) take(connection, altered(bytes, end));
    };
    // A leader that lies does not tell that it has closed the epoch.
    if (lie === 'as leader')
      for (const name of ['a', 'b', 'e']) {
        const other = cluster.core(name);
        const takeAll = other.frameReceived.bind(other);
        other.frameReceived = (connection, bytes) => {
          const isClosing = isCeremony(bytes) && (decodeCeremony(bytes)?.closings.length ?? 0) > 0;
          if (connection.peer !== 'd' || !isClosing) takeAll(connection, bytes);
        };
      }
    cluster.authorise(cluster.change(['a', 'b', 'd', 'e'], 3, ['a', 'b', 'd']), ['a', 'b', 'd', 'e']);
    // With the lies of a leader, nobody closes the epoch.
    if (lie === 'as leader') cluster.run(5000);
    else cluster.until(() => cluster.core('a').status().isClosed);
    // d tells c alone that it has closed the epoch for the first change, and nobody anything more.
    if (lie === 'a closing')
      cluster.deliver('d', 'c', encodeCeremony(aboutChange(named.idBytes, { end, closings: [closing] })));
    cluster.kill('d');
    core.frameReceived = take;
    for (const each of late) cluster.input('c', each);
    cluster.run(20_000);
    expect(
      [...HONEST, 'e'].map((name) => cluster.vote(name, 3n)),
      `epochs ${cluster.epochs()}`,
    ).toContain('signed');
  });
