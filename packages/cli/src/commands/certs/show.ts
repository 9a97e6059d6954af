/**
 * `certs show`: describes certificate and key files from any source, how they belong together, and
 * what is unusual about each. It does not decide whether a node or this signer would accept them.
 * `certs check` does that.
 */

import type { KeyObject, X509Certificate } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isProblem, Problem, usageError } from '@quorumsign/base';
import { fileProblem, homePaths, readPemText } from '@quorumsign/home';
import {
  type CertificateDescription,
  type CertificateDetails,
  type CertificateReader,
  describeParsedCertificate,
  holdsPrivateKey,
  isIssuedBy,
  isSelfSigned,
  isStrongSignature,
  keyFits,
  keyKindOf,
  loadCertificateReader,
  readNodeCertificates,
  unknownCritical,
} from '@quorumsign/net/pki';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { type KeyPassphrase, openKey } from './node-files.js';

interface Found {
  readonly certificates: Placed[];
  readonly keys: { readonly file: string; readonly key: KeyObject | undefined; readonly encrypted: boolean }[];
}

const FILES_MAX = 32;
const DAY_MS = 86_400_000;

/**
 * Shows the given files, or those in the home's `tls/` if none are given.
 *
 * @throws Problem `FILE`, `USAGE`, `certificate` for a file without a certificate or key, or for a
 *   wrong passphrase
 */
export async function certsShow(
  { files, ...flags }: Input<'certs show'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const found: Found = { certificates: [], keys: [] };
  const named = files.length > 0 ? files : await homeFiles(options.home);
  if (named.length > FILES_MAX) throw usageError(`expected at most ${FILES_MAX} files, found ${named.length}`);
  for (const file of named) await readInto(found, file, flags, context);
  const certificates: ShownCertificate[] = [];
  const read = await loadCertificateReader();
  for (const each of found.certificates) certificates.push(describe(each, { found, read, now: context.now() }));
  const keys = found.keys.map(
    ({ file, key, encrypted }): ShownKeyFile => ({
      file,
      kind: key === undefined ? undefined : keyKindOf(key),
      encrypted,
      fits: key === undefined ? undefined : found.certificates.some(({ certificate }) => keyFits(certificate, key)),
    }),
  );
  return {
    json: { certificates, keys },
    text: [...certificates.map(certificateText), ...keys.map((key) => keyText(key, certificates.length > 0))].join(
      '\n\n',
    ),
  };
}

async function homeFiles(home: string): Promise<string[]> {
  const { tls } = homePaths(home);
  try {
    const names = (await readdir(tls)).filter((name) => name.endsWith('.pem')).sort();
    return names.map((name) => join(tls, name));
  } catch (cause) {
    throw new Problem('FILE', fileProblem(cause), { place: tls, cause });
  }
}

/** A file may have certificates, a key, or both. */
async function readInto(found: Found, file: string, flags: KeyPassphrase, context: CommandContext): Promise<void> {
  const text = await readPemText(file);
  const hasKey = holdsPrivateKey(text);
  if (!hasKey || text.includes('-----BEGIN CERTIFICATE-----')) {
    const certificates = readNodeCertificates(file, text);
    found.certificates.push(...certificates.map((certificate, at) => ({ file, place: at + 1, certificate })));
  }
  if (!hasKey) return;
  try {
    found.keys.push({ file, ...(await openKey(file, text, flags, context)) });
  } catch (error) {
    // There is no terminal to ask for the passphrase. Everything else can still be shown.
    if (!isProblem(error, 'NODE_KEY_ENCRYPTED')) throw error;
    found.keys.push({ file, key: undefined, encrypted: true });
  }
}

function describe(
  { file, place, certificate }: Placed,
  { found, read, now }: { readonly found: Found; readonly read: CertificateReader; readonly now: Date },
): ShownCertificate {
  const description = describeParsedCertificate(certificate);
  const details = read(file, certificate);
  const keys = found.keys.filter(({ key }) => key !== undefined && keyFits(certificate, key)).map((each) => each.file);
  const hasKeys = found.keys.some(({ key }) => key !== undefined);
  return {
    ...description,
    ...details,
    file,
    place,
    keyFits: hasKeys ? keys.length > 0 : undefined,
    daysLeft: Math.floor((description.notAfter.getTime() - now.getTime()) / DAY_MS),
    keys,
    chain: chainOf(certificate, found.certificates),
    remarks: remarksOf(description, details, now),
  };
}

function remarksOf(description: CertificateDescription, details: CertificateDetails, now: Date): string[] {
  const { authority, subjectAltNames, commonName, notBefore, notAfter, identity } = description;
  const remarks: string[] = [];
  if (now < notBefore) remarks.push(`not yet valid: it begins ${notBefore.toISOString()}; check the clocks`);
  if (now > notAfter) remarks.push(`no longer valid: it expired ${notAfter.toISOString()}`);
  if (!authority && subjectAltNames.length === 0)
    remarks.push(
      commonName === undefined
        ? 'no name at all'
        : `the name ${JSON.stringify(commonName)} is a common name only: Go (since 1.15) and this signer ignore it; issue it again with a subject alternative name`,
    );
  // No verifier checks an authority's signature on its own certificate.
  if (!description.selfSigned && !isStrongSignature(details))
    remarks.push(
      `signed with ${details.signatureAlgorithm}, which TLS libraries do not accept; issue it again with SHA-256`,
    );
  const unknown = unknownCritical(details);
  if (unknown.length > 0) remarks.push(`critical extensions that TLS libraries refuse: ${unknown.join(', ')}`);
  if (details.nameConstraints) remarks.push('restricts the names of the certificates below it (name constraints)');
  if (identity !== undefined)
    remarks.push(`cosigner ${identity.cosigner} of cluster ${identity.cluster}; not for nodes`);
  return remarks;
}

