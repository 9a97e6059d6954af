// Takes the same orders as `main.go`, and asks with a client in Node. It is for machines without
// Go.

import { createHash, randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { systemClock } from '@quorumsign/base';
import { TestNode } from '@quorumsign/privval/test-node';
import { sleep } from '../../support/patience.mjs';

/** See `main.go`. */
const ROUNDS = 500;
let votes = 0;

const nodes = [];
for (const listen of process.argv.slice(2)) {
  const random = { randomBytes: (length) => Uint8Array.from(randomBytes(length)) };
  const node = new TestNode({ listen, chainId: 'bench-1', retries: 600 }, { clock: systemClock, ...random });
  await node.start();
  nodes.push(node);
}
for (const node of nodes) await vote(node);
console.log('ready');
for await (const order of createInterface({ input: process.stdin })) {
  const [paceMs, count, ...asked] = order.split(' ').map(Number);
  const took = nodes.map(() => []);
  let nextMs = performance.now();
  for (let left = count; left > 0; left--) {
    for (const at of asked) {
      await sleep(nextMs - performance.now());
      nextMs += paceMs / asked.length;
      took[at].push(await vote(nodes[at]));
    }
  }
  console.log(JSON.stringify(took));
}

async function vote(node) {
  const [height, round] = [BigInt(1 + Math.floor(votes / ROUNDS)), votes % ROUNDS];
  const hash = Uint8Array.from(createHash('sha256').update(`${votes++}`).digest());
  const blockId = { hash, partSetTotal: 1, partSetHash: hash };
  const startMs = performance.now();
  const answer = await node.signVote({
    type: 'prevote',
    height,
    round,
    blockId,
    timestamp: { seconds: 1_700_000_000n, nanos: 0 },
  });
  if (answer.kind !== 'signed') throw new Error(answer.description);
  return performance.now() - startMs;
}
