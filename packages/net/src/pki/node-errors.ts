/**
 * The possible problems with the files between a node and this signer. Operators make these
 * certificates with any tool, and the keys can be of any common kind.
 *
 * The codes belong to {@link PkiError}, like those for the cluster's own files. They are in a file
 * of their own because the remedies differ. There are two sides, the authority is not the
 * cluster's, and other programs (Go, OpenSSL) make the final decision, which these errors predict.
 */

/** The codes, and the fields of each. `what` names the examined thing in the operator's words. */
export type NodePkiErrorDetail =
  /** No certificate could be read from the text. */
  | { readonly code: 'NODE_CERTIFICATE_MALFORMED'; readonly what: string; readonly found: string }
  /** No private key could be read from the text, or its kind is not supported. */
  | { readonly code: 'NODE_KEY_MALFORMED'; readonly what: string; readonly found: string }
  /** The private key is protected by a passphrase, but none was given. */
  | { readonly code: 'NODE_KEY_ENCRYPTED'; readonly what: string }
  /** The passphrase does not open the private key. */
  | { readonly code: 'NODE_KEY_PASSPHRASE'; readonly what: string }
  /** The certificate does not lead to a trusted authority. */
  | {
      readonly code: 'NODE_CHAIN';
      readonly what: string;
      /** The issuer of the last certificate in the chain. */
      readonly issuer: string;
      /** The file of the trusted authorities. */
      readonly caWhat: string;
      readonly reason: string;
    }
  /** The validity period is over. */
  | { readonly code: 'NODE_EXPIRED'; readonly what: string; readonly notAfter: Date; readonly now: Date }
  /** The validity period has not begun. */
  | { readonly code: 'NODE_NOT_YET_VALID'; readonly what: string; readonly notBefore: Date; readonly now: Date }
  /** The certificate may not be used for this side of a connection. */
  | {
      readonly code: 'NODE_USAGE';
      readonly what: string;
      readonly expected: string;
      readonly found: string;
      readonly role: NodeCertificateRole;
    }
  /** There is no subject alternative name. The name is only in the common name. */
  | { readonly code: 'NODE_SAN_MISSING'; readonly what: string; readonly commonName: string | undefined }
  /** The certificate does not name the host that the node dials. */
  | { readonly code: 'NODE_HOST'; readonly what: string; readonly host: string; readonly found: readonly string[] }
  /** The certificate is good, but it is not in the allow-list. */
  | {
      readonly code: 'NODE_NOT_ALLOWED';
      readonly what: string;
      readonly found: readonly string[];
      readonly fingerprint: string;
      readonly expected: readonly string[];
    }
  /** OpenSSL refuses the certificate. Its code is for example `CERT_CHAIN_TOO_LONG`. */
  | { readonly code: 'NODE_OPENSSL'; readonly what: string; readonly openSslCode: string }
  /** The certificate is too weak, or of a kind that the other side does not read. */
  | { readonly code: 'NODE_WEAK'; readonly what: string; readonly expected: string; readonly found: string };

/** `signer`: this signer shows it to nodes that dial. `node`: the node shows it. */
export type NodeCertificateRole = 'signer' | 'node';

/** The message without its code. */
export function describeNodeError(detail: NodePkiErrorDetail): string {
  const { what } = detail;
  switch (detail.code) {
    case 'NODE_CERTIFICATE_MALFORMED':
      return `${what}: expected certificates in PEM, found ${detail.found}`;
    case 'NODE_KEY_MALFORMED':
      return `${what}: expected a private key in PEM (RSA of 2048 bits or more, EC on P-256, P-384 or P-521, Ed25519), found ${detail.found}`;
    case 'NODE_KEY_ENCRYPTED':
      return `${what}: this private key is encrypted; give the passphrase, or store it without: openssl pkey -in ${what} -out PLAIN.pem`;
    case 'NODE_KEY_PASSPHRASE':
      return `${what}: the passphrase does not open this private key; try again`;
    case 'NODE_CHAIN':
      return `${what}: it does not chain to a CA in ${detail.caWhat}: ${detail.reason} (issued by ${quote(detail.issuer)}); use a certificate of that CA, or put its own CA into the file`;
    case 'NODE_EXPIRED':
      return `${what}: it expired at ${detail.notAfter.toISOString()}, and the time is ${detail.now.toISOString()}; issue a new one, or check the clock`;
    case 'NODE_NOT_YET_VALID':
      return `${what}: it is not valid before ${detail.notBefore.toISOString()}, and the time is ${detail.now.toISOString()}; check the clocks of both machines`;
    case 'NODE_USAGE':
      return `${what}: it must allow ${detail.expected}, but has ${detail.found}; issue one with quorumsign certs issue --for ${detail.role}`;
    case 'NODE_SAN_MISSING':
      return `${what}: it has no subject alternative name (DNS, IP or URI)${detail.commonName === undefined ? '' : `, only the common name ${quote(detail.commonName)}, which Go (since 1.15) and this signer ignore`}; issue it again with one: quorumsign certs issue --san, openssl -addext subjectAltName=DNS:…, certstrap request-cert --domain`;
    case 'NODE_HOST':
      return `${what}: the node dials ${detail.host}, but the certificate is for ${listOr(detail.found, 'no name')}; issue it again with that name, or have the node dial one of these`;
    case 'NODE_NOT_ALLOWED':
      return `${what}: it is not on the allow-list (${detail.expected.join(', ')}): it has ${listOr(detail.found, 'no name')} with fingerprint ${detail.fingerprint}; add one of these to tls.allowed if this node shall be served`;
    case 'NODE_OPENSSL':
      return `${what}: OpenSSL refuses it (${detail.openSslCode}). For details, run openssl verify -CAfile CA -untrusted CERTIFICATE CERTIFICATE. Then issue a new certificate.`;
    case 'NODE_WEAK':
      return `${what}: expected ${detail.expected}, found ${detail.found}; issue a new one`;
  }
}

function listOr(names: readonly string[], none: string): string {
  return names.length === 0 ? none : names.map(quote).join(' or ');
}

function quote(name: string): string {
  return `"${name.slice(0, 200)}"`;
}
