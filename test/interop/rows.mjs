// All rows of the table: which program runs against what. `limitMs` limits the time of the whole
// row.

import { isInstalled } from '../certs/lab.mjs';
import { install } from '../support/chain/nodes.mjs';
import { dialled, noise, served } from '../support/chain/served-row.mjs';
import { buildRelease, OLDEST_PEER } from '../support/releases.mjs';
import { byOpenssl, byQuorumsign } from './certificates.mjs';
import { changed } from './changed-row.mjs';
import { control } from './control-row.mjs';
import { listening, withCertificates } from './grpc.mjs';
import { harness } from './harness-row.mjs';
import { inclusion } from './inclusion-row.mjs';
import { installAge, mishaps } from './mishaps-row.mjs';
import { outage } from './outage-row.mjs';
import { catchUp, fasterBlocks } from './pace-rows.mjs';
import { recovery } from './recovery-row.mjs';
import { relayed, relayedLiar, relayedMove, relayedRotation } from './relay-rows.mjs';
import { rotation } from './rotation-row.mjs';
import { stranger } from './stranger-row.mjs';

const LIMIT_MS = 240_000;
const REFERENCE = 'priv_val_server 0.38.25';
const ENABLED_FROM = '2';

function abciExtensions(genesis) {
  genesis.consensus_params.abci.vote_extensions_enable_height = ENABLED_FROM;
}

function featureExtensions(genesis) {
  genesis.consensus_params.feature.vote_extensions_enable_height = ENABLED_FROM;
}

/** Checks that extensions are on. Otherwise a chain that never asked for one would pass. */
async function extensionsEnabled(net, height) {
  // A node may not have the parameters of the newest height yet. It then answers with an internal
  // error.
  const { consensus_params: parameters } = await net.rpc(`consensus_params?height=${height}`);
  const found = (parameters.feature ?? parameters.abci)?.vote_extensions_enable_height;
  return found === ENABLED_FROM ? undefined : `expected extensions from height ${ENABLED_FROM}, found ${found}`;
}

/**
 * Checks that the extensions are filled. The application's proposer checks their signatures, and
 * puts the sum of all extensions into each block.
 */
async function extensionsFilled(net, height) {
  const { block } = await net.rpc(`block?height=${height}`);
  const filled = block.data.txs.some((tx) => Buffer.from(tx, 'base64').toString('latin1').startsWith('extensionSum'));
  return filled ? extensionsEnabled(net, height) : `expected a sum of extensions in block ${height}, found none`;
}

function chain(version, transport, note = '', options = {}) {
  return {
    name: [version, transport, note].filter((part) => part !== '').join(' '),
    version,
    transport,
    program: `${version === '0.35.9' ? 'Tendermint' : 'CometBFT'} ${version}`,
    limitMs: LIMIT_MS,
    run: (each) => served({ connect: dialled(transport), ...options, ...each }),
  };
}

function filled(version, genesis) {
  const app = `e2e application ${version}`;
  return {
    ...chain(version, 'tcp', 'filled extensions'),
    lacking: () => install(app).reason,
    run: (each) =>
      served({ ...each, genesis, appProgram: install(app).program, connect: dialled('tcp'), check: extensionsFilled }),
  };
}

/** Tendermint 0.35: the node dials. */
function grpc(mode, make = undefined, note = '') {
  const serve = (each) => served({ ...each, dashed: true, connect: listening(mode, each) });
  return {
    ...chain('0.35.9', `grpc ${mode}`, note),
    lacking: make === byOpenssl ? noOpenssl : undefined,
    run: make === undefined ? serve : withCertificates(make, serve),
  };
}

function noOpenssl() {
  return isInstalled('openssl', 'version') ? undefined : 'no openssl on this machine';
}

/** The members of the cluster change meanwhile. */
function changing(commit, note, missedMax) {
  return {
    ...chain('0.38.25', 'tcp', note),
    run: (each) => changed({ ...each, commit, missedMax }),
  };
}

/** The application of 0.34 cannot change the validator set. */
function blocks(version) {
  return {
    ...chain(version, 'tcp', 'missed blocks'),
    limitMs: 2 * LIMIT_MS,
    run: (each) => inclusion({ ...each, canLeave: !version.startsWith('0.34') }),
  };
}

