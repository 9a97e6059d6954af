// Lets a released commit write the homes that `packages/cli/test/released-*.test.ts` open:
// `node test/upgrade/make-homes.mjs COMMIT`, after `npm run build`. It needs the git history.
// The keys are new in each run, so run it only for a new release. It knows the releases from 0.4.0 on.

import { ok } from 'node:assert/strict';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../support/cluster.mjs';
import { changeMembers, proposeChange } from '../support/members.mjs';
import { buildRelease, OLDEST_PEER, RELEASES } from '../support/releases.mjs';
import { pass, suite, test } from '../support/suite.mjs';
import { CHAIN_STATES, makeChainState } from './chain-states.mjs';
import { makeClusterDirectory } from './cluster-directory.mjs';
import { releasedCluster } from './released-cluster.mjs';

const SIDE = 'side-1';

/** What happens after both chains have signed. Each story has one lock only, because every cluster costs test time. */
const STORIES = {
  'first-epoch-plain': async () => {},
  /** The side chain has only the mark that the change has carried over. */
  'later-epoch-encrypted': async ({ cluster, lock, vote }) => {
    await changeMembers(cluster, { flags: ['--remove', 'gamma'], added: ['delta'], lock });
    await vote(103);
  },
  /** All have approved, and wait for a newcomer that has never run. */
  'change-approved-encrypted': async ({ cluster, lock, vote }) => {
    await approve(cluster, ['delta'], lock);
    await vote(103);
  },
  /** Four have begun the next epoch. They keep the old shares for a newcomer that has never run. */
  'mid-change-plain': async ({ cluster, lock, vote }) => {
    await approve(cluster, ['delta', 'epsilon'], lock);
    cluster.start('delta');
    for (const name of cluster.processes.keys())
      await cluster.until(async () => (await cluster.status(name))?.epoch === 2, `${name} to begin epoch 2`);
    await vote(103);
  },
};

const { chosen } = suite({ parts: RELEASES.slice(RELEASES.indexOf(OLDEST_PEER)) });
for (const commit of chosen) {
  const { folder, reason } = buildRelease(commit);
  ok(folder, reason);
  const out = join(root, 'packages/cli/test/data/homes', commit);
  rmSync(out, { recursive: true, force: true });
  mkdirSync(join(out, 'states'), { recursive: true });
  const write = (name, make) =>
    test(`${commit}: ${name}`, async () => {
      const made = { madeBy: `node test/upgrade/make-homes.mjs ${commit}`, ...(await make(folder)) };
      writeFileSync(join(out, `${name}.json`), `${JSON.stringify(made, undefined, 1)}\n`);
      pass('it is written');
    });
  await write('states/applied', makeClusterDirectory);
  for (const state of Object.keys(CHAIN_STATES)) await write(`states/${state}`, () => makeChainState(folder, state));
  for (const story of Object.keys(STORIES)) await write(story, () => makeHomes(folder, story));
  const { configJsonSchema } = await import(pathToFileURL(join(folder, 'packages/home/dist/config/json-schema.js')));
  await write('settings', () => ({ settings: settingsOf(configJsonSchema()) }));
}

/** @param {string} release - the built tree @param {string} story */
async function makeHomes(release, story) {
  const scene = await releasedCluster(release, { isEncrypted: story.endsWith('encrypted') });
  const { cluster, lock, vote } = scene;
  const side = await scene.listen(SIDE);
  const out = join(cluster.directory, 'side');
  await cluster.must('alpha', 'keys', 'generate', '--chain-id', SIDE, ...lock, '--out', out);
  for (const name of cluster.names)
    cpSync(join(out, name, 'shares'), join(cluster.home(name), 'shares'), { recursive: true });
  const entry = `  - chainId: ${SIDE}\n    floor: "0"\n    nodes: [{ address: "${side.node.address}" }]\n`;
  cluster.configure(/^(keys|raft):/m, `${entry}\n$1:`);
  await cluster.startAll();
  await vote(101, 102);
  await side.vote(1, 2);
  await STORIES[story](scene);
  return scene.describe();
}

async function approve(cluster, added, lock) {
  const { id, apply } = await proposeChange(cluster, { flags: ['--threshold', '3'], added, lock });
  for (const name of apply) await cluster.must(name, 'members', 'apply', id, '--detach', '--yes');
}

/** The dotted paths of all keys in a JSON schema. @returns {string[]} */
function settingsOf(schema, path = '') {
  if (typeof schema !== 'object' || schema === null) return [];
  return Object.entries(schema).flatMap(([keyword, value]) => {
    if (keyword !== 'properties') return keyword === 'default' ? [] : settingsOf(value, path);
    return Object.entries(value).flatMap(([key, inner]) => [path + key, ...settingsOf(inner, `${path}${key}.`)]);
  });
}
