/**
 * `recover` with `--file`: one plan and one question, from empty machines to a whole cluster.
 *
 * It keeps no journal. A home that was restored is a home like any other, and a cluster that cannot sign
 * yet is recovered once more. So the same command finishes a run that was interrupted.
 */

import { refused, shellWord } from '@quorumsign/base';
import { plannerDeps } from '@quorumsign/home';
import type { Session } from '../apply/session.js';
import { LOOK_MS } from '../apply/starts.js';
import { ignoreSecrets } from '../file/git-ignore.js';
import type { OperationRequest } from '../operations/request.js';
import { finish } from './finish.js';
import { makeStores, meet } from './meeting.js';
import { leftToOperator, NEW_CA } from './plan/afterwards.js';
import { canSign, isPretended, namedIn, signsSafely } from './plan/machines.js';
import { planRecover } from './plan/plan.js';
import { recoverJson, recoverText } from './plan/text.js';
import type { Flags, RecoverPlan } from './plan/types.js';
import { finishEarlierRun } from './second-run.js';
import { restoreHomes, startCosigners, stopCosigners } from './steps.js';
import { takeSurvey } from './survey.js';

/** Cosigners that have just started have a leader long before the last of these. */
const SETTLING_LOOKS_MAX = 15;
const UNFINISHED =
  '!! The recovery is not finished. Unless a message says otherwise, run the same command again, with a new height in each --floor';

/** @param session - has looked. @throws Problem, Problem `key`, `certificate`, `machine` */
export async function recover(session: Session, request: OperationRequest<'recover'>): Promise<undefined> {
  const { do: _name, floor = [], lost = [], destroyed = [], restored = [], ...rest } = request.operation;
  const flags: Flags = { ...rest, floor, lost, destroyed, restored };
  if (flags.planId !== undefined)
    throw refused('With --file, the command shows its plan and asks. Leave out --plan-id');
  if (flags.rehearse) await rehearse(session, request, flags);
  else if (await signsSoon(session, flags)) await finishEarlierRun(session, request, flags);
  else await recoverCluster(session, request, flags);
}

async function rehearse(session: Session, request: OperationRequest<'recover'>, flags: Flags): Promise<void> {
  const { wanted, observed } = session;
  const destroyed =
    isPretended({ wanted, observed, flags }) && namedIn(flags).length === 0
      ? wanted.cosigners.map(({ name }) => name)
      : flags.destroyed;
  const { survey } = await takeSurvey(session, { ...flags, destroyed, dryRun: false }, request.input.backupPassphrase);
  const plan = planRecover(survey, plannerDeps(session.context));
  request.show([{ name: 'here', code: 0, result: recoverJson(plan), text: recoverText(plan) }], false);
  const problems = [...plan.faults, ...plan.refusals];
  if (problems.length > 0) throw refused(['The rehearsal has FAILED. Nothing was changed.', ...problems].join('\n'));
  session.context.tell('The rehearsal has passed. Nothing was changed');
}

/** A cluster that is about to sign is not stopped. */
async function signsSoon(session: Session, flags: Flags): Promise<boolean> {
  for (let looks = 0; looks < SETTLING_LOOKS_MAX && !canSign(session.observed); looks++) {
    if (session.observed.seen.filter(({ status }) => status).length < session.wanted.threshold) break;
    await session.context.sleep(LOOK_MS);
    await session.look();
  }
  const { wanted, observed } = session;
  const isSafe = signsSafely({ wanted, observed, flags });
  if (!isSafe && canSign(observed))
    session.context.tell('!! The restored cosigners run below the floor, and CAN DOUBLE SIGN until they are stopped');
  return isSafe;
}

async function recoverCluster(session: Session, request: OperationRequest<'recover'>, flags: Flags): Promise<void> {
  const { context, wanted } = session;
  const { survey, opened } = await takeSurvey(session, flags, request.input.backupPassphrase);
  const plan = planRecover(survey, plannerDeps(context));
  if (plan.refusals.length > 0) {
    context.tell(recoverText(plan));
    throw refused(['Nothing was changed.', ...plan.refusals].join('\n'));
  }
  if (flags.dryRun) return await dryRun(session, request, plan);
  context.tell(recoverText(plan));
  await request.approve(wanted.cluster);
  await ignoreSecrets(context, request.file, [wanted.offline, wanted.backups]);
  await stopCosigners(session, plan);
  try {
    await restoreHomes(session, plan, opened);
    const written = await makeStores(session, request, plan);
    if (written === undefined) return context.tell(UNFINISHED);
    const { takers } = written;
    await startCosigners(session, takers);
    const leftOut = [...new Set([...written.leftOut, ...(plan.forecast?.leftOut ?? [])])];
    const later = leftToOperator(survey, { takers, leftOut });
    const epoch = Number.parseInt(written.epoch, 10);
    await finish(session, request.file, { epoch, takers, destroyed: flags.destroyed, later });
  } catch (error) {
    context.tell(UNFINISHED);
    throw error;
  }
  if (survey.caProblem !== undefined) context.tell(`LATER: ${survey.caProblem}. ${NEW_CA}`);
  for (const chainId of new Set(session.observed.seen.flatMap(({ held }) => held)))
    if (wanted.chains.some((each) => each.chainId === chainId) && !plan.forecast?.leftOut.includes(chainId))
      context.tell(
        `${chainId} is held. If it has left for another signer, this file is old. Only when no other signer has its key, run quorumsign resume ${shellWord(chainId)} -f ${shellWord(request.file)}`,
      );
}

/** The machines' own plan, which only stopped cosigners can make. */
async function dryRun(session: Session, request: OperationRequest, plan: RecoverPlan): Promise<void> {
  const stops = plan.stops.filter((name) => session.seen(name)?.status);
  if (stops.length > 0)
    await request.approve(
      session.wanted.cluster,
      `This stops ${stops.join(', ')}, which you have to start again yourself. --rehearse stops nothing.`,
    );
  await stopCosigners(session, { ...plan, stops });
  request.show(await meet(session, plan, () => ({ dryRun: true }), request.output), true);
}
