/** `state reset` for the whole cluster. It needs each cosigner stopped, so they take turns, and other chains sign on. */

import { type AskedStatus, mayStop } from '@quorumsign/console/internal';
import type { Session } from '../apply/session.js';
import { assertStartsAgain, LOOK_MS, WAIT_MS_MAX } from '../apply/starts.js';
import { refused } from '../context.js';
import { serviceOf } from '../file/schema.js';
import { SERVICE } from '../machines/service.js';
import { statusesOf } from '../plan/quorum.js';
import { type Answer, type ForwardRequest, runOn } from './request.js';

/** The first refusal ends it. With its number, a second run forgets no vote. @throws HomeError `REFUSED`; MachineError */
export async function reset(session: Session, { operation, output }: ForwardRequest<'state reset'>): Promise<Answer[]> {
  if (await session.lock()) await session.look();
  const running = session.observed.seen.filter(({ status }) => status);
  const unmanaged = running.find(({ entry }) => serviceOf(entry) !== 'systemd');
  if (unmanaged !== undefined)
    throw refused(`Only you can stop ${unmanaged.name}. Stop one cosigner at a time, and run this with --only for it`);
  const answers: Answer[] = [];
  const isSeen = ({ name }: { readonly name: string }): number => Number(session.seen(name) !== undefined);
  for (const host of session.hosts.toSorted((a, b) => isSeen(b) - isSeen(a))) {
    const { name } = host;
    const runs = running.some((each) => each.name === name);
    if (runs) {
      await assertStartsAgain(session, name);
      await waitWhile(session, () => whyNotStop(session, name, operation.chainId));
      session.context.tell(`${name} stops for its reset. If this is interrupted, quorumsign cluster apply starts it`);
      await host.must(['systemctl', 'stop', SERVICE]);
    }
    const answer = await runOn(session, name, operation, { output });
    answers.push(answer);
    if (runs) await host.script('activate', ['start', '', '']);
    if (answer.code !== 0) break;
    if (runs) await waitWhile(session, () => (session.seen(name)?.status ? undefined : `${name} does not start`));
  }
  return answers;
}

/** The chain that begins again has no votes to lose. */
function whyNotStop({ observed }: Session, name: string, chainId: string): string | undefined {
  const ofOthers = (status: AskedStatus): AskedStatus => ({
    ...status,
    chains: status.chains.filter((each) => each.chainId !== chainId),
    others: status.others?.map((each) => ({ ...each, status: each.status && ofOthers(each.status) })) ?? [],
  });
  const verdict = mayStop(name, statusesOf(observed.seen).map(ofOthers));
  return verdict.may ? undefined : `${name} was not stopped: ${verdict.reason}`;
}

async function waitWhile(session: Session, problem: () => string | undefined): Promise<void> {
  const { context } = session;
  for (const endMs = context.now().getTime() + WAIT_MS_MAX; context.now().getTime() < endMs; ) {
    await session.look();
    if (!session.mayBeStale && problem() === undefined) return;
    await context.sleep(LOOK_MS);
  }
  throw refused(
    `${problem()}. See quorumsign status, and run this again. Cosigners that you have stopped are reset at once`,
  );
}
