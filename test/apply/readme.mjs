// "A real cluster" of the README, with its file and its commands. The chain's only validator is the one that moves,
// so each new block has a vote of the cluster.

import { equal, match, ok } from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { parse } from 'yaml';
import { Procedure } from '../manual/procedures.mjs';
import { run } from '../support/chain/net.mjs';
import { configure } from '../support/chain/settings.mjs';
import { root } from '../support/cluster.mjs';
import { blocksOf } from '../support/pages.mjs';
import { OWN_ADDRESS, until } from './hosts.mjs';
import { Operator } from './operator.mjs';

export async function asInTheReadme(story) {
  const called = [];
  const receiver = createServer((request, response) => {
    called.push(request.url);
    response.end('ok');
  });
  await once(receiver.listen(0, OWN_ADDRESS), 'listening');
  try {
    await move(story, `http://${OWN_ADDRESS}:${receiver.address().port}`, called);
  } finally {
    receiver.closeAllConnections();
    receiver.close();
  }
}

async function move({ net, hosts, state, archive }, receiver, called) {
  const entries = [];
  for (const name of ['north', 'east', 'south', 'sentry']) entries.push(await hosts.start(name));
  const { address: host, pid } = hosts.all.get('sentry');
  const home = hosts.path('sentry', 'home/node/.node');
  const [config, keyFile] = ['config.toml', 'priv_validator_key.json'].map((name) => join(home, 'config', name));
  run(net.program, 'init', '--home', home);
  configure(config, { proxy_app: 'kvstore', 'rpc.laddr': 'tcp://0.0.0.0:26657' });
  const startNode = () =>
    net.launch('readme', 'nsenter', '-t', String(pid), '--net', net.program, 'start', '--home', home);
  const height = () =>
    fetch(`http://${host}:26657/status`, { headers: { connection: 'close' } }).then(
      async (answer) => Number(JSON.parse(await answer.text()).result.sync_info.latest_block_height),
      () => 0,
    );
  startNode();

  const chainId = JSON.parse(readFileSync(join(home, 'config/genesis.json'), 'utf8')).chain_id;
  const page = new Procedure('realCluster', { 'my-chain-1': chainId });
  const operator = new Operator(join(state, 'readme desk'));
  const here = (name) => join(operator.desk, name);
  await operator.types(...page.args('cluster init'));
  const { text } = blocksOf('README.md').find(({ language }) => language === 'yaml');
  const written = parse(readFileSync(here('cluster.yaml'), 'utf8'));
  ok(Object.keys(parse(text)).every((key) => key in written));
  writeFileSync(here('cluster.yaml'), text.replaceAll('my-chain-1', chainId).replaceAll('10.0.1.9', host));
  operator.edit((file) => {
    Object.assign(file, { release: archive, sshConfig: hosts.sshConfig, cosigners: entries.slice(0, 3) });
    Object.assign(file.relays[0], { ssh: entries[3].ssh, host });
    file.chains[0].oldSigner.ssh = entries[3].ssh;
    // The second one is a provider's.
    file.chains[0].rpc.pop();
  });
  cpSync(keyFile, here('priv_validator_key.json'));
  mkdirSync(here('notify'));
  for (const name of ['slack', 'heartbeat']) writeFileSync(here(`notify/${name}`), `${receiver}/${name}\n`);
  await operator.types(...page.args('cluster apply'), '--yes');

  const [test, status] = page
    .next('notify test')
    .split('\n')
    .map((line) => line.split(' ').slice(1));
  await operator.types(...test);
  ok(called.filter((path) => path === '/slack').length >= 3 && called.includes('/heartbeat'));
  match(await operator.types(...status), /stands by.*cannot reach the node/is);

  const resume = [...page.args('resume'), '--yes'];
  match((await operator.run(resume)).all, /STILL_RUNS/);
  const last = await height();
  await net.end('readme');
  match(await operator.types(...resume), /The old signer on root@sentry has stopped at height/);
  configure(config, {
    priv_validator_laddr: /`priv_validator_laddr = "(.*?)"`/.exec(readFileSync(join(root, 'README.md'), 'utf8'))[1],
  });
  rmSync(keyFile);
  startNode();
  await until('blocks of the cluster', async () => (await height()) > last + 3);
  match(await operator.types(...status), /through a relay/);
  await operator.types(...page.args('recover'));
  page.end();

  const watch = operator.start(['status', '--watch']);
  const drawn = (count) => watch.printed.stdout.split(`signs, with ${count} of 3`).length - 1;
  await until('a redrawn status', () => drawn(3) > 1);
  // The watch asks the first cosigner, and has to find another.
  hosts.cutPower('north');
  await until('a status without that cosigner', () => drawn(2) > 1);
  await net.end('readme');
  for (const { name } of entries.slice(1)) hosts.cutPower(name);
  await until('a watch that outlasts all machines', () => watch.printed.all.split('No cosigner answers').length > 2);
  watch.child.kill('SIGINT');
  equal((await watch.ended).code, 0);
}
