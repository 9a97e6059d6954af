/**
 * `recover` with `--file`. The machines have no terminal, so they meet twice: once to show their plan,
 * and once to carry out that same plan, after the operator has approved it.
 */

import { z } from 'zod';
import type { Session } from '../apply/session.js';
import { refused } from '../context.js';
import { serviceOf } from '../file/schema.js';
import { SERVICE } from '../machines/service.js';
import { lockedOut } from '../plan/fitness.js';
import { type Answer, type ForwardRequest, runOn } from './request.js';

const previewSchema = z.object({
  planId: z.hex().min(1).max(64),
  text: z.string(),
  floors: z.array(z.object({ chainId: z.string(), height: z.string().regex(/^\d{1,19}$/) })),
});

/** @throws HomeError `REFUSED`; MachineError */
export async function recover(session: Session, request: ForwardRequest<'recover'>): Promise<Answer[]> {
  const { context, wanted } = session;
  // All begin at once here, so nobody has to be waited for as long as by hand.
  const { planId, dryRun, wait = '2m', ...given } = request.operation;
  if (planId !== undefined) throw refused('With --file, the command shows its plan and asks. Leave out --plan-id');
  const names = await stopCosigners(session, request);
  // One machine gets the answers and makes the plan. The others compute it again.
  const meet = (output: 'text' | 'json', answers: object, fieldsAt: (at: number) => object): Promise<Answer[]> =>
    Promise.all(
      names.map((name, at) =>
        runOn(session, name, { do: 'recover', wait, ...fieldsAt(at), ...(at === 0 && answers) }, { output }),
      ),
    );
  context.tell('The machines make a plan. Without --floor, that takes 2 to 20 blocks');
  const tried = await meet(dryRun ? request.output : 'json', given, () => ({ dryRun: true }));
  if (dryRun || tried.some(({ code }) => code !== 0)) return tried;
  const previews = tried.map(({ name, result }) => ({ name, ...session.host(name).check(previewSchema, result) }));
  for (const text of new Set(previews.map((each) => each.text)))
    context.tell(`\nOn ${previews.flatMap((each) => (each.text === text ? each.name : [])).join(', ')}:\n${text}`);
  await request.approve(wanted.cluster);
  // The leases may have ended while the operator was reading.
  await session.look();
  await session.lock();
  // The chains have gone on, and the approved heights stay. Of two heights the last counts, which is the operator's.
  const floors = (previews[0]?.floors ?? []).map(({ chainId, height }) => `${chainId}=${height}`);
  const floor = [...floors, ...(given.floor ?? [])];
  return await meet(request.output, { ...given, floor }, (at) => ({ planId: previews[at]?.planId }));
}

/** Only stopped cosigners can make a plan. @returns the machines that take part */
async function stopCosigners(session: Session, request: ForwardRequest<'recover'>): Promise<string[]> {
  const { takers, running } = await attendance(session, request);
  if (running.length === 0) return takers;
  await request.approve(
    session.wanted.cluster,
    `This stops ${running.join(', ')}, which you have to start again yourself. Nothing else changes until you have approved the plan.`,
  );
  // The cluster may have begun to sign again meanwhile.
  await session.look();
  const now = await attendance(session, request);
  for (const name of now.running) await session.host(name).must(['systemctl', 'stop', SERVICE]);
  return now.takers;
}

async function attendance(
  session: Session,
  { operation: { lost = [], destroyed = [] } }: ForwardRequest<'recover'>,
): Promise<{ takers: string[]; running: string[] }> {
  if (await session.lock()) await session.look();
  const { seen } = session.observed;
  if (seen.some(({ status }) => status?.ready))
    throw refused(
      'The cluster can sign, so nothing was stopped. To replace a lost cosigner, run quorumsign cluster apply',
    );
  const takers = seen.filter(({ name, hasShares }) => hasShares && !lost.includes(name));
  const unnamed = session.wanted.cosigners.find(
    ({ name }) => takers.every((each) => each.name !== name) && ![...lost, ...destroyed].includes(name),
  );
  if (unnamed !== undefined || takers.length === 0)
    throw refused(
      `${unnamed?.name ?? 'A cosigner'} cannot take part. Restore its backup there, or name it with --lost`,
    );
  const locked = takers.flatMap((each) => (each.status && lockedOut(each)) ?? []);
  if (locked.length > 0) throw refused(['Nothing was stopped.', ...locked].join('\n'));
  const running = seen.flatMap(({ name, entry, status }) => (serviceOf(entry) === 'systemd' && status ? name : []));
  return { takers: takers.map(({ name }) => name), running };
}
