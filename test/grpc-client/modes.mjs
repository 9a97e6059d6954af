// Tests the three modes of gRPC on a real 2-of-3 cluster, with a client made only of its .proto,
// and with OpenSSL's client. OpenSSL makes the certificates, RSA and EC. The cosigner must refuse
// every wrong client, and its log must give the reason.

import { deepEqual, equal, match, rejects } from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { isInstalled, Lab } from '../certs/lab.mjs';
import { Cluster, freePorts } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { onEnd, pass, skipAllIf, suite, test } from '../support/suite.mjs';
import { until } from '../support/until.mjs';
import { NodeClient } from './client.mjs';

const CHAIN = 'grpc-1';
const NAMES = ['alpha', 'beta', 'gamma'];
const LOG_MS_MAX = 2000;
const RENEWAL_MS_MAX = 5000;

const MODES = { none: plainText, 'one-way': oneWay, mutual };
const { chosen } = suite({ parts: Object.keys(MODES) });
await skipAllIf('everything', isInstalled('openssl', 'version') ? undefined : 'no openssl on this machine');
const lab = new Lab();
lab.selfSigned('ca', 'RSA-2048');
lab.selfSigned('other-ca', 'P-256');
issue('signer', 'serverAuth', 'IP:127.0.0.1,DNS:localhost');
issue('renewed', 'serverAuth', 'IP:127.0.0.1,DNS:localhost', { kind: 'RSA-2048' });
issue('elsewhere', 'serverAuth', 'DNS:elsewhere.example');
issue('node', 'clientAuth', 'DNS:sentry-0', { kind: 'RSA-2048' });
issue('node-ec', 'clientAuth', 'DNS:sentry-1');
issue('foreign', 'clientAuth', 'DNS:sentry-0', { ca: 'other-ca' });
issue('expired', 'clientAuth', 'DNS:sentry-0', { days: -1 });
for (const mode of chosen) await test(mode, MODES[mode]);

async function plainText() {
  const signer = await startSigner();
  await signs(signer, undefined);
  await signer.refuses('TLS', tlsOf(), /TLS to a server without TLS/);
}

async function oneWay() {
  const signer = await startSigner('--tls', 'one-way', ...filesOf('signer'));
  await signs(signer, tlsOf());
  await signer.refuses('plain text', undefined, /plain text to a server with TLS/);
  await rejects(signer.dial({ root: lab.read('other-ca.pem') }).publicKey(), { code: status.UNAVAILABLE });
  pass('a node with another root does not believe the signer');
  match(signer.probe('-tls1_2'), /protocol version/i);
  await signer.logs(/TLS below 1.3/);
  match(signer.probe('-tls1_3 -CAfile ca.pem -verify_ip 127.0.0.1'), /Verify return code: 0 \(ok\)/);
  pass('openssl s_client gets no TLS 1.2, and verifies chain and address');
  await renewal(signer);

  const elsewhere = await startSigner('--tls', 'one-way', ...filesOf('elsewhere'));
  await rejects(elsewhere.dial(tlsOf()).publicKey(), { code: status.UNAVAILABLE });
  pass('a certificate with another name is not believed');
}

async function mutual() {
  const signer = await startSigner('--tls', 'mutual', ...filesOf('signer'), '--tls-client-ca', lab.path('ca.pem'));
  await signs(signer, tlsOf('node'));
  await signer.dial(tlsOf('node-ec'), { at: 1 }).publicKey();
  pass('an EC certificate of the same authority is served');
  await signer.refuses('no client certificate', tlsOf(), /no client certificate/);
  await signer.refuses('a certificate of another authority', tlsOf('foreign'), /NODE_CHAIN/);
  await signer.refuses('an expired certificate', tlsOf('expired'), /NODE_EXPIRED/);
  await signer.refuses('a certificate for servers', tlsOf('signer'), /NODE_USAGE/);
  await signer.refuses('plain text', undefined, /plain text to a server with TLS/);
}

