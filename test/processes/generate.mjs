// Three cosigners start without any key, and make one together while one of them is killed. The
// command is typed again until it works. Then a node gets a signature from them, and verifies it.
// At last, one is gone, another one is started again, and two of them sign. Exit code 0 only if all
// of that happened.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { heldShareFolder } from '@quorumsign/home/keystore';
import { Cluster } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { pass, suite } from '../support/suite.mjs';
import { blockOf, testNode } from '../support/validator.mjs';

const CHAIN = 'new-1';
/** Each try takes some seconds at most. */
const TRIES_MAX = 10;

suite({ parts: ['cosigners make a key while one is killed'] });
const node = stopAtEnd(testNode(CHAIN));
await node.start();
const cluster = stopAtEnd(await Cluster.create({ chainId: CHAIN, nodes: [node.address], more: ['--no-key'] }));
const { names } = cluster;
await cluster.startAll();
const [alpha, beta, gamma] = names;
const first = cluster.runBeside(alpha, 'keys', 'generate', '--chain-id', CHAIN);
// It has its share on its disk, and nobody may use one yet.
const isHeld = () => names.some((name) => existsSync(heldShareFolder(join(cluster.home(name), 'shares'), CHAIN)));
await cluster.until(isHeld, 'a share that is held', 1);
await cluster.kill(gamma);
const { status, stderr } = await first;
console.log(`${gamma} killed in the middle: ${status === 0 ? 'the key was made before' : stderr.trim()}`);
cluster.start(gamma);
await cluster.untilReady(...names);

let made;
for (let tries = 1; made === undefined && tries <= TRIES_MAX; tries++) {
  const again = await cluster.runBeside(gamma, 'keys', 'generate', '--chain-id', CHAIN, '-o', 'json');
  if (again.status === 0) made = JSON.parse(again.stdout);
  else console.log(`again: ${again.stderr.trim()}`);
}
if (made === undefined) throw new Error(`expected a key after ${TRIES_MAX} tries, found none`);
// Two sign, and the third learns of it with the next vote. Otherwise it would leave out its first
// height.
for (const height of [1n, 2n, 3n]) await vote(height, made.publicKey);

for (const name of [alpha, beta]) await cluster.kill(name);
cluster.start(alpha);
await cluster.untilReady(alpha, gamma);
await vote(4n, made.publicKey);
pass(`${made.address}: all have their shares, and two sign without the third, also after a start`);

/** The test node verifies the signature with node:crypto, and throws if it is wrong. */
async function vote(height, publicKey) {
  const shown = Buffer.from(await node.getPublicKey()).toString('base64');
  if (shown !== publicKey) throw new Error(`expected the key ${publicKey}, the node was shown ${shown}`);
  const answer = await node.signVote({
    type: 'prevote',
    height,
    round: 0,
    blockId: blockOf(`${height}`),
    timestamp: { seconds: 1_700_000_000n, nanos: 0 },
  });
  if (answer.kind !== 'signed') throw new Error(`expected a signature, found ${JSON.stringify(answer)}`);
}
