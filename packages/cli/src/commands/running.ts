/** `leader`, `config reload` and `notify test`: commands that only pass a question on to the running cosigner. */

import { isProblem, refused } from '@quorumsign/base';
import { reportedSchema } from '@quorumsign/daemon';
import { z } from 'zod';
import type { CommandAnswer } from '../answer.js';
import type { Input } from '../command-table/table.js';
import { type CommandContext, type GlobalOptions, withoutControls } from '../context.js';
import { ask, DONE } from './ask-cosigner.js';

/** Opening an encrypted share takes seconds. */
const RELOAD_MS_MAX = 60_000;
/** Two tries, and the wait between them. */
const TEST_MS_MAX = 30_000;
const AFTER_A_TEST: Readonly<Record<string, string>> = {
  pagerduty: '. Resolve its alert when your phone has rung',
  heartbeat: '. See at that service that the call has arrived, and that it alarms after 3 minutes without one',
};

export async function leaderShow(_input: object, options: GlobalOptions): Promise<CommandAnswer> {
  const { leader, term } = await ask(options, '/status', reportedSchema, { method: 'GET' });
  return { json: { leader, term }, text: leader ?? 'nobody leads' };
}

/** @throws Problem `REFUSED` with the reason */
export async function leaderTransfer(
  { name: to }: Input<'leader transfer'>,
  options: GlobalOptions,
): Promise<CommandAnswer> {
  await ask(options, '/leader/transfer', DONE, { body: { to } });
  return { json: { begun: true, to: to ?? null }, text: `handing over${to === undefined ? '' : ` to ${to}`}` };
}

/** @throws Problem `REFUSED` with the reason, also if only some chains were refused */
export async function configReload(
  _input: object,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  try {
    const schema = z.object({ changes: z.array(z.string()) });
    const { changes } = await ask(options, '/config/reload', schema, { body: {}, timeoutMs: RELOAD_MS_MAX });
    return { json: { changes }, text: changes.join('\n') || 'nothing has changed' };
  } catch (error) {
    const applied = isProblem(error, 'REFUSED') ? error.facts.changes : undefined;
    // On the stream of the refusal, so that it stays ahead of it.
    if (applied?.length) context.stderr.write(`Partly applied: ${withoutControls(applied.join('; '))}\n`);
    throw error;
  }
}

/** The running cosigner sends, so the test has the user, the network and the settings of a real alarm. */
export async function notifyTest(_input: object, options: GlobalOptions): Promise<CommandAnswer> {
  const schema = z.object({
    receivers: z.array(z.object({ receiver: z.string(), delivered: z.boolean(), problem: z.string().optional() })),
  });
  const { receivers } = await ask(options, '/notify/test', schema, { body: {}, timeoutMs: TEST_MS_MAX });
  const lines = receivers.map(({ receiver, delivered, problem }) => {
    if (!delivered) return `${receiver}: NOT DELIVERED: ${problem}`;
    if (problem !== undefined) return `${receiver}: delivered, but ${problem}`;
    return `${receiver}: delivered${AFTER_A_TEST[receiver] ?? ''}`;
  });
  const missed = receivers.flatMap(({ receiver, delivered }) => (delivered ? [] : receiver));
  return {
    json: { receivers },
    text: lines.join('\n'),
    problem: missed.length > 0 ? refused(`the test has not reached ${missed.join(', ')}`) : undefined,
  };
}
