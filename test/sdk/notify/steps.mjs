// Planned work and incidents. Each step begins and ends with a cluster that signs.

import { once } from 'node:events';
import { execute } from '../../chaos/sick/hosts.mjs';
import { sleep } from '../../support/patience.mjs';
import { CHAIN_ID, NODES } from '../sdk-net.mjs';
import { haltForUpgrade } from '../steps.mjs';

/** With the wait for its message, an outage then spans a whole period of the heartbeat. */
const OUTAGE_MS = 45_000;

/** `window`: the slashing window in blocks. With a short one, every outage is a near jail too. */
export const CHAINS = [
  {
    window: 10_000,
    steps: {
      upgrade,
      refresh,
      'dead-cosigner': deadCosigner,
      'hung-disk': hungDisk,
      'lost-quorum': lostQuorum,
      'dead-node': deadNode,
      pause,
      'chain-upgrade': chainUpgrade,
    },
  },
  { window: 120, steps: { 'near-jail': nearJail } },
];

/** alpha has run release 0.4.0, without `notify`, until here. */
async function upgrade({ cluster, phone, setNotify }) {
  cluster.programs.clear();
  for (const name of cluster.names) {
    const child = cluster.processes.get(name);
    child.kill('SIGTERM');
    await once(child, 'exit');
    cluster.start(name);
    await cluster.untilReady(...cluster.names);
  }
  setNotify('alpha');
  await cluster.must('alpha', 'config', 'reload');
  await phone.staysQuiet();
}

async function refresh({ cluster, phone }) {
  await cluster.must('alpha', 'keys', 'refresh', '--yes');
  await phone.staysQuiet();
}

async function deadCosigner({ cluster, phone, receivers }) {
  const name = await cluster.untilLeader();
  await cluster.kill(name);
  const beats = receivers.got.heartbeat.length;
  await phone.hears('firing', 'cosigner-away');
  await phone.until('a heartbeat', () => receivers.got.heartbeat.length > beats);
  cluster.start(name);
  await phone.hadIncident({ code: 'cosigner-away', cause: new RegExp(`${name} is away`), wakes: false });
}

async function hungDisk({ phone, disk }) {
  await execute('flock', `${disk}.lock`, 'fsfreeze', '--freeze', disk);
  await phone.hears('firing', 'cosigner-sick');
  await execute('fsfreeze', '--unfreeze', disk);
  await phone.hadIncident({ code: 'cosigner-sick', cause: /beta is sick: a write to its disk/, wakes: false });
}

async function lostQuorum({ cluster, phone, receivers, operator }) {
  for (const name of ['alpha', 'beta']) await cluster.kill(name);
  await cluster.until(async () => (await cluster.status('gamma'))?.ready === false, 'gamma to notice');
  const beats = receivers.got.heartbeat.length;
  await phone.hears('firing', 'cannot-sign');
  await sleep(OUTAGE_MS);
  operator.expect(receivers.got.heartbeat.length === beats, 'the heartbeat goes on without a quorum');
  for (const name of ['alpha', 'beta']) cluster.start(name);
  await phone.hadIncident({ code: 'cannot-sign', cause: /CANNOT SIGN: 1 of 2 needed/, wakes: true });
  await phone.until('a heartbeat', () => receivers.got.heartbeat.length > beats);
}

async function deadNode({ net, phone }) {
  await net.stop('ours');
  await phone.hears('firing', 'no-votes');
  await sleep(OUTAGE_MS);
  await net.start('ours');
  await phone.hadIncident({ code: 'no-votes', cause: /no node is connected/, wakes: true });
}

async function pause({ cluster, phone }) {
  const sinceMs = performance.now();
  await cluster.must('alpha', 'pause', CHAIN_ID, '--yes');
  await phone.hears('firing', 'held');
  await cluster.must('alpha', 'resume', CHAIN_ID, '--yes');
  await phone.hadIncident({ code: 'held', cause: /PAUSED.*no other signer/, wakes: true });
  for (const command of ['pause', 'resume']) phone.hadAct(`${command} ${CHAIN_ID}`, sinceMs);
}

async function chainUpgrade({ net, phone }) {
  await haltForUpgrade(net, 'v2');
  await phone.hears('firing', 'upgrade-halt');
  await net.stop(...NODES);
  await net.start(...NODES);
  await phone.staysQuiet();
}

async function nearJail({ net, phone }) {
  await net.stop('ours');
  await phone.hears('firing', 'near-jail');
  await net.start('ours');
  await phone.hadIncident({ code: 'near-jail', cause: /NEAR JAIL.*no node is connected/, wakes: true });
}
