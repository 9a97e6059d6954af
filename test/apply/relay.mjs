// docs/nodes.md#the-relay. The validator keeps one node, on the machine of the cosigner alpha. So the
// relay lives beside a cosigner, and no second sentry hides a missed vote. Each row needs those before it.

import { doesNotMatch, equal, match, notEqual } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { bridgePeers } from '../support/chain/bridge.mjs';
import { SENTRIES } from '../support/chain/net.mjs';
import { judge } from '../support/chain/outcome.mjs';
import { root } from '../support/cluster.mjs';
import { packTree } from './archives.mjs';
import { OWN_ADDRESS, until } from './hosts.mjs';

const HOME = 'var/lib/quorumsign-relay';
const NODE = 'tcp://127.0.0.1:26669';
const onAlpha = ({ hosts }, port) => `${hosts.all.get('alpha').address}:${port}`;
const pidOf = ({ hosts }, unit) => hosts.shell('alpha', `systemctl show -p MainPID --value ${unit}`);

async function relayStatus(story) {
  const answer = await fetch(`http://${onAlpha(story, 7090)}/status`, { headers: { connection: 'close' } });
  return JSON.parse(await answer.text());
}

async function untilVoting({ net, keys }) {
  const from = await net.height();
  await until('votes in the blocks', async () => {
    const height = await net.height();
    return height > from + 3 && (await judge(net, height - 2, height - 1, keys.at(-1).address)).missed.length === 0;
  });
}

async function restartNode(story, signer) {
  const { net, hosts } = story;
  net.setSigner(0, signer);
  await net.end('node0');
  const enter = ['-t', String(hosts.all.get('alpha').pid), '--net'];
  net.launch('node0', 'nsenter', ...enter, net.program, 'start', '--home', net.home(0));
  await untilVoting(story);
}

async function oneNode(story) {
  const { net, operator } = story;
  const address = `tcp://${onAlpha(story, 26659)}`;
  net.configure(0, { 'p2p.persistent_peers': bridgePeers(net, OWN_ADDRESS) });
  operator.edit((file) => Object.assign(file.chains[0], { nodes: [{ address }] }));
  await operator.apply();
  await net.end(`node${SENTRIES[1]}`);
  await restartNode(story, address);
}

async function install(story) {
  const { net, hosts, operator } = story;
  // Earlier rows may have added chains without a node.
  const chains = [{ chainId: net.chainId }];
  const host = hosts.all.get('alpha').address;
  const relay = { name: 'sentry', ssh: 'root@alpha', host, http: onAlpha(story, 7090), chains };
  operator.edit((file) => Object.assign(file, { relays: [relay] }));
  equal(/priv_validator_laddr = "(.*)"/.exec(await operator.apply())[1], NODE);
  equal(hosts.shell('alpha', `stat -c %U /proc/${pidOf(story, 'quorumsign-relay')}`), 'quorumsign-relay');
  equal(hosts.shell('alpha', `ls -A /${HOME}`), 'identity\nrelay.yaml');
  match(hosts.shell('alpha', 'runuser -u quorumsign-relay -- ls /var/lib/quorumsign 2>&1 || true'), /denied/);
  await until('the relay to know the key', async () => (await relayStatus(story)).chains[0].state === 'node-away');
}

async function takeUp(story) {
  await restartNode(story, NODE);
  equal((await relayStatus(story)).chains[0].state, 'serving');
  doesNotMatch(await story.operator.looks('cluster', 'plan'), /config\.toml|Open each port/);
}

async function replace(story) {
  const { hosts, operator } = story;
  const [newcomer, pid] = [await hosts.start('omega'), pidOf(story, 'quorumsign-relay')];
  operator.edit((file) => {
    file.chains[0].nodes = [];
    file.cosigners[2] = { ...newcomer, replaces: file.cosigners[2].name };
  });
  match(await operator.apply(), /\n\n.*sentry +admit omega\nomega +start the service.*sentry +drop /s);
  const listed = async () => (await relayStatus(story)).chains[0].cosigners.map((each) => each.connected && each.name);
  await until('only the new members', async () => (await listed()).sort().join() === 'alpha,beta,omega');
  equal(pidOf(story, 'quorumsign-relay'), pid);
}

async function portInUse(story) {
  const { hosts, operator } = story;
  const settings = () => readFileSync(hosts.path('alpha', `${HOME}/relay.yaml`), 'utf8');
  const move = (port) =>
    operator.edit((file) => Object.assign(file.relays[0].chains[0], { address: onAlpha(story, port) }));
  const before = settings();
  move(7070);
  const { code, stdout } = await operator.run(['cluster', 'apply', '--yes']);
  match(stdout, /LATER: sentry: The relay does not listen on 7070,7090.*former settings/);
  equal(code, 1);
  equal(settings(), before);
  move(26670);
}

/** The script has written the file, and died before the restart that a move to one interface needs. */
async function halfActivated(story) {
  const { hosts, operator } = story;
  const listen = onAlpha(story, 26670);
  const { listen: before } = (await relayStatus(story)).chains[0];
  const file = `/${HOME}/relay.yaml`;
  hosts.shell('alpha', `sed -i 's/${before.replace(/[[\].]/g, '\\$&')}/${listen}/' ${file}`);
  await until('the reload to fail', async () => (await relayStatus(story)).configError !== null);
  operator.edit(({ relays }) => Object.assign(relays[0].chains[0], { listen }));
  match(await operator.apply(), /restart the relay/);
  equal((await relayStatus(story)).chains[0].listen, listen);
  await untilVoting(story);
}

async function upgrade(story) {
  const { hosts, operator, state } = story;
  const cosigner = () => `${pidOf(story, 'quorumsign')} ${hosts.shell('alpha', 'readlink /opt/quorumsign')}`;
  const before = cosigner();
  operator.edit((file) => Object.assign(file.relays[0], { release: packTree(state, root, '100.0.0') }));
  await operator.apply();
  equal((await relayStatus(story)).version, '100.0.0');
  equal(cosigner(), before);
  await untilVoting(story);
}

async function newIdentity(story) {
  const { hosts, operator } = story;
  const { id } = await relayStatus(story);
  hosts.shell('alpha', `rm /${HOME}/identity`);
  match(await operator.apply(), new RegExp(`pin a NEW IDENTITY of the relay sentry, in place of ${id}`));
  notEqual((await relayStatus(story)).id, id);
  await untilVoting(story);
}

export const RELAY_ROWS = [
  { what: 'relay: one node, without it', play: oneNode, mayMiss: true },
  { what: 'relay: install it beside a cosigner', play: install, goal: [1, 1] },
  { what: 'relay: restart the node for it', play: takeUp, mayMiss: true },
  { what: 'relay: a new member', play: replace, goal: [1, 1] },
  { what: 'relay: a port in use is taken back', play: portInUse },
  // Whether its start fits between two blocks depends on the load of the machine.
  { what: 'relay: an activation that died halfway', play: halfActivated, mayMiss: true },
  { what: 'relay: a higher release', play: upgrade, goal: [1, 1], mayMiss: true },
  { what: 'relay: a new identity', play: newIdentity, goal: [1, 0], mayMiss: true },
];
