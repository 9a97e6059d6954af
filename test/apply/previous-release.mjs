// This command manages a cluster that release 0.3.0 has set up. Its machines have no `cluster serve`.

import { deepEqual, equal, match } from 'node:assert/strict';
import { VERSION } from '../../packages/cli/dist/version.js';
import { program } from '../support/cluster.mjs';
import { packTree } from './archives.mjs';
import { Twin } from './twin.mjs';

const FILE = ['-f', 'cluster.yaml', '--yes'];

export async function previousRelease({ hosts, state, releases, archive }) {
  const previous = releases['0.3.0'];
  if (previous.folder === undefined) return console.log(`!! SKIPPED the cosigners of 0.3.0: ${previous.reason}`);
  const cluster = new Twin(hosts, 'old');
  const { operator } = cluster;
  operator.program = previous.program;
  await cluster.create(packTree(state, previous.folder, '0.3.0'));
  operator.program = program;
  const logins = () => cluster.machines.map((name) => hosts.logins(name));
  operator.around = async (command) => {
    const expected = logins().map((count) => count + 1);
    const printed = await command();
    deepEqual(logins(), expected, 'one login for each machine');
    return printed;
  };
  const assertAll = async (expected) => {
    for (const { version, chains } of await cluster.statuses()) deepEqual([version, chains[0].pause?.cause], expected);
  };

  match(await operator.types('resume', 'side-1', '--floor', '10', ...FILE), /Ctrl-C will NOT stop/);
  await cluster.signs(11);
  equal((await operator.types('pause', 'side-1', '-o', 'json', ...FILE)).chainId, 'side-1');
  await assertAll(['0.3.0', 'operator']);
  cluster.give('state.json', JSON.stringify({ height: '20', round: 0, step: 3 }));
  await operator.types('resume', 'side-1', '--state', 'state.json', ...FILE);
  await assertAll(['0.3.0', undefined]);

  operator.edit((file) => Object.assign(file, { release: archive }));
  await operator.apply();
  await assertAll([VERSION, undefined]);
  equal(await cluster.vote(19), 'refused', 'the floor outlasts the upgrade');
  await cluster.signs(22);
  await cluster.node.stop();
}
