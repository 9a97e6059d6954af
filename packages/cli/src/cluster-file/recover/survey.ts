/** Reads all that the plan of a recovery needs. It changes nothing, here or on a machine. */

import { existsSync } from 'node:fs';
import { messageOf } from '@quorumsign/base';
import { lookAtChains } from '@quorumsign/daemon';
import { type Told, toldSchema } from '@quorumsign/daemon/apply';
import { checkTlsIdentity } from '@quorumsign/net/pki';
import { issueCertificate } from '../apply/offline.js';
import type { Session } from '../apply/session.js';
import { releaseOf } from '../file/schema.js';
import { type Opened, openNewest, readBackedUpRecords, storedBackups } from './backups.js';
import { emptyMachines, namedIn } from './plan/machines.js';
import type { Flags, Survey } from './plan/types.js';

/** @throws Problem `FILE` */
export async function takeSurvey(session: Session, flags: Flags): Promise<{ survey: Survey; opened: Opened[] }> {
  const { wanted, observed } = session;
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
    const found = await openNewest(session, entry, allowed);
    if (found.opened !== undefined) opened.push(found.opened);
    backupProblems.push(...found.problems);
  }
  const survey: Survey = {
    ...{ wanted, observed, flags, told, homeProblems, backupProblems },
    backups: opened.map(({ backup }) => backup),
    backedUpRecords: await readBackedUpRecords(session, stored),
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
  const { wanted, context, observed } = session;
  if (wanted.caKey === undefined) return `Bring the cluster's CA back to ${wanted.offline}/ca`;
  const cosigner = wanted.cosigners[0]?.name ?? '';
  const trusted = [
    ...observed.seen.flatMap(({ name, ca }) => (ca === undefined ? [] : { what: `the CA of ${name}`, text: ca })),
    ...opened.map(({ backup, content }) => ({
      what: `the CA in ${backup.file}`,
      text: String(Buffer.from(content.files.get('tls/ca.pem') ?? [])),
    })),
  ];
  try {
    const { certificatePem, keyPem } = await issueCertificate(session, cosigner);
    const certificate = { what: `a certificate from ${wanted.offline}/ca`, text: certificatePem };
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
