// Too few stores are left: one machine is gone, and another one has lost its disk but for a backup
// of its shares. The steps of docs/separate-administrators.md#a-recovery bring the validator back.
// Then the third cosigner is replaced. An old home that comes back meanwhile ends.
//
// The members have changed before. So the files of the first day do not name all of them.

import { equal, match } from 'node:assert/strict';
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { killAll, startInVain } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { changeMembers } from '../support/members.mjs';
import { suite } from '../support/suite.mjs';
import { blockOf } from '../support/validator.mjs';

const LOST = 'alpha';

suite({ parts: ['the validator signs again after too few stores were left'] });
const { cluster, validator, chain, vote, contest } = await signingCluster({ chainId: 'recover-1' });

await vote(10);
await cluster.lose('gamma');
await changeMembers(cluster, { flags: ['--remove', 'gamma'], added: ['delta'] });
await vote(10);
// A sentry that still waits would ask again after the recovery, below the floor.
await validator.pending;

await killAll(cluster);
const old = join(cluster.directory, 'old');
renameSync(cluster.home(LOST), old);
cluster.names = ['beta', 'delta'];
rmSync(join(cluster.home('beta'), 'store'), { recursive: true });

const floor = chain.height + 2n;
const recover = (name, ...flags) => cluster.must(name, 'recover', ...flags, '--yes', '-o', 'json').then(JSON.parse);
const answers = ['--floor', `${floor}`, '--lost', LOST, '--restored', 'beta', '--destroyed', 'beta'];
const [beta, delta] = await Promise.all([recover('beta'), recover('delta', ...answers)]);
equal(beta.epoch, delta.epoch);
await cluster.startAll();
for (const each of [chain.height, floor]) {
  const answer = await validator.proposeAt(0, each, blockOf(each + 1000n));
  equal(answer.kind, 'refused', `height ${each} is not refused, and the floor is ${floor}`);
}
chain.height = floor;
await vote(10);

cluster.adopt(LOST, old);
match(await startInVain(cluster, LOST, 3), /were recovered without this store/);
await vote(5);
await cluster.lose(LOST);
await changeMembers(cluster, { renewed: [LOST] });
// Without beta every signature needs the new one.
await cluster.kill('beta');
await vote(10);
await contest('the replacement');
