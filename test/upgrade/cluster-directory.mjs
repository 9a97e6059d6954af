// Lets a release run `cluster init` and `cluster apply`, on the machines of its own tests.
// `packages/cli/test/cluster-file/released-directory.test.ts` opens the directory and the homes.

import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createViteServer } from 'vitest/node';
import { packHome } from './pack-home.mjs';

const KEY_FILE = 'priv_validator_key.json';
const START_SECONDS_MAX = 60;

/** @param {string} release - the built tree */
export async function makeClusterDirectory(release) {
  // Those machines are TypeScript that no build compiles. The paths are those of releases 0.3.0 and 0.4.0.
  const server = { middlewareMode: true, ws: false, watch: null };
  const loader = await createViteServer({ root: release, configFile: false, logLevel: 'error', server });
  let lab;
  try {
    const { Lab, VERSION } = await loader.ssrLoadModule('/packages/cluster-file/test/lab.ts');
    const { initFile, isComplete, planText } = await loader.ssrLoadModule('/packages/cluster-file/src/index.ts');
    lab = await Lab.create();
    // Its own way to wait works only inside Vitest.
    lab.cluster.logs = (name, text) => untilLogged(lab.cluster, name, text);
    await initFile(lab.context, { file: join(lab.desk, 'cluster.yaml'), version: VERSION, from: [] });
    renameSync(lab.addChain('main-1').keyFile, join(lab.desk, KEY_FILE));
    // These releases do not know `none`, and later ones demand it.
    const rpc = ['0.3.0', '0.4.0'].includes(VERSION) ? undefined : 'none';
    lab.file.chains = [
      { chainId: 'main-1', keyFile: KEY_FILE, rpc },
      { chainId: 'side-1', key: 'generate', rpc },
    ];
    const done = await lab.apply();
    if (!isComplete(done)) throw new Error(planText(done));
    await lab.cluster.stop();
    const homes = {};
    for (const { name } of lab.file.cosigners) homes[name] = await describeMachine(lab, name);
    return { madeAt: new Date().toISOString(), passphrase: null, lastVotes: {}, homes, directory: packHome(lab.desk) };
  } finally {
    await lab?.cluster.end();
    await loader.close();
  }
}

/** @param {any} cluster @param {string} name @param {string} text */
async function untilLogged(cluster, name, text) {
  for (let seconds = 0; !cluster.log(name).includes(text); seconds++) {
    if (seconds === START_SECONDS_MAX) throw new Error(`${name} has not logged ${text}: ${cluster.log(name)}`);
    await sleep(1000);
  }
}

/** @param {any} lab @param {string} name */
async function describeMachine(lab, name) {
  const shown = async (what) => JSON.parse(await lab.cluster.must(name, what, 'show', '-o', 'json'));
  const { chains: marks, position } = await shown('state');
  const secret = readFileSync(lab.passphraseFile(name), 'utf8');
  return {
    keys: await shown('keys'),
    marks,
    batches: position.batches,
    secret,
    files: packHome(lab.cluster.home(name)),
  };
}
