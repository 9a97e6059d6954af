// A real cluster for many chains. The first chain comes from `cluster create`. The other keys are
// dealt in this process, because a command for each would take minutes.

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { dealKey, loadConfig, readCurrentEpoch } from '@quorumsign/home';
import { shareSetFolder, writeShare } from '@quorumsign/home/keystore';
import { Cluster, HEIGHT_JUMP_MAX, program, sleep } from '../support/cluster.mjs';

export const NAMES = ['alpha', 'beta', 'gamma'];
export const THREE_OF_FIVE = { names: [...NAMES, 'delta', 'epsilon'], threshold: 3 };
const TRANSFERS_MAX = 20;
const TRANSFER_MS = 250;

/** The cosigner that dials a node: the chains go round, and so do the nodes of one chain. */
export function spread(chain, node = 0, names = NAMES) {
  return names[(chain + node) % names.length];
}

/**
 * Makes the homes, and starts nothing.
 *
 * @param {(import('./nodes.mjs').Chain & { settings?: object })[]} chains `settings`: more of its entry
 * @param options those of `Cluster.create`; `dialledBy`: as `spread`
 */
export async function createFleet(chains, { names = NAMES, dialledBy = spread, ...options } = {}) {
  const cluster = await Cluster.create({ chainId: chains[0].chainId, names, ...options });
  try {
    await dealKeys(cluster, chains.slice(1));
    for (const name of names) {
      const entries = chains.map(({ chainId, number, addresses, settings }, at) => {
        const own = addresses.filter((_address, node) => dialledBy(number, node, names) === name);
        const nodes = own.map((address) => ({ address }));
        const floor = at === 0 ? undefined : '0';
        return `  - ${JSON.stringify({ chainId, floor, limits: { heightJump: HEIGHT_JUMP_MAX }, nodes, ...settings })}\n`;
      });
      cluster.configure(/^chains:\n(?: .*\n)+/m, () => `chains:\n${entries.join('')}`, [name]);
    }
  } catch (error) {
    cluster.destroy();
    throw error;
  }
  return cluster;
}

async function dealKeys(cluster, chains) {
  const home = cluster.home(cluster.names[0]);
  const { members, threshold, epoch } = await readCurrentEpoch(home, await loadConfig(home));
  const identifiers = members.map(({ identifier }) => identifier);
  const plan = { keyFile: undefined, threshold, identifiers, epoch: epoch.number };
  for (const { chainId } of chains) {
    const { group, shares } = await dealKey({ randomBytes }, plan);
    const written = members.map(({ name, identifier }) => {
      const directory = shareSetFolder(join(cluster.home(name), 'shares'), epoch);
      const share = shares.find((each) => each.identifier === identifier);
      return writeShare({ directory, chainId, recipient: undefined, passphrase: undefined }, group, share);
    });
    await Promise.all(written);
    for (const share of shares) share.destroy();
  }
}

/** The command that runs a module with the launcher's options. */
export function launched(...moduleAndArguments) {
  const shell = readFileSync(program, 'utf8')
    .match(/(?<=^':' \/\/; ).*/gm)
    .join('\n');
  return ['sh', '-c', shell, ...moduleAndArguments];
}

/** Gives this cosigner the leadership. The cluster also moves it by itself, even while the command starts. */
export async function lead(cluster, name) {
  let said = '';
  for (let transfers = 0; ; transfers++) {
    const leader = await cluster.untilLeader();
    if (leader === name) return;
    if (transfers === TRANSFERS_MAX) throw new Error(`${name} does not lead after ${transfers} transfers. ${said}`);
    said = (await cluster.runBeside(leader, 'leader', 'transfer', name)).stderr;
    await sleep(TRANSFER_MS);
  }
}
