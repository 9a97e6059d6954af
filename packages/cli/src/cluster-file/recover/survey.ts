/** Reads all that the plan of a recovery needs. It changes nothing, here or on a machine. */

import { existsSync } from 'node:fs';
import { messageOf } from '@quorumsign/base';
import { lookAtChains } from '@quorumsign/daemon';
import { type Told, toldSchema } from '@quorumsign/daemon/apply';
import { type CertificateWithKey, checkTlsIdentity } from '@quorumsign/net/pki';
import { issueCertificate } from '../apply/offline.js';
import type { Session } from '../apply/session.js';
import { releaseOf } from '../file/schema.js';
import {
  certificateIn,
  type Opened,
  openNewest,
  readBackedUpRecords,
  readPassphrases,
  storedBackups,
  textIn,
} from './backups.js';
import { emptyMachines, namedIn } from './plan/machines.js';
import type { Flags, Survey } from './plan/types.js';
import { readPods } from './pods.js';

/** @param locks - as in `--backup-passphrase`. @throws Problem `FILE`, `USAGE` */
export async function takeSurvey(
  session: Session,
  flags: Flags,
  locks: readonly string[],
): Promise<{ survey: Survey; opened: Opened[] }> {
  const { wanted, observed } = session;
  const passphrases = await readPassphrases(session, locks);
  const keyProblems = await openKeys(session);
  const { told, homeProblems } = await askHomes(session, flags);
  const stored = await storedBackups(wanted);
  const number = Number.parseInt(flags.epoch ?? '', 10);
  const allowed = stored.filter(
    ({ epoch, otherEpochs }) => flags.epoch === undefined || [epoch, ...otherEpochs].includes(number),
  );
  const opened: Opened[] = [];
  const backupProblems = [...keyProblems];
  for (const { name, entry } of flags.dryRun ? [] : emptyMachines({ wanted, observed, flags })) {
    const isNewcomer = !namedIn(flags).includes(name) && stored.every(({ cosigner }) => cosigner !== name);
    if (flags.lost.includes(name) || isNewcomer) continue;
    const found = await openNewest(session, entry, allowed, passphrases);
    if (found.opened !== undefined) opened.push(found.opened);
    backupProblems.push(...found.problems);
  }
  const survey: Survey = {
    ...{ wanted, observed, flags, told, homeProblems, backupProblems },
    backups: opened.map(({ backup, content }) => ({
      ...backup,
      certificateProblem: tryCertificate(session, opened, {
        ...certificateIn(content),
        cosigner: backup.name,
        from: backup.file,
      }),
    })),
    pods: flags.rehearse ? [] : await readPods(session),
    backedUpRecords: await readBackedUpRecords(session, stored, passphrases),
    newestEpoch: stored[0]?.epoch ?? 0,
    shownHere: told.size === 0 && opened[0] ? await lookFromHere(session, opened[0]) : new Map(),
    caProblem: await tryCa(session, opened),
    missingArchives: wanted.cosigners
      .flatMap((entry) => releaseOf(wanted, entry)?.archive ?? [])
      .filter((archive) => !existsSync(archive)),
  };
  return { survey, opened };
}

/** The homes that are left can be recovered without any key, so a lost passphrase refuses nothing by itself. */
export async function openKeys({ keyring, wanted }: Session): Promise<string[]> {
  return await keyring.open(wanted).then(
    () => keyring.problems,
    (error: unknown) => [messageOf(error)],
  );
}

export async function askHomes(
  session: Session,
  { lost }: Pick<Flags, 'lost'>,
): Promise<Pick<Survey, 'told' | 'homeProblems'>> {
  const told = new Map<string, Told>();
  const homeProblems: string[] = [];
  const homes = session.observed.seen.filter(({ name, hasShares }) => hasShares && !lost.includes(name));
  await Promise.all(
    homes.map(async ({ name }) => {
      try {
        const answer = await session.host(name).part(toldSchema, { do: 'knowledge' });
        if (answer.knowledge.cosigner === name) told.set(name, answer);
        else homeProblems.push(`${name} speaks for the home of another cosigner. Correct its entry`);
      } catch (error) {
        homeProblems.push(messageOf(error));
      }
    }),
  );
  return { told, homeProblems };
}

/** Issues a certificate that nobody gets. @returns why the homes could not use one */
export async function tryCa(session: Session, opened: readonly Opened[]): Promise<string | undefined> {
  const { offline, caKey, cosigners } = session.wanted;
  // A pod has its certificate in a Secret.
  const cosigner = cosigners.find(({ kubectl }) => kubectl === undefined)?.name;
  if (cosigner === undefined) return undefined;
  if (caKey === undefined) return `Bring the cluster's CA back to ${offline}/ca`;
  return await issueCertificate(session, cosigner).then(
    (issued) => tryCertificate(session, opened, { ...issued, cosigner, from: `${offline}/ca` }),
    messageOf,
  );
}

/** @returns why a home, or one that is restored, would not take it */
function tryCertificate(
  { wanted, context, observed }: Session,
  opened: readonly Opened[],
  { certificatePem, keyPem, cosigner, from }: CertificateWithKey & Record<'cosigner' | 'from', string>,
): string | undefined {
  const trusted = [
    ...observed.seen.flatMap(({ name, ca }) => (ca === undefined ? [] : { what: `the CA of ${name}`, text: ca })),
    ...opened.map(({ backup, content }) => ({ what: `the CA in ${backup.file}`, text: textIn(content, 'tls/ca.pem') })),
  ];
  const certificate = { what: `a certificate from ${from}`, text: certificatePem };
  try {
    for (const ca of trusted)
      checkTlsIdentity(
        { ca, certificate, key: { what: 'its key', text: keyPem } },
        { cluster: wanted.cluster, cosigner, now: context.now() },
      );
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** Leaves out the endpoints with files, whose paths mean something else on this computer. */
function lookFromHere({ context }: Session, { backup: { config, knowledge } }: Opened): Promise<Told['shown']> {
  const chains = config.chains.map((chain) => ({
    ...chain,
    rpc: chain.rpc?.filter(({ caFile, headersFile, passwordFile }) => !(caFile ?? headersFile ?? passwordFile)),
  }));
  const home = { home: '', config: { ...config, chains }, reading: { unreadable: [], warn: context.tell } };
  return lookAtChains(home, { chainIds: chains.map(({ chainId }) => chainId), homes: [knowledge] }, context);
}
