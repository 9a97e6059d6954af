/**
 * `certs renew`: makes a new certificate for one cosigner towards the others. The cluster's
 * authority issues it, with the same name and cluster.
 *
 * The key is always new, too. Certificates cannot be revoked here. So if somebody has copied the
 * key, only the end of the certificate shuts them out. A renewal with the same key would let them
 * in for another two years. A new key costs nothing: the peers do not remember the old one. They
 * check only which authority issued the certificate, and for which name.
 *
 * The authority's key should be kept offline, so there are three ways to renew:
 * - in a home, if the key is on the same machine;
 * - into a folder, from the old certificate alone, on the machine that has the key;
 * - from such a folder into the home.
 */

import { X509Certificate } from 'node:crypto';
import { dirname, join, resolve } from 'node:path';
import { assertNotRootIn, homePaths } from '@quorumsign/home';
import { readSavedFile, writePrivateFile } from '@quorumsign/keystore';
import {
  type CertificateWithKey,
  type CosignerIdentity,
  checkTlsIdentity,
  describeParsedCertificate,
  isIssuedBy,
  issueCosignerCertificate,
  PkiError,
  readNodeCertificates,
  type TlsIdentity,
} from '@quorumsign/pki';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { usageError } from '../../errors.js';
import { loadCommandConfig } from '../usable-config.js';
import { wholeNumber } from '../whole-number.js';
import { assertFree } from './assert-free.js';
import { readClusterAuthority } from './cluster-authority.js';
import { readChain, readPemText } from './node-files.js';
import { replaceTlsFiles } from './replace-tls-files.js';

export interface RenewFlags {
  readonly ca: string | undefined;
  readonly certificate: string | undefined;
  readonly out: string | undefined;
  readonly from: string | undefined;
  readonly days: string | undefined;
}

/**
 * @throws CliError `USAGE`, `CONFIG`, `FILE`, `AUTHORITY_KEY_MISSING`, `WOULD_OVERWRITE`; PkiError,
 *   KeystoreError
 */
export async function certsRenew(flags: RenewFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { ca, certificate, out, from } = flags;
  const days = wholeNumber('--days', flags.days);
  if (from !== undefined) {
    if ([ca, certificate, out, flags.days].some((each) => each !== undefined))
      throw usageError('--from takes no other flags, because its files are renewed already');
    return await installFrom(from, options, context);
  }
  if (certificate === undefined && out === undefined) return await renewInHome({ ca, days }, options, context);
  if (certificate === undefined || out === undefined || ca === undefined)
    throw usageError(
      'give --ca DIR, --certificate FILE and --out DIR together (away from the home), or --ca DIR alone (in the home)',
    );
  await renewInto(out, { ca, certificate, days }, options, context);
}

async function renewInHome(
  { ca, days }: { readonly ca: string | undefined; readonly days: number | undefined },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const home = resolve(options.home);
  const { cluster, cosigner } = (await loadCommandConfig(home, context)).config;
  await assertNotRootIn(home);
  await assertOwnCertificate(join(homePaths(home).tls, 'cert.pem'), { cluster, cosigner });
  const authority = await readClusterAuthority(ca ?? join(dirname(home), 'ca'), elsewhereText(home, cosigner));
  const made = await issue({ authority, cluster, cosigner, days }, context);
  await install(home, { made, cluster, cosigner, source: 'the new' }, options, context);
}

async function renewInto(
  out: string,
  { ca, certificate, days }: { readonly ca: string; readonly certificate: string; readonly days: number | undefined },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const [old] = await readChain(certificate);
  if (old === undefined) throw usageError(`--certificate: there is no certificate in ${certificate}`);
  const { identity, subjectAltNames } = describeParsedCertificate(old);
  if (identity === undefined)
    throw new PkiError({ code: 'SAN', what: certificate, found: subjectAltNames.join(', ') || 'none' });
  const authority = await readClusterAuthority(ca, `give --ca the directory that cluster create wrote as ca/`);
  const [issuer] = readNodeCertificates(join(ca, 'ca.pem'), authority.certificatePem);
  // This authority must have issued the old certificate, too.
  if (issuer === undefined || !isIssuedBy(old, issuer))
    throw new PkiError({ code: 'CHAIN', what: certificate, reason: `one issued by "${old.issuer}", not by ${ca}` });
  const files = { certificate: join(resolve(out), 'cert.pem'), key: join(resolve(out), 'key.pem') };
  await assertFree([files.certificate, files.key]);
  const made = await issue({ authority, ...identity, days }, context);
  await writePrivateFile(files.key, made.keyPem);
  await writePrivateFile(files.certificate, made.certificatePem);
  const { fingerprint, notAfter } = factsOf(made);
  printAnswer(context, options, {
    json: { ...identity, ...files, backups: [], fingerprint, notAfter },
    text: `${files.certificate}  cosigner ${identity.cosigner} of ${identity.cluster}, until ${notAfter}
${files.key}  its key, a new one

Copy ${resolve(out)} to the machine of ${identity.cosigner}, to no other, keeping the modes; delete it here; then there:
  quorumsign certs renew --from DIR --home HOME`,
  });
}