interface ShownChain {
  /** File and place of each certificate, from this one to the last one found. */
  readonly path: readonly string[];
  /** Whether the chain ends in a self-signed authority. */
  readonly complete: boolean;
  /** The name of the issuer that is not among the files; undefined if the chain is complete. */
  readonly missing: string | undefined;
}

interface Placed {
  readonly file: string;
  readonly place: number;
  readonly certificate: X509Certificate;
}

/** A real chain has only a few certificates. A longer one would be a circle. */
const STEPS_MAX = 8;

/** Finds the chain among the given files, because this command has no list of trusted CAs. */
function chainOf(certificate: X509Certificate, all: readonly Placed[]): ShownChain {
  const labels: string[] = [];
  let current: X509Certificate | undefined = certificate;
  let last = certificate;
  for (let step = 0; current !== undefined && step < STEPS_MAX; step++) {
    last = current;
    labels.push(labelOf(last, all));
    if (isSelfSigned(last)) return { path: labels, complete: true, missing: undefined };
    const child = last;
    current = all.find((each) => each.certificate.ca && isIssuedBy(child, each.certificate))?.certificate;
  }
  return { path: labels, complete: false, missing: last.issuer.replaceAll('\n', ', ') };
}

function labelOf(certificate: X509Certificate, all: readonly Placed[]): string {
  const found = all.find((each) => each.certificate.raw.equals(certificate.raw));
  if (found === undefined) return certificate.subject.replaceAll('\n', ', ');
  const several = all.filter(({ file }) => file === found.file).length > 1;
  return several ? `${found.file}#${found.place}` : found.file;
}

/** A certificate as it is shown. The answer of `-o json` has a list of these. */
interface ShownCertificate extends CertificateDescription, CertificateDetails {
  /** Whether one of the private keys that were found belongs to it; undefined if none was found. */
  readonly keyFits: boolean | undefined;
  readonly file: string;
  /** Place in the file, from 1. A file may have several certificates. */
  readonly place: number;
  readonly daysLeft: number;
  /** The files of keys that belong to it. */
  readonly keys: readonly string[];
  readonly chain: ShownChain;
  readonly remarks: readonly string[];
}

interface ShownKeyFile {
  readonly file: string;
  /** Undefined: the key needs a passphrase, and none was given. */
  readonly kind: string | undefined;
  readonly encrypted: boolean;
  /**
   * Whether the key belongs to one of the certificates; undefined if the key could not be opened.
   */
  readonly fits: boolean | undefined;
}

function certificateText(shown: ShownCertificate): string {
  const { file, place, chain, daysLeft } = shown;
  const row = (name: string, value: string): string => `  ${name.padEnd(12)} ${value}`;
  const left = daysLeft < 0 ? 'ended' : `${daysLeft} day${daysLeft === 1 ? '' : 's'} left`;
  return [
    place > 1 ? `${file} (${place})` : file,
    row('subject', shown.subject || 'none'),
    row('names', shown.subjectAltNames.join(', ') || 'none'),
    row('for', purposeOf(shown)),
    row('key', `${shown.keyKind}${keyWords(shown)}`),
    row('issuer', shown.selfSigned ? 'itself' : shown.issuer),
    row(
      'chain',
      chain.complete
        ? `${chain.path.join(' <- ')} (complete)`
        : `${chain.path.join(' <- ')}; issuer "${chain.missing}" is not among these files`,
    ),
    row('valid', `${shown.notBefore.toISOString()} to ${shown.notAfter.toISOString()} (${left})`),
    row('signature', shown.signatureAlgorithm),
    row('serial', shown.serialNumber),
    row('SHA-256', shown.fingerprint),
    ...shown.remarks.map((remark) => row('NOTE', remark)),
  ].join('\n');
}

/** @param compared - whether there were certificates to compare the key with */
function keyText({ file, kind, encrypted, fits }: ShownKeyFile, compared: boolean): string {
  const what = kind === undefined ? 'private key' : `${kind} private key`;
  if (fits === undefined)
    return `${file}\n  ${what} under a passphrase; give --passphrase-file to compare it. A cosigner or node that starts by itself cannot open it`;
  const verdict = !compared ? '' : fits ? '' : '; belongs to NONE of these certificates';
  return `${file}\n  ${what}${encrypted ? ' under a passphrase, which neither a cosigner nor a node asks for' : ''}${verdict}`;
}

function purposeOf({ authority, usages, keyUsages, pathLength }: ShownCertificate): string {
  const limits = keyUsages === undefined ? '' : ` (${keyUsages.join(', ')})`;
  const length = pathLength === undefined ? '' : `, path length ${pathLength}`;
  const purpose = usages.length === 0 ? 'any usage' : usages.join(', ');
  return authority ? `authority${length}${limits}` : `${purpose}${limits}`;
}

function keyWords({ keyFits, keys, authority }: ShownCertificate): string {
  // The key of an authority is usually not beside its certificate.
  if (keyFits === undefined || (authority && !keyFits)) return '';
  return keyFits ? `, that of ${keys.join(', ')}` : ', none of these files';
}
