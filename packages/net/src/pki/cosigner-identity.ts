/**
 * The name in a cosigner's certificate: one URI, `quorumsign://CLUSTER/NAME`. Both parts are
 * percent-encoded, except for the unreserved characters of RFC 3986. So each identity has exactly
 * one spelling, and any other is refused.
 */

import { badArgument } from './problems.js';

/** A cosigner of a cluster. */
export interface CosignerIdentity {
  readonly cluster: string;
  readonly cosigner: string;
}

/**
 * Longest cluster or cosigner name, in bytes of UTF-8. So two encoded names still fit on one log
 * line.
 */
export const NAME_BYTES_MAX = 128;

/**
 * Encodes an identity as its URI.
 *
 * @throws Problem `ARGUMENT` if a name is empty, too long, or has unpaired surrogates
 */
export function encodeIdentityUri({ cluster, cosigner }: CosignerIdentity): string {
  return `quorumsign://${encodeName('cluster name', cluster)}/${encodeName('cosigner name', cosigner)}`;
}

/**
 * Parses an identity URI strictly. Returns undefined if it is not one, or not in its only spelling.
 */
export function parseIdentityUri(uri: string): CosignerIdentity | undefined {
  const match = /^quorumsign:\/\/([A-Za-z0-9._~%-]+)\/([A-Za-z0-9._~%-]+)$/.exec(uri);
  if (match?.[1] === undefined || match[2] === undefined) return undefined;
  try {
    const identity = { cluster: decodeURIComponent(match[1]), cosigner: decodeURIComponent(match[2]) };
    return encodeIdentityUri(identity) === uri ? identity : undefined;
  } catch {
    return undefined; // The percent-encoding is broken, so this is not an identity.
  }
}

/** Percent-encodes one name. The result is also the certificate's common name. */
export function encodeName(what: string, name: string): string {
  const bytes = new TextEncoder().encode(name);
  // An unpaired surrogate does not survive UTF-8, so two different names could become the same one.
  if (bytes.length === 0 || bytes.length > NAME_BYTES_MAX || !name.isWellFormed()) {
    const found = name.isWellFormed() ? `${bytes.length} bytes` : 'broken Unicode';
    throw badArgument(what, `1 to ${NAME_BYTES_MAX} bytes of text`, found);
  }
  return Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte);
    return /[A-Za-z0-9._~-]/.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  }).join('');
}
