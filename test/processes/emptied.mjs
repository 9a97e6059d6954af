// Empties the volume of a cosigner, and starts the cosigner again and again without any operator's
// command, as Kubernetes does. It must end with FENCED each time, while the others sign.
// `--starts N`, default 8. Every fourth time the volume is emptied again.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { signingCluster } from '../support/fixture.mjs';
import { check, fail, suite } from '../support/suite.mjs';

const { starts } = suite({ parts: ['a cosigner on an emptied volume is fenced'], flags: { starts: 8 } }).flags;
const { cluster, vote, contest } = await signingCluster({ chainId: 'emptied-1' });

await vote(10);
const leader = await cluster.untilLeader();
const name = cluster.names.find((each) => each !== leader);
const store = join(cluster.home(name), 'store');
await cluster.kill(name);
for (let start = 1; start <= starts; start++) {
  if (start % 4 === 1) {
    rmSync(store, { recursive: true });
    const made = cluster.run(name, 'store', 'init', '--never-signed');
    if (made.status !== 0) fail(`store init: ${made.stderr}`);
  }
  const logged = cluster.log(name).length;
  const child = cluster.start(name);
  await cluster.until(
    async () => child.ended !== undefined || (await cluster.status(name))?.ready === true,
    `start ${start} of ${name} to end`,
  );
  const isFenced = child.ended === '3' && cluster.log(name).slice(logged).includes('FENCED');
  check(`start ${start} ends with FENCED and exit code 3`, isFenced, child.ended ?? 'it takes part');
  await contest(`start ${start} of ${name} on an emptied volume`);
  await cluster.kill(name);
  await vote();
}
