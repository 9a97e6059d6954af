/** `pause`: the whole cluster stops signing a chain, and says where another signer has to begin. */

import { pausedSchema } from '@quorumsign/daemon';
import { handOverStates } from '@quorumsign/home';
import { decodeMarkRecord, formatHrs } from '@quorumsign/sign-state';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { ask } from './admin.js';

/** The cosigner answers within 5 s, unless its disk is slow. */
const ANSWER_MS_MAX = 30_000;

/** @throws CliError `REFUSED`; ConsoleError `ADMIN_UNREACHABLE` */
export async function pause(chainId: string, options: GlobalOptions, context: CommandContext): Promise<void> {
  const answer = await ask(options, { method: 'POST', path: '/pause', body: { chainId }, timeoutMs: ANSWER_MS_MAX });
  const { mark: record, missing } = pausedSchema.parse(answer);
  const mark = record === null ? undefined : decodeMarkRecord(Buffer.from(record, 'base64'));
  const state = handOverStates(mark);
  const handOver =
    mark === undefined
      ? [
          'The cluster has signed nothing, so another signer keeps its own state.',
          'A node that has started without its key file has emptied that state: put your copy back.',
        ]
      : [
          `The cluster has signed nothing above ${formatHrs(mark)}.`,
          'Before another signer starts, give it this state, unless its own is higher:',
          `  priv_validator_state.json  ${state.cometbft}`,
          `  tmkms                      ${state.tmkms}`,
        ];
  const away = `Not stored on ${missing.join(' and ')}, but too few cosigners are left to sign. They pause when they hear of it.`;
  printAnswer(context, options, {
    json: {
      chainId,
      height: mark?.height.toString() ?? null,
      round: mark?.round ?? null,
      step: mark?.step ?? null,
      state,
      missing,
    },
    text: [`${chainId} is paused until quorumsign resume.`, ...(missing.length === 0 ? [] : [away]), ...handOver].join(
      '\n',
    ),
  });
}
