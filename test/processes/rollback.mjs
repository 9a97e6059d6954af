// Puts the disk of a cosigner back to an older state, with real processes and files. The cosigner
// must end with exit code 3, and its message must name the way out. With the new home that it gets
// there, it signs again.

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../support/cluster.mjs';
import { ContestingChecker } from '../support/contest.mjs';
import { changeMembers } from '../support/members.mjs';
import { Validator } from '../support/validator.mjs';

const checker = new ContestingChecker();
const validator = new Validator({ chainId: 'rollback-1', checker });
const cluster = await Cluster.create({ chainId: 'rollback-1', nodes: await validator.start() });
const problems = [];
let height = 0n;
const vote = async (count) => {
  for (let left = count; left > 0; left--) await validator.vote('precommit', ++height);
};
const ready = (name) => cluster.untilReady(name);
const restartOn = async (name, change) => {
  await cluster.kill(name);
  change?.();
  return cluster.start(name);
};

try {
  await cluster.startAll();
  await vote(20);
  const leader = await cluster.untilLeader();
  const [name, other] = cluster.names.filter((each) => each !== leader);
  const store = join(cluster.home(name), 'store');
  const image = join(cluster.directory, 'image');
  await restartOn(name, () => cpSync(store, image, { recursive: true }));
  await ready(name);
  await checker.contest(validator.nodes, `the restart of ${name}`);
  await vote(20);
  // The other cosigners remember how far this store was, and write that to disk with the next vote.
  // A rollback of the newest batches only may go unnoticed.
  const child = await restartOn(name, () => {
    rmSync(store, { recursive: true });
    cpSync(image, store, { recursive: true });
  });
  await cluster.until(async () => child.ended !== undefined, `${name} to end`);
  const said =
    cluster
      .log(name)
      .split('\n')
      .find((line) => line.includes('FENCED')) ?? '';
  console.log(`${name} on an older disk ended with ${child.ended}: ${said.slice(0, 400)}`);
  if (child.ended !== '3') problems.push(`expected exit code 3, found ${child.ended}`);
  if (!said.includes(`members change --renew ${name}`)) problems.push('the message does not name the way out');
  await checker.contest(validator.nodes, `the start of ${name} on an older disk`);
  await vote(5);

  await cluster.lose(name);
  await changeMembers(cluster, { renewed: [name] });
  await checker.contest(validator.nodes, `the renewal of ${name}`);
  // Without the third cosigner every signature needs the one that is back.
  await cluster.kill(other);
  await vote(10);
  await checker.contest(validator.nodes, `the kill of ${other}`);
  cluster.start(other);
  await ready(other);
  await checker.contest(validator.nodes, `the restart of ${other}`);
  const { peers } = await cluster.status(leader);
  if (peers.some(({ fenced }) => fenced)) problems.push(`still refused: ${JSON.stringify(peers)}`);
} finally {
  await validator.stop();
  await cluster.stop();
}
const { asked, missed, delayed, refused, late } = validator;
console.log(
  `${asked} votes, ${missed.length} missed, ${delayed.length} late on a busy machine, ${refused.length} refused, ${late.length} asked again too late by the other sentry, ${checker.summary()}`,
);
problems.push(...missed, ...refused, ...checker.problems());
for (const each of problems) console.log(`!! ${each}`);
process.exitCode = problems.length === 0 ? 0 : 1;
