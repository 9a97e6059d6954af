// The previous release runs on homes that this release has made and changed, after `config check`
// has named nothing that is in the way.

import { deepEqual } from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { signingCluster, testChain } from '../support/fixture.mjs';
import { refreshShares, sharesOf } from '../support/members.mjs';
import { AS_CREATED, NAMES, roll, voteOn } from './operator.mjs';

const PACE_MS = 120;

export async function wayBack(older) {
  const { cluster, ...main } = await signingCluster({ ...AS_CREATED, chainId: 'main-1' });
  const side = await testChain({ chainId: 'side-1' });
  const onMain = voteOn(cluster, main, PACE_MS);
  await rescue(cluster, side);
  const onSide = voteOn(cluster, side, PACE_MS);
  const between = (after) => Promise.all([onMain(after), onSide(after)]);
  await between('the rescue');
  for (const name of NAMES)
    deepEqual(JSON.parse(await cluster.must(name, 'config', 'check', '-o', 'json')).goingBack, []);
  await roll(cluster, older.program, NAMES, between);
  await refreshShares(cluster);
  await between('the refresh');
}

/** A key of the first epoch comes into the second one by `keys rescue`. */
async function rescue(cluster, { chainId, nodes }) {
  const out = join(cluster.directory, 'side');
  await cluster.must(NAMES[0], 'keys', 'generate', '--chain-id', chainId, '--plaintext-shares', '--out', out);
  await refreshShares(cluster);
  const entry = JSON.stringify({ chainId, floor: '0', nodes: nodes.map((address) => ({ address })) });
  for (const name of NAMES) {
    await cluster.until(() => !sharesOf(cluster, name).includes('main-1.share'), 'the end of the refresh');
    cpSync(join(out, name, 'shares'), join(cluster.home(name), 'shares'), { recursive: true });
    cluster.configure(/^keys:/m, `  - ${entry}\n\nkeys:`, [name]);
    await cluster.must(name, 'keys', 'rescue', '--chain-id', chainId);
    await cluster.must(name, 'config', 'reload');
  }
}
