/**
 * Makes a home for each cosigner that a change of epoch takes in. It runs where
 * the cluster's authority is. The homes have a certificate and an empty store, and no share: the
 * newcomers get theirs from the others.
 */

import { join, resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import type { EpochChange, EpochMember } from '@quorumsign/core';
import { type CertificateWithKey, readNodeCertificates } from '@quorumsign/net/pki';
import { readClusterAuthority } from '../certs/pem-files.js';
import { assertPlaceForHomes } from '../checks/file-system.js';
import type { HomeContext } from '../context.js';
import { assertNothingThere, writeFreshFolder } from '../create/fresh-folder.js';
import { checkObjectName, renderNewcomerValues, turnIntoSecrets } from '../create/helm.js';
import { makeHomeForCopying } from '../create/new-home.js';
import { writePrivateFile } from '../files/private-file.js';
import { badFile } from '../files/problems.js';
import type { ShareLocks } from '../key-commands/home-key.js';
import type { OfflinePassphrase } from '../keystore/offline-key.js';
import type { PreparedHomeKey } from '../keystore/prepared-home-key.js';
import { type ChangeFile, readChangeFile, renderChangeFile } from './change-file.js';
import { renderNewcomerConfig, settingsToCheck } from './newcomer-config.js';

export interface AdmissionRequest {
  /** The file of the change. */
  readonly file: string;
  /** Of the file, hexadecimal. */
  readonly sha256: string;
  readonly out: string;
  /** Values and Secrets for the Helm chart are written instead of homes. */
  readonly isHelm: boolean;
}

export interface AdmissionPlan extends Omit<AdmissionRequest, 'sha256'> {
  readonly admitted: ChangeFile & { readonly checksum: string };
  readonly newcomers: readonly EpochMember[];
}

export interface NewcomersRequest {
  readonly plan: AdmissionPlan;
  /** The folder of the cluster's authority. */
  readonly ca: string;
  readonly offlinePassphrase?: OfflinePassphrase | undefined;
  /** Where the status is served. An entry without a name is for all other newcomers. */
  readonly http: readonly { readonly name: string | undefined; readonly address: string }[];
  /** The change in words, for its file in each home. */
  readonly summary: string;
  /** Asked when the authority is known to be the right one. */
  locks(): Promise<ShareLocks<PreparedHomeKey>>;
  onWritten(cosigner: string): void;
}

/** Writes nothing. @throws Problem `USAGE`, `FILE`, `WOULD_OVERWRITE` */
export async function planAdmission(request: AdmissionRequest): Promise<AdmissionPlan> {
  const { file, isHelm } = request;
  const admitted = await readChangeFile(file);
  const { change, checksum } = admitted;
  assertUnaltered(file, checksum, request.sha256);
  const newcomers = newcomersOf(change);
  if (newcomers.length === 0) throw usageError('this change takes nobody in, so no home is needed');
  if (isHelm) for (const { name } of newcomers) checkObjectName(name);
  const out = resolve(request.out);
  await assertNothingThere(out);
  return { file, out, isHelm, admitted, newcomers };
}

/**
 * @returns the settings that the operator must check, because the proposer has chosen them
 * @throws Problem `USAGE`, `CONFIG`, `FILE`, `AUTHORITY_KEY_MISSING`, `key`, `certificate`, `store`
 */
export async function admitNewcomers(
  context: HomeContext,
  { plan, ca, http, summary, locks, onWritten, offlinePassphrase }: NewcomersRequest,
): Promise<{ toCheck: string[] }> {
  const { file, out, isHelm, admitted, newcomers } = plan;
  const authority = await readClusterAuthority(
    ca,
    'run this where ca/ of the cluster is kept, or give --ca DIR',
    offlinePassphrase,
  );
  assertTrusted(authority, ca, admitted, file);
  const toCheck = settingsToCheck(admitted, file);
  if (!isHelm) await assertPlaceForHomes(out, { hasNewKey: false });
  const { passphrase, homeKeys } = await locks();
  await writeFreshFolder(out, context, async (building) => {
    for (const newcomer of newcomers) {
      const { name } = newcomer;
      const listen = http.find((each) => each.name === name) ?? http.find((each) => each.name === undefined);
      const config = renderNewcomerConfig(admitted, newcomer, listen?.address);
      await makeHomeForCopying(context, join(building, name), {
        cluster: admitted.change.cluster,
        cosigner: name,
        authority,
        config,
        lock: homeKeys?.get(name) ?? passphrase,
        admission: renderChangeFile(admitted, summary),
      });
      onWritten(name);
      if (!isHelm) continue;
      await turnIntoSecrets(building, name, context.now());
      // A cosigner that comes back has its values already.
      if (isNewName(newcomer, admitted.change))
        await writePrivateFile(join(building, `${name}-values.yaml`), renderNewcomerValues(name, config));
    }
  });
  return { toCheck };
}

/** The file has the settings of the newcomers. Altered ones can name the nodes of an attacker. */
function assertUnaltered(path: string, found: string, expected: string): void {
  if (expected.toLowerCase() === found) return;
  const problem = `its SHA-256 is ${found}, not ${expected}; the file was altered, or is of another change. Copy it again. Nothing was written`;
  throw badFile(path, problem);
}

/** The members would refuse a certificate of another authority, but only when its machine runs. */
function assertTrusted(authority: CertificateWithKey, folder: string, admitted: ChangeFile, file: string): void {
  if (admitted.authorities === undefined) return;
  const [given] = readNodeCertificates(folder, authority.certificatePem);
  const trusted = readNodeCertificates(file, admitted.authorities);
  if (trusted.some(({ publicKey }) => given?.publicKey.equals(publicKey))) return;
  throw usageError(
    `--ca: the members of ${admitted.change.cluster} do not trust the CA in ${resolve(folder)}; ` +
      'give the directory whose ca.pem is in tls/ca.pem of a member. Nothing was written',
  );
}

export function isNewName({ name }: EpochMember, { fromMembers }: EpochChange): boolean {
  return fromMembers.every((member) => member.name !== name);
}

/** New members, and those that come back with a new store. */
function newcomersOf({ members, fromMembers }: EpochChange): EpochMember[] {
  const stays = ({ name, identifier }: EpochMember) =>
    fromMembers.some((member) => member.name === name && member.identifier === identifier);
  return members.filter((member) => !stays(member));
}
