/**
 * The machines have no terminal, so they meet twice: once to make their plan, and once to carry out
 * that same plan.
 */

import { refused } from '@quorumsign/base';
import { z } from 'zod';
import type { Session } from '../apply/session.js';
import { type Answer, type OperationRequest, runOn } from '../operations/request.js';
import type { Flags, RecoverPlan } from './plan/types.js';
import { assertPodsPaused } from './pods.js';
import { lookAndLock } from './steps.js';

const floors = z.array(z.object({ chainId: z.string(), height: z.string().regex(/^\d{1,19}$/) }));
const texts = z.array(z.string());
const previewSchema = z.object({
  planId: z.hex().min(1).max(64),
  text: z.string(),
  floors,
  terms: texts,
  warnings: texts,
});
const writtenSchema = z.object({
  epoch: z.string().regex(/^\d{1,10}-[0-9a-f]+$/),
  takers: z.array(z.string()),
  leftOut: z.array(z.string()),
  retired: z.string().nullable(),
  warnings: texts,
});
type Written = z.infer<typeof writtenSchema>;

/**
 * One machine gets the answers and makes the plan. The others compute it again.
 *
 * @throws Problem `REFUSED` after a signal that came too late for the machines, so that no further step follows
 */
export async function meet(
  session: Session,
  { attendees, flags }: RecoverPlan,
  own: (at: number) => Pick<Flags, 'dryRun' | 'planId'>,
  output: OperationRequest['output'] = 'json',
): Promise<Answer[]> {
  // All begin at once here, so nobody has to be waited for as long as by hand.
  const { wait = '2m' } = flags;
  const answers = await Promise.all(
    attendees.map(async (name, at) => {
      const operation = { do: 'recover' as const, ...(at === 0 && flags), wait, ...own(at) };
      const says: string[] = [];
      const answer = await runOn(session, name, operation, { output, onSays: (text) => says.push(text) });
      // Its progress is for an operator at its own terminal.
      if (answer.code !== 0 || flags.dryRun)
        for (const text of says) session.context.tell(text.trimEnd().replace(/^/gm, `${name}: `));
      return answer;
    }),
  );
  if (answers.every(({ code }) => code === 0) && answers.some(({ isInterrupted }) => isInterrupted))
    throw refused('The command was interrupted, and has started no cosigner');
  return answers;
}

/** Shows the machines' answers. @returns undefined if one has failed. @throws Problem `REFUSED`, `machine` */
export async function makeStores(
  session: Session,
  request: OperationRequest,
  plan: RecoverPlan,
): Promise<Written | undefined> {
  const { context, wanted } = session;
  const said = new Set([...plan.warnings, ...plan.unchecked]);
  const tellNews = (name: string, warnings: readonly string[] = []): void => {
    for (const text of warnings) {
      if (!said.has(text)) context.tell(`!! ${name}: ${text}`);
      said.add(text);
    }
  };
  context.tell('The machines check the plan. Without --floor, that takes 2 to 20 blocks');
  const tried = await meet(session, plan, () => ({ dryRun: true }));
  if (tried.some(({ code }) => code !== 0))
    return void request.show(
      tried.map((each) => ({ ...each, result: undefined, text: '' })),
      true,
    );
  const previews = tried.map((answer) => ({
    name: answer.name,
    ...session.host(answer.name).check(previewSchema, answer.result),
  }));
  for (const { name, warnings } of previews) tellNews(name, warnings);
  if (previews.some(({ terms }) => terms.length === 0 || terms.some((term) => !plan.forecast?.terms?.includes(term)))) {
    if (plan.forecast !== undefined) context.tell('!! The plan of the machines is NOT the one that you have approved');
    for (const text of new Set(previews.map((each) => each.text)))
      context.tell(`\nOn ${previews.flatMap((each) => (each.text === text ? each.name : [])).join(', ')}:\n${text}`);
    await request.approve(wanted.cluster);
  }
  await lookAndLock(session);
  await assertPodsPaused(session, plan.flags);
  // The chains have gone on, and the heights stay. Of two heights the last counts, which is the operator's.
  const heights = previews[0]?.floors ?? [];
  const floor = [...heights.map(({ chainId, height }) => `${chainId}=${height}`), ...plan.flags.floor];
  const done = await meet(session, { ...plan, flags: { ...plan.flags, floor } }, (at) => ({
    planId: previews[at]?.planId,
  }));
  const written = done.map((answer) =>
    answer.code === 0 ? session.host(answer.name).check(writtenSchema, answer.result) : undefined,
  );
  for (const [at, { name }] of done.entries()) tellNews(name, written[at]?.warnings);
  request.show(
    done.map((answer, at) =>
      written[at] ? { ...answer, next: [], text: writtenText(answer.name, written[at]) } : answer,
    ),
    true,
  );
  if (written.includes(undefined)) return undefined;
  for (const { chainId, height } of heights)
    context.tell(`${chainId}: nothing at or below height ${height} is ever signed`);
  return written[0];
}

function writtenText(name: string, { epoch, takers, retired }: Written): string {
  if (!takers.includes(name)) return 'not recovered';
  return `recovered, in epoch ${epoch}${retired === null ? '' : `. Its old store is kept in ${retired}`}`;
}
