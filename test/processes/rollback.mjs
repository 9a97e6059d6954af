// A cosigner comes back on an older disk, or on an emptied one, with real processes and files. It must end with
// FENCED and exit code 3, while the others sign.

import { match, ok } from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { restart, startInVain } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { changeMembers } from '../support/members.mjs';
import { suite, test } from '../support/suite.mjs';

suite();

await test('a cosigner on an older disk is fenced, and signs again with the way out that it names', async () => {
  const { cluster, vote, contest } = await signingCluster({ chainId: 'rollback-1' });
  await vote(20);
  const leader = await cluster.untilLeader();
  const [name, other] = cluster.names.filter((each) => each !== leader);
  const [store, image] = [join(cluster.home(name), 'store'), join(cluster.directory, 'image')];
  await restart(cluster, name, () => cpSync(store, image, { recursive: true }));
  await contest(`the restart of ${name}`);
  // The other cosigners remember how far this store was, and write that to disk with the next vote.
  // A rollback of the newest batches only may go unnoticed.
  await vote(20);
  await cluster.kill(name);
  rmSync(store, { recursive: true });
  cpSync(image, store, { recursive: true });
  match(await startInVain(cluster, name, 3), new RegExp(`FENCED.*members change --renew ${name}`));
  await contest(`the start of ${name} on an older disk`);
  await vote(5);

  await cluster.lose(name);
  await changeMembers(cluster, { renewed: [name] });
  await contest(`the renewal of ${name}`);
  // Without the third cosigner every signature needs the one that is back.
  await restart(cluster, other, async () => {
    await vote(10);
    await contest(`the kill of ${other}`);
  });
  await contest(`the restart of ${other}`);
  const { peers } = await cluster.status(leader);
  ok(!peers.some(({ fenced }) => fenced), `still refused: ${JSON.stringify(peers)}`);
});

await test('a cosigner on an emptied volume is fenced, however often Kubernetes starts it', async () => {
  const { cluster, vote, contest } = await signingCluster({ chainId: 'emptied-1' });
  await vote(10);
  const leader = await cluster.untilLeader();
  const name = cluster.names.find((each) => each !== leader);
  await cluster.kill(name);
  for (let start = 1; start <= 8; start++) {
    if (start % 4 === 1) {
      rmSync(join(cluster.home(name), 'store'), { recursive: true });
      await cluster.must(name, 'store', 'init', '--never-signed');
    }
    match(await startInVain(cluster, name, 3), /FENCED/);
    await contest(`start ${start} of ${name} on an emptied volume`);
    await vote();
  }
});
