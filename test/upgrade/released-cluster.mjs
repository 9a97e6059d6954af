// A cluster of a release, and what the test data say of it: its homes, and the last votes that its nodes have got.

import { equal } from 'node:assert/strict';
import { join } from 'node:path';
import { Cluster, HEIGHT_JUMP } from '../support/cluster.mjs';
import { killAll, PASSPHRASE, passphraseFlags } from '../support/cosigner-steps.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { blockOf, testNode } from '../support/validator.mjs';
import { packHome } from './pack-home.mjs';

export const CHAIN = 'main-1';
/** The last height of the signer that the cluster takes over from. */
export const FLOOR = 100;

/**
 * Makes the homes, and does not start them.
 *
 * @param {string} release - the built tree
 */
export async function releasedCluster(release, { isEncrypted = false, keyFile, floorFlags = ['--floor', `${FLOOR}`] }) {
  const lastVotes = {};
  /** `vote` asks the node for a prevote and a precommit at each of these heights. */
  const listen = async (chainId) => {
    const node = stopAtEnd(testNode(chainId));
    await node.start();
    const vote = async (...heights) => {
      for (const height of heights) lastVotes[chainId] = await signHeight(node, BigInt(height));
    };
    return { node, vote };
  };
  const { node, vote } = await listen(CHAIN);
  const lock = isEncrypted ? passphraseFlags() : ['--plaintext-shares'];
  const command = [process.execPath, join(import.meta.dirname, 'cheap-scrypt.mjs'), release];
  const made = { chainId: CHAIN, nodes: [node.address], keyFile, heightJump: HEIGHT_JUMP, command };
  const cluster = stopAtEnd(await Cluster.create({ ...made, keyFlags: [...floorFlags, ...lock] }));
  if (isEncrypted) cluster.startFlags = lock;
  const describe = async () => {
    await killAll(cluster);
    const homes = {};
    for (const name of cluster.names) homes[name] = await describeHome(cluster, name);
    return { madeAt: new Date().toISOString(), passphrase: isEncrypted ? PASSPHRASE : null, lastVotes, homes };
  };
  return { cluster, lock, node, vote, listen, describe };
}

/** @returns the precommit */
async function signHeight(node, height) {
  const seconds = Math.floor(Date.now() / 1000);
  const blockId = blockOf(height);
  let answer;
  for (const type of ['prevote', 'precommit']) {
    answer = await node.signVote({
      type,
      height,
      round: 0,
      blockId,
      timestamp: { seconds: BigInt(seconds), nanos: 0 },
    });
    equal(answer.kind, 'signed', `The ${type} at ${height} was refused: ${answer.description}`);
  }
  const [hash, partSetHash] = [blockId.hash.toHex(), blockId.partSetHash.toHex()];
  const publicKey = (await node.getPublicKey()).toHex();
  return { height: String(height), seconds, hash, partSetHash, signature: answer.signature.toHex(), publicKey };
}

/** The files of a home, and what the release itself reads in them. @param {Cluster} cluster @param {string} name */
async function describeHome(cluster, name) {
  const { chains: marks, position } = JSON.parse(await cluster.must(name, 'state', 'show', '-o', 'json'));
  // A newcomer has no key yet.
  const shown = await cluster.runBeside(name, 'keys', 'show', '-o', 'json');
  const keys = shown.status === 0 ? JSON.parse(shown.stdout) : null;
  return { keys, marks, batches: position.batches, files: packHome(cluster.home(name)) };
}
