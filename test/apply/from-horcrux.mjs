// "From Horcrux" of docs/move-in.md, with its file and its commands. A real Horcrux signs five chains as a service of
// its own user. Each chain has a second validator with most of the stake, so its blocks go on, and show what we miss.

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { copyFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Procedure } from '../manual/procedures.mjs';
import { Net, run } from '../support/chain/net.mjs';
import { judge } from '../support/chain/outcome.mjs';
import { files, makeEciesKeys } from '../support/horcrux.mjs';
import { blocksOf } from '../support/pages.mjs';
import { fromHosts, until } from './hosts.mjs';
import { Operator } from './operator.mjs';

const CHAINS = ['hub-4', 'zone-1', 'zone-2', 'zone-3', 'zone-4'];
/** By machine, in the file's order: the number of its shard. */
const SHARDS = { one: 2, two: 3, three: 1 };
const HOME = '/home/horcrux/.horcrux';
const UNIT = `[Service]\nUser=horcrux\nExecStart=/opt/horcrux start --home ${HOME}\n[Install]\nWantedBy=multi-user.target\n`;
const COMMANDS_MAX = 5;
const MISSED_MAX = 10;
const ABSENT = 1;

export async function fromHorcrux({ hosts, state, archive, horcrux, cometbft, keep }) {
  ok(horcrux.program, horcrux.reason);
  const nets = [];
  try {
    const cosigners = [];
    for (const name of Object.keys(SHARDS)) cosigners.push({ ...(await hosts.start(name)), horcrux: HOME });
    Object.assign(cosigners[1], { ssh: 'admin@two', sudo: true });
    for (const chainId of CHAINS) nets.push(await makeChain(cometbft, chainId));
    startHorcrux(hosts, horcrux.program, join(state, 'shards'), nets);
    for (const net of nets) net.startWithOneThread([0, 1]);
    await move({ hosts, nets, cosigners, archive, operator: new Operator(join(state, 'horcrux desk')) });
  } finally {
    for (const net of nets) await net.stop({ keep });
    for (const name of Object.keys(SHARDS)) if (hosts.all.has(name)) hosts.cutPower(name);
  }
}

async function move({ hosts, nets, cosigners, archive, operator }) {
  const page = new Procedure('fromHorcrux', { '10.0.1.5': 'one', '10.0.2.5': 'two', '10.0.3.5': 'three' });
  const { text } = blocksOf('docs/move-in.md').find(({ language }) => language === 'yaml');
  writeFileSync(join(operator.desk, 'cluster.yaml'), text);
  const chains = nets.map((net) => ({
    chainId: net.chainId,
    nodes: [{ address: nodeOf(net) }],
    rpc: [fromHosts(net.rpcUrl())],
  }));
  operator.edit((file) => Object.assign(file, { release: archive, sshConfig: hosts.sshConfig, cosigners, chains }));
  await untilVoting(nets, 'votes of Horcrux');
  const first = await Promise.all(nets.map((net) => net.height()));

  const planned = await operator.looks('cluster', 'plan');
  for (const net of nets) ok(planned.includes(`${net.chainId} (${net.ours})`), `the address of ${net.chainId}`);
  await operator.types(...page.args('cluster apply'), '--yes');
  const early = await operator.run(['resume', '--all', '--yes']);
  equal(early.code, 1, early.all);
  equal(early.all.match(/STILL_RUNS: Horcrux runs on one, two, three/g)?.length, CHAINS.length, early.all);
  await untilVoting(nets, 'votes of Horcrux beside the cluster');

  const stops = page.next('disable --now horcrux').split('\n');
  for (const line of stops) {
    const [, name, command] = /^ssh root@(\w+) (.*)$/.exec(line);
    hosts.shell(name, `${command} 2>&1`);
  }
  const resumed = await operator.types(...page.args('resume --all'), '--yes');
  page.end();
  equal(resumed.match(/The old signer on \w+ has stopped at height/g)?.length, CHAINS.length);
  await untilVoting(nets, 'votes of the cluster');

  const commands = operator.commands + stops.length;
  console.log(`    ${commands} commands: ${operator.commands} of Quorumsign, and one on each machine to stop Horcrux`);
  const outcomes = await Promise.all(nets.map(async (net, at) => outcomeOf(net, first[at], (await net.height()) - 1)));
  for (const [at, { missed, heights }] of outcomes.entries())
    console.log(`    ${CHAINS[at]} has missed ${missed.length} of ${heights} blocks: ${missed.join(' ')}`);
  ok(commands <= COMMANDS_MAX);
  for (const [at, { missed, evidence, conflicts }] of outcomes.entries()) {
    deepEqual([...evidence, ...conflicts, ...nets[at].ended], [], CHAINS[at]);
    ok(missed.length <= MISSED_MAX, `${CHAINS[at]} has missed ${missed.length} blocks`);
  }
  match(await operator.looks('history', '--acts'), /cluster apply.*resume --all/s);

  for (const name of Object.keys(SHARDS)) hosts.shell(name, `rm -r ${HOME}`);
  deepEqual((await operator.looks('cluster', 'apply', '--yes', '-o', 'json')).later, []);
}

