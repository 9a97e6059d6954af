// Lets a release bring a chain into each state that decides whether it is signed, from which height
// and with which key. `packages/cli/test/released-states.test.ts` opens these homes.

import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster, HEIGHT_JUMP } from '../support/cluster.mjs';
import { MockChain, MockEndpoint } from '../support/mock-rpc.mjs';
import { testNode } from '../support/validator.mjs';
import { describeHomes, PASSPHRASE, signHeight } from './describe-homes.mjs';

const CHAIN = 'main-1';
const OF_CHAIN = ['--chain-id', CHAIN];
/** The last height of the signer that the cluster takes over from. */
const FLOOR = 100;
const SWITCH_HEIGHT = 104;
const BLOCK_MS = 200;

/**
 * `standsBy`: the cluster is made with `--rpc` instead of a floor. `since`: the first release that has
 * the state. What `play` returns is kept too.
 */
export const CHAIN_STATES = {
  'standing-by': { standsBy: true, play: ({ cluster }) => untilPause(cluster, 'standby') },
  resumed: { standsBy: true, play: resume },
  floor: {
    play: async ({ cluster, vote }) => {
      addSetting(cluster, `floor: "${FLOOR}"`);
      for (const name of cluster.names) await cluster.kill(name);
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
    since: 'bd15f6e1',
    play: async ({ cluster, vote }) => {
      await vote(101, 102);
      await cluster.must('alpha', 'pause', CHAIN);
      await untilPause(cluster, 'operator');
    },
  },
  corrected: {
    since: 'bd15f6e1',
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
      for (const name of cluster.names) await cluster.kill(name);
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

/** @param {string[]} command - how the release is run @param {string} state - of {@link CHAIN_STATES} */
export async function makeChainState(command, state) {
  const { standsBy = false, isEncrypted = false, play } = CHAIN_STATES[state];
  const secrets = mkdtempSync(join(tmpdir(), 'quorumsign-pass-'));
  const secret = (name, text) => {
    writeFileSync(join(secrets, name), text, { mode: 0o600 });
    return join(secrets, name);
  };
  const lock = isEncrypted ? ['--passphrase-file', secret('pass', PASSPHRASE)] : ['--plaintext-shares'];
  const { privateKey } = generateKeyPairSync('ed25519');
  const keyFile = secret('key', Buffer.from(privateKey.export({ format: 'jwk' }).d, 'base64url').toString('base64'));
  const chain = new MockChain({ chainId: CHAIN, privateKey });
  chain.addPast(FLOOR, BLOCK_MS);
  const endpoint = new MockEndpoint(chain);
  const node = testNode(CHAIN);
  const lastVotes = {};
  const vote = async (...heights) => {
    for (const height of heights) lastVotes[CHAIN] = await signHeight(node, BigInt(height));
  };
  let cluster;
  try {
    await Promise.all([node.start(), endpoint.listen()]);
    const keyFlags = [...(standsBy ? ['--rpc', endpoint.url] : ['--floor', String(FLOOR)]), ...lock];
    const made = { chainId: CHAIN, nodes: [node.address], keyFile, keyFlags, heightJump: HEIGHT_JUMP, command };
    cluster = await Cluster.create(made);
    if (isEncrypted) cluster.startFlags = lock;
    await cluster.startAll();
    const more = await play({ cluster, chain, node, lock, vote });
    return { ...(await describeHomes(cluster, { isEncrypted, lastVotes })), ...more };
  } finally {
    await cluster?.stop();
    await Promise.all([node.stop(), endpoint.close()]);
    rmSync(secrets, { recursive: true });
  }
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

/** @param {Cluster} cluster @param {string | undefined} cause */
function untilPause(cluster, cause) {
  return untilEverywhere(cluster, ({ pause }) => pause?.cause === cause, cause ?? 'the end of the pause');
}

/** @param {Cluster} cluster @param {(chain: any) => boolean} holds @param {string} what */
async function untilEverywhere(cluster, holds, what) {
  for (const name of cluster.names)
    await cluster.until(async () => (await cluster.status(name))?.chains.every(holds), `${what} on ${name}`);
}

/** @param {Cluster} cluster @param {string} line - for the chain's entry in each quorumsign.yaml */
function addSetting(cluster, line) {
  for (const name of cluster.names) {
    const file = join(cluster.home(name), 'quorumsign.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^ {2}- chainId: .*\n/m, `$&    ${line}\n`));
  }
}
