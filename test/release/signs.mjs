// An installed release makes a cluster, starts it and signs votes. Nothing of the checkout runs,
// except the validator that asks.

import { equal, ok } from 'node:assert/strict';
import { readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { NODE_FLAGS } from '../support/cluster.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { checkNone } from '../support/suite.mjs';

const VOTES = 50;
/** What a cosigner's files in /proc must have. Without its native build, libsodium would sign all the same, but slowly. */
const LAUNCHED = {
  cmdline: ['--inspect-port=192.0.2.1:1024', ...NODE_FLAGS],
  environ: ['MALLOC_ARENA_MAX=2', 'MALLOC_MMAP_THRESHOLD_=131072'],
  maps: ['/fs-native-extensions.node', '/sodium-native.node'],
};

/** A vote that came late says only how fast this machine is. @param {string[]} problems */
export const withoutLateVotes = (problems) => problems.filter((each) => !/: signed after \d+ ms$/.test(each));

/**
 * @param options those of `Cluster.create`. `prepare`: gets the cluster before it starts
 * @returns the cluster, which runs until the test ends
 */
export async function checkSigns({ prepare = undefined, ...options }) {
  const fixture = await signingCluster({ chainId: 'release-1', mayMiss: true, start: false, ...options });
  const { cluster, validator, vote, contest } = fixture;
  prepare?.(cluster);
  await cluster.startAll();
  await cluster.untilLeader();
  await vote(VOTES);
  await contest(`${VOTES} votes`);
  checkNone('it makes a cluster that signs', [...withoutLateVotes(validator.missed), ...validator.refused]);
  assertLaunched(cluster.processes.get('alpha'));
  return cluster;
}

/** The process that was started must be Node itself, with the launcher's settings. */
function assertLaunched({ pid }) {
  equal(basename(readlinkSync(`/proc/${pid}/exe`)), 'node');
  for (const [file, wanted] of Object.entries(LAUNCHED)) {
    const text = readFileSync(`/proc/${pid}/${file}`, 'utf8');
    const found = file === 'maps' ? text : text.split('\0');
    for (const each of wanted) ok(found.includes(each), `no ${each} in the cosigner's ${file}`);
  }
}
