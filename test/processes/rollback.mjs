// Puts the disk of a cosigner back to an older state, with real processes and files. The cosigner
// must end with exit code 3, and its message must name the way out. With the new home that it gets
// there, it signs again.

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { signingCluster } from '../support/fixture.mjs';
import { changeMembers } from '../support/members.mjs';
import { fail, suite } from '../support/suite.mjs';

suite({ parts: ['a cosigner on an older disk is fenced, and renewed'] });
const { cluster, vote, contest } = await signingCluster({ chainId: 'rollback-1' });
const ready = (name) => cluster.untilReady(name);
const restartOn = async (name, change) => {
  await cluster.kill(name);
  change?.();
  return cluster.start(name);
};

await vote(20);
const leader = await cluster.untilLeader();
const [name, other] = cluster.names.filter((each) => each !== leader);
const store = join(cluster.home(name), 'store');
const image = join(cluster.directory, 'image');
await restartOn(name, () => cpSync(store, image, { recursive: true }));
await ready(name);
await contest(`the restart of ${name}`);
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
if (child.ended !== '3') fail(`expected exit code 3, found ${child.ended}`);
if (!said.includes(`members change --renew ${name}`)) fail('the message does not name the way out');
await contest(`the start of ${name} on an older disk`);
await vote(5);

await cluster.lose(name);
await changeMembers(cluster, { renewed: [name] });
await contest(`the renewal of ${name}`);
// Without the third cosigner every signature needs the one that is back.
await cluster.kill(other);
await vote(10);
await contest(`the kill of ${other}`);
cluster.start(other);
await ready(other);
await contest(`the restart of ${other}`);
const { peers } = await cluster.status(leader);
if (peers.some(({ fenced }) => fenced)) fail(`still refused: ${JSON.stringify(peers)}`);
