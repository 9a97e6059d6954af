/** Asks the machines of a file how their cosigners are. */

import { refused } from '@quorumsign/base';
import type { AskedStatus } from '@quorumsign/daemon/status';
import type { PlanRequest } from '../apply/apply.js';
import { Session } from '../apply/session.js';
import type { ClusterContext } from '../context.js';
import { loadFile } from '../file/load.js';
import { lockedOut } from '../plan/fitness.js';
import { statusesOf } from '../plan/quorum.js';
import { identityProblems } from '../plan/refusals.js';

/** Changes nothing. @param leaver - is to stop. @throws Problem, also if that one could not start again */
export async function readStatuses(
  context: ClusterContext,
  { file, only }: PlanRequest,
  leaver: string,
): Promise<AskedStatus[]> {
  const session = new Session(context, await loadFile(file), only);
  session.readsFitness = true;
  do await session.look();
  while (session.mayBeStale);
  const { seen, away, unreadable } = session.observed;
  const problems = identityProblems(session.wanted, seen);
  problems.push(
    ...seen.filter(({ name, status }) => name === leaver && status).flatMap((each) => lockedOut(each) ?? []),
  );
  if (problems.length > 0) throw refused(problems.join('\n'));
  for (const { name, reason } of [...away, ...unreadable]) context.tell(`!! ${name}: ${reason}`);
  return statusesOf(seen);
}