async function installFrom(from: string, options: GlobalOptions, context: CommandContext): Promise<void> {
  const home = resolve(options.home);
  const { cluster, cosigner } = (await loadCommandConfig(home, context)).config;
  await assertNotRootIn(home);
  const remedy = 'check --from: the directory that `quorumsign certs renew --out` made, copied whole';
  const keyPem = (await readSavedFile(join(from, 'key.pem'), true, remedy)).toString('latin1');
  const made = { certificatePem: await readPemText(join(from, 'cert.pem')), keyPem };
  await install(home, { made, cluster, cosigner, source: `${from}:` }, options, context);
}

interface Install extends CosignerIdentity {
  readonly made: CertificateWithKey;
  /** Where the files come from, as messages name it. */
  readonly source: string;
}

async function install(
  home: string,
  { made, cluster, cosigner, source }: Install,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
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
  warnOfShortLife(checked, context);
  const { fingerprint, notAfter } = factsOf(made);
  const kept = files.backups.length === 0 ? '' : `\nthe old ones are ${files.backups.join(' and ')}`;
  printAnswer(context, options, {
    json: { cluster, cosigner, ...files, fingerprint, notAfter },
    text: `${files.certificate}  cosigner ${cosigner} of ${cluster}, until ${notAfter}
${files.key}  its key, a new one${kept}

The running cosigner takes them for its next connections, without a restart, with:
  quorumsign config reload --home ${home}`,
  });
}

/**
 * A certificate never outlives its authority. So if it ends soon after a renewal, the authority
 * itself may end soon.
 */
function warnOfShortLife({ expiryWarning, notAfter }: TlsIdentity, context: CommandContext): void {
  if (expiryWarning === undefined) return;
  context.stderr.write(
    `warning: it expires ${notAfter.toISOString()} already, with its CA or after the days that were asked for; a cluster whose CA expires needs a new one\n`,
  );
}

/**
 * @throws PkiError `CLUSTER`, `NAME_UNKNOWN` if the file belongs to another home. A file that is
 *   missing, broken, or for no cosigner is simply replaced
 */
async function assertOwnCertificate(file: string, expected: CosignerIdentity): Promise<void> {
  const chain = await readChain(file).catch(() => []); // A new one replaces it anyway.
  const identity = chain[0] === undefined ? undefined : describeParsedCertificate(chain[0]).identity;
  if (identity === undefined) return;
  const { cluster, cosigner } = identity;
  if (cluster !== expected.cluster)
    throw new PkiError({ code: 'CLUSTER', what: file, expected: expected.cluster, found: cluster });
  if (cosigner !== expected.cosigner)
    throw new PkiError({ code: 'NAME_UNKNOWN', what: file, expected: [expected.cosigner], found: cosigner });
}

async function issue(
  { days, ...about }: CosignerIdentity & { readonly authority: CertificateWithKey; readonly days: number | undefined },
  context: CommandContext,
): Promise<CertificateWithKey> {
  return await issueCosignerCertificate({ ...about, now: context.now(), ...(days === undefined ? {} : { days }) });
}

function factsOf({ certificatePem }: CertificateWithKey): { fingerprint: string; notAfter: string } {
  const { fingerprint256: fingerprint, validTo } = new X509Certificate(certificatePem);
  return { fingerprint, notAfter: new Date(validTo).toISOString() };
}

function elsewhereText(home: string, cosigner: string): string {
  return `where it is on this machine, give its directory: --ca DIR. Where it is on another one:
  1. copy ${join(homePaths(home).tls, 'cert.pem')} (no secret) there, and run there:
     quorumsign certs renew --ca ca --certificate cert.pem --out ${cosigner}-renewed
  2. copy ${cosigner}-renewed here, keeping the modes, and run here:
     quorumsign certs renew --from ${cosigner}-renewed --home ${home}`;
}
