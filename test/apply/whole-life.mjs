// What follows the move of a validator, up to the day on which it leaves. The chains have vote
// extensions, and the machines limit their logins.

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Net, SENTRIES } from '../support/chain/net.mjs';
import { faultsOf, isVoting, judge } from '../support/chain/outcome.mjs';
import { runnableHomes } from '../support/horcrux.mjs';
import { fromHosts, until } from './hosts.mjs';
import { worstDay } from './worst-day.mjs';

const FILE = ['-f', 'cluster.yaml'];

export const WHOLE_LIFE = [
  { what: 'destroy the key file', play: destroyKeyFile, goal: [0, 0] },
  { what: 'refresh the key shares', play: refresh, goal: [1, 0] },
  { what: 'lose two disks, and recover', play: worstDay, goal: [1, 0], mayMiss: true },
  { what: 'another key leaves to Horcrux', play: toHorcrux, goal: [2, 1] },
  { what: 'leave to a plain node', play: toPlainNode, goal: [1, 0], mayMiss: true },
];

export function withExtensions(genesis) {
  genesis.consensus_params.abci.vote_extensions_enable_height = '2';
}

async function destroyKeyFile({ net, operator, hosts }) {
  const file = `${net.keyFile}.moved`;
  const input = JSON.parse(readFileSync(file, 'utf8')).priv_key.value;
  const places = [net.directory, operator.desk, ...[...hosts.all.keys()].map((name) => hosts.path(name, 'var'))];
  const copies = () => spawnSync('grep', ['-rlFf', '-', ...places], { input, encoding: 'utf8' }).stdout.trim();
  equal(copies(), file, 'this is the only copy');
  rmSync(file);
  match(await operator.looks('keys', 'show', ...FILE), /ways out +cometbft, horcrux/);
  equal((await net.rpc('consensus_params')).consensus_params.abci.vote_extensions_enable_height, '2');
}

async function refresh({ operator }) {
  const printed = await operator.types('keys', 'refresh', '--yes', ...FILE);
  for (const name of ['alpha', 'beta', 'gamma']) match(printed, new RegExp(`${name}-epoch-2-.*every key share fits`));
}

/** The row's figures are those of the first chain, which must miss nothing. */
async function toHorcrux({ net, operator, horcrux, keep }) {
  if (horcrux.program === undefined) return console.log(`!! SKIPPED the way to Horcrux: ${horcrux.reason}`);
  const ports = await Net.freePorts();
  const other = Net.create({ program: net.program, commit: '2s', genesis: withExtensions, ports });
  try {
    const nodes = SENTRIES.map((at) => fromHosts(other.signerAddress(at, 'tcp')));
    const address = await serveWithNewKey(other, nodes, operator);
    const homes = await runnableHomes(horcrux.program, other.directory, () => nodes);
    const first = await other.height();
    await leave({ net: other, address, operator }, 'horcrux', (out) => {
      for (const [at, home] of homes.entries()) {
        cpSync(join(out, `cosigner_${at + 1}`), home, { recursive: true });
        other.launch(`horcrux${at}`, horcrux.program, 'start', '--home', home);
      }
    });
    operator.edit((file) => Object.assign(file, { remove: { chains: [file.chains.pop().chainId] } }));
    await operator.apply();
    deepEqual(
      (await operator.status()).chains.map(({ chainId }) => chainId),
      [net.chainId],
    );
    const last = (await other.height()) - 1;
    const outcome = await judge(other, first, last, address);
    deepEqual(faultsOf({ ...outcome, failedByOurs: [] }, other), []);
    console.log(`    The chain that has left missed ${outcome.missed.length} of ${last - first + 1} votes`);
  } finally {
    await other.stop({ keep });
  }
}

/** The cosigners make the key together, so it has no seed. @returns its address */
async function serveWithNewKey(net, nodes, operator) {
  const { chainId } = net;
  operator.edit(({ chains }) =>
    chains.push({ chainId, key: 'generate', nodes: nodes.map((address) => ({ address })), rpc: 'none' }),
  );
  // This is not the job yet.
  operator.edits = 0;
  await operator.looks('cluster', 'apply', '--yes');
  const { address, publicKey } = (await operator.status()).chains.find((each) => each.chainId === chainId);
  for (const at of net.nodes) {
    const file = join(net.home(at), 'config/genesis.json');
    const genesis = JSON.parse(readFileSync(file, 'utf8'));
    genesis.validators[0].address = address;
    genesis.validators[0].pub_key.value = publicKey;
    writeFileSync(file, JSON.stringify(genesis));
  }
  for (const [index, at] of SENTRIES.entries()) net.setSigner(at, nodes[index]);
  await net.start();
  await until('votes with the new key', () => isVoting(net, address));
  return address;
}

/** A cluster needs one chain, so its last one stays in the file, paused. */
function toPlainNode({ net, operator, keys }) {
  return leave({ net, address: keys.at(-1).address, operator }, 'cometbft', async (out) => {
    await Promise.all(SENTRIES.map((at) => net.end(`node${at}`)));
    cpSync(join(out, net.chainId, 'priv_validator_key.json'), net.keyFile);
    cpSync(join(out, net.chainId, 'priv_validator_state.json'), join(net.home(0), 'data/priv_validator_state.json'));
    for (const at of SENTRIES) net.setSigner(at, '');
    await net.start(SENTRIES);
  });
}

async function leave({ net, address, operator }, to, startSigner) {
  const { chainId } = net;
  const out = join(operator.desk, `to-${to}`);
  const args = ['keys', 'export', '--chain-id', chainId, '--to', to, '--out', out, ...FILE];
  const chain = async () => (await operator.status()).chains.find((each) => each.chainId === chainId);
  await operator.looks(...args, '--dry-run');
  equal((await chain()).pause, undefined, 'a dry run pauses nothing');
  await operator.types(...args, '--yes');
  const height = await net.height();
  await startSigner(out);
  await until(`votes of ${to}`, async () => (await net.height()) > height + 4 && (await isVoting(net, address)));
  const left = await chain();
  ok(left.pause, 'those votes are not of the cluster');
  equal(left.address, address, 'the cluster still has the key');
}
