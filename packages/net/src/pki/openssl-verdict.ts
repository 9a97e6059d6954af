/**
 * OpenSSL's verdict on a certificate of a node or of this signer. OpenSSL alone verifies the path to
 * a trusted authority.
 *
 * Node.js runs OpenSSL's verifier only in a TLS handshake. A server reads the verdict from its
 * socket. A command that checks in advance makes a handshake in memory.
 */

import { type KeyObject, X509Certificate } from 'node:crypto';
import { Duplex } from 'node:stream';
import { connect, createServer, DEFAULT_CIPHERS, type TLSSocket } from 'node:tls';
import { Problem } from '@quorumsign/base';
import { readNodeCertificates } from './node-pem.js';
import {
  assertCertificateUsable,
  assertValid,
  earliestEnd,
  isIssuedBy,
  isSelfSigned,
  type NodeCertificateRole,
  oneLine,
  wrongUsage,
} from './one-certificate.js';
import { encodePrivateKey } from './pem.js';
import { noChain } from './problems.js';

/**
 * The `ciphers` option of a side that verifies. At this level OpenSSL refuses RSA below 2048 bits and
 * SHA-1 anywhere on the path. The default depends on the build of Node.
 */
export const STRONG_CIPHERS: string = `${DEFAULT_CIPHERS}:@SECLEVEL=2`;

export interface OpenSslVerdict {
  /** The certificate, and then its issuers as far as they are known. */
  readonly chain: readonly X509Certificate[];
  /** Why it is refused, for example `INVALID_PURPOSE`; undefined if it is accepted. */
  readonly refusal: string | undefined;
}

export interface Handshake {
  /** Whose certificate it is. */
  readonly role: NodeCertificateRole;
  /** The certificate, and then its intermediates. */
  readonly chain: readonly X509Certificate[];
  /** The private key of the certificate. */
  readonly key: KeyObject;
  /** The authorities of the other side. It must not be empty, because Node.js would then trust public CAs. */
  readonly trusted: readonly X509Certificate[];
}

export interface Judged {
  /** How messages name the certificate. */
  readonly what: string;
  /** How messages name the file of the trusted authorities. */
  readonly caWhat: string;
  readonly now: Date;
}

const NO_ISSUER = 'its CA is missing there, or an intermediate is missing beside the certificate';
const CHAIN_REASONS: Readonly<Record<string, string>> = {
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: NO_ISSUER,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: NO_ISSUER,
  UNABLE_TO_GET_ISSUER_CERT: 'its CA is there, but the root is missing',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'it signed itself',
  SELF_SIGNED_CERT_IN_CHAIN: 'it ends at another root',
  INVALID_CA: 'its issuer is not a CA',
  // Without a key identifier in the certificate, OpenSSL tries only the first CA of the right name.
  CERT_SIGNATURE_FAILURE:
    'the CA of that name has another key. Perhaps it was made again. Two CAs of the same name need an authority key identifier in their certificates',
};
/** Node.js has no code for a weak key or hash on the path, an unknown critical extension or a name constraint. */
const WEAK = /^UNSPECIFIED$|^PATH_LENGTH_EXCEEDED$|_TOO_(WEAK|SMALL)$/;

/**
 * The `ca` option of a server that asks nodes for certificates. It is never empty, because Node.js
 * would then trust public CAs.
 *
 * @throws Problem `NODE_CERTIFICATE_MALFORMED`
 */
export function trustedForNodes(what: string, clientCaPem: string): string[] {
  return readNodeCertificates(what, clientCaPem).map(String);
}

/** The verdict of a finished handshake. Its chain is empty if the other side showed no certificate. */
export function verdictOfSocket(socket: TLSSocket): OpenSslVerdict {
  const chain: X509Certificate[] = [];
  let next = socket.getPeerCertificate(true);
  // A root is its own issuer.
  while (next?.raw !== undefined && !chain.some(({ raw }) => raw.equals(next.raw))) {
    chain.push(new X509Certificate(next.raw));
    next = next.issuerCertificate;
  }
  return { chain, refusal: socket.authorized ? undefined : String(socket.authorizationError) };
}

