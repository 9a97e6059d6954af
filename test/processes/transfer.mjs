// Runs `leader transfer` several times, and stops each cosigner gracefully in turn, all under load.
// No vote may be missed or refused.

import { sleep } from '../support/cluster.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { fail, suite } from '../support/suite.mjs';

suite({ parts: ['leader transfers and graceful stops cost no vote'] });
const { cluster, keepVoting, contest } = await signingCluster({ chainId: 'transfer-1' });
const stopVoting = keepVoting(0, ['precommit']);
for (let i = 0; i < 6; i++) {
  await sleep(500);
  const leader = await cluster.untilLeader();
  const { status, stderr } = await cluster.runBeside(leader, 'leader', 'transfer');
  if (status !== 0) fail(`leader transfer on ${leader}: ${stderr}`);
  await cluster.until(
    async () => ![undefined, leader].includes(await cluster.leader()),
    `another leader than ${leader}`,
  );
  await contest(`the transfer from ${leader}`);
}
for (const name of cluster.names) {
  const child = cluster.processes.get(name);
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGTERM');
  const code = await ended;
  if (code !== 0) fail(`${name} ended with ${code} after SIGTERM`);
  await contest(`the stop of ${name}`);
  cluster.start(name);
  await cluster.untilReady(name);
  await contest(`the restart of ${name}`);
}
await stopVoting();
const [name] = cluster.names;
console.log(cluster.run(name, 'status').stdout);
const json = JSON.parse(cluster.run(name, 'status', '-o', 'json').stdout);
if (json.cosigner !== name || json.chains.length !== 1) fail('status -o json says something else');
