/**
 * Deletes the backups of earlier epochs. t of them are the key for ever, whatever a refresh does.
 *
 * A name proves nothing. So a backup goes only if it was opened, and each of its keys is in an opened
 * backup of every member, with shares of the present epoch that fit together.
 */

import { basename } from 'node:path';
import { messageOf } from '@quorumsign/base';
import { isOfEpoch, type OpenedBackup } from '@quorumsign/home';
import { addressOf, removePrivate, seedFileName } from '@quorumsign/home/keystore';
import { isSameEpoch } from '../plan/refusals.js';
import type { Epoch } from '../plan/types.js';
import { openNewest, storedBackups } from '../recover/backups.js';
import type { Session } from './session.js';

/** @param session - has looked since the last backup was fetched. It never rejects, because the command has worked */
export async function deleteOldBackups(session: Session): Promise<void> {
  const { context, wanted, observed } = session;
  const [epoch] = observed.seen.flatMap((each) => each.epoch ?? []).sort((a, b) => b.number - a.number);
  if (epoch === undefined) return;
  const isCurrent = ({ cosigner, content }: { cosigner: string; content: string }): boolean =>
    session.seen(cosigner)?.backup === content;
  const old = wanted.fetched
    .filter((each) => Math.min(each.epoch, ...each.otherEpochs) < epoch.number)
    .flatMap((each) => (each.epoch > epoch.number || isCurrent(each) ? [] : each.file));
  if (old.length === 0) return;
  try {
    const successors = await openSuccessors(session, epoch);
    if (typeof successors === 'string')
      return context.tell(`Backups of earlier epochs stay in ${wanted.backups} until ${successors}`);
    for (const file of old) {
      const reason = await whyKept(session, file, successors).catch(messageOf);
      if (reason === undefined) await removePrivate([file]);
      context.tell(reason ? `Kept ${file}: ${reason}` : `Deleted ${file}: every member has a later backup that opens`);
    }
  } catch (error) {
    context.tell(`!! Backups of earlier epochs stay in ${wanted.backups}. ${messageOf(error)}`);
  }
}

interface Successors {
  readonly backups: readonly OpenedBackup[];
  /** Of the keys of which all have a share of one sharing. */
  readonly addresses: ReadonlySet<string>;
}

/** @returns in their place what is still missing */
export async function openSuccessors(session: Session, epoch: Epoch): Promise<Successors | string> {
  const { wanted, keyring } = session;
  const entries = wanted.cosigners.filter(({ name }) => epoch.members.some((member) => member.name === name));
  const unsettled = epoch.members.find(({ name }) => {
    const machine = session.seen(name);
    return !isSameEpoch(machine?.epoch, epoch) || machine?.underWay !== undefined;
  });
  if (unsettled !== undefined)
    return `${unsettled.name} answers, and is in epoch ${epoch.number} with no change under way`;
  await keyring.openIfAtHand(wanted);
  if ((await keyring.backupKeys(wanted)).length === 0)
    return `their successors are opened. With the backup keys in ${wanted.offline}, run quorumsign cluster apply --offline-passphrase-file FILE, or with - in place of FILE to type it`;
  const stored = (await storedBackups(wanted)).filter((each) => each.epoch === epoch.number);
  const backups: OpenedBackup[] = [];
  const sharings: string[][] = [];
  for (const entry of entries) {
    const current = stored.filter(({ content }) => content === session.seen(entry.name)?.backup);
    const { opened, problems } = await openNewest(session, entry, current);
    const shares = opened?.backup.knowledge.shareSets.find((each) => isOfEpoch(each, epoch));
    if (opened === undefined || shares === undefined)
      return `a current backup of ${entry.name} opens. ${problems.join('. ')}`;
    backups.push(opened.content);
    sharings.push(
      shares.chains.map(({ key, sharing = [] }) => `${addressOf(key)} ${Buffer.from(sharing).toString('hex')}`),
    );
  }
  const common = (sharings[0] ?? []).filter((sharing) => sharings.every((each) => each.includes(sharing)));
  return { backups, addresses: new Set(common.map((each) => each.split(' ')[0] ?? '')) };
}

/** @returns undefined if nothing is lost with it */
async function whyKept({ wanted, keyring }: Session, file: string, later: Successors): Promise<string | undefined> {
  const { content } = (await keyring.openBackup(wanted, file)) ?? {};
  if (content === undefined) return `no key in ${wanted.offline} opens it, so nobody knows which keys it has`;
  if (content.config.cluster !== wanted.cluster) return 'it is of another cluster';
  const hasFile = ({ files }: OpenedBackup, name: string): boolean =>
    [...files.keys()].some((path) => basename(path) === name);
  for (const { chainId, address = '' } of content.shares) {
    if (!later.addresses.has(address))
      return `it has a key of ${chainId} (${address || 'unknown address'}) that the later backups lack. Delete it yourself if nobody needs that key`;
    const seed = seedFileName(address);
    if (hasFile(content, seed) && !later.backups.some((each) => hasFile(each, seed)))
      return `it has the sealed seed of ${chainId}, which the later backups lack`;
  }
  return undefined;
}
