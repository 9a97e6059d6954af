// One key through the life of a validator. Its chain is upgraded and gets a new id, so the key
// signs for two ids, each with marks of its own. The shares are refreshed, and the entry of the old
// id goes. Then the way back: one cosigner is left, and its key and state are exported and read
// again. All of it is done with the commands that an operator types.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { changeMembers, refreshShares } from '../support/members.mjs';
import { check, suite } from '../support/suite.mjs';
import { blockOf, testNode } from '../support/validator.mjs';

suite({ parts: ['one key through the life of a validator'] });
const [old, next] = [testNode('hub-3'), testNode('hub-4')];
for (const node of [old, next]) await stopAtEnd(node).start();
const cluster = stopAtEnd(await Cluster.create({ chainId: 'hub-3', nodes: [old.address] }));

await cluster.startAll();
await expectVote(old, 1n, 'signed');

const entry = `  - { chainId: hub-4, keyOf: hub-3, floor: "0", nodes: [{ address: "${next.address}" }] }\n`;
for (const name of cluster.names) edit(name, (text) => text.replace(/^chains:\n/m, `chains:\n${entry}`));
check(
  'config check says what will happen',
  (await cluster.must('alpha', 'config', 'check')).includes('from that of hub-3'),
);
for (const name of ['alpha', 'beta']) await cluster.must(name, 'config', 'reload');
const proposed = JSON.parse(await cluster.must('alpha', 'keys', 'refresh', '-o', 'json'));
const early = await cluster.runBeside('gamma', 'members', 'apply', proposed.id.slice(0, 8), '--detach', '--yes');
check(
  'gamma, which has not reloaded, says what to do first',
  early.status === 1 && early.stderr.includes('config reload'),
);
await cluster.must('gamma', 'config', 'reload');
const [oldKey, nextKey] = await Promise.all([old, next].map((node) => node.getPublicKey()));
check('both ids have one key', JSON.stringify(oldKey) === JSON.stringify(nextKey));
await expectVote(next, 1n, 'signed');
await expectVote(next, 1n, 'denied', 'another block');
await expectVote(old, 2n, 'signed');

await refreshShares(cluster);
await expectVote(next, 1n, 'denied', 'another block');
await expectVote(next, 2n, 'signed');
await expectVote(old, 3n, 'signed');

for (const name of cluster.names) {
  edit(name, (text) => text.replace(/^ {2}- chainId: "?hub-3"?\n(?: {4}.*\n)*/m, ''));
  await cluster.kill(name);
  cluster.start(name);
  await cluster.untilReady(name);
}
await expectVote(next, 3n, 'signed');

await changeMembers(cluster, { flags: ['--remove', 'beta', '--remove', 'gamma', '--threshold', '1'] });
check('alpha alone is left', cluster.names.join() === 'alpha');
await expectVote(next, 3n, 'denied', 'another block');
await expectVote(next, 4n, 'signed');

const out = join(cluster.directory, 'tmkms');
const running = cluster.run('alpha', 'keys', 'export', '--to', 'tmkms', '--out', out, '--yes');
check('nothing is exported while alpha runs', running.status === 5 && !existsSync(out));
await cluster.kill('alpha');
const paused = JSON.parse(await cluster.must('alpha', 'pause', 'hub-4', '-o', 'json'));
check('the stopped home pauses alone', paused.stopped && paused.threshold === 1);
const exported = await cluster.must('alpha', 'keys', 'export', '--to', 'tmkms', '--out', out, '--yes');
console.log(exported);
const started = cluster.run('alpha', 'start');
check('alpha never starts again', started.status === 3 && started.stderr.includes('RETIRED'));
check('alpha keeps its shares', readdirSync(join(cluster.home('alpha'), 'shares')).length > 0);

const back = await Cluster.create({
  chainId: 'hub-4',
  nodes: [next.address],
  keyFile: join(out, 'hub-4-consensus.key'),
  floor: 5,
});
await stopAtEnd(back).startAll();
check('the exported key is the same one', JSON.stringify(await next.getPublicKey()) === JSON.stringify(nextKey));

function edit(name, change) {
  const file = join(cluster.home(name), 'quorumsign.yaml');
  const before = readFileSync(file, 'utf8');
  const after = change(before);
  if (after === before) throw new Error(`expected to change ${file}`);
  writeFileSync(file, after);
}

async function expectVote(node, height, kind, block = 'a block') {
  const timestamp = { seconds: 1n, nanos: 0 };
  const answer = await node.signVote({ type: 'prevote', height, round: 0, blockId: blockOf(block), timestamp });
  const found = answer.kind === 'signed' ? 'signed' : 'denied';
  check(
    `${node === old ? 'hub-3' : 'hub-4'} ${height}, ${block}: ${kind}`,
    found === kind,
    JSON.stringify(answer.description),
  );
}
