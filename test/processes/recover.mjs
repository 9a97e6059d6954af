// Too few stores are left: one machine is gone, and another one has lost its disk but for a backup
// of its shares. The steps of docs/separate-administrators.md#a-recovery bring the validator back.
// Then the third cosigner is replaced. An old home that comes back meanwhile ends.
//
// The members have changed before. So the files of the first day do not name all of them.

import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { signingCluster } from '../support/fixture.mjs';
import { changeMembers } from '../support/members.mjs';
import { fail, suite } from '../support/suite.mjs';
import { blockOf } from '../support/validator.mjs';

const LEFT = ['beta', 'delta'];
const LOST = 'alpha';

suite({ parts: ['the validator signs again after too few stores were left'] });
const { cluster, validator, chain, vote, contest } = await signingCluster({ chainId: 'recover-1' });

await vote(10);
await cluster.lose('gamma');
await changeMembers(cluster, { flags: ['--remove', 'gamma'], added: ['delta'] });
await vote(10);
// A sentry that still waits would ask again after the recovery, below the floor.
await validator.pending;

for (const name of cluster.names) await cluster.kill(name);
const old = join(cluster.directory, 'old');
renameSync(cluster.home(LOST), old);
cluster.names = LEFT;
rmSync(join(cluster.home('beta'), 'store'), { recursive: true });

const floor = chain.height + 2n;
const recover = async (name, ...flags) =>
  JSON.parse(await cluster.must(name, 'recover', ...flags, '--yes', '-o', 'json')).epoch;
const answers = ['--floor', `${floor}`, '--lost', LOST, '--restored', 'beta', '--destroyed', 'beta'];
const epochs = new Set(await Promise.all([recover('beta'), recover('delta', ...answers)]));
if (epochs.size !== 1) fail(`expected one epoch on all machines, found ${[...epochs].join(' and ')}`);
for (const name of LEFT) cluster.start(name);
await cluster.untilReady(...LEFT);
for (const each of [chain.height, floor]) {
  const answer = await validator.proposeAt(0, each, blockOf(each + 1000n));
  if (answer.kind !== 'refused') fail(`height ${each}, the floor is ${floor}: ${JSON.stringify(answer)}`);
}
chain.height = floor;
await vote(10);
console.log(`${LEFT.join(' and ')} sign again from height ${floor + 1n} on`);

cluster.adopt(LOST, old);
const child = cluster.start(LOST);
await cluster.until(() => child.ended !== undefined, `${LOST} to end on its old store`);
const said = cluster.log(LOST).includes('were recovered without this store');
if (child.ended !== '3' || !said) fail(`${LOST} on its old store: expected FENCED, found ${child.ended}`);
await vote(5);
await cluster.lose(LOST);
await changeMembers(cluster, { renewed: [LOST] });
// Without beta every signature needs the new one.
await cluster.kill('beta');
await vote(10);
await contest('the replacement');
console.log(`${LOST} is replaced, and signs`);
