// The real files of a 2-of-3 Horcrux cluster, and the commands that make a cluster of ours from
// them (docs/move-in.md#without-a-cluster-file).

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, freePorts, HEIGHT_JUMP, program, root } from './cluster.mjs';
import { run } from './programs.mjs';

const TRIES_MAX = 10;
export const CHAIN = 'test-1';
// Source: made with the real horcrux v3.3.2, as the file says.
export const files = JSON.parse(readFileSync(join(root, 'packages/cli/test/data/own-horcrux-v3-files.json'), 'utf8'));
export const LAST_HEIGHT = BigInt(files.state[`${CHAIN}_share_sign_state.json`].height);

/** Returns the homes, in the order of the shards. They have the names that Horcrux gives them. */
export function writeHorcruxHomes(directory) {
  return Object.values(files.shards).map((shard) => {
    const home = join(directory, `cosigner_${shard.id}`);
    mkdirSync(join(home, 'state'), { recursive: true });
    writeFileSync(join(home, 'config.yaml'), files['config.yaml']);
    writeFileSync(join(home, `${CHAIN}_shard.json`), JSON.stringify(shard), { mode: 0o600 });
    for (const [name, state] of Object.entries(files.state))
      writeFileSync(join(home, 'state', name), JSON.stringify(state));
    return home;
  });
}

/**
 * Homes that the program `horcrux` can start from. Only the addresses in config.yaml differ from the
 * recorded files. Horcrux listens on all addresses: see `interop/isolated.mjs`.
 *
 * @param {(at: number) => string[]} nodesOf the addresses that a cosigner dials, counted from 0
 */
export async function runnableHomes(horcrux, directory, nodesOf) {
  const ports = await freePorts(3);
  const config = files['config.yaml'].replace(/p2pAddr: .*/g, () => `p2pAddr: tcp://127.0.0.1:${ports.pop()}`);
  const homes = writeHorcruxHomes(directory);
  for (const [at, home] of homes.entries()) {
    const nodes = nodesOf(at).map((address) => `- privValAddr: ${address}`);
    writeFileSync(join(home, 'config.yaml'), config.replace(/- privValAddr: .*/, nodes.join('\n')));
  }
  makeEciesKeys(horcrux, directory, homes[0]);
  return homes;
}

/**
 * Makes the keys by which Horcrux cosigners talk to each other. If a coordinate begins with a zero
 * byte, Horcrux 3.3.2 writes that byte at its end, and cannot sign. That is one set in about 40.
 */
export function makeEciesKeys(horcrux, out, home, shards = 3) {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    run(undefined, horcrux, 'create-ecies-shards', '--shards', String(shards), '--out', out, '--home', home);
    const { eciesPubs } = JSON.parse(readFileSync(join(home, 'ecies_keys.json'), 'utf8'));
    const points = eciesPubs.map((text) => Buffer.from(text, 'base64'));
    if (points.every((point) => point[32] !== 0 && point[64] !== 0)) return;
  }
  throw new Error(`expected usable keys of Horcrux within ${TRIES_MAX} tries, found none`);
}

/** Homes without shares. */
export function clusterOfShards(homes, nodes, more = []) {
  const keyFlags = homes.flatMap((home) => {
    const out = `${home}.json`;
    run(undefined, program, 'keys', 'import', '--from', 'horcrux', home, '--chain-id', CHAIN, '--public', '--out', out);
    return ['--shards', out];
  });
  return Cluster.create({ chainId: CHAIN, nodes, keyFlags, more, heightJump: HEIGHT_JUMP });
}

/** The second import. `lock`: the flags that say how the shares are locked. */
export async function importShards(cluster, homes, lock) {
  await Promise.all(
    cluster.names.map((name, at) => cluster.must(name, 'keys', 'import', '--from', 'horcrux', homes[at], ...lock)),
  );
}
