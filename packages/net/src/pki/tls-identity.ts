/**
 * A cosigner's TLS files: `ca.pem`, `cert.pem` and `key.pem` in one folder of its home.
 *
 * They are read together, and checked against each other and against the configuration. So if an
 * operator copies a wrong file, the start fails and names the file. Otherwise a handshake would
 * fail on another machine. If the files change, the caller reads them again and gives the result to
 * the transport.
 */

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { asUtf8, readInput } from '@quorumsign/base';
import { checkPrivateKey } from './certificate-key.js';
import { PkiError } from './errors.js';
import { isFileOpenToOthers } from './file-access.js';
import { checkPeerCertificate } from './peer-certificate.js';
import { PEM_BYTES_MAX, parseCertificatePem, parseCertificatesPem, parsePrivateKeyPem } from './pem.js';

/** The text of a file, and its name in messages. */
export interface NamedText {
  readonly what: string;
  readonly text: string;
}

/** What a TLS endpoint needs. `keyPem` is secret. */
export interface TlsIdentity {
  readonly caPem: string;
  readonly certificatePem: string;
  readonly keyPem: string;
  /** When the certificate or its authority expires, whichever comes first. */
  readonly notAfter: Date;
  /** A warning in words from 30 days before `notAfter`; undefined earlier. */
  readonly expiryWarning: string | undefined;
}

export interface TlsIdentityExpectation {
  readonly cluster: string;
  readonly cosigner: string;
  readonly now: Date;
}

/** The contents of the three files, and the name of each in messages. */
export interface TlsIdentityTexts {
  readonly ca: NamedText;
  readonly certificate: NamedText;
  readonly key: NamedText;
}

/** Warn if fewer days than this are left. */
export const EXPIRY_WARNING_DAYS = 30;
const DAY_MS = 86_400_000;

/**
 * Reads and checks the three files.
 *
 * @param directory - the folder, `tls/` in a home
 * @throws PkiError any code of {@link checkPeerCertificate}, and `FILE`, `KEY_PERMISSIONS`,
 *   `KEY_MALFORMED`, `KEY_MISMATCH`
 */
export async function loadTlsIdentity(directory: string, expected: TlsIdentityExpectation): Promise<TlsIdentity> {
  const caPath = join(directory, 'ca.pem');
  const certificatePath = join(directory, 'cert.pem');
  const keyPath = join(directory, 'key.pem');
  await checkKeyPermissions(keyPath);
  return checkTlsIdentity(
    {
      ca: { what: caPath, text: await readPem(caPath) },
      certificate: { what: certificatePath, text: await readPem(certificatePath) },
      key: { what: keyPath, text: await readPem(keyPath) },
    },
    expected,
  );
}

/**
 * Checks the contents of the three files. The files need not exist yet.
 *
 * @throws PkiError any code of {@link checkPeerCertificate}, and `KEY_MALFORMED`, `KEY_MISMATCH`
 */
export function checkTlsIdentity(files: TlsIdentityTexts, expected: TlsIdentityExpectation): TlsIdentity {
  const authorities = parseCertificatesPem(files.ca.what, files.ca.text);
  const { what, text } = files.certificate;
  const certificate = parseCertificatePem(what, text);
  checkPrivateKey(files.key.what, certificate, parsePrivateKeyPem(files.key.what, files.key.text));
  checkPeerCertificate(certificate, {
    caPem: files.ca.text,
    cluster: expected.cluster,
    allowedNames: [expected.cosigner],
    now: expected.now,
    what,
  });
  const ends = [certificate, ...authorities.filter((ca) => certificate.checkIssued(ca))].map((each) =>
    Date.parse(each.validTo),
  );
  const notAfter = new Date(Math.min(...ends));
  return {
    caPem: files.ca.text,
    certificatePem: text,
    keyPem: files.key.text,
    notAfter,
    expiryWarning: warnOfExpiry(what, notAfter, expected.now),
  };
}

/** The warning that a certificate ends soon, in words; undefined if there is enough time. */
export function warnOfExpiry(what: string, notAfter: Date, now: Date): string | undefined {
  const days = (notAfter.getTime() - now.getTime()) / DAY_MS;
  if (days > EXPIRY_WARNING_DAYS) return undefined;
  const left = days < 0 ? 'has ended' : `ends in ${Math.floor(days)} day${Math.floor(days) === 1 ? '' : 's'}`;
  return `${what} ${left} (${notAfter.toISOString()}); renew it with quorumsign certs renew, then quorumsign config reload: no restart is needed`;
}

/**
 * @throws PkiError `KEY_PERMISSIONS` if others may read the key ({@link isFileOpenToOthers}),
 *   `FILE`
 */
export async function checkKeyPermissions(path: string): Promise<void> {
  const found = await stat(path).catch((cause: unknown) => {
    throw unreadable(path, cause);
  });
  if (!found.isFile()) return; // A pipe, which nobody else can read. A folder is refused later, when it is read.
  if (await isFileOpenToOthers(path, found, 'secret'))
    throw new PkiError({ code: 'KEY_PERMISSIONS', what: path, mode: found.mode & 0o777 });
}

async function readPem(path: string): Promise<string> {
  try {
    const bytes = await readInput(path, PEM_BYTES_MAX);
    if (bytes.length > PEM_BYTES_MAX)
      throw new PkiError({ code: 'FILE', what: path, reason: `more than ${PEM_BYTES_MAX} bytes` });
    return asUtf8(bytes).toString('latin1'); // PEM is ASCII. The parser must see all other bytes and refuse them.
  } catch (cause) {
    throw cause instanceof PkiError ? cause : unreadable(path, cause);
  }
}

function unreadable(path: string, cause: unknown): PkiError {
  const code = cause instanceof Error && 'code' in cause ? String(cause.code) : 'an error';
  return new PkiError({ code: 'FILE', what: path, reason: code === 'ENOENT' ? 'no such file' : code }, { cause });
}
