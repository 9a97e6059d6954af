// Runs the conformance suite against our 2-of-3 cluster, through a leader and through a follower,
// over tcp, unix and a relay. If Go is installed, it also runs against the reference signer of CometBFT
// 0.38. Ours must pass every `must` and `should`, the reference every `must`.

import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { conforms, runSuite } from '@quorumsign/testkit/conformance';
import { install } from '../support/chain/nodes.mjs';
import { Cluster, freePorts } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { RelayProcess } from '../support/relay.mjs';
import { check, onEnd, skip, suite, temporaryDirectory, test } from '../support/suite.mjs';

const CHAIN = 'conformance-1';
const WAIT_MS = 20_000;
/**
 * Heights between the starts of two runs. That is more than one run uses, and within the limit on
 * height jumps.
 */
const HEIGHTS_PER_RUN = 100n;

suite();
await test('ours', ours);
await test('the reference signer', reference);

async function ours() {
  const directory = temporaryDirectory('conformance');
  const [port, relayed] = await freePorts(2);
  const addresses = [`tcp://127.0.0.1:${port}`, `unix://${join(directory, 'privval.sock')}`];
  const node = `tcp://127.0.0.1:${relayed}`;
  const relay = stopAtEnd(await RelayProcess.create({ home: join(directory, 'relay'), chainId: CHAIN, node }));
  const cluster = stopAtEnd(
    await Cluster.create({ chainId: CHAIN, nodes: [relay.address], nodesOf: { alpha: addresses } }),
  );
  await cluster.startAll();
  let startHeight = 1n;
  for (const leads of ['alpha', 'beta']) {
    if ((await cluster.leader()) !== leads) {
      cluster.run(await cluster.untilLeader(), 'leader', 'transfer', leads);
      await cluster.until(async () => (await cluster.leader()) === leads, `${leads} to lead`);
    }
    for (const listen of addresses) {
      const through = leads === 'alpha' ? 'the leader' : 'a follower';
      await run(`ours through ${through}, ${listen.split(':')[0]}`, { listen, startHeight }, true);
      startHeight += HEIGHTS_PER_RUN;
    }
  }
  await relay.serve(cluster);
  await run('ours through a relay', { listen: node, startHeight }, true);
}

async function reference() {
  const [signer, node] = [install('priv_val_server 0.38.25'), install('CometBFT 0.38.25')];
  if (signer.program === undefined || node.program === undefined)
    return skip('the reference signer', signer.reason ?? node.reason);
  const home = temporaryDirectory('reference');
  spawnSync(node.program, ['init', '--home', home]);
  const [port] = await freePorts(1);
  const listen = `tcp://127.0.0.1:${port}`;
  const key = join(home, 'config', 'priv_validator_key.json');
  const state = join(home, 'data', 'priv_validator_state.json');
  const args = ['-addr', listen.replace('tcp://', ''), '-chain-id', CHAIN, '-priv-key', key, '-priv-state', state];
  let child;
  // Restarts the signer, as its supervisor would. The signer panics at some input, and spins on a
  // connection that its node has closed.
  const restart = () => {
    child?.kill('SIGKILL');
    child = spawn(signer.program, args, { stdio: 'ignore' });
  };
  onEnd(() => child?.kill('SIGKILL'));
  await run('reference signer', { listen, startHeight: 1n }, false, restart);
}

async function run(name, options, strict, restart = () => {}) {
  const restarts = [];
  const results = await runSuite(
    { ...options, chainId: CHAIN, waitMs: WAIT_MS },
    {
      listening: restart,
      lost: ({ title }) => {
        restarts.push(title);
        restart();
      },
    },
  );
  for (const { verdict, level, title, detail } of results) {
    if (verdict === 'failed' || verdict === 'not run') console.log(`   ${level}: ${title}: ${detail}`);
  }
  for (const title of restarts) console.log(`   restarted: it did not come back by itself after "${title}"`);
  const count = (verdict) => results.filter((each) => each.verdict === verdict).length;
  const time = results.find(({ level }) => level === 'may')?.detail;
  check(`${name} conforms: ${count('passed')} of ${results.length} checks passed; ${time}`, conforms(results, strict));
}
