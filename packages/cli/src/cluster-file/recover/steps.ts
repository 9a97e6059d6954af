/** The steps of a recovery that are no meeting. Each can be repeated, and most are those of `cluster apply`. */

import { refused } from '@quorumsign/base';
import { archiveFor } from '@quorumsign/daemon/apply';
import { issueCertificate } from '../apply/offline.js';
import { perform } from '../apply/perform.js';
import type { Session } from '../apply/session.js';
import { serviceOf } from '../file/schema.js';
import { SERVICE } from '../machines/service.js';
import { identityProblems } from '../plan/refusals.js';
import type { Seen } from '../plan/types.js';
import { certificateIn, type Opened } from './backups.js';
import { machineProblems, signsSafely } from './plan/machines.js';
import { needsInstall } from './plan/plan.js';
import type { RecoverPlan } from './plan/types.js';
import { assertPodsPaused } from './pods.js';

/** The exit code of systemctl on a machine that has no unit yet. */
const NOT_LOADED = 5;

/** The operator may have read for an hour. @throws Problem `REFUSED`, `machine` */
export async function lookAndLock(session: Session): Promise<void> {
  await session.look();
  if (await session.lock()) await session.look();
  const problems = identityProblems(session.wanted, session.observed.seen);
  if (problems.length > 0) throw refused(problems.join('\n'));
}

/** @throws Problem `REFUSED`, `machine` */
export async function stopCosigners(session: Session, { stops, attendees, flags }: RecoverPlan): Promise<void> {
  await lookAndLock(session);
  const { wanted, observed } = session;
  if (signsSafely({ wanted, observed, flags }))
    throw refused('The cluster can sign now, so nothing was stopped. See quorumsign status');
  const problems = [
    ...attendees.flatMap((name) => (session.seen(name) ? [] : `${name} no longer answers`)),
    ...machineProblems({ wanted, observed, flags }, flags.destroyed),
  ];
  if (problems.length > 0) throw refused(['Nothing was stopped.', ...problems].join('\n'));
  await assertPodsPaused(session, flags);
  const running = observed.seen.flatMap(({ name, entry, status }) =>
    status && serviceOf(entry) === 'systemd' ? name : [],
  );
  for (const name of new Set([...stops, ...running])) {
    const { code, stderr } = await session.host(name).run(['systemctl', 'stop', SERVICE]);
    if (code !== 0 && code !== NOT_LOADED) throw refused(`${name} could not be stopped: ${stderr.trim()}`);
  }
}

/** @throws Problem `REFUSED`, `key`, `certificate`, `machine` */
export async function restoreHomes(
  session: Session,
  { attendees, restores, renewed }: RecoverPlan,
  all: readonly Opened[],
): Promise<void> {
  const opened = all.filter(({ backup }) => restores.some(({ file }) => file === backup.file));
  const lacksRelease = (machine: Seen): boolean =>
    attendees.includes(machine.name) && needsInstall(session.wanted, machine);
  if (await onEach(session, 'install', 'install the release', lacksRelease)) await lookAndLock(session);
  for (const { name } of restores) {
    const { hasShares = true, hasStore = true } = session.seen(name) ?? {};
    if (hasShares || hasStore) throw refused(`${name} is away, or no longer empty`);
  }
  const lacksSecret = ({ name, homeKey }: Seen): boolean =>
    homeKey === undefined && restores.some((each) => each.name === name);
  if (await onEach(session, 'secret', 'make its secret', lacksSecret)) await lookAndLock(session);
  for (const {
    backup: { name, file },
    content,
    key,
    settings,
  } of opened) {
    const homeKey = session.seen(name)?.homeKey;
    if (homeKey === undefined) throw refused(`${name} is away, or names no key for its key shares`);
    session.context.tell(`${name}  restore ${file}`);
    const certificate = renewed.includes(name) ? await issueCertificate(session, name) : certificateIn(content);
    const archive = await archiveFor({ homeKey, settings, ...certificate }, content, key);
    await session.host(name).change({ do: 'restore', run: session.run, homeKey, archive });
  }
}

/** @throws Problem `REFUSED`, `machine` */
export async function startCosigners(session: Session, takers: readonly string[]): Promise<void> {
  await onEach(
    session,
    'start',
    'start the service',
    ({ name, entry }) => takers.includes(name) && serviceOf(entry) === 'systemd',
  );
}

/** @returns whether any machine took the step */
async function onEach(
  session: Session,
  kind: 'install' | 'secret' | 'start',
  text: string,
  isMeant: (machine: Seen) => boolean,
): Promise<boolean> {
  const begun = session.observed.seen.filter(isMeant).map(({ name }) => {
    session.context.tell(`${name}  ${text}`);
    return perform(session, { kind, name, text });
  });
  // The leases are given back only when every step has ended.
  await Promise.allSettled(begun);
  return (await Promise.all(begun)).length > 0;
}
