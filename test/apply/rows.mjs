// The jobs of docs/cluster-file.md. `goal` is the most commands and edits that each may take.

import { deepEqual, equal, match, notEqual, ok } from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { replace as replaceKey } from '../interop/rotation-row.mjs';
import { Procedure } from '../manual/procedures.mjs';
import { run, SENTRIES } from '../support/chain/net.mjs';
import { isVoting } from '../support/chain/outcome.mjs';
import { configure } from '../support/chain/settings.mjs';
import { root } from '../support/cluster.mjs';
import { blocksOf } from '../support/pages.mjs';
import { packTree } from './archives.mjs';
import { fromHorcrux } from './from-horcrux.mjs';
import { fromHosts, OWN_ADDRESS, until } from './hosts.mjs';
import { leaver } from './leaver.mjs';
import { onCall } from './on-call.mjs';
import { operations } from './operations.mjs';
import { Operator } from './operator.mjs';
import { previousRelease } from './previous-release.mjs';
import { asInTheReadme } from './readme.mjs';
import { RELAY_ROWS } from './relay.mjs';
import { rented } from './rented.mjs';
import { WHOLE_LIFE } from './whole-life.mjs';

const FILE = ['-f', 'cluster.yaml'];
const NAMES = ['alpha', 'beta', 'gamma'];
/** A shell that read it as code would leave a file. */
const ODD_ID = `-a'b" $(touch /tmp/ran); \\ *`;
const everyStatus = (status) => [status, ...status.others.map((each) => each.status)];

async function move({ net, hosts, operator, archive }) {
  const cosigners = [];
  for (const name of NAMES) cosigners.push(await hosts.start(name));
  Object.assign(cosigners[1], { ssh: 'admin@beta', sudo: true });
  const nodes = SENTRIES.map((at) => ({ address: fromHosts(net.signerAddress(at, 'tcp')) }));
  const chain = { chainId: net.chainId, keyFile: net.keyFile, nodes, rpc: [fromHosts(net.rpcUrl())] };
  const page = new Procedure('realCluster', { 'my-chain-1': net.chainId });
  await operator.types(...page.args('cluster init'));
  writeFileSync(
    join(operator.desk, 'cluster.yaml'),
    blocksOf('README.md').find(({ language }) => language === 'yaml').text,
  );
  operator.edit((file) => {
    // These two sentries are on no host. `readme.mjs` takes the same steps with the relay and the alerts.
    Object.assign(file, { release: archive, sshConfig: hosts.sshConfig, relays: undefined, notify: undefined });
    Object.assign(file.chains[0], chain, { oldSigner: undefined });
    for (const [at, cosigner] of cosigners.entries()) Object.assign(file.cosigners[at], cosigner);
  });
  await operator.looks('cluster', 'plan');
  deepEqual(readdirSync(hosts.path('alpha', 'opt')), []);
  const applied = await operator.types(...page.args('cluster apply'), '--yes');
  for (const name of NAMES) match(applied, new RegExp(`${name}-epoch-1.*every key share fits`));
  equal((await operator.status()).chains[0].pause.cause, 'standby');
  page.next('notify test');
  await operator.looks('status');
  await net.end('node0');
  cpSync(join(net.home(0), 'data/priv_validator_state.json'), join(operator.desk, 'priv_validator_state.json'));
  const resumed = operator.types(...page.args('resume'), '--state', 'priv_validator_state.json', '--yes');
  // The node starts when the command says so, while the backups are fetched.
  await Promise.race([resumed, until('the answer of resume', () => operator.screen.all.includes('next step now'))]);
  renameSync(net.keyFile, `${net.keyFile}.moved`);
  for (const [index, at] of SENTRIES.entries()) net.setSigner(at, nodes[index].address);
  await net.start(SENTRIES);
  for (const name of NAMES) match(await resumed, new RegExp(`${name}-epoch-1.*whole`));
  equal((await resumed).match(/The cluster will sign/g).length, 1, 'the risk is named once');
  const { address } = JSON.parse(readFileSync(`${net.keyFile}.moved`, 'utf8'));
  await until('votes in the blocks, and both sentries at the tip', () => isVoting(net, address));
}

/** Its only validator is ours, so each new block has a vote of the cluster. */
async function addChain({ net, operator, state }) {
  const home = join(state, 'side');
  run(net.program, 'init', '--home', home);
  const [config, address] = [join(home, 'config/config.toml'), `tcp://${OWN_ADDRESS}:26659`];
  configure(config, { proxy_app: 'kvstore' });
  const height = () =>
    fetch('http://127.0.0.1:26657/status').then(
      async (answer) => Number(JSON.parse(await answer.text()).result.sync_info.latest_block_height),
      () => 0,
    );
  net.launch('side', net.program, 'start', '--home', home);
  const chainId = JSON.parse(readFileSync(join(home, 'config/genesis.json'), 'utf8')).chain_id;
  const keyFile = join(home, 'config/priv_validator_key.json');
  operator.edit((file) => file.chains.push({ chainId, keyFile, nodes: [{ address }], rpc: 'none' }));
  await operator.apply();
  await until('blocks of the old signer', async () => (await height()) > 1);
  const last = await height();
  await net.end('side');
  await operator.types('resume', chainId, '--state', join(home, 'data/priv_validator_state.json'), '--yes', ...FILE);
  configure(config, { priv_validator_laddr: address });
  net.launch('side', net.program, 'start', '--home', home);
  await until('blocks of the cluster', async () => (await height()) > last + 3);
  await net.end('side');
}

