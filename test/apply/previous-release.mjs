// This command refuses a cluster that release 0.3.0 has set up, and leaves it as it is.

import { deepEqual, match, notEqual } from 'node:assert/strict';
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
  operator.edit((file) => Object.assign(file, { release: archive }));
  for (const command of [
    ['cluster', 'apply'],
    ['resume', 'side-1', '--floor', '10'],
  ]) {
    const { code, all } = await operator.run([...command, ...FILE]);
    notEqual(code, 0, all);
    match(all, /alpha[\w, ]*: Its release is older than 0\.4\.0/);
  }
  for (const { version, chains } of await cluster.statuses())
    deepEqual([version, chains[0].pause?.cause], ['0.3.0', 'standby']);
  await cluster.node.stop();
}
