/** `pause`: the whole cluster stops signing a chain, and says where another signer has to begin. */

import { pausedSchema } from '@quorumsign/daemon';
import { handOverStates } from '@quorumsign/home';
import { ConsoleError } from '@quorumsign/net/http';
import { decodeMarkRecord, type MarkRecord } from '@quorumsign/sign-state';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { onDemand } from '../on-demand.js';
import { ask } from './admin.js';
import { handOverLines } from './pause-words.js';

const { pauseStoppedHome } = onDemand(() => import('./pause-stopped.js'));

/** The cosigner answers within 5 s, unless its disk is slow. */
const ANSWER_MS_MAX = 30_000;

/** @throws Problem `REFUSED`; ConsoleError `ADMIN_SILENT`; and as `pauseHome` */
export async function pause(chainId: string, options: GlobalOptions, context: CommandContext): Promise<void> {
  try {
    await pauseCluster(chainId, options, context);
  } catch (error) {
    if (!(error instanceof ConsoleError) || error.detail.code !== 'ADMIN_UNREACHABLE') throw error;
    await pauseStoppedHome(chainId, options, context);
  }
}

async function pauseCluster(chainId: string, options: GlobalOptions, context: CommandContext): Promise<void> {
  const answer = await ask(options, { method: 'POST', path: '/pause', body: { chainId }, timeoutMs: ANSWER_MS_MAX });
  const { mark: record, missing } = pausedSchema.parse(answer);
  const mark = record === null ? undefined : decodeMarkRecord(Buffer.from(record, 'base64'));
  printPaused({ chainId, mark, missing }, options, context);
}

/** For a pause that t members have stored. `missing` names the others. */
export function printPaused(
  {
    chainId,
    mark,
    missing,
  }: { readonly chainId: string; readonly mark: MarkRecord | undefined; readonly missing: readonly string[] },
  options: Pick<GlobalOptions, 'output' | 'place'>,
  context: CommandContext,
): void {
  const state = handOverStates(mark);
  const away = `Not stored on ${missing.join(' and ')}. The pause holds all the same, because a signature needs a cosigner that has stored it.`;
  printAnswer(context, options, {
    json: {
      chainId,
      height: mark?.height.toString() ?? null,
      round: mark?.round ?? null,
      step: mark?.step ?? null,
      state,
      missing,
    },
    text: [
      `${chainId} is paused until quorumsign resume.`,
      ...(missing.length === 0 ? [] : [away]),
      ...handOverLines(mark),
    ].join('\n'),
    next: [{ text: 'To sign again, when no other signer has the key', command: ['resume', chainId] }],
  });
}
