/**
 * Checks whether a private key belongs to a certificate. Comparing the public keys is not enough: a
 * damaged key file may have the right public half and a wrong private half. So this also signs and
 * verifies.
 */

import { createPublicKey, type KeyObject, sign, verify, type X509Certificate } from 'node:crypto';
import { PkiError } from './errors.js';

/** Signed to test a key. Nothing else uses this text, so the signature is of no use to anyone. */
const PROBE = Buffer.from('quorumsign: does this key fit its certificate?');

/** @throws PkiError `KEY_MISMATCH` */
export function checkPrivateKey(what: string, certificate: X509Certificate, key: KeyObject): void {
  if (!keyFits(certificate, key)) throw new PkiError({ code: 'KEY_MISMATCH', what });
}

/**
 * Whether the certificate's public key verifies a signature of `key`, and both have the same public
 * key.
 */
export function keyFits(certificate: X509Certificate, key: KeyObject): boolean {
  try {
    const own = certificate.publicKey;
    // Check this before `equals`. If `equals` compares keys of different kinds, it leaves an error
    // in OpenSSL's queue. The next key that is read is then refused, even if it is good (seen with
    // Node 20).
    if (key.asymmetricKeyType !== own.asymmetricKeyType) return false;
    if (key.asymmetricKeyDetails?.namedCurve !== own.asymmetricKeyDetails?.namedCurve) return false;
    const same = createPublicKey(key).equals(own);
    // Ed25519 signs the message itself and takes no digest.
    const digest = key.asymmetricKeyType === 'ed25519' ? null : 'sha256';
    return same && verify(digest, PROBE, own, sign(digest, PROBE, key));
  } catch {
    return false; // OpenSSL refuses to use the key at all, so it does not fit.
  }
}
