// Writes docs/reports/speed.md.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../support/cluster.mjs';
import { provenance } from '../support/provenance.mjs';
import { markdown } from './table.mjs';

/** A cosigner should have twice what it uses: for a refresh, and for the work of a member that fails. */
const RESERVE = 2;
/** A command that opens a passphrase: the program, and 256 MiB for scrypt. */
const COMMAND_MIB = 360;

/** @param {import('./rows/cells.mjs').Row[]} rows */
export function writeReport(rows, command) {
  const sizes = rows.flatMap(({ size }) => size ?? []);
  const counts = rows.filter(({ isCount }) => isCount);
  const [relayed, starts] = ['relay', 'starts'].map((name) => rows.filter(({ measurement }) => measurement === name));
  const timed = rows.filter((row) => row.size === undefined && ![...counts, ...relayed, ...starts].includes(row));
  const hasPeer = ({ bare, oneKey, horcrux }) => (bare ?? oneKey ?? horcrux) !== undefined;
  const table = (heads, some) =>
    markdown([
      ['', ...heads],
      ...some.map(({ what, ours, bare = '', oneKey = '', horcrux = '' }) =>
        [what, ours, bare, oneKey, horcrux].slice(0, heads.length + 1),
      ),
    ]);
  const page = `# How fast it signs

## What a cosigner needs

${markdown([['chains', 'block, s', 'CPUs used', 'MiB used', 'missed votes', 'give it'], ...sizes.map(sizeCells)])}

These are the figures of the busiest cosigner of a 2-of-3 cluster in its first minute. Any cosigner can
become the leader, so give all the same. Memory rises until each chain has had 128 blocks, and under Node 24
a busy cosigner lets garbage pile up, so expect up to 100 MiB more than in the first minute. The last column
leaves room for a command beside the cosigner, and for the 256 MiB that decrypting with a passphrase takes.
One thread signs, so more than two CPUs do not help. A warning comes before that thread is full, and
[priorities](../operation/many-chains.md#let-the-testnets-wait-first) say which chains then wait.

## Beside other signers

${table(['Quorumsign', 'bare', 'one key', 'Horcrux'], timed.filter(hasPeer))}

- **Bare** is a yardstick, and no signer. It does only what a 2-of-3 vote must do on Node.js: the node's
  connection, one round trip, FROST and two synced writes. It has two processes, and all nodes are at the first.
- **One key** is CometBFT's \`priv_val_server\`. For 32 chains, its code runs for all of them in one process.
- **Horcrux** is 3.3.2, also 2-of-3. It does not sync its sign state before it answers.

## Commands and starts

${table(['Quorumsign'], starts)}

## Overload, distance and changes

${table(
  ['Quorumsign'],
  timed.filter((row) => !hasPeer(row)),
)}

## Through a relay

${table(['Quorumsign'], relayed)}

[A relay](../nodes/relay.md) serves one chain with a block every second, after a warm-up of 25 s. Two test nodes take
turns for 120 blocks each. One goes through the relay, and the other straight to the cosigner that the relay asks,
which is given the leadership. The relay adds a second encrypted connection, and verifies each signature.

## The work of a vote

${table(['Quorumsign', 'bare'], counts)}

These are sums over all processes, with 32 chains. [Why a vote takes more than bare's](../internals/speed.md).

## The method

Made by \`${command}\` at ${provenance()}.
All cosigners and nodes shared that machine, so look at the ratios. With a machine for each cosigner, the
limit is the time of a vote in the busiest signing thread.

CometBFT's own client asks a 2-of-3 cluster of real processes. Unless a row says otherwise, each chain has a
block every second, and asks a prevote and a precommit with an extension of 256 bytes. The nodes are spread
over the cosigners. A vote is missed if it fails, or is not back before the next block. CPU time is that of
all cosigners together. Key shares are not encrypted.

- With **32 chains**, the signers vote for 100 s, and are then measured in turns. Horcrux runs afterwards.
- A **command** and a **start** are medians of seven turns. The older release runs in the same turns.
- With **one chain**, the node is at our leader, and at the first cosigner of Horcrux. Every 25 ms it asks
  for prevotes only, and the signers take turns of up to 2 s.
- The **capacity** is the highest load at which at most one vote in a hundred is missed, in steps of 5 s.
  During a **refresh** all chains vote, with the block time that makes half of it. The steps go on until one
  vote in ten is missed, and **overload** is twice the most votes in time of any step.
- A real node **asks again** when a vote gets no answer, up to 50 times. These nodes do so in the rows that say it.
- **The CPUs are taken** by eight busy loops each.
- **Raw bytes and the flood** use CometBFT's connection without its client, which cannot ask for them.
`;
  writeFileSync(join(root, 'docs', 'reports', 'speed.md'), page);
}

function sizeCells({ chains, block, cpus, mib, missed }) {
  const give = `${RESERVE * cpus <= 1 ? '1 CPU' : '2 CPUs'}, ${256 * Math.ceil(Math.max(RESERVE * mib, mib + COMMAND_MIB) / 256)} MiB`;
  return [`${chains}`, `${block}`, cpus.toFixed(2), mib.toFixed(0), `${missed}`, give];
}
