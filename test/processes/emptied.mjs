// Empties the volume of a cosigner, and starts the cosigner again and again without any operator's
// command, as Kubernetes does. It must end with FENCED each time, while the others sign.
// `--starts N`, default 8. Every fourth time the volume is emptied again.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Cluster } from '../support/cluster.mjs';
import { ContestingChecker } from '../support/contest.mjs';
import { Validator } from '../support/validator.mjs';

const { values } = parseArgs({ options: { starts: { type: 'string', default: '8' } } });
const starts = Number(values.starts);
const checker = new ContestingChecker();
const validator = new Validator({ chainId: 'emptied-1', checker });
const cluster = await Cluster.create({ chainId: 'emptied-1', nodes: await validator.start() });
const problems = [];
let height = 0n;
const vote = () => validator.vote('precommit', ++height);

try {
  await cluster.startAll();
  for (let left = 10; left > 0; left--) await vote();
  const leader = await cluster.untilLeader();
  const name = cluster.names.find((each) => each !== leader);
  const store = join(cluster.home(name), 'store');
  await cluster.kill(name);
  let fenced = 0;
  for (let start = 1; start <= starts; start++) {
    if (start % 4 === 1) {
      rmSync(store, { recursive: true });
      const made = cluster.run(name, 'store', 'init', '--never-signed');
      if (made.status !== 0) problems.push(`store init: ${made.stderr}`);
    }
    const logged = cluster.log(name).length;
    const child = cluster.start(name);
    await cluster.until(
      async () => child.ended !== undefined || (await cluster.status(name))?.ready === true,
      `start ${start} of ${name} to end`,
    );
    const isFenced = child.ended === '3' && cluster.log(name).slice(logged).includes('FENCED');
    if (isFenced) fenced++;
    else problems.push(`start ${start}: expected FENCED and exit code 3, found ${child.ended ?? 'that it takes part'}`);
    await checker.contest(validator.nodes, `start ${start} of ${name} on an emptied volume`);
    await cluster.kill(name);
    await vote();
  }
  console.log(`${name} on an emptied volume: ${fenced} of ${starts} starts ended with FENCED`);
} finally {
  await validator.stop();
  await cluster.stop();
}
const { asked, missed, refused } = validator;
console.log(`${asked} votes, ${missed.length} missed, ${refused.length} refused, ${checker.summary()}`);
problems.push(...missed, ...refused, ...checker.problems());
for (const each of problems) console.log(`!! ${each}`);
process.exitCode = problems.length === 0 ? 0 : 1;
