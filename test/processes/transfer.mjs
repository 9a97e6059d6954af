// Runs `leader transfer` several times, and stops each cosigner gracefully in turn, all under load.
// No vote may be missed or refused.

import { deepEqual } from 'node:assert/strict';
import { sleep } from '../support/cluster.mjs';
import { restart, stopGracefully } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { suite } from '../support/suite.mjs';

suite({ parts: ['leader transfers and graceful stops cost no vote'] });
const { cluster, keepVoting, contest } = await signingCluster({ chainId: 'transfer-1' });
const stopVoting = keepVoting(0, ['precommit']);
for (let left = 6; left > 0; left--) {
  await sleep(500);
  const leader = await cluster.untilLeader();
  await cluster.must(leader, 'leader', 'transfer');
  await cluster.until(async () => ![undefined, leader].includes(await cluster.leader()), 'another leader');
  await contest(`the transfer from ${leader}`);
}
for (const name of cluster.names) {
  await stopGracefully(cluster, name);
  await contest(`the stop of ${name}`);
  await restart(cluster, name);
  await contest(`the restart of ${name}`);
}
await stopVoting();
const { cosigner, chains } = JSON.parse(await cluster.must('alpha', 'status', '-o', 'json'));
deepEqual([cosigner, chains.length], ['alpha', 1]);
