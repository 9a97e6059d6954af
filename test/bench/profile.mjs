// Says where the signing threads spent their time or their memory: `node test/bench/profile.mjs DIR`, with the
// profiles of `fleet.mjs --profile DIR`.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A sample counts for the first part that its innermost known frame belongs to. */
const PARTS = [
  ['garbage collection', /^\(garbage collector\)/],
  ['curve arithmetic and verification', /sodium|packages\/frost|dist\/verifier/],
  ['encoding of frames, records and sign bytes', /@bufbuild|\/gen\/|packages\/sign-state/],
  ['gRPC between cosigners', /@grpc|dist\/peer\/|node:internal\/http2/],
  ["the nodes' connections", /packages\/privval|dist\/dial\//],
  ['the store', /dist\/store\//],
  ['Raft, and the state in its log', /raft-ts|signing\/replication/],
  ['the rest of the signing core', /packages\/core|dist\/cosigner\//],
  ['history, metrics and health', /packages\/(daemon|home)/],
];
const OTHER = "Node's event loop and streams";
const FUNCTIONS_SHOWN = 20;

const [directory] = process.argv.slice(2);
if (directory === undefined) throw new Error('usage: node test/bench/profile.mjs DIR');
const [parts, functions] = [new Map(), new Map()];
for (const file of readdirSync(directory).filter((name) => name.endsWith('profile'))) {
  const { nodes, head = nodes[0] } = JSON.parse(readFileSync(join(directory, file), 'utf8'));
  count(head, new Map(nodes?.map((node) => [node.id, node])), OTHER, OTHER);
}
const total = [...parts.values()].reduce((sum, amount) => sum + amount, 0);
for (const sums of [parts, functions]) {
  for (const [name, amount] of [...sums].sort((a, b) => b[1] - a[1]).slice(0, FUNCTIONS_SHOWN))
    console.log(`${((100 * amount) / total).toFixed(1).padStart(5)} %  ${name}`);
  console.log();
}

/** A CPU profile names its children by id. What Node and libraries do counts for the function of ours above it. */
function count(
  { callFrame: { functionName, url }, hitCount = 0, selfSize = hitCount, children = [] },
  byId,
  above,
  caller,
) {
  if (functionName === '(idle)') return;
  const part = PARTS.find(([, pattern]) => pattern.test(`${functionName} ${url}`))?.[0] ?? above;
  const ours = url.includes('/packages/') ? `${functionName} ${url.replace(/.*\/packages\//, '')}` : caller;
  parts.set(part, (parts.get(part) ?? 0) + selfSize);
  functions.set(ours, (functions.get(ours) ?? 0) + selfSize);
  for (const child of children) count(byId.get(child) ?? child, byId, part, ours);
}
