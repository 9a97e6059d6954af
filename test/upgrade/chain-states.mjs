// Lets a release bring a chain into each state that decides whether it is signed, from which height
// and with which key. `packages/cli/test/released-states.test.ts` opens these homes.

import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { killAll, secretFile } from '../support/cosigner-steps.mjs';
import { MockChain, MockEndpoint } from '../support/mock-rpc.mjs';
import { onEnd } from '../support/suite.mjs';
import { CHAIN, FLOOR, releasedCluster } from './released-cluster.mjs';

const OF_CHAIN = ['--chain-id', CHAIN];
const SWITCH_HEIGHT = 104;
const BLOCK_MS = 200;

/** `standsBy`: the cluster is made with `--rpc` instead of a floor. What `play` returns is kept too. */
export const CHAIN_STATES = {
  'standing-by': { standsBy: true, play: ({ cluster }) => untilPause(cluster, 'standby') },
  resumed: { standsBy: true, play: resume },
  floor: {
    play: async ({ cluster, vote }) => {
      addSetting(cluster, `floor: "${FLOOR}"`);
      await killAll(cluster);
      await cluster.startAll();
      await vote(101, 102);
    },
  },
  paused: {
    standsBy: true,
    play: async (scene) => {
      await resume(scene);
      const blocks = setInterval(() => scene.chain.add('signed'), BLOCK_MS);
      await untilPause(scene.cluster, 'second-signer').finally(() => clearInterval(blocks));
      return { chainHeight: scene.chain.height };
    },
  },
  'paused-by-operator': {
    play: async ({ cluster, vote }) => {
      await vote(101, 102);
      await cluster.must('alpha', 'pause', CHAIN);
      await untilPause(cluster, 'operator');
    },
  },
  corrected: {
    play: async ({ cluster, vote }) => {
      await vote(101, 102);
      await cluster.must('alpha', 'pause', CHAIN);
      await cluster.must('alpha', 'resume', CHAIN, '--floor=150', '--yes');
      await cluster.must('alpha', 'resume', CHAIN, '--floor=105', '--replaces=150', '--yes');
    },
  },
  reset: {
    play: async ({ cluster, vote }) => {
      await vote(101, 102);
      await killAll(cluster);
      for (const name of cluster.names) await cluster.must(name, 'state', 'reset', CHAIN, '--reset-number=1', '--yes');
      await cluster.startAll();
      await vote(1, 2);
    },
  },
  rotating: { play: beginRotation },
  rotated: {
    play: async (scene) => {
      const { cluster, node, vote } = scene;
      const [{ address }] = JSON.parse(await cluster.must('alpha', 'keys', 'show', '-o', 'json'));
      await beginRotation(scene);
      await vote(SWITCH_HEIGHT - 1);
      await node.getPublicKey();
      await vote(SWITCH_HEIGHT, SWITCH_HEIGHT + 1);
      for (const name of cluster.names)
        await cluster.must(name, 'keys', 'remove', ...OF_CHAIN, '--address', address, '--yes');
    },
  },
  'backed-up': {
    isEncrypted: true,
    play: async ({ cluster, lock, vote }) => {
      await vote(101, 102);
      const backups = {};
      for (const name of cluster.names) {
        // To standard output, because the home would record the path of a file.
        const args = [...cluster.firstArgs, 'backup', '--out', '-', ...lock, '--home', cluster.home(name)];
        backups[name] = execFileSync(cluster.program, args, { stdio: 'pipe' }).toString('base64');
      }
      return { backups };
    },
  },
};

/** @param {string} release - the built tree @param {string} state - of {@link CHAIN_STATES} */
export async function makeChainState(release, state) {
  const { standsBy, isEncrypted, play } = CHAIN_STATES[state];
  const { privateKey } = generateKeyPairSync('ed25519');
  const keyFile = secretFile(Buffer.from(privateKey.export({ format: 'jwk' }).d, 'base64url').toBase64());
  const chain = new MockChain({ chainId: CHAIN, privateKey });
  chain.addPast(FLOOR, BLOCK_MS);
  const endpoint = new MockEndpoint(chain);
  await endpoint.listen();
  onEnd(() => endpoint.close());
  const floorFlags = standsBy ? ['--rpc', endpoint.url] : undefined;
  const scene = await releasedCluster(release, { isEncrypted, keyFile, floorFlags });
  await scene.cluster.startAll();
  const more = await play({ ...scene, chain });
  return { ...(await scene.describe()), ...more };
}

async function resume({ cluster, vote }) {
  await untilPause(cluster, 'standby');
  await cluster.must('alpha', 'resume', CHAIN, '--floor', String(FLOOR), '--yes');
  await untilPause(cluster, undefined);
  await vote(101, 102);
}

async function beginRotation({ cluster, vote }) {
  addSetting(cluster, 'nextKey: generate');
  for (const name of cluster.names) await cluster.must(name, 'config', 'reload');
  await vote(101);
  await cluster.must('alpha', 'keys', 'next', ...OF_CHAIN);
  await cluster.must('alpha', 'keys', 'switch', ...OF_CHAIN, '--height', String(SWITCH_HEIGHT));
  await untilEverywhere(cluster, ({ rotation }) => rotation?.fromHeight === String(SWITCH_HEIGHT), 'the switch');
  await vote(102);
}

function untilPause(cluster, cause) {
  return untilEverywhere(cluster, ({ pause }) => pause?.cause === cause, cause ?? 'the end of the pause');
}

async function untilEverywhere(cluster, holds, what) {
  for (const name of cluster.names)
    await cluster.until(async () => (await cluster.status(name))?.chains.every(holds), `${what} on ${name}`);
}

/** @param {string} line - for the chain's entry in each quorumsign.yaml */
function addSetting(cluster, line) {
  cluster.configure(/^ {2}- chainId: .*\n/m, `$&    ${line}\n`);
}
