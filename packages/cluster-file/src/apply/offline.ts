/** The secrets that belong on no cosigner: the cluster's CA and the backup keys. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { writeFreshFolder } from '@quorumsign/home';
import { readClusterAuthority } from '@quorumsign/home/apply';
import { replacePrivateFile, writePrivateFile } from '@quorumsign/keystore';
import { type CertificateWithKey, createClusterAuthority, issueCosignerCertificate } from '@quorumsign/pki';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { refused } from '../context.js';
import type { Wanted } from '../file/schema.js';
import { sharesCa } from '../plan/refusals.js';
import type { Session } from './session.js';

/** Makes a directory beside a file that is in Git. One that exists is the operator's. */
export async function makeIgnoredDirectory(directory: string): Promise<void> {
  if (!existsSync(directory)) await replacePrivateFile(join(directory, '.gitignore'), '*\n');
}

/** The name has a part of the public key, so that a second key of one cosigner overwrites no first. */
export async function makeBackupKey({ offline }: Wanted, name: string): Promise<void> {
  const identity = await generateX25519Identity();
  const recipient = await identityToRecipient(identity);
  await makeIgnoredDirectory(offline);
  const file = join(offline, `${name}-backup-${recipient.slice(-8)}.key`);
  await writePrivateFile(file, `# public key: ${recipient}\n${identity}\n`);
}

export async function makeCa({ context, wanted }: Session): Promise<void> {
  const { certificatePem, keyPem } = await createClusterAuthority({ cluster: wanted.cluster, now: context.now() });
  await makeIgnoredDirectory(wanted.offline);
  await writeFreshFolder(join(wanted.offline, 'ca'), context, async (building) => {
    await writePrivateFile(join(building, 'ca.pem'), certificatePem);
    await writePrivateFile(join(building, 'ca-key.pem'), keyPem);
  });
}

/** The names come from the file, never from a machine. @throws HomeError; KeystoreError, PkiError */
export async function issueCertificate(
  { context, wanted: { offline, cluster, pin } }: Session,
  cosigner: string,
): Promise<CertificateWithKey & { readonly ca: string }> {
  const authority = await readClusterAuthority(join(offline, 'ca'), 'bring it back, or correct offline in the file');
  if (pin.ca !== undefined && !sharesCa(pin.ca, authority.certificatePem))
    throw refused(`The CA in ${offline} is not that of this cluster, whose certificate is ${pin.file}`);
  const { certificatePem, keyPem } = await issueCosignerCertificate({
    authority,
    cluster,
    cosigner,
    now: context.now(),
  });
  return { certificatePem, keyPem, ca: authority.certificatePem };
}
