// The machine of a cosigner is gone, and a new one takes its place while the validator goes on
// voting. Then all shares are refreshed, and the cluster grows to 3-of-5 and shrinks again. All of
// it is done with the commands that an operator types. No vote may be missed, refused or doubled,
// and in the end no home has a share of an epoch that is over.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { signingCluster, stopAtEnd } from '../support/fixture.mjs';
import { changeMembers, refreshShares } from '../support/members.mjs';
import { fail, suite } from '../support/suite.mjs';
import { blockOf, testNode, untilNextVote } from '../support/validator.mjs';

const PACE_MS = 150;

suite({ parts: ['members change while the validator votes'] });
const { cluster, validator, chain, keepVoting, contest } = await signingCluster({ chainId: 'replace-1' });
const second = stopAtEnd(testNode('second-1'));
await second.start();

const stopVoting = keepVoting(PACE_MS);
await untilNextVote(cluster, [validator]);
await cluster.lose('gamma');
await contest('the loss of gamma');
await during('gamma is gone, delta takes its place', () =>
  changeMembers(cluster, { flags: ['--remove', 'gamma'], added: ['delta'] }),
);
await during('new shares for the same cosigners', () => refreshShares(cluster));
await during('new shares by schedule', refreshBySchedule);
await addChain();
await during('from 2-of-3 to 3-of-5', () =>
  changeMembers(cluster, { flags: ['--threshold', '3'], added: ['epsilon', 'zeta'] }),
);
const checked = await cluster.must('beta', 'config', 'check', '-o', 'json');
if (!checked.includes('margin is 0: with 3 of 5')) fail(`config check at 3-of-5: ${checked}`);
await cluster.lose('epsilon');
await contest('the loss of epsilon');
await during('epsilon has lost its disk', () => changeMembers(cluster, { renewed: ['epsilon'] }));
await during('back to 2-of-3', () =>
  changeMembers(cluster, { flags: ['--threshold', '2', '--remove', 'epsilon', '--remove', 'alpha'] }),
);
await cluster.kill('beta');
cluster.start('beta');
await cluster.untilReady('beta');
await contest('the restart of beta');
await cluster.until(
  () => oldShares().length === 0,
  () => `${oldShares().join(', ')} to be destroyed`,
);
await cluster.kill('delta');
await contest('the kill of delta');
const before = chain.height;
await cluster.until(async () => chain.height > before + 5n, 'votes without delta');
await stopVoting();
const timestamp = { seconds: 1n, nanos: 0 };
const answer = await second.signVote({ type: 'prevote', height: 2n, round: 0, blockId: blockOf(2n), timestamp });
if (answer.kind !== 'signed') fail(`the second chain: ${JSON.stringify(answer)}`);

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
  await setSchedule('keys: { refresh: 10s }\n');
  await cluster.until(async () => (await cluster.status(first)).epoch > epoch, 'the cosigners to refresh their shares');
  await setSchedule('');
  const next = (await cluster.status(first)).epoch;
  await cluster.until(async () => {
    const statuses = await Promise.all(cluster.names.map((name) => cluster.status(name)));
    return statuses.every((status) => status?.epoch === next && status.ready);
  }, `epoch ${next} everywhere`);
  return next;
}

async function setSchedule(text) {
  for (const name of cluster.names) {
    const file = join(cluster.home(name), 'quorumsign.yaml');
    const config = readFileSync(file, 'utf8').replace(/^keys: .*\n/m, '');
    writeFileSync(file, config.replace(/^raft:/m, `${text}raft:`));
    await cluster.must(name, 'config', 'reload');
  }
}

/** The new key is for the members of this epoch. From now on every change passes it on, too. */
async function addChain() {
  await cluster.addChain('second-1', [second.address]);
  for (const name of cluster.names) await cluster.must(name, 'config', 'reload');
}

/** Files of epochs that are over. */
function oldShares() {
  return cluster.names.flatMap((name) =>
    readdirSync(join(cluster.home(name), 'shares'))
      .filter((each) => !/^(7|sealed-seed)-/.test(each))
      .map((each) => `${name}/${each}`),
  );
}
