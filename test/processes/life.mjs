// One key through the life of a validator. Its chain is upgraded and gets a new id, so the key
// signs for two ids, each with marks of its own. The shares are refreshed, and the entry of the old
// id goes. Then the way back: one cosigner is left, and its key and state are exported and read
// again. All of it is done with the commands that an operator types.

import { deepEqual, match } from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../support/cluster.mjs';
import { expectPrevote, restart, startInVain } from '../support/cosigner-steps.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { changeMembers, refreshShares } from '../support/members.mjs';
import { check, suite } from '../support/suite.mjs';
import { testNode } from '../support/validator.mjs';

suite({ parts: ['one key through the life of a validator'] });
const [old, next] = [testNode('hub-3'), testNode('hub-4')];
for (const node of [old, next]) await stopAtEnd(node).start();
const cluster = stopAtEnd(await Cluster.create({ chainId: 'hub-3', nodes: [old.address] }));
await cluster.startAll();
await expectPrevote(old, 1n, 'signed');

const entry = `  - { chainId: hub-4, keyOf: hub-3, floor: "0", nodes: [{ address: "${next.address}" }] }\n`;
cluster.configure(/^chains:\n/m, `$&${entry}`);
match(await cluster.must('alpha', 'config', 'check'), /from that of hub-3/);
for (const name of ['alpha', 'beta']) await cluster.must(name, 'config', 'reload');
const proposed = JSON.parse(await cluster.must('alpha', 'keys', 'refresh', '-o', 'json'));
const early = await cluster.runBeside('gamma', 'members', 'apply', proposed.id.slice(0, 8), '--detach', '--yes');
check('gamma says that it must reload first', early.status === 1 && early.stderr.includes('config reload'));
await cluster.must('gamma', 'config', 'reload');
const key = await next.getPublicKey();
deepEqual(await old.getPublicKey(), key);
await expectPrevote(next, 1n, 'signed');
await expectPrevote(next, 1n, 'refused', 'another block');
await expectPrevote(old, 2n, 'signed');

await refreshShares(cluster);
await expectPrevote(next, 1n, 'refused', 'another block');
await expectPrevote(next, 2n, 'signed');
await expectPrevote(old, 3n, 'signed');

cluster.configure(/^ {2}- chainId: "?hub-3"?\n(?: {4}.*\n)*/m, '');
for (const name of cluster.names) await restart(cluster, name);
await expectPrevote(next, 3n, 'signed');

await changeMembers(cluster, { flags: ['--remove', 'beta', '--remove', 'gamma', '--threshold', '1'] });
deepEqual(cluster.names, ['alpha']);
await expectPrevote(next, 3n, 'refused', 'another block');
await expectPrevote(next, 4n, 'signed');

const out = join(cluster.directory, 'tmkms');
const exportKey = ['keys', 'export', '--to', 'tmkms', '--out', out, '--yes'];
check('nothing is exported while alpha runs', cluster.run('alpha', ...exportKey).status === 5 && !existsSync(out));
await cluster.kill('alpha');
const paused = JSON.parse(await cluster.must('alpha', 'pause', 'hub-4', '-o', 'json'));
check('the stopped home pauses alone', paused.stopped && paused.threshold === 1);
await cluster.must('alpha', ...exportKey);
match(await startInVain(cluster, 'alpha', 3), /RETIRED/);
check('alpha keeps its shares', readdirSync(join(cluster.home('alpha'), 'shares')).length > 0);

const keyFile = join(out, 'hub-4-consensus.key');
await stopAtEnd(await Cluster.create({ chainId: 'hub-4', nodes: [next.address], keyFile, floor: 5 })).startAll();
deepEqual(await next.getPublicKey(), key);
