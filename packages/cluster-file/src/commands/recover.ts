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
import { type Answer, type ForwardRequest, flagOf, runOn } from './request.js';

const previewSchema = z.object({
  planId: z.hex().min(1).max(64),
  text: z.string(),
  floors: z.array(z.object({ chainId: z.string(), height: z.string().regex(/^\d{1,19}$/) })),
});

/** Warnings, and where a height is from. The rest of a machine's progress is for an operator at its terminal. */
const NOTABLE = /^!! .*|^.*, say its RPC endpoints$/gm;

/** @throws HomeError `REFUSED`; MachineError */
export async function recover(session: Session, request: ForwardRequest): Promise<Answer[]> {
  const { context, wanted } = session;
  if (flagOf(request, 'plan-id') !== '')
    throw refused('With --file, the command shows its plan and asks. Leave out --plan-id');
  const names = await stopCosigners(session, request);
  // All begin at once here, so nobody has to be waited for as long as by hand.
  const wait = `--wait=${flagOf(request, 'wait') || '2m'}`;
  const given = request.args.filter((each) => each !== wait && each !== '--dry-run');
  // One machine gets the answers and makes the plan. The others compute it again.
  const meet = (
    globals: readonly string[],
    answers: readonly string[],
    flagAt: (at: number) => string,
  ): Promise<Answer[]> =>
    Promise.all(
      names.map((name, at) =>
        runOn(session, name, { ...request, globals, args: [wait, flagAt(at), ...(at === 0 ? answers : [])] }),
      ),
    );
  context.tell('The machines make a plan. Without --floor, that takes 2 to 20 blocks');
  if (request.args.includes('--dry-run')) return await meet(request.globals, given, () => '--dry-run');
  const tried = await meet(['--output=json', '--yes'], given, () => '--dry-run');
  if (tried.some(({ code }) => code !== 0)) return tried.map((each) => ({ ...each, stdout: '' }));
  const previews = tried.map(({ name, stdout }) => ({ name, ...session.host(name).parse(previewSchema, stdout) }));
  for (const { name, stderr } of tried)
    for (const line of stderr.match(NOTABLE) ?? []) context.tell(`${name}: ${line}`);
  for (const text of new Set(previews.map((each) => each.text)))
    context.tell(`\nOn ${previews.flatMap((each) => (each.text === text ? each.name : [])).join(', ')}:\n${text}`);
  await request.approve(wanted.cluster);
  // The leases may have ended while the operator was reading.
  await session.look();
  await session.lock();
  // The chains have gone on, and the approved heights stay. Of two heights the last counts, which is the operator's.
  const floors = (previews[0]?.floors ?? []).map(({ chainId, height }) => `--floor=${chainId}=${height}`);
  const done = await meet(request.globals, [...floors, ...given], (at) => `--plan-id=${previews[at]?.planId}`);
  const shown = [...tried.map(({ stderr }) => stderr), ...previews.map(({ text }) => text)].join('\n');
  return done.map((answer) => (answer.code === 0 ? forThisTerminal(answer, shown) : answer));
}

/** Leaves out what the operator has read already, and the steps of a recovery by hand. */
function forThisTerminal(answer: Answer, shown: string): Answer {
  const news = (answer.stderr.match(NOTABLE) ?? []).filter((line) => !shown.includes(line));
  const next = `Next: start this cosigner (under systemd: systemctl start ${SERVICE}). When the cluster signs, run quorumsign cluster apply`;
  return { ...answer, stderr: news.join('\n'), stdout: answer.stdout.replace(/^Next: .*/m, next) };
}

/** Only stopped cosigners can make a plan. @returns the machines that take part */
async function stopCosigners(session: Session, request: ForwardRequest): Promise<string[]> {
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

async function attendance(session: Session, request: ForwardRequest): Promise<{ takers: string[]; running: string[] }> {
  if (await session.lock()) await session.look();
  const { seen } = session.observed;
  if (seen.some(({ status }) => status?.ready))
    throw refused(
      'The cluster can sign, so nothing was stopped. To replace a lost cosigner, run quorumsign cluster apply',
    );
  const takers = seen.filter(({ name, hasShares }) => hasShares && !request.args.includes(`--lost=${name}`));
  const unnamed = session.wanted.cosigners.find(
    ({ name }) =>
      takers.every((each) => each.name !== name) &&
      !request.args.some((arg) => [`--lost=${name}`, `--destroyed=${name}`].includes(arg)),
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
