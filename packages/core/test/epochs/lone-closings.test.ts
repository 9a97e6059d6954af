import { expect, it } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { decodeCeremony, isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { nameChange } from '../../src/epochs/planning/epoch-change.js';
import { altered, endWith } from './ends.js';
import { EpochCluster } from './epoch-cluster.js';

const ALL = ['a', 'b', 'c', 'd'];
const HONEST = ['a', 'b', 'c'];

it('a member with an altered log follows the others when these have begun the next epoch and restarted', () => {
  const cluster = new EpochCluster(ALL, 3);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.lead('d');
  // Everybody holds its shares of the first change. Then the operators withdraw from it.
  const first = cluster.change(ALL, 3, HONEST);
  const named = nameChange(first, hashes.sha256);
  cluster.authorise(first, ALL);
  const sharesOf = (name: string) =>
    cluster.member(name).shareSets.find((each) => each.epoch.name === named.id.slice(0, 16));
  cluster.until(() => ALL.every((name) => sharesOf(name) !== undefined));
  for (const name of ALL) expect(cluster.input(name, (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
  cluster.run(3000);
  expect(cluster.epochs()).toEqual([1, 1, 1, 1]);
  expect(cluster.vote('a', 2n)).toBe('signed');
  const end = endWith(cluster, first);
  // The second change. d leads, and puts the end with the first one into c's log. The reports of a
  // and b about the end are late at c.
  const core = cluster.core('c');
  const take = core.frameReceived.bind(core);
  const late = new Set<string>();
  core.frameReceived = (connection, bytes) => {
    const message = isCeremony(bytes) ? decodeCeremony(bytes) : undefined;
    if (connection.peer === 'd' && message === undefined) take(connection, altered(bytes, end));
    else if (message?.end !== undefined) late.add(connection.connectionId);
    else if (!late.has(connection.connectionId)) take(connection, bytes);
  };
  const second = cluster.change(ALL, 3, HONEST);
  cluster.authorise(second, ALL);
  cluster.until(() => ['a', 'b'].every((name) => cluster.core(name).status().epoch.number === 2));
  // a and b restart, so c is on new connections with them, and hears everything. d says nothing any
  // more.
  core.frameReceived = take;
  cluster.kill('d');
  for (const name of ['a', 'b']) cluster.kill(name);
  for (const name of ['a', 'b']) cluster.start(name);
  cluster.run(60_000);
  const found = `epochs ${cluster.epochs()}; changes ${HONEST.map((name) => cluster.core(name).status().change?.id.slice(0, 8))}`;
  expect(
    HONEST.map((name) => cluster.vote(name, 3n)),
    found,
  ).toContain('signed');
}, 60_000);
