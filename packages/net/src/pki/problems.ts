/** Problems that several checks find. `what` names the examined thing in the operator's words: a path, "peer certificate". */

import { Problem } from '@quorumsign/base';

/** If an authority has expired, a renewed cosigner certificate does not help. */
export function expired(
  of: { readonly what: string; readonly authority?: boolean },
  notAfter: Date,
  now: Date,
): Problem {
  const next = of.authority
    ? 'nothing that it issued is accepted any more; make a new CA'
    : 'renew it: quorumsign certs renew';
  const text = `it expired at ${notAfter.toISOString()}, and the time is ${now.toISOString()}; ${next}, or check the clock`;
  return new Problem('EXPIRED', text, { place: of.what });
}

/** @param issuer - of the last certificate in the chain */
export function noChain(
  of: { readonly what: string; readonly caWhat: string },
  reason: string,
  issuer: string,
): Problem {
  const text = `it does not chain to a CA in ${of.caWhat}: ${reason} (issued by ${quoted([issuer])})`;
  return new Problem('NODE_CHAIN', text, { place: of.what });
}

export function noAltName(what: string, commonName: string | undefined): Problem {
  const only =
    commonName === undefined
      ? ''
      : `, only the common name ${quoted([commonName])}, which Go (since 1.15) and this signer ignore`;
  return new Problem('NODE_SAN_MISSING', `it has no subject alternative name (DNS, IP or URI)${only}`, { place: what });
}

/** Names come from a stranger's certificate, so they are cut. */
export function quoted(names: readonly string[]): string {
  return names.map((name) => `"${name.slice(0, 200)}"`).join(' or ');
}

export function notYetValid(
  code: 'NOT_YET_VALID' | 'NODE_NOT_YET_VALID',
  what: string,
  notBefore: Date,
  now: Date,
): Problem {
  const text = `it is not valid before ${notBefore.toISOString()}, and the time is ${now.toISOString()}`;
  return new Problem(code, text, { place: what });
}

export function nodeExpired(what: string, notAfter: Date, now: Date): Problem {
  const text = `it expired at ${notAfter.toISOString()}, and the time is ${now.toISOString()}`;
  return new Problem('NODE_EXPIRED', text, { place: what });
}

export function notCertificates(what: string, found: string, cause?: unknown): Problem {
  const text = `expected certificates in PEM, found ${found}`;
  return new Problem('NODE_CERTIFICATE_MALFORMED', text, { place: what, ...(cause !== undefined && { cause }) });
}

export function keyMismatch(what: string): Problem {
  return new Problem('KEY_MISMATCH', 'this private key does not belong to the certificate beside it', { place: what });
}

/** @param found - what it is instead */
export function notOfClusterCa(what: string, found: string): Problem {
  return new Problem('CHAIN', `this is ${found}, not a certificate from the cluster's CA`, { place: what });
}

export function badArgument(what: string, expected: string, found: string | number): Problem {
  return new Problem('ARGUMENT', `expected ${expected}, found ${found}`, { place: what });
}
