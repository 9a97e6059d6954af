/**
 * What both authorities (the cluster's and the nodes') use to make certificates. The keys are ECDSA
 * on P-256 with SHA-256. The certificates are X.509 v3 (RFC 5280) with limited lifetimes. Keys and
 * serial numbers come from the random generator of Web Crypto.
 *
 * The ASN.1 library is loaded when it is first needed. Only commands need it.
 */

import { KeyObject, webcrypto, X509Certificate } from 'node:crypto';
import type { JsonGeneralNames, JsonName } from '@peculiar/x509';
import { checkPrivateKey } from './one-certificate.js';
import { encodePrivateKey, parseCertificatePem, parsePrivateKeyPem } from './pem.js';
import { badArgument, expired, notOfClusterCa } from './problems.js';

/** A certificate and its private key; `keyPem` is secret (PKCS #8, unencrypted). */
export interface CertificateWithKey {
  readonly certificatePem: string;
  readonly keyPem: string;
}

/** An authority that is ready to sign. */
export interface LoadedAuthority {
  readonly der: Buffer;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly key: webcrypto.CryptoKey;
  readonly publicKey: webcrypto.CryptoKey;
}

export interface AuthorityLifetime {
  readonly now: Date;
  /** Default 10, from 1 to 30. After this time everybody needs new files. */
  readonly years?: number;
}

export interface LeafLifetime {
  readonly now: Date;
  /** Default 730, from 1 to 3650. The certificate never outlives its authority. */
  readonly days?: number | undefined;
}

interface Leaf extends LeafLifetime {
  readonly subject: string | JsonName;
  /** The extended key usages. */
  readonly usages: string[];
  readonly altNames: JsonGeneralNames;
}

const ECDSA_SHA256 = { name: 'ECDSA', hash: 'SHA-256' };
const ECDSA_P256 = { name: 'ECDSA', namedCurve: 'P-256' };
/**
 * Certificates are valid from one hour in the past. So a clock that is a little slow does not
 * refuse them.
 */
const BACKDATE_MS = 3_600_000;
const DAY_MS = 86_400_000;

/** Loads the ASN.1 library. First installs the `Reflect` functions that it needs. */
export async function loadX509() {
  await import('reflect-metadata/lite');
  return await import('@peculiar/x509');
}

/** Makes a self-signed authority, with a new key. It may sign only leaf certificates. */
export async function makeAuthority(
  name: string | JsonName,
  { now, years = 10 }: AuthorityLifetime,
): Promise<CertificateWithKey> {
  assertRange('years', years, 30);
  const x509 = await loadX509();
  const keys = await generateKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned(
    {
      serialNumber: randomSerial(),
      name,
      ...authorityLifetime(now, years),
      keys,
      signingAlgorithm: ECDSA_SHA256,
      extensions: [
        new x509.BasicConstraintsExtension(true, 0, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  );
  return exportPair(certificate.rawData, keys);
}

/** Issues a certificate that is no authority, with a new key. */
export async function makeLeaf(signing: LoadedAuthority, leaf: Leaf): Promise<CertificateWithKey> {
  const { subject, usages, altNames, now, days = 730 } = leaf;
  assertRange('days', days, 3650);
  const x509 = await loadX509();
  const keys = await generateKeys();
  const certificate = await x509.X509CertificateGenerator.create(
    {
      serialNumber: randomSerial(),
      subject,
      issuer: new x509.X509Certificate(signing.der).subjectName,
      ...leafLifetime(now, days, signing),
      publicKey: keys.publicKey,
      signingKey: signing.key,
      signingAlgorithm: ECDSA_SHA256,
      extensions: [
        new x509.BasicConstraintsExtension(false, undefined, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
        new x509.ExtendedKeyUsageExtension(usages, false),
        new x509.SubjectAlternativeNameExtension(altNames, false),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
        await x509.AuthorityKeyIdentifierExtension.create(signing.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  );
  return exportPair(certificate.rawData, keys);
}

async function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  return await webcrypto.subtle.generateKey(ECDSA_P256, true, ['sign', 'verify']);
}

/** @throws Problem `CERTIFICATE_MALFORMED`, `KEY_MALFORMED`, `KEY_MISMATCH`, `CHAIN`, `EXPIRED` */
export async function loadAuthority(authority: CertificateWithKey, now: Date): Promise<LoadedAuthority> {
  const what = "the CA's certificate";
  const certificate = parseCertificatePem(what, authority.certificatePem);
  const key = parsePrivateKeyPem("the CA's key", authority.keyPem);
  checkPrivateKey("the CA's key", certificate, key);
  if (!certificate.ca) throw notOfClusterCa(what, 'a certificate without CA:TRUE');
  const notAfter = new Date(certificate.validTo);
  if (notAfter <= now) throw expired({ what, authority: true }, notAfter, now);
  const pkcs8 = key.export({ format: 'der', type: 'pkcs8' });
  const spki = certificate.publicKey.export({ format: 'der', type: 'spki' });
  try {
    return {
      der: certificate.raw,
      notBeforeMs: Date.parse(certificate.validFrom),
      notAfterMs: notAfter.getTime(),
      key: await webcrypto.subtle.importKey('pkcs8', pkcs8, ECDSA_P256, false, ['sign']),
      publicKey: await webcrypto.subtle.importKey('spki', spki, ECDSA_P256, true, ['verify']),
    };
  } finally {
    pkcs8.fill(0);
  }
}

/** From an hour ago to `years` from now. */
function authorityLifetime(now: Date, years: number): { notBefore: Date; notAfter: Date } {
  const notAfter = wholeSeconds(now.getTime());
  notAfter.setUTCFullYear(notAfter.getUTCFullYear() + years);
  return { notBefore: wholeSeconds(now.getTime() - BACKDATE_MS), notAfter };
}

/** From an hour ago to `days` from now, but within the authority's own lifetime. */
function leafLifetime(now: Date, days: number, authority: LoadedAuthority): { notBefore: Date; notAfter: Date } {
  return {
    notBefore: wholeSeconds(Math.max(now.getTime() - BACKDATE_MS, authority.notBeforeMs)),
    notAfter: wholeSeconds(Math.min(now.getTime() + days * DAY_MS, authority.notAfterMs)),
  };
}

/** The PEM of a new certificate and its key. */
function exportPair(der: ArrayBuffer, keys: webcrypto.CryptoKeyPair): CertificateWithKey {
  return {
    certificatePem: new X509Certificate(Buffer.from(der)).toString(),
    keyPem: encodePrivateKey(KeyObject.from(keys.privateKey)),
  };
}

/**
 * 16 random bytes with the top bits 01. So the number is positive, always has its full length, and
 * has 126 bits of entropy. (RFC 5280 requires a positive number of at most 20 bytes.)
 */
function randomSerial(): string {
  const serial = Buffer.from(webcrypto.getRandomValues(new Uint8Array(16)));
  serial.writeUInt8((serial.readUInt8(0) & 0x3f) | 0x40, 0);
  return serial.toString('hex');
}

/** @throws Problem `ARGUMENT` unless `value` is a whole number from 1 to `max` */
function assertRange(what: string, value: number, max: number): void {
  if (Number.isInteger(value) && value >= 1 && value <= max) return;
  throw badArgument(what, `a whole number from 1 to ${max}`, value);
}

/** X.509 has no fractions of a second. */
function wholeSeconds(ms: number): Date {
  return new Date(Math.floor(ms / 1000) * 1000);
}
