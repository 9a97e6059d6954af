/** Finds and opens the backup of a lost home, in memory. */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isProblem, messageOf, usageError } from '@quorumsign/base';
import type { KnownRecord } from '@quorumsign/core';
import { backedUpHome } from '@quorumsign/daemon/apply';
import { loadFrost } from '@quorumsign/frost';
import {
  configSchema,
  findPassphrase,
  listBackups,
  type OpenedBackup,
  openBackup,
  parseConfig,
  parseWritten,
} from '@quorumsign/home';
import type { HomeKey } from '@quorumsign/home/keystore';
import type { CertificateWithKey } from '@quorumsign/net/pki';
import { settingsText } from '../apply/deliveries.js';
import type { Session } from '../apply/session.js';
import { type CosignerEntry, leavers, type Wanted } from '../file/schema.js';
import { UNFINISHED_REPLACEMENT } from '../offline/find.js';
import { sharesCa } from '../plan/refusals.js';
import { settingsFor } from '../plan/settings.js';
import type { BackedUpRecords, Backup } from './plan/types.js';

/** Of one cosigner, from the newest on. */
const TRIES_MAX = 8;

type Stored = Awaited<ReturnType<typeof listBackups>>[number];

/** By cosigner, for the backups that were made without a backup key. */
export type Passphrases = ReadonlyMap<string, string | undefined>;

interface Unlocked {
  readonly content: OpenedBackup;
  /** A backup key, or the passphrase of its home. */
  readonly key: HomeKey | string;
}

export interface Opened extends Unlocked {
  readonly backup: Backup;
  /** The text of its new quorumsign.yaml. */
  readonly settings: string;
}

/** @param given - each is NAME=FILE. @throws Problem `USAGE`, `FILE` */
export async function readPassphrases({ context, wanted }: Session, given: readonly string[]): Promise<Passphrases> {
  const passphrases = new Map<string, string | undefined>();
  for (const text of given) {
    const [, name = '', passphraseFile] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
    if (!namesOf(wanted).includes(name) || passphrases.has(name))
      throw usageError(`--backup-passphrase takes NAME=FILE, once for each of ${namesOf(wanted).join(', ')}`);
    passphrases.set(name, await findPassphrase(context, { passphraseFile, isNew: false }));
  }
  return passphrases;
}

function namesOf(wanted: Wanted): string[] {
  return [...new Set([...wanted.cosigners.map(({ name }) => name), ...leavers(wanted)])];
}

/** @returns undefined if neither a backup key fits, nor a passphrase is given. @throws as `openBackup` */
async function unlock({ wanted, keyring }: Session, file: string, key?: string): Promise<Unlocked | undefined> {
  const unlessLocked = (error: unknown): undefined => {
    if (!isProblem(error, 'BACKUP_LOCKED')) throw error;
  };
  const unlocked = await keyring.openBackup(wanted, file).catch(unlessLocked);
  if (unlocked !== undefined || key === undefined) return unlocked;
  const content = await openBackup(file, { passphrase: async () => key }, await loadFrost()).catch(unlessLocked);
  return content && { content, key };
}

export function textIn({ files }: OpenedBackup, path: string): string {
  return String(Buffer.from(files.get(path) ?? []));
}

export function certificateIn(backup: OpenedBackup): CertificateWithKey {
  return { certificatePem: textIn(backup, 'tls/cert.pem'), keyPem: textIn(backup, 'tls/key.pem') };
}

/** The newest first. @throws Problem `FILE` */
export async function storedBackups({ backups }: Wanted): Promise<Stored[]> {
  const named = existsSync(backups) ? await listBackups(backups) : [];
  return named.filter(({ file }) => statSync(file, { throwIfNoEntry: false })?.isFile()).reverse();
}

/** @returns the newest one that opens, and what is wrong with those before it */
export async function openNewest(
  session: Session,
  entry: CosignerEntry,
  stored: readonly Stored[],
  passphrases?: Passphrases,
): Promise<{ readonly opened: Opened | undefined; readonly problems: string[] }> {
  const { wanted } = session;
  const own = stored.filter(({ cosigner }) => cosigner === entry.name).slice(0, TRIES_MAX);
  const problems = own.length > 0 ? [] : [`${wanted.backups} has no backup of ${entry.name}`];
  let best: { readonly opened: Opened; readonly second: string } | undefined;
  for (const { file, madeAt } of own) {
    // A name has only whole seconds, and a pause may follow a backup within one.
    if (best !== undefined && best.second !== madeAt) break;
    try {
      const opened = await open(session, entry, file, passphrases?.get(entry.name));
      if (best === undefined || opened.content.madeAt > best.opened.content.madeAt) best = { opened, second: madeAt };
    } catch (error) {
      problems.push(`${file} is not used: ${messageOf(error)}`);
    }
  }
  if (best === undefined) return { opened: undefined, problems: problems.slice(0, 1) };
  for (const { chainId, verdict } of best.opened.content.shares)
    if (verdict !== 'good')
      problems.push(`A key share of ${chainId} in ${best.opened.backup.file} is ${verdict}, and is not restored`);
  const known = [...wanted.chains.map(({ chainId }) => chainId), ...(wanted.remove?.chains ?? [])];
  for (const { chainId } of best.opened.content.config.chains)
    if (!known.includes(chainId))
      problems.push(
        `A backup has the chain ${chainId}, and the file does not, so no restored home signs it. Is the file old?`,
      );
  return { opened: best.opened, problems };
}