/** `needs` installs a further program, which `run` gets. */
function relay(version, note, run, needs = undefined) {
  return {
    ...chain(version, 'relay', note),
    limitMs: 2 * LIMIT_MS,
    lacking: () => needs?.().reason,
    run: (each) => run(each, needs?.().program),
  };
}

function relayFilled(version, genesis) {
  const run = (each, appProgram) => relayed({ ...each, genesis, appProgram, check: extensionsFilled });
  return relay(version, 'filled extensions', run, () => install(`e2e application ${version}`));
}

function acceptance(transport) {
  return {
    ...chain('0.34.24', transport, 'tm-signer-harness'),
    program: 'tm-signer-harness 0.34.24',
    run: harness(transport),
    lacking: () => install('CometBFT 0.34.33').reason,
  };
}

export const ROWS = [
  acceptance('tcp'),
  acceptance('unix'),
  chain('0.34.33', 'tcp'),
  grpc('none'),
  grpc('one-way', byOpenssl),
  grpc('mutual', byOpenssl, 'of OpenSSL'),
  grpc('mutual', byQuorumsign, 'of quorumsign certs'),
  {
    ...chain('0.35.9', 'grpc mutual', 'of another authority'),
    lacking: noOpenssl,
    run: withCertificates(byOpenssl, stranger),
  },
  chain('0.37.18', 'tcp'),
  chain('0.38.25', 'tcp'),
  chain('0.38.25', 'tcp', 'killed when idle', { commit: '1s', killAfterStep: 'precommit' }),
  changing('2s', 'members change', 0),
  changing('200ms', 'members change, short blocks', 2),
  { ...chain('0.38.25', 'tcp', 'members change, mishaps'), lacking: () => installAge().reason, run: mishaps },
  { ...chain('0.38.25', 'tcp', 'catches up'), limitMs: 3 * LIMIT_MS, run: catchUp },
  { ...chain('0.38.25', 'tcp', 'faster blocks'), limitMs: 2 * LIMIT_MS, run: fasterBlocks },
  { ...chain('0.38.25', 'tcp', 'new key by height'), run: (each) => rotation({ ...each, hasRpc: false }) },
  chain('0.38.25', 'unix'),
  chain('0.38.25', 'tcp', 'empty extensions', { genesis: abciExtensions, check: extensionsEnabled }),
  filled('0.38.25', abciExtensions),
  chain('0.40.0', 'tcp'),
  { ...chain('0.40.0', 'tcp', 'new key by rpc'), run: (each) => rotation({ ...each, hasRpc: true }) },
  chain('0.40.0', 'noise', '', { connect: noise }),
  chain('1.0.1', 'tcp'),
  chain('1.0.1', 'tcp', 'empty extensions', { genesis: featureExtensions, check: extensionsEnabled }),
  filled('1.0.1', featureExtensions),
  ...['0.34.33', '0.37.18', '0.40.0'].map((version) => relay(version, '', relayed)),
  relayFilled('0.38.25', abciExtensions),
  relayFilled('1.0.1', featureExtensions),
  relay(
    '0.38.25',
    'cosigners of 0.4.0',
    (each, old) => relayed({ ...each, command: [old] }),
    () => buildRelease(OLDEST_PEER),
  ),
  relay('0.38.25', 'liars', (each) => relayedLiar({ ...each, genesis: abciExtensions })),
  relay('0.38.25', 'new key by height', (each) => relayedRotation({ ...each, hasRpc: false })),
  relay('0.38.25', 'new key by rpc', (each) => relayedRotation({ ...each, hasRpc: true })),
  relay(
    '0.38.25',
    'standby and pause',
    (each, signer) => relayedMove({ ...each, signer }),
    () => install(REFERENCE),
  ),
  ...['0.34.33', '0.38.25', '0.40.0', '1.0.1'].map(blocks),
  {
    name: '0.38.25 control of missed',
    version: '0.38.25',
    transport: 'tcp, no signer',
    program: 'CometBFT 0.38.25',
    limitMs: LIMIT_MS,
    run: outage,
  },
  {
    name: '0.38.25 two disks are gone',
    version: '0.38.25',
    transport: 'tcp, recovery',
    program: 'CometBFT 0.38.25',
    limitMs: LIMIT_MS,
    run: recovery,
  },
  {
    name: '0.38.25 control of evidence',
    version: '0.38.25',
    transport: 'key file twice',
    program: 'CometBFT 0.38.25',
    limitMs: LIMIT_MS,
    run: control,
  },
];
