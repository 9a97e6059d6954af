// Lets each released commit write the homes that `packages/cli/test/released-*.test.ts` open:
// `node test/upgrade/make-homes.mjs [COMMIT…]`, after `npm run build`. It needs the git history.
// The keys are new in each run, so run it only for a new release.

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Cluster, HEIGHT_JUMP, root } from '../support/cluster.mjs';
import { changeMembers, proposeChange } from '../support/members.mjs';
import { buildRelease, RELEASES } from '../support/releases.mjs';
import { testNode } from '../support/validator.mjs';
import { CHAIN_STATES, makeChainState } from './chain-states.mjs';
import { makeClusterDirectory } from './cluster-directory.mjs';
import { describeHomes, PASSPHRASE, signHeight } from './describe-homes.mjs';

const [MAIN, SIDE] = ['main-1', 'side-1'];
const FLOOR = 100n;
const cheapScrypt = fileURLToPath(new URL('cheap-scrypt.mjs', import.meta.url));

/** What happens to a cluster after both chains have signed. `vote` signs one more height. */
const STORIES = {
  'first-epoch': async () => {},
  /** The only way of the first release to give a cosigner a new store. */
  readmitted: async ({ cluster, vote }) => {
    await cluster.kill('gamma');
    await cluster.must('gamma', 'members', 'readmit', 'gamma', `--floor=${MAIN}=${FLOOR + 2n}`, `--floor=${SIDE}=2`);
    cluster.start('gamma');
    await cluster.untilReady('gamma');
    await vote(MAIN);
  },
  /** The side chain has only the mark that the change has carried over. */
  'later-epoch': async ({ cluster, lock, vote }) => {
    await changeMembers(cluster, { flags: ['--remove', 'gamma'], added: ['delta'], lock });
    await vote(MAIN);
  },
  /** All have approved, and wait for a newcomer that has never run. */
  'change-approved': async ({ cluster, lock, vote }) => {
    await approve(cluster, ['delta'], lock);
    await vote(MAIN);
  },
  /** Four have begun the next epoch. They keep the old shares for a newcomer that has never run. */
  'mid-change': async ({ cluster, lock, vote }) => {
    await approve(cluster, ['delta', 'epsilon'], lock);
    cluster.start('delta');
    for (const name of cluster.processes.keys())
      await cluster.until(async () => (await cluster.status(name))?.epoch === 2, `${name} to begin epoch 2`);
    await vote(MAIN);
  },
};

/** The homes of a release, each named by its story and the lock of its shares. */
const WITHOUT_EPOCHS = ['first-epoch plain', 'first-epoch encrypted', 'readmitted plain'];
const WITH_EPOCHS = [
  ...['first-epoch', 'later-epoch', 'mid-change'].flatMap((story) => [`${story} plain`, `${story} encrypted`]),
  'change-approved encrypted',
];
/** From 0.2.0 on. Each story is told once, because every cluster costs time in the tests. */
const WITH_STATES = ['first-epoch plain', 'later-epoch encrypted', 'mid-change plain', 'change-approved encrypted'];

for (const commit of process.argv.length > 2 ? process.argv.slice(2) : RELEASES) {
  const { folder, reason } = buildRelease(commit);
  if (folder === undefined) throw new Error(reason);
  const out = join(root, 'packages', 'cli', 'test', 'data', 'homes', commit);
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  const write = (name, content) => {
    const made = { madeBy: `node test/upgrade/make-homes.mjs ${commit}`, ...content };
    writeFileSync(join(out, `${name}.json`), `${JSON.stringify(made, undefined, 1)}\n`);
    console.log(`${commit}: ${name}`);
  };
  const isSince = (first) => RELEASES.indexOf(commit) >= RELEASES.indexOf(first);
  const hasEpochs = commit !== RELEASES[0];
  const stories = [WITHOUT_EPOCHS, WITH_EPOCHS][RELEASES.indexOf(commit)] ?? WITH_STATES;
  const hasStates = stories === WITH_STATES;
  if (hasStates) {
    mkdirSync(join(out, 'states'));
    if (isSince('bd15f6e1')) write('states/applied', await makeClusterDirectory(folder));
    for (const [state, { since = commit }] of Object.entries(CHAIN_STATES))
      if (isSince(since))
        write(`states/${state}`, await makeChainState([process.execPath, cheapScrypt, folder], state));
  }
  for (const [story, lock] of stories.map((each) => each.split(' ')))
    write(
      `${story}-${lock}`,
      await makeHomes(folder, story, { isEncrypted: lock === 'encrypted', needsFloor: isSince('bd15f6e1') }),
    );
  if (hasEpochs) {
    const file = join(folder, 'packages', hasStates ? 'home' : 'cli', 'dist', 'config', 'json-schema.js');
    write('settings', { settings: settingsOf((await import(pathToFileURL(file).href)).configJsonSchema()) });
  }
}

