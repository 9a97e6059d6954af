// What an operator does to upgrade or downgrade (docs/cluster-file.md#upgrades).

/** @typedef {import('../support/cluster.mjs').Cluster} Cluster */

/** Not in alphabetical order, so that the order of the list and that of the names differ. */
export const NAMES = ['paris', 'london', 'berlin'];

/**
 * Gives one cosigner after the other another program.
 *
 * @param {Cluster} cluster
 * @param {{ program: string, order: readonly string[], between: (after: string) => Promise<unknown> }} options -
 *   `between` lets the mixed cluster sign for a while
 */
export async function roll(cluster, { program, order, between }) {
  cluster.useProgram(program);
  for (const name of order) {
    await untilAllConnected(cluster);
    await stopCosigner(cluster, name);
    await cluster.must(name, 'config', 'check');
    cluster.start(name);
    await cluster.untilReady(...cluster.names);
    await untilAllConnected(cluster);
    await between(`the restart of ${name}`);
  }
}

/** @param {Cluster} cluster @param {string} name */
export async function stopCosigner(cluster, name) {
  const child = cluster.processes.get(name);
  if (child === undefined) throw new Error(`${name} has ended by itself`);
  child.kill('SIGTERM');
  await cluster.until(async () => child.ended !== undefined, `${name} to stop`);
  if (child.ended !== '0') throw new Error(`${name} has ended with ${child.ended} when it was stopped`);
}

/** A cosigner is also ready without one of the others. @param {Cluster} cluster */
function untilAllConnected(cluster) {
  const hasAll = async (name) => (await cluster.status(name))?.peers.every(({ connected }) => connected);
  return cluster.until(
    async () => (await Promise.all(cluster.names.map(hasAll))).every(Boolean),
    'every cosigner to be connected with all others',
  );
}
