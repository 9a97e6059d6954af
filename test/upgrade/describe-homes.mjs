// What the test data say of a cluster: its homes, and the last votes that its nodes have got.

import { blockOf } from '../support/validator.mjs';
import { packHome } from './pack-home.mjs';

/** @typedef {import('../support/cluster.mjs').Cluster} Cluster */

export const PASSPHRASE = 'correct horse battery';

/** Kills the cosigners first. @param {Cluster} cluster */
export async function describeHomes(cluster, { isEncrypted, lastVotes }) {
  await Promise.all(cluster.names.map((name) => cluster.kill(name)));
  const homes = {};
  for (const name of cluster.names) homes[name] = await describeHome(cluster, name);
  return { madeAt: new Date().toISOString(), passphrase: isEncrypted ? PASSPHRASE : null, lastVotes, homes };
}

/** @param {import('@quorumsign/privval/test-node').TestNode} node @param {bigint} height @returns the precommit */
export async function signHeight(node, height) {
  const seconds = Math.floor(Date.now() / 1000);
  const blockId = blockOf(height);
  let signature;
  for (const type of /** @type {const} */ (['prevote', 'precommit'])) {
    const timestamp = { seconds: BigInt(seconds), nanos: 0 };
    const answer = await node.signVote({ type, height, round: 0, blockId, timestamp });
    if (answer.kind !== 'signed') throw new Error(`The ${type} at ${height} was refused: ${answer.description}`);
    signature = answer.signature;
  }
  const [hash, partSetHash] = [blockId.hash, blockId.partSetHash].map(hex);
  const publicKey = hex(await node.getPublicKey());
  return { height: String(height), seconds, hash, partSetHash, signature: hex(signature), publicKey };
}

/** The files of a home, and what the release itself reads in them. @param {Cluster} cluster @param {string} name */
async function describeHome(cluster, name) {
  const { chains: marks, position } = JSON.parse(await cluster.must(name, 'state', 'show', '-o', 'json'));
  // A newcomer has no key yet.
  const shown = await cluster.runBeside(name, 'keys', 'show', '-o', 'json');
  const keys = shown.status === 0 ? JSON.parse(shown.stdout) : null;
  return { keys, marks, batches: position.batches, files: packHome(cluster.home(name)) };
}

/** @param {Uint8Array} bytes */
function hex(bytes) {
  return Buffer.from(bytes).toString('hex');
}
