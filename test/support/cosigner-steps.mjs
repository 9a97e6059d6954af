// What many stories do with the real cosigners of a cluster, and with a single node.

import { equal } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from './suite.mjs';
import { blockOf } from './validator.mjs';

export const PASSPHRASE = 'correct horse battery';

export const killAll = (cluster) => Promise.all(cluster.names.map((name) => cluster.kill(name)));

/** Kills the cosigner if it runs, and waits until it is ready again. */
export async function restart(cluster, name, meanwhile = () => {}) {
  await cluster.kill(name);
  await meanwhile();
  cluster.start(name);
  await cluster.untilReady(name);
}

export async function stopGracefully(cluster, name) {
  const child = cluster.processes.get(name);
  child.kill('SIGTERM');
  await cluster.until(() => child.ended !== undefined, `${name} to stop`);
  equal(child.ended, '0', `${name} has ended with ${child.ended} after SIGTERM`);
}

/** The start must end with this exit code, and not become ready. @returns {Promise<string>} what it has logged */
export async function startInVain(cluster, name, code) {
  const logged = cluster.log(name).length;
  const child = cluster.start(name);
  await cluster.until(async () => child.ended !== undefined || (await cluster.status(name))?.ready, `${name} to end`);
  const said = cluster.log(name).slice(logged);
  equal(child.ended, `${code}`, `expected ${name} to end with ${code}, found ${child.ended}: ${said}`);
  return said;
}

/** @returns the path of a new file that only its owner can read */
export function secretFile(text) {
  const file = join(temporaryDirectory('secret'), 'secret');
  writeFileSync(file, text, { mode: 0o600 });
  return file;
}

export const passphraseFlags = () => ['--passphrase-file', secretFile(`${PASSPHRASE}\n`)];

/** The node verifies the signature, and throws if it is wrong. `expected`: `signed` or `refused`. */
export async function expectPrevote(node, height, expected, block = height) {
  const timestamp = { seconds: 1n, nanos: 0 };
  const { kind, description } = await node.signVote({
    type: 'prevote',
    height,
    round: 0,
    blockId: blockOf(block),
    timestamp,
  });
  equal(kind, expected, `expected height ${height} to be ${expected}, found it ${kind}: ${description}`);
}
