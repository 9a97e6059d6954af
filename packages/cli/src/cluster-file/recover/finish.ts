/** After the start: all members, new key shares, and their backups. */

import { messageOf, refused, shellWord } from '@quorumsign/base';
import { receiverEntries } from '@quorumsign/home';
import { applyFile } from '../apply/apply.js';
import { fetchNewBackups } from '../apply/backups.js';
import { deleteOldBackups } from '../apply/old-backups.js';
import type { Session } from '../apply/session.js';
import { LOOK_MS, WAIT_MS_MAX } from '../apply/starts.js';
import { isComplete, planText } from '../plan/text.js';
import type { Plan, Step } from '../plan/types.js';
import { canSign } from './plan/machines.js';

/** The operator has approved new homes, and no other difference between the file and the cluster. */
const FOR_MEMBERS: readonly Step['kind'][] = [
  'install',
  'secret',
  'reseal',
  'backup-key',
  'pin',
  'admit',
  'accept',
  'start',
  'approve',
  'withdraw',
  'wait',
  'backup',
];

export interface Recovered {
  /** The number of the epoch that the recovery has begun, with the old key shares. */
  readonly epoch: number;
  readonly takers: readonly string[];
  /** Only these get a new home under their old names. */
  readonly destroyed: readonly string[];
  /** With any of these, the cluster keeps the old key shares. */
  readonly later: readonly string[];
}

/** @throws Problem `REFUSED`; and as `applyFile` */
export async function finish(session: Session, file: string, recovered: Recovered): Promise<void> {
  const { epoch, takers, destroyed, later } = recovered;
  const { context, wanted } = session;
  await session.look();
  const isWaitedFor = later.length === 0 || takers.every((name) => session.seen(name)?.status);
  if (isWaitedFor) {
    await until(session, 'the cluster to sign', () => canSign(session.observed));
    context.tell('The cluster can sign again');
  }
  if (wanted.relays?.length)
    context.tell(
      `LATER: The relays still admit the homes that were kept or restored. A new home, or one from a backup that is older than a relay, gives it NO VOTES before quorumsign cluster apply -f ${shellWord(file)}`,
    );
  if (receiverEntries(wanted.notify).length > 0)
    context.tell(
      `LATER: A restored home has the secrets of notify that its backup has, which may be old or none. Run quorumsign cluster apply -f ${shellWord(file)}, and then quorumsign notify test`,
    );
  if (later.length > 0) {
    await fetchNewBackups(session).catch((error: unknown) => context.tell(`!! ${messageOf(error)}`));
    for (const text of later) context.tell(`LATER: ${text}`);
    return;
  }
  const { members = [], threshold } = session.seen(takers[0] ?? '')?.epoch ?? {};
  const isWhole = members.every(({ name }) => takers.includes(name));
  if (isWhole) {
    // The cosigners refresh their shares by themselves, but not before a backup that their settings ask for.
    if (session.observed.seen.some(({ settings }) => settings?.backup?.required && settings.keys?.backup?.length))
      await fetchNewBackups(session);
    const isRefreshed = (name: string): boolean =>
      (session.seen(name)?.epoch?.number ?? 0) > epoch && !session.seen(name)?.underWay;
    await until(
      session,
      'new key shares',
      () => takers.every(isRefreshed) && canSign(session.observed),
      `The cosigners try again by themselves. To do it now, run quorumsign keys refresh -f ${shellWord(file)}`,
    );
  }
  if (!isWhole || members.length !== wanted.cosigners.length || threshold !== wanted.threshold)
    await completeMembers(session, file, destroyed);
  else if (session.observed.seen.some(({ settings }) => !settings?.keys?.backup?.length))
    return context.tell(
      'The cluster has all its members, with new key shares.\nLATER: For their backups, run quorumsign cluster apply',
    );
  else await fetchNewBackups(session).then(() => deleteOldBackups(session));
  context.tell('The cluster has all its members, with new key shares and their backups');
}

async function completeMembers(session: Session, file: string, destroyed: readonly string[]): Promise<void> {
  const unfinished = (plan: Plan): Error =>
    refused(
      `The cluster is recovered, and can sign. To finish, run quorumsign cluster apply. This is left:\n${planText(plan)}`,
    );
  // A new home needs the secrets of `notify`. Those that a machine has are neither replaced nor deleted.
  const isApproved = ({ kind, name }: Step): boolean =>
    kind === 'tokens' ? Object.keys(session.seen(name)?.tokens ?? {}).length === 0 : FOR_MEMBERS.includes(kind);
  const approve = async (plan: Plan): Promise<void> => {
    if (!plan.steps.every(isApproved)) throw unfinished(plan);
  };
  await session.unlock();
  // The operator has approved nothing on a relay's machine.
  const only = session.wanted.cosigners.map(({ name }) => name);
  const renew = destroyed.filter((name) => session.seen(name)?.hasStore === false);
  const left = await applyFile(session.context, { file, approve, only, renew, keyring: session.keyring });
  if (!isComplete(left)) throw unfinished({ ...left, steps: [] });
}

async function until(
  session: Session,
  what: string,
  isThere: () => boolean,
  advice = 'See quorumsign doctor',
): Promise<void> {
  const { context, observed } = session;
  const endMs = context.now().getTime() + WAIT_MS_MAX;
  if (!isThere()) context.tell(`waiting for ${what}`);
  while (!isThere()) {
    if (context.now().getTime() > endMs) throw refused(`Waited ${WAIT_MS_MAX / 1000} s for ${what}. ${advice}`);
    await context.sleep(LOOK_MS);
    await session.look();
    const gone = session.observed.away.find(({ name }) => observed.seen.some((each) => each.name === name));
    if (gone !== undefined) throw refused(`${gone.name} is away: ${gone.reason}`);
  }
}