async function rotate({ net, operator, keys }) {
  const chain = ['--chain-id', net.chainId, ...FILE];
  const old = (await operator.status()).chains.find(({ chainId }) => chainId === net.chainId);
  const next = await operator.types('keys', 'next', ...chain, '-o', 'json');
  const from = (await replaceKey(net, old.publicKey, next.publicKey)) + 2;
  keys.push({ address: next.address, from });
  await until('blocks with the next key', async () => (await net.height()) > from + 3);
  await operator.types('keys', 'remove', ...chain, '--address', old.address, '--yes');
  for (const { chains } of everyStatus(await operator.status())) ok(!JSON.stringify(chains).includes(old.address));
}

async function renew({ hosts, operator }) {
  const certificates = () =>
    NAMES.map((name) => readFileSync(hosts.path(name, 'var/lib/quorumsign/tls/cert.pem'), 'utf8'));
  const before = certificates();
  await operator.apply('--renew-certificates');
  for (const [at, text] of certificates().entries()) notEqual(text, before[at]);
  for (const name of NAMES)
    match(readFileSync(hosts.path(name, 'var/log/quorumsign.log'), 'utf8'), /between cosigners renewed/);
}

async function replace({ hosts, operator }) {
  const delta = await hosts.start('delta');
  const next = (await operator.status()).epoch + 1;
  operator.edit((file) => file.cosigners.splice(2, 1, { ...delta, replaces: 'gamma' }));
  await operator.apply();
  hosts.cutPower('gamma');
  const found = everyStatus(await operator.status()).map(
    ({ cosigner, epoch, ready }) => `${cosigner} ${epoch} ${ready}`,
  );
  deepEqual(
    found.sort(),
    ['alpha', 'beta', 'delta'].map((name) => `${name} ${next} true`),
  );
}

async function upgrade({ operator, state }) {
  operator.edit((file) => Object.assign(file, { release: packTree(state, root, '99.0.0') }));
  await operator.apply();
  for (const { version } of everyStatus(await operator.status())) equal(version, '99.0.0');
}

async function addTwenty({ net, hosts, operator }) {
  const chains = Array.from({ length: 20 }, (_, at) => ({
    chainId: at === 0 ? ODD_ID : `many-${at}`,
    keyFile: `key ${at}.json`,
    rpc: 'none',
  }));
  for (const { keyFile } of chains)
    writeFileSync(join(operator.desk, keyFile), run(net.program, 'gen-validator'), { mode: 0o600 });
  operator.edit((file) => file.chains.push(...chains));
  await operator.apply();
  for (const status of everyStatus(await operator.status()))
    equal(status.chains.filter(({ pause }) => pause?.cause === 'standby').length, chains.length);
  equal((await operator.looks('pause', ...FILE, '-o', 'json', '--', ODD_ID)).chainId, ODD_ID);
  ok(!existsSync(hosts.path('alpha', 'tmp/ran')));
}

async function killed({ net, operator }) {
  operator.edit((file) => Object.assign(file, { settings: { signing: { deadline: '3s' } } }));
  equal((await operator.run(['cluster', 'apply', '--yes'], /\n\n.*change signing.*change signing/s)).code, null);
  const both = await Promise.all([1, 2].map(() => operator.run(['cluster', 'apply', '--yes'])));
  deepEqual(both.map(({ code }) => code).sort(), [0, 1], both.map(({ all }) => all).join('\n'));
  match(both.find(({ code }) => code === 1).all, /Another run/);
  await operator.looks('explain', String((await net.height()) - 3), '--chain', net.chainId, ...FILE);
  const { cosigners } = JSON.parse((await operator.run(['doctor', ...FILE, '-o', 'json'])).stdout);
  equal(cosigners.filter(({ answer }) => answer.findings.length > 0).length, NAMES.length);
  match((await operator.run(['doctor', ...FILE])).stdout, /^ +seen by alpha, beta, \w+: /m);
}

async function twoAdministrators({ operator }) {
  operator.edit((file) => Object.assign(file, { settings: { signing: { deadline: '4s' } } }));
  const both = await Promise.all(
    ['alpha', 'beta'].map((name) => operator.run(['cluster', 'apply', '--yes', '--only', name])),
  );
  for (const { code, all } of both) ok(code === 0 || /LATER: .*cannot sign without it now/.test(all), all);
  match(both.map(({ all }) => all).join(), /waiting for the turn of/);
  ok(both.some(({ code }) => code === 0));
  await operator.apply();
}

