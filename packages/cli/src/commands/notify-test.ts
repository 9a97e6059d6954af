/** `notify test`. The running cosigner sends, so the test has the user, the network and the settings of a real alarm. */

import { Problem } from '@quorumsign/base';
import { z } from 'zod';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { ask } from './admin.js';

/** Two tries, and the wait between them. */
const TEST_MS_MAX = 30_000;

const answerSchema = z.object({
  receivers: z.array(z.object({ receiver: z.string(), delivered: z.boolean(), problem: z.string().optional() })),
});

/** @throws Problem `REFUSED` if a receiver has not taken it; and as `ask` */
export async function notifyTest(options: GlobalOptions, context: CommandContext): Promise<void> {
  const request = { method: 'POST', path: '/daemon/test/notify', body: {}, timeoutMs: TEST_MS_MAX } as const;
  const { receivers } = answerSchema.parse(await ask(options, request));
  const lines = receivers.map(({ receiver, delivered, problem }) => {
    if (!delivered) return `${receiver}: NOT DELIVERED: ${problem}`;
    return `${receiver}: delivered${receiver === 'pagerduty' ? '. Resolve its alert when your phone has rung' : ''}`;
  });
  printAnswer(context, options, { json: { receivers }, text: lines.join('\n') });
  const missed = receivers.flatMap(({ receiver, delivered }) => (delivered ? [] : receiver));
  if (missed.length > 0)
    throw new Problem({ code: 'REFUSED', problem: `the test has not reached ${missed.join(', ')}` });
}
