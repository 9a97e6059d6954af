// What the busiest cosigner uses under loads that validators have.

import { votesOf } from '../nodes.mjs';
import { figures, Rig } from '../rig.mjs';
import { residentMiB } from '../usage.mjs';

/** By the number of chains: the seconds of a block. The heavier load comes first, and warms the cluster. */
const LOADS = { 1: [1], 32: [1, 6], 256: [3, 6] };

/** @param {import('./cells.mjs').Options} options */
export async function sizing({ program, quick }) {
  const [warmSeconds, seconds] = quick ? [1, 2] : [30, 12];
  const rows = [];
  for (const [count, blocks] of Object.entries(LOADS)) {
    await using rig = new Rig(program);
    const { chains, processes: cosigners } = await rig.serve(Number(count));
    await rig.run(votesOf(chains, 1000 * blocks[0]), warmSeconds);
    for (const block of blocks) {
      const startMs = performance.now();
      const run = await rig.run(votesOf(chains, 1000 * block), seconds, cosigners);
      const cpus = Math.max(...run.used) / Math.min(performance.now() - startMs, 1000 * seconds);
      const size = { chains: chains.length, block, cpus, mib: Math.max(...cosigners.map(residentMiB)) };
      const { missed } = figures(run);
      const ours = `${cpus.toFixed(2)}, ${size.mib.toFixed(0)}${missed > 0 ? ` (${missed} missed)` : ''}`;
      rows.push({ what: `${count} chains with blocks of ${block} s: CPUs, MiB`, ours, size: { ...size, missed } });
    }
  }
  return rows;
}
