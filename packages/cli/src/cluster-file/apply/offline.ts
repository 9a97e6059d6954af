/** The secrets that belong on no cosigner: the cluster's CA and the backup keys. None is written in the clear. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { refused } from '@quorumsign/base';
import { keepOutOfGit, readPemText, sealClearKey, writeFreshFolder } from '@quorumsign/home';
import { sealOfflineKey, writePrivateFile } from '@quorumsign/home/keystore';
import { type CertificateWithKey, createClusterAuthority, issueCosignerCertificate } from '@quorumsign/net/pki';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { offlineKeys } from '../file/schema.js';
import { backupKeyFile, caKeyFile } from '../offline/find.js';
import { otherCaText, sharesCa } from '../plan/refusals.js';
import type { Session } from './session.js';

/** Makes a directory beside a file that is in Git. One that exists is the operator's. */
export async function makeIgnoredDirectory(directory: string): Promise<void> {
  if (!existsSync(directory)) await keepOutOfGit(directory);
}

export async function makeBackupKey({ wanted, keyring }: Session, name: string): Promise<void> {
  const seal = await keyring.seal(wanted);
  const identity = await generateX25519Identity();
  const recipient = await identityToRecipient(identity);
  const [file, text] = [backupKeyFile(wanted.offline, name, recipient), `# public key: ${recipient}\n${identity}\n`];
  await makeIgnoredDirectory(wanted.offline);
  await writePrivateFile(file, await sealOfflineKey(text, seal));
  keyring.remember(file, text);
}

export async function makeCa(session: Session): Promise<void> {
  const { context, wanted, keyring } = session;
  const seal = await keyring.seal(wanted);
  const { certificatePem, keyPem } = await createClusterAuthority({ cluster: wanted.cluster, now: context.now() });
  await makeIgnoredDirectory(wanted.offline);
  await writeFreshFolder(join(wanted.offline, 'ca'), context, async (building) => {
    await writePrivateFile(join(building, 'ca.pem'), certificatePem);
    await writePrivateFile(join(building, 'ca-key.pem'), await sealOfflineKey(keyPem, seal));
  });
  const file = caKeyFile(wanted.offline);
  keyring.remember(file, keyPem);
  session.wanted = { ...wanted, caKey: { file, isSealed: true } };
}

export async function sealKeys({ wanted, keyring }: Session): Promise<void> {
  const seal = await keyring.seal(wanted);
  for (const key of offlineKeys(wanted).filter(({ isSealed }) => !isSealed)) {
    const { name = '', recipient } = wanted.backupKeys.find(({ file }) => file === key.file) ?? {};
    const file = recipient === undefined ? key.file : backupKeyFile(wanted.offline, name, recipient);
    keyring.remember(file, await sealClearKey(key.file, file, seal));
  }
}

/** The names come from the file, never from a machine. @throws Problem; Problem `key`, `certificate` */
export async function issueCertificate(
  { context, keyring, wanted: { offline, cluster, pin, caKey } }: Session,
  cosigner: string,
): Promise<CertificateWithKey & { readonly ca: string }> {
  if (caKey === undefined) throw refused(`Bring the cluster's CA back to ${offline}/ca`);
  const ca = await readPemText(join(offline, 'ca', 'ca.pem'));
  if (pin.ca !== undefined && !sharesCa(pin.ca, ca)) throw refused(otherCaText(offline, pin.file));
  const { certificatePem, keyPem } = await issueCosignerCertificate({
    authority: { certificatePem: ca, keyPem: await keyring.text(caKey) },
    cluster,
    cosigner,
    now: context.now(),
  });
  return { certificatePem, keyPem, ca };
}
