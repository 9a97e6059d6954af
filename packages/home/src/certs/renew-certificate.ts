/**
 * Makes a new certificate for one cosigner towards the others. The cluster's
 * authority issues it, with the same name and cluster.
 *
 * The key is always new, too. Certificates cannot be revoked here. So if somebody has copied the
 * key, only its expiry or a new CA shuts them out. A renewal with the same key would let them
 * in for another two years. A new key costs nothing: the peers do not remember the old one. They
 * check only which authority issued the certificate, and for which name.
 *
 * The authority's key should be kept offline, so there are three ways to renew:
 * - in a home, if the key is on the same machine;
 * - into a folder, from the old certificate alone, on the machine that has the key;
 * - from such a folder into the home.
 */

import { dirname, join, resolve } from 'node:path';
import { Problem, usageError } from '@quorumsign/base';
import {
  type CertificateWithKey,
  type CosignerIdentity,
  checkTlsIdentity,
  describeParsedCertificate,
  isIssuedBy,
  issueCosignerCertificate,
  loadTlsIdentity,
  readNodeCertificates,
} from '@quorumsign/net/pki';
import { assertNotRootIn } from '../checks/permissions.js';
import type { ConfiguredHome, HomeContext } from '../context.js';
import { readSavedFile, replacePrivateFile } from '../files/private-file.js';
import { homePaths } from '../home-paths.js';
import type { OfflinePassphrase } from '../keystore/offline-key.js';
import {
  assertFree,
  type CertificateFacts,
  type CertificateFiles,
  factsOf,
  readChain,
  readClusterAuthority,
  readPemText,
  writeCertificate,
} from './pem-files.js';
import { type ReplacedTlsFiles, replaceTlsFiles } from './replace-tls-files.js';

export interface RenewInHomeRequest extends ConfiguredHome {
  /** The folder of the authority. Undefined: `ca/` beside the home, whose path must be absolute. */
  readonly ca: string | undefined;
  readonly offlinePassphrase?: OfflinePassphrase | undefined;
  readonly days: number | undefined;
}

export interface RenewIntoRequest {
  readonly ca: string;
  readonly offlinePassphrase?: OfflinePassphrase | undefined;
  /** The file with the old certificate. */
  readonly certificate: string;
  readonly out: string;
  readonly days: number | undefined;
}

export interface RenewedCertificate extends CertificateFacts {
  readonly identity: CosignerIdentity;
  readonly files: CertificateFiles;
}

export interface InstalledCertificate extends CertificateFacts {
  readonly files: ReplacedTlsFiles;
  /** A certificate never outlives its authority, so even a new one may expire soon. */
  readonly expiresSoonAt: Date | undefined;
}

/** @throws Problem `FILE`, `AUTHORITY_KEY_MISSING`, `certificate`, `key` */
export async function renewInHome(
  context: Pick<HomeContext, 'now'>,
  { home, config, ca, days, offlinePassphrase }: RenewInHomeRequest,
): Promise<InstalledCertificate> {
  const { cluster, cosigner } = config;
  await assertNotRootIn(home);
  await assertOwnCertificate(join(homePaths(home).tls, 'cert.pem'), { cluster, cosigner });
  const authority = await readClusterAuthority(
    ca ?? join(dirname(home), 'ca'),
    elsewhereText(home, cosigner),
    offlinePassphrase,
  );
  const made = await issue({ authority, cluster, cosigner, days }, context);
  return await installCertificate(home, { made, cluster, cosigner, source: 'the new' }, context);
}

/** @throws Problem `USAGE`, `FILE`, `AUTHORITY_KEY_MISSING`, `WOULD_OVERWRITE`, `certificate`, `key` */
export async function renewInto(
  context: Pick<HomeContext, 'now'>,
  { ca, certificate, out, days, offlinePassphrase }: RenewIntoRequest,
): Promise<RenewedCertificate> {
  const [old] = await readChain(certificate);
  if (old === undefined) throw usageError(`--certificate: there is no certificate in ${certificate}`);
  const { identity, subjectAltNames } = describeParsedCertificate(old);
  if (identity === undefined)
    throw new Problem(
      'SAN',
      `expected exactly one URI quorumsign://CLUSTER/NAME among the subject alternative names, found ${subjectAltNames.join(', ') || 'none'}`,
      { place: certificate },
    );
  const authority = await readClusterAuthority(
    ca,
    `give --ca the directory that cluster create wrote as ca/`,
    offlinePassphrase,
  );
  const [issuer] = readNodeCertificates(join(ca, 'ca.pem'), authority.certificatePem);
  // This authority must have issued the old certificate, too.
  if (issuer === undefined || !isIssuedBy(old, issuer))
    throw new Problem(
      'CHAIN',
      `this is a certificate issued by "${old.issuer}" with another key than that in ${join(ca, 'ca.pem')}, not a certificate from the cluster's CA`,
      { place: certificate },
    );
  const files = { certificate: join(resolve(out), 'cert.pem'), key: join(resolve(out), 'key.pem') };
  await assertFree([files.certificate, files.key]);
  const made = await issue({ authority, ...identity, days }, context);
  await writeCertificate(files, made);
  return { identity, files, ...factsOf(made) };
}