const nodeOf = (net) => fromHosts(net.signerAddress(0, 'tcp'));

/** Of its nodes, only ours and that of the large validator run. */
async function makeChain(program, chainId) {
  const genesis = (content) => {
    const [ours, large] = content.validators;
    Object.assign(content, { chain_id: chainId, validators: [ours, { ...large, power: '1000' }] });
  };
  const net = Net.create({ program, commit: '2s', genesis, ports: await Net.freePorts() });
  const open = (url) => url.replace(/^\w+:\/\/127.0.0.1/, 'tcp://0.0.0.0');
  net.setSigner(0, open(net.signerAddress(0, 'tcp')));
  net.configure(1, { 'rpc.laddr': open(net.rpcUrl()) });
  for (const at of [0, 1]) net.configure(at, { 'consensus.peer_gossip_sleep_duration': '100ms' });
  return Object.assign(net, { ours: net.address });
}

/** Horcrux splits the keys itself, and no node keeps one. */
function startHorcrux(hosts, program, out, nets) {
  for (const net of nets) {
    const flags = ['--chain-id', net.chainId, '--key-file', net.keyFile, '--threshold', '2', '--shards', '3'];
    run(program, 'create-ed25519-shards', ...flags, '--out', out, '--home', out);
    rmSync(net.keyFile);
  }
  makeEciesKeys(program, out, join(out, 'cosigner_1'));
  const machines = Object.keys(SHARDS).toSorted((a, b) => SHARDS[a] - SHARDS[b]);
  const config = files['config.yaml']
    .replace(/p2pAddr: .*/g, () => `p2pAddr: tcp://${hosts.all.get(machines.shift()).address}:2222`)
    .replace(/- privValAddr: .*/, nets.map((net) => `- privValAddr: ${nodeOf(net)}`).join('\n'));
  for (const [name, shard] of Object.entries(SHARDS)) {
    mkdirSync(hosts.path(name, HOME), { recursive: true });
    cpSync(join(out, `cosigner_${shard}`), hosts.path(name, HOME), { recursive: true });
    writeFileSync(hosts.path(name, `${HOME}/config.yaml`), config);
    copyFileSync(program, hosts.path(name, 'opt/horcrux'));
    writeFileSync(hosts.path(name, 'etc/systemd/system/horcrux.service'), UNIT);
    const own = 'useradd -r -U -M horcrux && chown -R horcrux: /home/horcrux && chmod 700 /home/horcrux';
    hosts.shell(name, `${own} && systemctl daemon-reload && systemctl -q enable --now horcrux`);
  }
  rmSync(out, { recursive: true });
}

/**
 * The large validator commits alone, often before our node has the block. Our node then votes nil, whatever its signer
 * does. So a block is missed as the Cosmos SDK counts it: if it has no signature of ours.
 */
async function outcomeOf(net, from, to) {
  const outcome = await judge(net, from, to, net.ours);
  const missed = [];
  for (const height of outcome.missed) {
    const { signatures } = (await net.rpc(`commit?height=${height}`)).signed_header.commit;
    if (signatures.some(({ block_id_flag }) => block_id_flag === ABSENT)) missed.push(height);
  }
  return { ...outcome, missed };
}

/** Until three blocks in a row, all of them new, have our vote on every chain. */
async function untilVoting(nets, what) {
  for (const net of nets) net.since = await net.height();
  for (const net of nets)
    await until(`${what} on ${net.chainId}`, async () => {
      deepEqual(net.ended, [], net.log(0).slice(-1000));
      const height = await net.height();
      return height > net.since + 3 && (await outcomeOf(net, height - 3, height - 1)).missed.length === 0;
    });
}
