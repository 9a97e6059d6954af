// Three cosigners start without any key, and make one together while one of them is killed. The
// command is typed again until it works. Then a node gets a signature from them, and verifies it.
// At last, one is gone, another one is started again, and two of them sign.

import { equal, ok } from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { heldShareFolder } from '@quorumsign/home/keystore';
import { Cluster } from '../support/cluster.mjs';
import { expectPrevote, restart } from '../support/cosigner-steps.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { pass, suite } from '../support/suite.mjs';
import { testNode } from '../support/validator.mjs';

const CHAIN = 'new-1';
/** Each try takes some seconds at most. */
const TRIES_MAX = 10;

suite({ parts: ['cosigners make a key while one is killed'] });
const node = stopAtEnd(testNode(CHAIN));
await node.start();
const cluster = stopAtEnd(await Cluster.create({ chainId: CHAIN, nodes: [node.address], more: ['--no-key'] }));
const generate = (name) => cluster.runBeside(name, 'keys', 'generate', '--chain-id', CHAIN, '-o', 'json');
await cluster.startAll();
const first = generate('alpha');
// It has its share on its disk, and nobody may use one yet.
const holdsShare = (name) => existsSync(heldShareFolder(join(cluster.home(name), 'shares'), CHAIN));
await cluster.until(() => cluster.names.some(holdsShare), 'a share that is held', 1);
await restart(cluster, 'gamma', () => first);
console.log(`gamma was killed in the middle: ${(await first).stderr.trim() || 'the key was made before'}`);
await cluster.untilReady(...cluster.names);

let made = await generate('gamma');
for (let tries = 1; made.status !== 0; tries++) {
  ok(tries < TRIES_MAX, `expected a key after ${TRIES_MAX} tries: ${made.stderr}`);
  made = await generate('gamma');
}
// Two sign, and the third learns of it with the next vote. Otherwise it would leave out its first height.
for (const height of [1n, 2n, 3n]) await vote(height);
await cluster.kill('beta');
await restart(cluster, 'alpha');
await cluster.untilReady('gamma');
await vote(4n);
pass('all have their shares, and two sign without the third, also after a start');

async function vote(height) {
  equal((await node.getPublicKey()).toBase64(), JSON.parse(made.stdout).publicKey);
  await expectPrevote(node, height, 'signed');
}