/** Asks OpenSSL in advance what it will say of this certificate. OpenSSL reads the system's clock. */
export async function askOpenSsl({ role, chain, key, trusted }: Handshake): Promise<OpenSslVerdict> {
  // Only one side judges. So both can show the same certificate.
  const shows = {
    cert: chain.join(''),
    key: encodePrivateKey(key),
    minVersion: 'TLSv1.3',
    ciphers: STRONG_CIPHERS,
    rejectUnauthorized: false,
  } as const;
  const judges = { ...shows, ca: trusted.map(String) };
  const near: Duplex = pipeEnd(() => far);
  const far: Duplex = pipeEnd(() => near);
  try {
    const socket = await new Promise<TLSSocket>((resolve, reject) => {
      const server = createServer(role === 'node' ? { ...judges, requestCert: true } : shows);
      // Go ends a path at any certificate of its file. The caller checks the host.
      const likeGo = { ...judges, allowPartialTrustChain: true, checkServerIdentity: () => undefined };
      const client = connect({ ...(role === 'node' ? shows : likeGo), socket: near }).on('error', reject);
      // OpenSSL 3.6 reports a wrong signature in the chain once more, as an error after the handshake.
      server.on('secureConnection', (accepted) => {
        accepted.on('error', reject);
        resolve(role === 'node' ? accepted : client);
      });
      server.on('tlsClientError', reject).emit('connection', far);
    });
    return verdictOfSocket(socket);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { chain, refusal: code ?? message };
  } finally {
    near.destroy();
    far.destroy();
  }
}

/**
 * For a command that lacks the node's key, without which there is no handshake. It only follows the
 * signatures to a trusted root, so OpenSSL may refuse what it accepts. No node is admitted by it.
 */
export function guessVerdict(
  shown: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
  now: Date,
): OpenSslVerdict {
  // Of a renewed CA, the newest certificate counts.
  const newest = trusted.toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  const chain = shown.slice(0, 1);
  for (const last of chain) {
    if (isSelfSigned(last) && trusted.some(({ raw }) => raw.equals(last.raw)))
      return { chain, refusal: earliestEnd(chain) < now ? 'CERT_HAS_EXPIRED' : undefined };
    const issuer = [...newest, ...shown].find((each) => each.ca && !chain.includes(each) && isIssuedBy(last, each));
    if (issuer !== undefined) chain.push(issuer);
  }
  return { chain, refusal: 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY' };
}

/**
 * Turns a refusal into words. An accepted certificate must also have a kind of key that nodes can use.
 *
 * @returns the certificate
 * @throws Problem `NODE_CHAIN`, `NODE_EXPIRED`, `NODE_NOT_YET_VALID`, `NODE_USAGE`, `NODE_WEAK`, `NODE_OPENSSL`
 */
export function assertAccepted(verdict: OpenSslVerdict, role: NodeCertificateRole, judged: Judged): X509Certificate {
  const { chain, refusal } = verdict;
  const { what, caWhat, now } = judged;
  const [certificate] = chain;
  if (certificate === undefined) throw new Error('impossible: a verdict without a certificate');
  if (refusal === undefined) {
    assertCertificateUsable(what, certificate, role, now);
    return certificate;
  }
  const reason = CHAIN_REASONS[refusal];
  if (reason !== undefined) throw noChain({ what, caWhat }, reason, oneLine(chain.at(-1)?.issuer));
  if (refusal === 'INVALID_PURPOSE') {
    const expected = role === 'node' ? 'signatures for clients (clientAuth)' : 'signatures for servers (serverAuth)';
    const found = 'a usage that forbids them, or an issuer that may not grant them';
    throw wrongUsage(what, role, expected, found);
  }
  if (WEAK.test(refusal)) {
    const expected = 'RSA of 2048 bits or more, SHA-256 or stronger, known critical extensions, and what its CAs allow';
    throw new Problem('NODE_WEAK', `expected ${expected}, found something else (certs show has the details)`, {
      place: what,
    });
  }
  // OpenSSL does not say which certificate is out of date.
  for (const each of chain)
    assertValid(each === certificate ? what : `${what}: its CA "${oneLine(each.subject)}"`, each, now);
  throw new Problem('NODE_OPENSSL', `OpenSSL refuses it (${refusal})`, { place: what });
}

function pipeEnd(other: () => Duplex): Duplex {
  return new Duplex({
    read: () => {},
    write: (chunk: Buffer, _encoding, done) =>
      setImmediate(() => {
        other().push(chunk);
        done();
      }),
  });
}
