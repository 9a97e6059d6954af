// Runs real nodes of every family against real cosigner processes. The flags are in `run-rows.mjs`.

import { isInstalled } from '../certs/lab.mjs';
import { dialled, noise, served } from '../support/chain/served-row.mjs';
import { buildRelease, OLDEST_PEER } from '../support/releases.mjs';
import { byOpenssl, byQuorumsign } from './certificates.mjs';
import { changed } from './changed-row.mjs';
import { keyTwice, outage } from './control-rows.mjs';
import { EMPTY_EXTENSIONS, filledExtensions } from './extensions.mjs';
import { overGrpc, stranger } from './grpc-rows.mjs';
import { harness } from './harness-row.mjs';
import { inclusion } from './inclusion-row.mjs';
import { installAge, mishaps } from './mishaps-row.mjs';
import { catchUp, fasterBlocks } from './pace-rows.mjs';
import { recovery } from './recovery-row.mjs';
import { relayed, relayedLiar, relayedMove, relayedRotation } from './relay-rows.mjs';
import { rotation } from './rotation-row.mjs';
import { runRows } from './run-rows.mjs';

const SECONDS_MAX = 240;
const HARNESS = { node: 'tm-signer-harness 0.34.24', needs: { cometbft: 'CometBFT 0.34.33' } };
const OPENSSL = {
  certify: byOpenssl,
  lacking: () => (isInstalled('openssl', 'version') ? undefined : 'no openssl on this machine'),
};
const oldRelease = () => buildRelease(OLDEST_PEER);
const relayedOld = (row) => relayed({ ...row, command: [oldRelease().program] });

/** A name begins with the version of its nodes. */
const ROWS = [
  ['0.34.24 tcp tm-signer-harness', harness, { ...HARNESS, transport: 'tcp' }],
  ['0.34.24 unix tm-signer-harness', harness, { ...HARNESS, transport: 'unix' }],
  ['0.34.33 tcp', served],
  ['0.35.9 grpc none', overGrpc, { mode: 'none' }],
  ['0.35.9 grpc one-way', overGrpc, { ...OPENSSL, mode: 'one-way' }],
  ['0.35.9 grpc mutual of OpenSSL', overGrpc, { ...OPENSSL, mode: 'mutual' }],
  ['0.35.9 grpc mutual of quorumsign certs', overGrpc, { certify: byQuorumsign, mode: 'mutual' }],
  ['0.35.9 grpc mutual of another authority', stranger, OPENSSL],
  ['0.37.18 tcp', served],
  ['0.38.25 tcp', served],
  ['0.38.25 tcp killed when idle', served, { commit: '1s', killAfterStep: 'precommit' }],
  ['0.38.25 tcp members change', changed, { commit: '2s', missedMax: 0 }],
  ['0.38.25 tcp members change, short blocks', changed, { commit: '200ms', missedMax: 2 }],
  ['0.38.25 tcp members change, mishaps', mishaps, { lacking: () => installAge().reason }],
  ['0.38.25 tcp catches up', catchUp, { secondsMax: 3 * SECONDS_MAX }],
  ['0.38.25 tcp faster blocks', fasterBlocks, { secondsMax: 2 * SECONDS_MAX }],
  ['0.38.25 tcp new key by height', rotation, { hasRpc: false }],
  ['0.38.25 unix', served, { connect: dialled('unix') }],
  ['0.38.25 tcp empty extensions', served, EMPTY_EXTENSIONS],
  ['0.38.25 tcp filled extensions', served, filledExtensions('0.38.25')],
  ['0.40.0 tcp', served],
  ['0.40.0 tcp new key by rpc', rotation, { hasRpc: true }],
  ['0.40.0 noise', served, { connect: noise }],
  ['1.0.1 tcp', served],
  ['1.0.1 tcp empty extensions', served, EMPTY_EXTENSIONS],
  ['1.0.1 tcp filled extensions', served, filledExtensions('1.0.1')],
  ['0.34.33 relay', relayed],
  ['0.37.18 relay', relayed],
  ['0.40.0 relay', relayed],
  ['0.38.25 relay filled extensions', relayed, filledExtensions('0.38.25')],
  ['1.0.1 relay filled extensions', relayed, filledExtensions('1.0.1')],
  ['0.38.25 relay cosigners of 0.4.0', relayedOld, { lacking: () => oldRelease().reason }],
  ['0.38.25 relay liars', relayedLiar, { genesis: EMPTY_EXTENSIONS.genesis }],
  ['0.38.25 relay new key by height', relayedRotation, { hasRpc: false }],
  ['0.38.25 relay new key by rpc', relayedRotation, { hasRpc: true }],
  ['0.38.25 relay standby and pause', relayedMove, { needs: { signer: 'priv_val_server 0.38.25' } }],
  // The application of 0.34 cannot change the validator set.
  ['0.34.33 tcp missed blocks', inclusion, { canLeave: false }],
  ['0.38.25 tcp missed blocks', inclusion, { canLeave: true }],
  ['0.40.0 tcp missed blocks', inclusion, { canLeave: true }],
  ['1.0.1 tcp missed blocks', inclusion, { canLeave: true }],
  ['0.38.25 control of missed', outage],
  ['0.38.25 two disks are gone', recovery],
  ['0.38.25 control of evidence', keyTwice],
];

await runRows(ROWS, (name) => {
  const [version] = name.split(' ');
  return {
    node: `${version === '0.35.9' ? 'Tendermint' : 'CometBFT'} ${version}`,
    secondsMax: /relay|missed blocks/.test(name) ? 2 * SECONDS_MAX : SECONDS_MAX,
  };
});
