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
import { asUtf8, errnoOf, Problem, readInput } from '@quorumsign/base';
import { isFileOpenToOthers } from './file-access.js';
import { checkPrivateKey, earliestEnd } from './one-certificate.js';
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
const RENEW = 'renew it with quorumsign certs renew, then quorumsign config reload: no restart is needed';

/**
 * Reads and checks the three files.
 *
 * @param directory - the folder, `tls/` in a home
 * @throws Problem `certificate` any code of {@link checkPeerCertificate}, and `FILE`, `KEY_PERMISSIONS`,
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
 * @throws Problem `certificate` any code of {@link checkPeerCertificate}, and `KEY_MALFORMED`, `KEY_MISMATCH`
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
  const notAfter = earliestEnd([certificate, ...authorities.filter((ca) => certificate.checkIssued(ca))]);
  return {
    caPem: files.ca.text,
    certificatePem: text,
    keyPem: files.key.text,
    notAfter,
    expiryWarning: warnOfExpiry(what, notAfter, expected.now),
  };
}

/** The warning that a certificate ends soon, in words; undefined if there is enough time. */
export function warnOfExpiry(what: string, notAfter: Date, now: Date, remedy: string = RENEW): string | undefined {
  const days = (notAfter.getTime() - now.getTime()) / DAY_MS;
  if (days > EXPIRY_WARNING_DAYS) return undefined;
  const left = days < 0 ? 'has ended' : `ends in ${Math.floor(days)} day${Math.floor(days) === 1 ? '' : 's'}`;
  return `${what} ${left} (${notAfter.toISOString()}); ${remedy}`;
}

/**
 * @throws Problem `KEY_PERMISSIONS` if others may read the key ({@link isFileOpenToOthers}),
 *   `FILE`
 */
export async function checkKeyPermissions(path: string): Promise<void> {
  const found = await stat(path).catch((cause: unknown) => {
    throw unreadable(path, cause);
  });
  if (!found.isFile()) return; // A pipe, which nobody else can read. A folder is refused later, when it is read.
  if (await isFileOpenToOthers(path, found, 'secret')) {
    const mode = (found.mode & 0o777).toString(8).padStart(4, '0');
    const text = `its mode is ${mode}, so others may read the key; run: chmod 600 ${path}`;
    throw new Problem('KEY_PERMISSIONS', text, { place: path, mode });
  }
}

async function readPem(path: string): Promise<string> {
  const bytes = await readInput(path, PEM_BYTES_MAX).catch((cause: unknown) => {
    throw unreadable(path, cause);
  });
  if (bytes.length > PEM_BYTES_MAX) throw unreadable(path, undefined, `more than ${PEM_BYTES_MAX} bytes`);
  return asUtf8(bytes).toString('latin1'); // PEM is ASCII. The parser must see all other bytes and refuse them.
}

function unreadable(path: string, cause: unknown, why?: string): Problem {
  const code = errnoOf(cause) ?? 'an error';
  const text = `it cannot be read (${why ?? (code === 'ENOENT' ? 'no such file' : code)}); check the path and its owner`;
  return new Problem('TLS_FILES', text, { place: path, cause });
}