/** @param {string} release - the built tree @param {string} story */
async function makeHomes(release, story, { isEncrypted, needsFloor }) {
  const secrets = mkdtempSync(join(tmpdir(), 'quorumsign-pass-'));
  writeFileSync(join(secrets, 'pass'), `${PASSPHRASE}\n`, { mode: 0o600 });
  const lock = isEncrypted ? ['--passphrase-file', join(secrets, 'pass')] : ['--plaintext-shares'];
  const nodes = { [MAIN]: testNode(MAIN), [SIDE]: testNode(SIDE) };
  const lastVotes = {};
  const vote = async (chainId) => {
    const last = lastVotes[chainId]?.height ?? (chainId === MAIN ? FLOOR : 0n);
    lastVotes[chainId] = await signHeight(nodes[chainId], BigInt(last) + 1n);
  };
  let cluster;
  try {
    for (const node of Object.values(nodes)) await node.start();
    cluster = await Cluster.create({
      chainId: MAIN,
      nodes: [nodes[MAIN].address],
      keyFlags: ['--floor', String(FLOOR), ...lock],
      heightJump: HEIGHT_JUMP,
      command: [process.execPath, cheapScrypt, release],
    });
    if (isEncrypted) cluster.startFlags = lock;
    await addSide(cluster, lock, nodes[SIDE].address, needsFloor);
    await cluster.startAll();
    for (const chainId of [MAIN, SIDE, MAIN, SIDE]) await vote(chainId);
    await STORIES[story]({ cluster, lock, vote });
    return await describeHomes(cluster, { isEncrypted, lastVotes });
  } finally {
    await cluster?.stop();
    for (const node of Object.values(nodes)) await node.stop();
    rmSync(secrets, { recursive: true });
  }
}

/** @param {Cluster} cluster @param {string[]} added @param {string[]} lock */
async function approve(cluster, added, lock) {
  const { id, apply } = await proposeChange(cluster, { flags: ['--threshold', '3'], added, lock });
  for (const name of apply) await cluster.must(name, 'members', 'apply', id, '--detach', '--yes');
}

/** @param {Cluster} cluster @param {string[]} lock @param {string} address @param {boolean} needsFloor */
async function addSide(cluster, lock, address, needsFloor) {
  const out = join(cluster.directory, 'side');
  await cluster.must('alpha', 'keys', 'generate', '--chain-id', SIDE, ...lock, '--out', out);
  for (const name of cluster.names) {
    cpSync(join(out, name, 'shares'), join(cluster.home(name), 'shares'), { recursive: true });
    const file = join(cluster.home(name), 'quorumsign.yaml');
    const floor = needsFloor ? '    floor: "0"\n' : '';
    const entry = `  - chainId: ${SIDE}\n${floor}    nodes: [{ address: "${address}" }]\n`;
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^(keys|raft):/m, `${entry}\n$1:`));
  }
}

/** The dotted paths of all keys in a JSON schema. @returns {string[]} */
function settingsOf(schema, path = '') {
  if (typeof schema !== 'object' || schema === null) return [];
  return Object.entries(schema).flatMap(([keyword, value]) => {
    if (keyword !== 'properties') return keyword === 'default' ? [] : settingsOf(value, path);
    return Object.entries(value).flatMap(([key, inner]) => [path + key, ...settingsOf(inner, `${path}${key}.`)]);
  });
}
