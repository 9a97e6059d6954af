// The signers that are measured beside a cluster, for `Rig.serveBy`. Each gets a new directory and chains, and returns
// processes that dial their nodes.

import { spawn, spawnSync } from 'node:child_process';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClusterAuthority, issueCosignerCertificate } from '@quorumsign/net/pki';
import { install } from '../support/chain/nodes.mjs';
import { freePorts } from '../support/cluster.mjs';
import { CHAIN, runnableHomes } from '../support/horcrux.mjs';
import { launched } from './fleet-cluster.mjs';

const nodeArguments = (chains) => chains.map(({ chainId, addresses }) => `${chainId}=${addresses[0]}`);

/** Call it before a network namespace is entered, where nothing can be downloaded. */
export function installReference() {
  return ['CometBFT 0.38.25', 'priv_val_server 0.38.25'].map((name) => {
    const { program, reason } = install(name);
    if (program === undefined) throw new Error(`expected ${name}, found none: ${reason}`);
    return program;
  });
}

/** The signer that comes with CometBFT: one process with the whole key of one chain. */
export function startReference(home, [{ chainId, addresses }]) {
  const [node, signer] = installReference();
  spawnSync(node, ['init', '--home', home]);
  const files = ['-priv-key', 'config/priv_validator_key.json', '-priv-state', 'data/priv_validator_state.json'];
  return [spawn(signer, ['-addr', addresses[0], '-chain-id', chainId, ...files], { cwd: home, stdio: 'ignore' })];
}

/** The same code for many chains in one process: `client/fleet/signer.go`. */
export function startOneKey(program, home, chains) {
  return [spawn(program, ['sign', home, ...nodeArguments(chains)], { stdio: ['pipe', 'ignore', 'inherit'] })];
}

/** The two processes of `bare.mjs`, with the options of Node that a cosigner has. */
export async function startBare(directory, chains, commandOf = (_role, main) => launched(main)) {
  const issued = { cluster: 'bare', now: new Date() };
  const authority = await createClusterAuthority(issued);
  const own = await issueCosignerCertificate({ ...issued, authority, cosigner: 'bare', days: 1 });
  for (const [name, pem] of Object.entries({ ca: authority.certificatePem, cert: own.certificatePem, key: own.keyPem }))
    writeFileSync(join(directory, `${name}.pem`), pem);
  const [port] = await freePorts(1);
  const nodes = nodeArguments(chains);
  return ['signer', 'leader'].map((role) => {
    const [file, ...args] = commandOf(role, join(import.meta.dirname, 'bare.mjs'));
    return spawn(file, [...args, role, directory, `${port}`, ...nodes], { stdio: ['ignore', 'ignore', 'inherit'] });
  });
}

/**
 * A 2-of-3 Horcrux, with one key for all chains. The nodes of the chains go round its cosigners.
 * Call it only in a network namespace: see `interop/isolated.mjs`.
 */
export async function startHorcrux(horcrux, directory, chains) {
  const nodesOf = (cosigner) => chains.flatMap(({ addresses }, at) => (at % 3 === cosigner ? addresses : []));
  const homes = await runnableHomes(horcrux, directory, nodesOf);
  return homes.map((home) => {
    for (const { chainId } of chains)
      copyFileSync(join(home, `${CHAIN}_shard.json`), join(home, `${chainId}_shard.json`));
    return spawn(horcrux, ['start', '--home', home], { stdio: 'ignore' });
  });
}
