/** Runs an operation for the whole cluster: a look at the machines, the question, the answer, and new backups. */

import { messageOf, refused } from '@quorumsign/base';
import { type OperationName, type OwnOperationName, rowOf } from '../../command-table/table.js';
import { fetchNewBackups } from '../apply/backups.js';
import { deleteOldBackups } from '../apply/old-backups.js';
import { Session } from '../apply/session.js';
import type { ClusterContext } from '../context.js';
import { loadFile } from '../file/load.js';
import { LATE } from '../observe.js';
import { identityProblems } from '../plan/refusals.js';
import { recover } from '../recover/recover.js';
import { offlineFindings, withCredential } from './doctor.js';
import { history } from './history.js';
import { pauseChains, resume } from './holds.js';
import { generateKey, makeNextKey, refresh, removeKey } from './keys.js';
import { type Answer, best, type OperationRequest, readOn, runOn } from './request.js';
import { reset } from './reset.js';
import { watcher } from './watch.js';

/** A hung machine delays an urgent operation by this. */
const PATIENCE_MS = 2000;

/** @returns a list if every machine, or every chain, has its own answer; undefined if it has shown its answers itself */
type Runner<Name extends OperationName = OperationName> = (
  session: Session,
  request: OperationRequest<Name>,
) => Promise<Answer | Answer[] | undefined>;

/** The operations that do more than ask one machine, or all. Their rows say `where: 'own'`. */
const OWN_RUNNERS: { readonly [Name in OwnOperationName]: Runner<Name> } = {
  doctor,
  history,
  'backup create': backUp,
  'state reset': reset,
  pause: pauseChains,
  resume,
  'keys generate': generateKey,
  'keys refresh': refresh,
  'keys next': makeNextKey,
  'keys remove': removeKey,
  recover,
};

/** @throws Problem */
export async function runOperation(context: ClusterContext, request: OperationRequest): Promise<void> {
  const row = rowOf(request.operation);
  const { looksAt = [] } = row;
  const session = new Session(context, await loadFile(request.file), request.only);
  session.readsFitness = looksAt.includes('fitness');
  session.reads = {
    offline: looksAt.includes('offline') || (row.outdatesBackups === true && !row.isUrgent),
    backups: looksAt.includes('backups'),
  };
  session.patienceMs = row.isUrgent && PATIENCE_MS;
  session.isForOnCall = row.isForOnCall === true;
  await session.look();
  const { seen, away, unreadable } = session.observed;
  const problems = identityProblems(session.wanted, seen);
  if (problems.length > 0) throw refused(problems.join('\n'));
  for (const { name, reason } of away)
    context.tell(`!! ${name} ${reason === LATE ? 'was not waited for' : 'is away'}: ${reason}`);
  for (const { name, reason } of unreadable) context.tell(`!! ${name}: ${reason}`);
  if (request.repeat !== undefined) return await request.repeat(watcher(session, request));
  if (!row.asksItself) await request.approve(session.wanted.cluster);
  try {
    const given = await runWhereItBelongs(session, request);
    if (given === undefined) return;
    const answers = [given].flat();
    request.show(answers, Array.isArray(given));
    if (!row.outdatesBackups) return;
    if (answers.every(({ code }) => code !== 0) || answers.some(({ isInterrupted }) => isInterrupted)) return;
    if (seen.some(({ isOnCall }) => isOnCall))
      return context.tell('The backups do not have this yet. Ask an administrator to run quorumsign backup');
    if (row.isUrgent) context.tell('Take your next step now. Meanwhile, this fetches new backups');
    // The command has worked, and a script must not repeat it because of a backup.
    await fetchNewBackups(session).then(
      () => (row.isUrgent ? undefined : deleteOldBackups(session)),
      (error: unknown) => context.tell(`!! A backup is missing, so run quorumsign cluster apply. ${messageOf(error)}`),
    );
  } finally {
    await session.unlock();
  }
}

async function runWhereItBelongs(session: Session, request: OperationRequest): ReturnType<Runner> {
  const { operation, output } = request;
  const { where, onlyReads } = rowOf(operation);
  const on = (name: string): Promise<Answer> => (onlyReads ? readOn : runOn)(session, name, operation, { output });
  if (where === 'own') return await (OWN_RUNNERS[operation.do as OwnOperationName] as Runner)(session, request);
  if (where === 'each') {
    const names = session.hosts.map(({ name }) => name);
    // The first machine tells the others of the act, so that the receivers get one message.
    const first = onlyReads ? [] : await Promise.all(names.splice(0, 1).map(on));
    return first[0]?.isInterrupted ? first : [...first, ...(await Promise.all(names.map(on)))];
  }
  const leader = session.observed.seen.find(({ status }) => status?.role === 'leader');
  return await on(where === 'leader' && leader ? leader.name : best(session));
}

async function doctor(session: Session): Promise<Answer[]> {
  const answers = await Promise.all(session.hosts.map(({ name }) => readOn(session, name, { do: 'doctor' })));
  return [
    ...answers.map((answer) => withCredential(answer, session.seen(answer.name))),
    ...offlineFindings(session.wanted),
  ];
}

async function backUp(session: Session): Promise<Answer> {
  const directory = session.wanted.backups;
  const keyless = session.observed.seen.find(({ settings }) => settings && !settings.keys?.backup?.length);
  if (keyless !== undefined)
    throw refused(`${keyless.name} has no backup key yet. quorumsign cluster apply makes one, and fetches the backups`);
  const lacking = session.observed.seen.find(({ backup }) => backup === undefined);
  await fetchNewBackups(session);
  if (lacking !== undefined) throw refused(`${lacking.name} has no home to back up. See quorumsign cluster plan`);
  await deleteOldBackups(session);
  const cosigners = session.hosts.map(({ name }) => name);
  const text = `${directory} has a current backup of ${cosigners.join(', ')}`;
  return { name: 'here', code: 0, result: { directory, cosigners }, text };
}
