// Nodes that dial the signer over gRPC, as Tendermint 0.35 does. Each sentry dials one cosigner.
// OpenSSL or `quorumsign certs` makes the certificates.
//
// A 0.35 node either uses plain text or has all three files: certificate, key and root CA. It has
// no setting for one-way TLS. In the one-way row the cosigner does not ask for the node's
// certificate, and only the node checks the other side.

import { SENTRIES } from '../support/chain/net.mjs';
import { Cluster, freePorts, HEIGHT_JUMP } from '../support/cluster.mjs';

const NAMES = ['alpha', 'beta', 'gamma'];

/**
 * @returns `connect` of a row: each cosigner listens, and the two sentries dial the first two of
 *   them
 */
export function listening(mode, { certificates }) {
  return async (net) => {
    const ports = await freePorts(NAMES.length);
    const addresses = ports.map((port) => `grpc://127.0.0.1:${port}`);
    const more = NAMES.flatMap((name, at) => ['--listen', `${name}=${addresses[at]}`]);
    if (mode !== 'none') {
      const { signer, ca } = certificates;
      more.push('--tls', mode, '--tls-certificate', signer.certificate, '--tls-key', signer.key);
      if (mode === 'mutual') more.push('--tls-client-ca', ca);
    }
    const cluster = await Cluster.create({
      chainId: net.chainId,
      keyFile: net.keyFile,
      names: NAMES,
      heightJump: HEIGHT_JUMP,
      more,
    });
    const tls = mode === 'none' ? undefined : { ...certificates.node, rootCa: certificates.ca };
    for (const [index, at] of SENTRIES.entries()) net.setSigner(at, addresses[index], tls);
    return cluster;
  };
}

/** Runs a row with certificates of OpenSSL or of our command. */
export function withCertificates(make, use) {
  return (each) => use({ ...each, certificates: make() });
}
