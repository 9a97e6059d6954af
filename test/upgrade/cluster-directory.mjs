// Lets a release run `cluster init` and `cluster apply`, on the machines of its own tests.
// `packages/cli/test/cluster-file/released-directory.test.ts` opens the directory and the homes.

import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { createViteServer } from 'vitest/node';
import { onEnd } from '../support/suite.mjs';
import { until } from '../support/until.mjs';
import { packHome } from './pack-home.mjs';

const KEY_FILE = 'priv_validator_key.json';
const START_MS_MAX = 60_000;

/** @param {string} release - the built tree */
export async function makeClusterDirectory(release) {
  // Those machines are TypeScript that no build compiles. The paths are those of release 0.4.0.
  const server = { middlewareMode: true, ws: false, watch: null };
  const loader = await createViteServer({ root: release, configFile: false, logLevel: 'error', server });
  onEnd(() => loader.close());
  const { Lab, VERSION } = await loader.ssrLoadModule('/packages/cluster-file/test/lab.ts');
  const { initFile, isComplete, planText } = await loader.ssrLoadModule('/packages/cluster-file/src/index.ts');
  const lab = await Lab.create();
  onEnd(() => lab.cluster.end());
  // Its own way to wait works only inside Vitest.
  lab.cluster.logs = (name, text) =>
    until(`${name} to log ${text}`, () => lab.cluster.log(name).includes(text), START_MS_MAX);
  await initFile(lab.context, { file: join(lab.desk, 'cluster.yaml'), version: VERSION, from: [] });
  renameSync(lab.addChain('main-1').keyFile, join(lab.desk, KEY_FILE));
  // That release does not know `none`, and later ones demand it.
  const rpc = VERSION === '0.4.0' ? undefined : 'none';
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
}

async function describeMachine(lab, name) {
  const shown = async (what) => JSON.parse(await lab.cluster.must(name, what, 'show', '-o', 'json'));
  const { chains: marks, position } = await shown('state');
  const secret = readFileSync(lab.passphraseFile(name), 'utf8');
  const files = packHome(lab.cluster.home(name));
  return { keys: await shown('keys'), marks, batches: position.batches, secret, files };
}
