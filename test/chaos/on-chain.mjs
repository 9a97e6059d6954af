// Runs scenarios while a real CometBFT network of four validators goes on. Our cluster signs for
// one of them.

import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Chain, ChainWitness, runScenario } from '@quorumsign/testkit/chaos';
import { SENTRIES } from '../support/chain/net.mjs';
import { install } from '../support/chain/nodes.mjs';
import { dialled, onChain } from '../support/chain/served-row.mjs';
import { root } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { sleep } from '../support/patience.mjs';
import { Machines } from './machines.mjs';
import { judge } from './run.mjs';

/**
 * @param options `commit`: pause between two blocks (timeout_commit); `rounds`; `random`;
 *   `isHasty`: see `Machines`
 * @returns the outcomes and the number of heights, or the reason why there is no chain
 */
export async function runOnChain(scenarios, { commit, rounds, random, isHasty = false }) {
  const { program, reason } = install('CometBFT 0.38.25');
  if (program === undefined) return { reason };
  return onChain({ program, commit, connect: dialled('tcp') }, async (net, cluster) => {
    for (const running of [cluster, net]) stopAtEnd(running);
    const machines = new Machines({ cluster, threshold: 2, random, sentries: SENTRIES.length });
    machines.isHasty = isHasty;
    const { address } = JSON.parse(readFileSync(net.keyFile, 'utf8'));
    const chain = new Chain(net.rpcUrl(), address);
    const witness = new ChainWitness({ chain, nowMs: () => performance.now(), sleep });
    const outcomes = [];
    for (const scenario of scenarios) {
      const startMs = performance.now();
      const outcome = await runScenario(scenario, { target: machines, witness, rounds, random, sleep });
      outcomes.push({ ...outcome, seconds: (performance.now() - startMs) / 1000 });
      judge(outcomes.at(-1));
    }
    if (net.ended.length > 0) throw new Error(net.ended.join(', '));
    return { outcomes };
  });
}

/**
 * Lets `quorumsign-chaos` kill the leader, as a user does with a cluster elsewhere. A supervisor
 * starts each killed cosigner again.
 *
 * @returns what the command printed and whether it succeeded, or the reason why there is no chain
 */
export async function runCommandOnChain({ commit, rounds }) {
  const { program, reason } = install('CometBFT 0.38.25');
  if (program === undefined) return { reason };
  return onChain({ program, commit, connect: dialled('tcp') }, async (net, cluster) => {
    for (const running of [cluster, net]) stopAtEnd(running);
    let isSupervised = true;
    const supervise = (name, child) => {
      writeFileSync(join(cluster.directory, `${name}.pid`), String(child.pid));
      child.once('exit', (_code, signal) => {
        if (isSupervised && signal === 'SIGKILL') supervise(name, cluster.start(name));
      });
    };
    for (const [name, child] of cluster.processes) supervise(name, child);
    const { address } = JSON.parse(readFileSync(net.keyFile, 'utf8'));
    const args = [
      ...['--rpc', net.rpcUrl(), '--validator', address, '--rounds', String(rounds), '--go-on'],
      ...['--strike', 'kill -9 $(cat {name}.pid)'],
      ...[...cluster.httpPorts].flatMap(([name, port]) => ['--cosigner', `${name}=http://127.0.0.1:${port}`]),
    ];
    const command = join(root, 'node_modules', '.bin', 'quorumsign-chaos');
    return new Promise((resolve) => {
      execFile(command, args, { cwd: cluster.directory }, (error, stdout, stderr) => {
        isSupervised = false;
        resolve({ output: stdout + stderr, isFine: error === null && net.ended.length === 0 });
      });
    });
  });
}