/** `from` is a folder that `renewInto` has written. @throws Problem `FILE`, `certificate`, `key` */
export async function installRenewed(
  context: Pick<HomeContext, 'now'>,
  { home, config, from }: ConfiguredHome & { readonly from: string },
): Promise<InstalledCertificate> {
  const { cluster, cosigner } = config;
  await assertNotRootIn(home);
  const remedy = 'check --from: the directory that `quorumsign certs renew --out` made, copied whole';
  const keyPem = (await readSavedFile(join(from, 'key.pem'), true, remedy)).toString('latin1');
  const made = { certificatePem: await readPemText(join(from, 'cert.pem')), keyPem };
  return await installCertificate(home, { made, cluster, cosigner, source: `${from}:` }, context);
}

interface Install extends CosignerIdentity {
  readonly made: CertificateWithKey;
  /** Where the files come from, as messages name it. */
  readonly source: string;
}

/** Checks the pair against the home's CA first. @throws Problem; Problem `certificate`, `key` */
export async function installCertificate(
  home: string,
  { made, cluster, cosigner, source }: Install,
  context: Pick<HomeContext, 'now'>,
): Promise<InstalledCertificate> {
  const { tls } = homePaths(home);
  // A home may belong to root, and its folders to the cosigner.
  await assertNotRootIn(tls);
  const ca = join(tls, 'ca.pem');
  const checked = checkTlsIdentity(
    {
      ca: { what: ca, text: await readPemText(ca) },
      certificate: { what: `${source} cert.pem`, text: made.certificatePem },
      key: { what: `${source} key.pem`, text: made.keyPem },
    },
    { cluster, cosigner, now: context.now() },
  );
  const files = await replaceTlsFiles(tls, made);
  return { files, ...factsOf(made), expiresSoonAt: checked.expiryWarning === undefined ? undefined : checked.notAfter };
}

/** Replaces `ca.pem`, if one of the new CAs has issued the home's certificate. @throws Problem `certificate`, `key` */
export async function installAuthorities(
  { home, config: { cluster, cosigner } }: ConfiguredHome,
  text: string,
  context: Pick<HomeContext, 'now'>,
): Promise<void> {
  const { tls } = homePaths(home);
  const expected = { cluster, cosigner, now: context.now() };
  const { certificatePem, keyPem } = await loadTlsIdentity(tls, expected);
  const own = { certificate: { what: 'cert.pem', text: certificatePem }, key: { what: 'key.pem', text: keyPem } };
  checkTlsIdentity({ ...own, ca: { what: 'the new ca.pem', text } }, expected);
  await replacePrivateFile(join(tls, 'ca.pem'), text);
}

/**
 * @throws Problem `CLUSTER`, `NAME_UNKNOWN` if the file belongs to another home. A file that is
 *   missing, broken, or for no cosigner is simply replaced
 */
async function assertOwnCertificate(file: string, expected: CosignerIdentity): Promise<void> {
  const chain = await readChain(file).catch(() => []); // A new one replaces it anyway.
  const identity = chain[0] === undefined ? undefined : describeParsedCertificate(chain[0]).identity;
  if (identity === undefined) return;
  const { cluster, cosigner } = identity;
  if (cluster !== expected.cluster)
    throw new Problem('CLUSTER', `it is of cluster "${cluster}", not of "${expected.cluster}"`, { place: file });
  if (cosigner !== expected.cosigner)
    throw new Problem('NAME_UNKNOWN', `it names "${cosigner}", not "${expected.cosigner}"`, { place: file });
}

async function issue(
  { days, ...about }: CosignerIdentity & { readonly authority: CertificateWithKey; readonly days: number | undefined },
  context: Pick<HomeContext, 'now'>,
): Promise<CertificateWithKey> {
  return await issueCosignerCertificate({ ...about, now: context.now(), ...(days === undefined ? {} : { days }) });
}

function elsewhereText(home: string, cosigner: string): string {
  return `where it is on this machine, give its directory: --ca DIR. Where it is on another one:
  1. copy ${join(homePaths(home).tls, 'cert.pem')} (no secret) there, and run there:
     quorumsign certs renew --ca ca --certificate cert.pem --out ${cosigner}-renewed
  2. copy ${cosigner}-renewed here, keeping the modes, and run here:
     quorumsign certs renew --from ${cosigner}-renewed --home ${home}`;
}
