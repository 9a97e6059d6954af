// Nodes that dial the signer over gRPC, as Tendermint 0.35 does. Each sentry dials one cosigner.
// OpenSSL or `quorumsign certs` makes the certificates.
//
// A 0.35 node either uses plain text or has all three files: certificate, key and root CA. It has
// no setting for one-way TLS. In the one-way row the cosigner does not ask for the node's
// certificate, and only the node checks the other side.

import { equal, match, rejects } from 'node:assert/strict';
import { SENTRIES } from '../support/chain/net.mjs';
import { clusterFor, onNet, served } from '../support/chain/served-row.mjs';
import { freePorts, sleep } from '../support/cluster.mjs';
import { pass } from '../support/suite.mjs';

const NAMES = ['alpha', 'beta', 'gamma'];
/** A node with the right certificate has its key within a second. A stranger asks again after 1, 2 and 4 s. */
const WATCHED_MS = 8000;

/** @param row - `mode`: of TLS; `certify`: makes the certificates */
export function overGrpc({ mode, certify, ...row }) {
  return served({ ...row, dashed: true, connect: (net) => listen(net, mode, certify?.()) });
}

/** A node with a certificate of another authority gets no public key, so it never starts. The cosigner's log says why. */
export function stranger({ certify, ...row }) {
  return onNet({ ...row, dashed: true }, async (net, adopt) => {
    const [sentry] = SENTRIES;
    const certificates = certify();
    const cluster = adopt(await listen(net, 'mutual', { ...certificates, node: certificates.foreign }));
    await cluster.startAll();
    await net.start([sentry]);
    await sleep(WATCHED_MS);
    // Go keeps back a certificate that does not lead to a CA that the server names.
    match(cluster.log('alpha'), /keeps it back because it does not lead to tls\.clientCa/);
    // It listens for RPC only once it has its key.
    await rejects(net.rpc('status', sentry));
    for (const name of NAMES)
      equal(Number((await cluster.status(name)).chains[0].height ?? 0), 0, `${name} has signed`);
    pass('the stranger gets nothing');
  });
}

/** Makes a cluster in which each cosigner listens. The two sentries dial the first two of them. */
async function listen(net, mode, { signer, node, ca } = {}) {
  const addresses = (await freePorts(NAMES.length)).map((port) => `grpc://127.0.0.1:${port}`);
  const more = NAMES.flatMap((name, at) => ['--listen', `${name}=${addresses[at]}`]);
  if (mode !== 'none') more.push('--tls', mode, '--tls-certificate', signer.certificate, '--tls-key', signer.key);
  if (mode === 'mutual') more.push('--tls-client-ca', ca);
  for (const [index, at] of SENTRIES.entries()) net.setSigner(at, addresses[index], node && { ...node, rootCa: ca });
  return clusterFor(net, { names: NAMES, more });
}
