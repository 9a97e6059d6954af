/** Finds and opens the backup of a lost home, in memory. */

import { existsSync, statSync } from 'node:fs';
import { messageOf } from '@quorumsign/base';
import type { KnownRecord } from '@quorumsign/core';
import { backedUpHome } from '@quorumsign/daemon/apply';
import { configSchema, listBackups, type OpenedBackup, parseConfig, parseWritten } from '@quorumsign/home';
import type { HomeKey } from '@quorumsign/home/keystore';
import { settingsText } from '../apply/deliveries.js';
import type { Session } from '../apply/session.js';
import { type CosignerEntry, leavers, type Wanted } from '../file/schema.js';
import { sharesCa } from '../plan/refusals.js';
import { settingsFor } from '../plan/settings.js';
import type { BackedUpRecords, Backup } from './plan/types.js';

/** Of one cosigner, from the newest on. */
const TRIES_MAX = 8;

type Stored = Awaited<ReturnType<typeof listBackups>>[number];

export interface Opened {
  readonly backup: Backup;
  readonly content: OpenedBackup;
  readonly key: HomeKey;
  /** The text of its new quorumsign.yaml. */
  readonly settings: string;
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
): Promise<{ readonly opened: Opened | undefined; readonly problems: string[] }> {
  const { wanted } = session;
  const own = stored.filter(({ cosigner }) => cosigner === entry.name).slice(0, TRIES_MAX);
  const problems = own.length > 0 ? [] : [`${wanted.backups} has no backup of ${entry.name}`];
  let best: { readonly opened: Opened; readonly second: string } | undefined;
  for (const { file, madeAt } of own) {
    // A name has only whole seconds, and a pause may follow a backup within one.
    if (best !== undefined && best.second !== madeAt) break;
    try {
      const opened = await open(session, entry, file);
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

async function open({ wanted, keyring }: Session, entry: CosignerEntry, file: string): Promise<Opened> {
  const { name } = entry;
  const unlocked = await keyring.openBackup(wanted, file);
  if (unlocked === undefined)
    throw new Error(
      `no key in ${wanted.offline} opens it. ${keyring.problems.length > 0 ? 'Its key may be one that this passphrase does not open' : `Put the backup key of ${name} there, as ${name}-backup.key`}`,
    );
  const { content, key } = unlocked;
  const textOf = (path: string): string => String(Buffer.from(content.files.get(path) ?? []));
  // The name of a file proves nothing, and no machine may get the key share of another.
  if (content.config.cluster !== wanted.cluster || content.config.cosigner !== name)
    throw new Error(
      `it is a backup of ${content.config.cosigner} in the cluster ${JSON.stringify(content.config.cluster)}`,
    );
  if (content.missing.length > 0) throw new Error(`it lacks ${content.missing.join(', ')}`);
  if (wanted.pin.ca !== undefined && !sharesCa(wanted.pin.ca, textOf('tls/ca.pem')))
    throw new Error(`its CA is not that of ${wanted.pin.file}`);
  const old = parseWritten(configSchema, textOf('quorumsign.yaml'), 'its quorumsign.yaml');
  // Anybody who knows a public backup key can make a backup, so it names no program to run.
  const present = { ...old, keys: { ...old.keys, passphraseCommand: undefined } };
  const keyed = content.shares.flatMap(({ chainId, verdict }) => (verdict === 'good' ? chainId : []));
  const chains = wanted.chains.filter(({ chainId, keyOf }) => keyed.includes(chainId) || keyed.includes(keyOf ?? ''));
  const settings = settingsText(settingsFor({ ...wanted, chains }, entry, present, keyed));
  const config = parseConfig(settings, `the settings of ${name}`);
  const backup = { ...backedUpHome(content, config), name, file, config, epoch: content.epoch.number };
  return { backup, content, key, settings };
}

/** What the newest backups of each member say, whether they are restored or not. */
export async function readBackedUpRecords(
  { wanted, keyring }: Session,
  stored: readonly Stored[],
): Promise<BackedUpRecords[]> {
  const backedUpRecords: BackedUpRecords[] = [];
  for (const cosigner of new Set([...wanted.cosigners.map(({ name }) => name), ...leavers(wanted)])) {
    const own = stored.filter((each) => each.cosigner === cosigner);
    const later: KnownRecord[] = [];
    for (const { file, content, madeAt, epoch } of own) {
      // A name has only whole seconds, and a recovery from older shares goes on in a lower epoch.
      const isNewest = madeAt >= (own[0]?.madeAt ?? '');
      if (!isNewest && epoch !== own[0]?.epoch) continue;
      const { content: opened } = (await keyring.openBackup(wanted, file).catch(() => undefined)) ?? {};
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
