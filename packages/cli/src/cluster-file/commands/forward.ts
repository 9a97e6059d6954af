/** Runs an operation for the whole cluster: a look at the machines, the question, the answer, and new backups. */

import { messageOf, refused } from '@quorumsign/base';
import { fetchNewBackups } from '../apply/backups.js';
import { deleteOldBackups } from '../apply/old-backups.js';
import { Session } from '../apply/session.js';
import type { ClusterContext } from '../context.js';
import { loadFile } from '../file/load.js';
import { LATE } from '../observe.js';
import { identityProblems } from '../plan/refusals.js';
import type { ForwardRequest } from './request.js';
import { type Forwarded, type Row, TABLE } from './table.js';

/** A hung machine delays an urgent operation by this. */
const PATIENCE_MS = 2000;

/** @throws Problem, KeystoreError, MachineError */
export async function forward(context: ClusterContext, request: ForwardRequest<Forwarded>): Promise<void> {
  const { operation } = request;
  const row = TABLE[operation.do] as Row;
  const session = new Session(context, await loadFile(request.file), request.only);
  session.readsFitness = row.readsFitness === true;
  session.reads = {
    offline: !row.isUrgent && (row.outdatesBackups ?? row.readsKeys ?? false),
    backups: operation.do === 'recover',
  };
  session.patienceMs = row.isUrgent && PATIENCE_MS;
  await session.look();
  const { seen, away, unreadable } = session.observed;
  const problems = identityProblems(session.wanted, seen);
  if (problems.length > 0) throw refused(problems.join('\n'));
  for (const { name, reason } of away)
    context.tell(`!! ${name} ${reason === LATE ? 'was not waited for' : 'is away'}: ${reason}`);
  for (const { name, reason } of unreadable) context.tell(`!! ${name}: ${reason}`);
  if (!row.asksItself) await request.approve(session.wanted.cluster);
  try {
    const given = await row.run(session, request);
    if (given === undefined) return;
    const answers = [given].flat();
    request.show(answers, Array.isArray(given));
    if (!row.outdatesBackups) return;
    if (answers.every(({ code }) => code !== 0) || answers.some(({ isInterrupted }) => isInterrupted)) return;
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
