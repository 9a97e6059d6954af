// What a vote takes beside the yardstick's, as counts of all processes together.

import { globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../support/cluster.mjs';
import { launched } from '../fleet-cluster.mjs';
import { votesOf } from '../nodes.mjs';
import { startBare } from '../other-signers.mjs';
import { figures, Rig } from '../rig.mjs';
import { BLOCK_MS, fixed } from './cells.mjs';

const CHAINS = 32;
const COUNTED = join(import.meta.dirname, '..', 'counted-build.mjs');

/** @param {import('./cells.mjs').Options} options */
export async function counts({ program, quick }) {
  await using rig = new Rig(program);
  const directory = rig.newDirectory();
  const commandOf = (name, main = join(root, 'packages/cli/dist/bin.js')) =>
    launched(COUNTED, join(directory, `${name}.json`), main);
  const files = () => globSync(join(directory, '*.json'));
  const signer = await rig.serve(CHAINS, { commandOf });
  const take = async (processes) => {
    for (const file of files()) rmSync(file);
    for (const child of processes) child.kill('SIGUSR2');
    await signer.cluster.until(() => files().length === processes.length, 'the counts');
    return files().map((file) => JSON.parse(readFileSync(file, 'utf8')));
  };
  const measure = async ({ chains, processes }) => {
    await rig.run(votesOf(chains, BLOCK_MS), quick ? 1 : 10);
    await take(processes);
    const { signed } = figures(await rig.run(votesOf(chains, BLOCK_MS), quick ? 2 : 10));
    const sums = {};
    for (const [name, count] of (await take(processes)).flatMap(Object.entries))
      sums[name] = (sums[name] ?? 0) + count / signed;
    return sums;
  };
  const ours = await measure(signer);
  const bare = await measure(await rig.serveBy((home, chains) => startBare(home, chains, commandOf), CHAINS));
  return Object.keys(ours)
    .sort()
    .map((name) => ({ what: `for a vote: ${name}`, ours: fixed(ours[name]), bare: fixed(bare[name]) }));
}
