// Runs tm-signer-harness, Tendermint's own acceptance test of remote signers, against a cluster of
// ours.
//
// The harness signs at heights 100 and 101, so the key must not have signed at 100 yet. In its
// second run it asks for the proposal of 100 again, after 101 and with another timestamp. It must
// not get a second signature for that. The cluster answers with the first signature, as it answers
// a second sentry. The harness finds that this signature does not fit. Its genesis comes from a
// 0.34 node, because the harness needs a field that later nodes leave out.

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { run } from '../support/chain/net.mjs';
import { clusterFor } from '../support/chain/served-row.mjs';
import { freePorts } from '../support/cluster.mjs';
import { check, onEnd, temporaryDirectory } from '../support/suite.mjs';

/** Each retry lasts 10 ms. So a cosigner has 30 s to dial again. */
const ACCEPT_RETRIES = 3000;
const RUN_MS_MAX = 60_000;
/** The exit code of each run. 9: the signer refused, or the signature does not fit the bytes that were sent. */
const EXIT_CODES = { first: 0, second: 9 };

export async function harness({ program, cometbft, transport, keep }) {
  const home = temporaryDirectory('harness');
  run(cometbft, 'init', '--home', home);
  const { chain_id: chainId } = JSON.parse(readFileSync(join(home, 'config', 'genesis.json'), 'utf8'));
  const [port] = await freePorts(1);
  const address = transport === 'unix' ? `unix://${join(home, 's.sock')}` : `tcp://127.0.0.1:${port}`;
  const keyFile = join(home, 'config', 'priv_validator_key.json');
  const cluster = await clusterFor({ chainId, keyFile }, { nodes: [address] });
  onEnd(() => cluster.stop({ keep }));
  await cluster.startAll();
  const args = ['run', '-addr', address, '-tmhome', home, '-accept-retries', String(ACCEPT_RETRIES)];
  for (const [which, expected] of Object.entries(EXIT_CODES)) {
    const running = promisify(execFile)(program, args, { timeout: RUN_MS_MAX, killSignal: 'SIGKILL' });
    const { stdout, stderr } = await running.catch((failure) => failure);
    check(`the ${which} run ends with ${expected}`, running.child.exitCode === expected, stdout + stderr);
  }
}