async function signs({ dial }, tls) {
  const clients = NAMES.map((_name, at) => dial(tls, { at }));
  const [key, ...otherKeys] = await Promise.all(clients.map((client) => client.publicKey()));
  deepEqual(otherKeys, [key, key]);
  const [signature, ...others] = await Promise.all(clients.map((client) => client.prevote(1, 1)));
  deepEqual(others, [signature, signature]);
  const [first] = clients;
  equal(await first.prevote(1, 1, { seconds: 1_700_000_009 }), signature);
  pass('all three give one key and one signature, also for another timestamp');
  await rejects(first.prevote(1, 2), { code: status.FAILED_PRECONDITION, details: /height 1 / });
  match(await first.proposal(2, 1), /^[0-9a-f]{128}$/);
  const stranger = dial(tls, { chainId: 'another-chain' });
  await rejects(stranger.publicKey(), { code: status.NOT_FOUND });
  await rejects(stranger.prevote(3, 1), { code: status.INVALID_ARGUMENT });
  pass('a proposal is signed; another block and another chain are refused');
}

/** Renews the certificate while calls go on, on one old connection and on new ones. A failed call fails the test. */
async function renewal({ cluster, dial, logs, probe }) {
  const client = dial(tlsOf());
  await client.publicKey();
  let calls = 0;
  let isOver = false;
  const call = async () => {
    for (; !isOver; calls += 2) {
      await client.prevote(3, 1, { round: calls });
      const fresh = dial(tlsOf());
      await fresh.publicKey();
      fresh.close();
    }
  };
  const renew = async () => {
    for (const end of ['-key.pem', '.pem'])
      copyFileSync(lab.path(`renewed${end}`), join(cluster.home('alpha'), 'tls', `node${end}`));
    await logs(/certificates for nodes read again/, RENEWAL_MS_MAX);
    const before = calls;
    await cluster.until(() => calls > before + 10, 'calls under the new certificate');
    isOver = true;
  };
  await Promise.all([call(), renew()]);
  match(probe('-tls1_3'), /CN ?= ?renewed/);
  pass(`a renewed certificate is taken into use, and none of ${calls} calls failed`);
}

/** Starts a cluster. What it returns is about alpha, unless `at` names another cosigner. */
async function startSigner(...tlsFlags) {
  const addresses = (await freePorts(NAMES.length)).map((port) => `127.0.0.1:${port}`);
  const listens = NAMES.flatMap((name, at) => ['--listen', `${name}=grpc://${addresses[at]}`]);
  const cluster = stopAtEnd(await Cluster.create({ chainId: CHAIN, more: [...listens, ...tlsFlags] }));
  await cluster.startAll();
  const dial = (tls, { at = 0, chainId = CHAIN } = {}) => {
    const client = new NodeClient(addresses[at], chainId, tls);
    onEnd(() => client.close());
    return client;
  };
  const logs = (pattern, msMax = LOG_MS_MAX) =>
    until(`${pattern} in the log`, () => pattern.test(cluster.log('alpha')), msMax);
  const refuses = async (what, tls, reason) => {
    const client = dial(tls);
    await rejects(client.publicKey(), { code: status.UNAVAILABLE }, what);
    client.close();
    await logs(reason);
    pass(`${what} is refused, and the log says why`);
  };
  const probe = (flags) => lab.run(`openssl s_client -connect ${addresses[0]} -alpn h2 ${flags}`, { input: '' }).text;
  return { cluster, dial, logs, refuses, probe };
}

function issue(name, usage, names, { ca = 'ca', kind = 'P-256', days } = {}) {
  const extensions = [`subjectAltName=${names}`, `extendedKeyUsage=${usage}`, 'basicConstraints=critical,CA:FALSE'];
  lab.issue(name, ca, extensions, { kind, days });
}

function filesOf(name) {
  return ['--tls-certificate', lab.path(`${name}.pem`), '--tls-key', lab.path(`${name}-key.pem`)];
}

function tlsOf(name) {
  const own = name === undefined ? {} : { certificate: lab.read(`${name}.pem`), key: lab.read(`${name}-key.pem`) };
  return { root: lab.read('ca.pem'), ...own };
}