/** Another cluster, made by hand as docs/separate-administrators.md#the-service has it. It serves no node. */
async function takeOver({ hosts, state, releases }) {
  const previous = releases['0.4.0'];
  if (previous.folder === undefined) return console.log(`!! SKIPPED the upgrade from 0.4.0: ${previous.reason}`);
  const entries = [];
  for (const name of ['one', 'two', 'three']) entries.push(await hosts.start(name));
  const [old, out, passphrase] = [packTree(state, previous.folder, '0.4.0'), join(state, 'by-hand'), 'correct horse'];
  const members = entries.flatMap(({ name, address }) => ['--cosigner', `${name}=${address}`]);
  const flags = ['--chain-id', 'old-1', '--threshold', '2', '--passphrase-file', '/dev/stdin', '--out', out];
  execFileSync(previous.program, ['cluster', 'create', ...flags, ...members], { input: passphrase, stdio: 'pipe' });
  for (const { name } of entries) {
    cpSync(join(out, name), hosts.path(name, 'var/lib/quorumsign'), { recursive: true });
    const steps = `set -e; tar -xzf - -C /opt; ln -s /opt/${basename(old, '.tar.gz')} /opt/quorumsign
      ln -sf /opt/quorumsign/bin/quorumsign /usr/bin/quorumsign; useradd -r -U quorumsign
      chown -R quorumsign: /var/lib/quorumsign; chmod -R go= /var/lib/quorumsign; mkdir /etc/credstore.encrypted
      echo ${passphrase} | systemd-creds encrypt --name=passphrase - /etc/credstore.encrypted/quorumsign.passphrase 2>&1
      cp /opt/quorumsign/quorumsign.service /etc/systemd/system; systemctl -q enable --now quorumsign`;
    hosts.shell(name, steps, readFileSync(old));
  }
  const isReady = ({ name }) =>
    readFileSync(hosts.path(name, 'var/log/quorumsign.log'), 'utf8').includes('"msg":"ready"');
  await until('the old cluster', () => entries.every(isReady));
  const operator = new Operator(join(state, 'other desk'));
  await operator.types(
    'cluster',
    'init',
    '--ssh-config',
    hosts.sshConfig,
    ...entries.flatMap(({ ssh }) => ['--ssh', ssh]),
  );
  console.log(readFileSync(join(operator.desk, 'cluster.yaml'), 'utf8').replace(/^(?=.)/gm, '    '));
  operator.edit((file) => Object.assign(file, { release: packTree(state, root, '98.0.0') }));
  await operator.apply();
  for (const { version, chains } of everyStatus(await operator.status())) ok(version === '98.0.0' && !chains[0].pause);
}

/** Each story with a chain begins with it. */
export const MOVE = { what: 'move a validator, and set up backups', play: move, goal: [3, 1], mayMiss: true };

const ROWS = [
  { what: "move behind a relay, by the README's steps", play: asInTheReadme, hasNoChain: true },
  { what: 'add a chain with an existing key', play: addChain, goal: [2, 1] },
  { what: 'rotate a consensus key', play: rotate, goal: [2, 0] },
  { what: 'renew the certificates', play: renew, goal: [1, 0] },
  { what: 'replace a machine', play: replace, goal: [1, 1] },
  { what: 'upgrade', play: upgrade, goal: [1, 1] },
  { what: 'add twenty chains', play: addTwenty, goal: [1, 1] },
  { what: 'restarts: a killed run, then two at once', play: killed },
  { what: 'two administrators at once', play: twoAdministrators },
  ...RELAY_ROWS,
  { what: 'take over and upgrade a cluster of 0.4.0', play: takeOver, hasNoChain: true },
  { what: 'rented machines: odd logins and secrets', play: rented, hasNoChain: true },
];

/** Each has its own hosts and chain. A key that has left, or was rotated, is of no use to the other story. */
const STORIES = {
  'whole life': WHOLE_LIFE,
  everyday: ROWS,
  team: [
    { what: 'an on-call key pauses, and nothing else', play: onCall, mayMiss: true },
    { what: 'lock a leaver out', play: leaver, goal: [1, 1] },
    { what: 'five chains come from Horcrux', play: fromHorcrux, hasNoChain: true },
  ],
  operations: [
    { what: 'each operation, in homes and through ssh', play: operations, hasNoChain: true },
    { what: 'refuse a cluster of 0.3.0', play: previousRelease, hasNoChain: true },
  ],
};

/** Of the stories and their rows. */
export const TITLES = [
  MOVE.what,
  ...Object.entries(STORIES).flatMap(([story, rows]) => [story, ...rows.map(({ what }) => what)]),
];

/** @returns by story, the rows after the move that have one of these texts, or whose story has that name */
export function chooseRows(texts = ['whole life', 'everyday', 'team']) {
  const chosen = Object.entries(STORIES)
    .map(([story, rows]) => [
      story,
      rows.filter(({ what }) => texts.some((text) => text === story || what.includes(text))),
    ])
    .filter(([, rows]) => rows.length > 0);
  if (chosen.length > 0) return Object.fromEntries(chosen);
  if (texts.some((text) => MOVE.what.includes(text))) return { 'whole life': [] };
  throw new Error(`--only: no row has ${texts.join(' or ')}`);
}
