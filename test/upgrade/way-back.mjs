// The previous release runs on homes that this release has made and changed, after `config check`
// has named nothing that is in the way.

import { deepEqual } from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, HEIGHT_JUMP } from '../support/cluster.mjs';
import { refreshShares } from '../support/members.mjs';
import { NAMES, roll } from './operator.mjs';
import { TestChain } from './test-chain.mjs';

const BLOCK_MS = 150;
const BLOCKS_BETWEEN = 4;

/** @param {{ older: string, keep: boolean }} row */
export async function wayBack({ older, keep }) {
  const [main, side] = ['main-1', 'side-1'].map((chainId) => new TestChain(chainId, BLOCK_MS));
  let cluster;
  try {
    const nodes = await main.listen();
    cluster = await Cluster.create({ chainId: main.chainId, nodes, names: NAMES, heightJump: HEIGHT_JUMP });
    await cluster.startAll();
    main.vote();
    await rescue(cluster, side);
    side.vote();
    const between = async (after) => {
      await side.blocks(cluster, BLOCKS_BETWEEN);
      for (const chain of [main, side]) await chain.contest(after);
    };
    await between('the rescue');
    for (const name of NAMES)
      deepEqual(JSON.parse(await cluster.must(name, 'config', 'check', '-o', 'json')).goingBack, []);
    await roll(cluster, { program: older, order: NAMES, between });
    await refreshShares(cluster);
    await between('the refresh');
    const outcomes = await Promise.all([main.outcome(), side.outcome()]);
    return {
      summary: outcomes.map(({ summary }) => summary).join('; '),
      problems: outcomes.flatMap(({ problems }) => problems),
    };
  } finally {
    for (const chain of [main, side]) await chain.stop();
    await cluster?.stop({ keep: keep || cluster.hasFailed });
  }
}

/** A key of the first epoch comes into the second one by `keys rescue`. @param {Cluster} cluster @param {TestChain} side */
async function rescue(cluster, side) {
  const { chainId } = side;
  const out = join(cluster.directory, 'side');
  await cluster.must(NAMES[0], 'keys', 'generate', '--chain-id', chainId, '--plaintext-shares', '--out', out);
  await refreshShares(cluster);
  const nodes = JSON.stringify((await side.listen()).map((address) => ({ address })));
  for (const name of NAMES) {
    await cluster.until(
      async () => !readdirSync(join(cluster.home(name), 'shares')).includes('main-1.share'),
      'the end of the refresh',
    );
    cpSync(join(out, name, 'shares'), join(cluster.home(name), 'shares'), { recursive: true });
    configure(cluster, name, (text) =>
      text.replace(/^keys:/m, `  - { chainId: ${chainId}, floor: "0", nodes: ${nodes} }\n\nkeys:`),
    );
    await cluster.must(name, 'keys', 'rescue', '--chain-id', chainId);
    await cluster.must(name, 'config', 'reload');
  }
}

/** @param {Cluster} cluster @param {string} name @param {(text: string) => string} change */
function configure(cluster, name, change) {
  const file = join(cluster.home(name), 'quorumsign.yaml');
  writeFileSync(file, change(readFileSync(file, 'utf8')));
}
