// The machine of a cosigner is gone, and a new one takes its place while the validator goes on
// voting. Then all shares are refreshed, and the cluster grows to 3-of-5 and shrinks again. All of
// it is done with the commands that an operator types. No vote may be missed, refused or doubled,
// and in the end no home has a share of an epoch that is over.

import { match } from 'node:assert/strict';
import { expectPrevote, restart } from '../support/cosigner-steps.mjs';
import { signingCluster, stopAtEnd } from '../support/fixture.mjs';
import { changeMembers, refreshShares, sharesOf } from '../support/members.mjs';
import { suite } from '../support/suite.mjs';
import { testNode, untilNextVote } from '../support/validator.mjs';

const PACE_MS = 150;

suite({ parts: ['members change while the validator votes'] });
const { cluster, validator, chain, keepVoting, contest } = await signingCluster({ chainId: 'replace-1' });
const second = stopAtEnd(testNode('second-1'));
await second.start();

const stopVoting = keepVoting(PACE_MS);
await untilNextVote(cluster, [validator]);
await cluster.lose('gamma');
await contest('the loss of gamma');
await during('delta replaces gamma', () => changeMembers(cluster, { flags: ['--remove', 'gamma'], added: ['delta'] }));
await during('new shares for the same cosigners', () => refreshShares(cluster));
await during('new shares by schedule', refreshBySchedule);
// The new key is for the members of this epoch. From now on every change passes it on, too.
await cluster.addChain('second-1', [second.address]);
await reloadAll();
await during('to 3-of-5', () => changeMembers(cluster, { flags: ['--threshold', '3'], added: ['epsilon', 'zeta'] }));
match(await cluster.must('beta', 'config', 'check', '-o', 'json'), /margin is 0: with 3 of 5/);
await cluster.lose('epsilon');
await contest('the loss of epsilon');
await during('epsilon has lost its disk', () => changeMembers(cluster, { renewed: ['epsilon'] }));
const shrink = ['--threshold', '2', '--remove', 'epsilon', '--remove', 'alpha'];
await during('back to 2-of-3', () => changeMembers(cluster, { flags: shrink }));
await restart(cluster, 'beta');
await contest('the restart of beta');
const isCurrent = (file) => /^(7|sealed-seed)-/.test(file);
for (const name of cluster.names)
  await cluster.until(() => sharesOf(cluster, name).every(isCurrent), `${name} to destroy the shares before epoch 7`);
await cluster.kill('delta');
await contest('the kill of delta');
const before = chain.height;
await cluster.until(async () => chain.height > before + 5n, 'votes without delta');
await stopVoting();
await expectPrevote(second, 2n, 'signed');

/** Changes the members, or only the shares, and reports the longest time without a vote. */
async function during(what, change) {
  validator.longestGapMs = 0;
  const epoch = await change();
  await contest(`"${what}"`);
  await untilNextVote(cluster, [validator]);
  const gap = validator.longestGapMs.toFixed(0);
  console.log(`${what}: epoch ${epoch}, ${cluster.names.join(', ')}; longest gap ${gap} ms`);
}

/** Every quorumsign.yaml says that shares are to be refreshed, until they are. */
async function refreshBySchedule() {
  const [first] = cluster.names;
  const { epoch } = await cluster.status(first);
  cluster.configure(/^keys: .*/m, 'keys: { refresh: 10s }');
  await reloadAll();
  await cluster.until(async () => (await cluster.status(first)).epoch > epoch, 'the cosigners to refresh their shares');
  cluster.configure('keys: { refresh: 10s }\n', '');
  await reloadAll();
  const next = (await cluster.status(first)).epoch;
  await cluster.until(async () => {
    const statuses = await Promise.all(cluster.names.map((name) => cluster.status(name)));
    return statuses.every((status) => status?.epoch === next && status.ready);
  }, `epoch ${next} everywhere`);
  return next;
}

async function reloadAll() {
  for (const name of cluster.names) await cluster.must(name, 'config', 'reload');
}