async function open(session: Session, entry: CosignerEntry, file: string, passphrase?: string): Promise<Opened> {
  const [{ wanted, keyring }, { name }] = [session, entry];
  const unlocked = await unlock(session, file, passphrase);
  const unfinished = join(wanted.offline, UNFINISHED_REPLACEMENT);
  if (unlocked === undefined && existsSync(unfinished))
    throw new Error(
      `its key may be in ${unfinished}. Copy those keys into ${wanted.offline}, and give the new passphrase`,
    );
  if (unlocked === undefined)
    throw new Error(
      `no key in ${wanted.offline} opens it. ${keyring.problems.length > 0 ? 'Its key may be one that this passphrase does not open' : `Put the backup key of ${name} there, as ${name}-backup.key`}. If it was made with a passphrase, give --backup-passphrase ${name}=FILE`,
    );
  const { content, key } = unlocked;
  // The name of a file proves nothing, and no machine may get the key share of another.
  if (content.config.cluster !== wanted.cluster || content.config.cosigner !== name)
    throw new Error(
      `it is a backup of ${content.config.cosigner} in the cluster ${JSON.stringify(content.config.cluster)}`,
    );
  if (content.missing.length > 0) throw new Error(`it lacks ${content.missing.join(', ')}`);
  if (wanted.pin.ca !== undefined && !sharesCa(wanted.pin.ca, textIn(content, 'tls/ca.pem')))
    throw new Error(`its CA is not that of ${wanted.pin.file}`);
  const old = parseWritten(configSchema, textIn(content, 'quorumsign.yaml'), 'its quorumsign.yaml');
  // Anybody who knows a public backup key can make a backup, so it names no program to run.
  const present = { ...old, keys: { ...old.keys, passphraseCommand: undefined } };
  const keyed = content.shares.flatMap(({ chainId, verdict }) => (verdict === 'good' ? chainId : []));
  const chains = wanted.chains.filter(({ chainId, keyOf }) => keyed.includes(chainId) || keyed.includes(keyOf ?? ''));
  // A pod gets Helm's settings again at each start.
  const mounted = entry.kubectl && session.seen(name)?.config;
  const settings = mounted ?? settingsText(settingsFor({ ...wanted, chains }, entry, present, keyed));
  const config = parseConfig(settings, `the settings of ${name}`);
  const backup = { ...backedUpHome(content, config), name, file, config, epoch: content.epoch.number };
  return { backup, content, key, settings };
}

/** What the newest backups of each member say, whether they are restored or not. */
export async function readBackedUpRecords(
  session: Session,
  stored: readonly Stored[],
  passphrases: Passphrases,
): Promise<BackedUpRecords[]> {
  const { wanted } = session;
  const backedUpRecords: BackedUpRecords[] = [];
  for (const cosigner of namesOf(wanted)) {
    const own = stored.filter((each) => each.cosigner === cosigner);
    const later: KnownRecord[] = [];
    for (const { file, content, madeAt, epoch } of own) {
      // A name has only whole seconds, and a recovery from older shares goes on in a lower epoch.
      const isNewest = madeAt >= (own[0]?.madeAt ?? '');
      if (!isNewest && epoch !== own[0]?.epoch) continue;
      const { content: opened } = (await unlock(session, file, passphrases.get(cosigner)).catch(() => undefined)) ?? {};
      if (opened === undefined ? !isNewest : opened.config.cluster !== wanted.cluster) continue;
      // The newest may have been fetched from a snapshot, and then an earlier one knows more.
      const knownRecords = opened && (opened.knownRecords ?? []).filter((each) => isNewest || isAhead(each, later));
      later.push(...(knownRecords ?? []));
      backedUpRecords.push({ cosigner, file, content, knownRecords });
    }
  }
  return backedUpRecords;
}

function isAhead({ chainId, number, resetNumber }: KnownRecord, later: readonly KnownRecord[]): boolean {
  return later.every((each) => each.chainId !== chainId || each.number < number || each.resetNumber < resetNumber);
}
