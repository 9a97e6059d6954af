// Makes a 2-of-3 cluster with one chain for each way in which a node and a signer connect, and one
// more chain for an honest node.

import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster, program } from '../support/cluster.mjs';

export const CANARY = 'canary-1';
/** A noise:// node's identity; the signers pin it. */
export const NOISE_IDENTITY = Buffer.alloc(32, 77);

/**
 * @param canary - the address of the honest node, dialled by all
 * @param nodes - by chain and cosigner name: entries of `chains[].nodes`
 */
export async function createFuzzedCluster(canary, nodes) {
  const cluster = await Cluster.create({ chainId: CANARY, nodes: [canary] });
  for (const [chainId, of] of Object.entries(nodes)) addChain(cluster, chainId, of);
  return cluster;
}

function addChain(cluster, chainId, of) {
  const out = join(cluster.directory, `shares-${chainId}`);
  must(cluster.run(cluster.names[0], 'keys', 'generate', '--chain-id', chainId, '--plaintext-shares', '--out', out));
  for (const name of cluster.names) {
    cpSync(join(out, name, 'shares'), join(cluster.home(name), 'shares'), { recursive: true });
    const entries = (of[name] ?? []).map((each) => `      - ${each}\n`).join('');
    // Some cases are long silences, so these chains are declared slow.
    const chain = `  - chainId: ${chainId}\n    floor: "0"\n    silenceAfter: 1h\n    nodes:${entries === '' ? ' []' : `\n${entries}`}\n`;
    cluster.configure(/^keys:/m, `${chain}keys:`, [name]);
  }
}

/** The group's public key of a chain, from the public part of a home. */
export function publicKeyOf(cluster, chainId) {
  const { groupKey } = JSON.parse(
    readFileSync(join(cluster.home(cluster.names[0]), 'shares', `${chainId}.json`), 'utf8'),
  );
  return Buffer.from(groupKey, 'base64');
}

/**
 * Makes two authorities: the one of the nodes, and a foreign one. Each issues a certificate for the
 * signer and one for a node.
 */
export function createCertificates() {
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-fuzz-'));
  for (const ca of ['ca', 'foreign-ca']) {
    const at = join(directory, ca);
    quorumsign('certs', 'node-ca', '--out', at);
    for (const side of ['signer', 'node']) {
      quorumsign('certs', 'issue', '--for', side, '--ca', at, '--san', '127.0.0.1', '--out', at);
    }
  }
  return {
    directory,
    path: (...parts) => join(directory, ...parts),
    read: (...parts) => readFileSync(join(directory, ...parts)),
  };
}

function quorumsign(...args) {
  must(spawnSync(process.execPath, [program, ...args], { encoding: 'utf8' }));
}

function must({ status, stderr }) {
  if (status !== 0) throw new Error(`quorumsign ended with ${status}: ${stderr}`);
}
