/** `pause`: the whole cluster stops signing a chain, and says where another signer has to begin. */

import { pausedSchema } from '@quorumsign/daemon';
import { handOverStates } from '@quorumsign/home';
import { decodeMarkRecord, formatHrs, type MarkRecord } from '@quorumsign/sign-state';
import type { CommandAnswer } from '../answer.js';
import type { Input } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { isMany } from '../many-chains.js';
import { ask, ifStopped } from './ask-cosigner.js';

/** The cosigner answers within 5 s, unless its disk is slow. */
const ANSWER_MS_MAX = 30_000;

/** @throws Problem `REFUSED`, `ADMIN_SILENT`; and as `pauseHome` */
export async function pause(
  input: Input<'pause'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  if (isMany(input))
    return await (await import('./many-in-home.js')).manyInHome({ verb: 'pause', input }, pause, options, context);
  const { chainId } = input;
  const asked = ask(options, '/pause', pausedSchema, { body: { chainId }, timeoutMs: ANSWER_MS_MAX });
  const paused = await asked.catch(ifStopped);
  if (paused === undefined) {
    // A pause of a running cosigner does not wait for the code of the store.
    const { pauseStoppedHome } = await import('./pause-stopped.js');
    return await pauseStoppedHome(chainId, options, context);
  }
  const mark = paused.mark === null ? undefined : decodeMarkRecord(Buffer.from(paused.mark, 'base64'));
  return pausedAnswer({ chainId, mark, missing: paused.missing });
}

/** For a pause that t members have stored. `missing` names the others. */
export function pausedAnswer(paused: {
  readonly chainId: string;
  readonly mark: MarkRecord | undefined;
  readonly missing: readonly string[];
}): CommandAnswer {
  const { chainId, mark, missing } = paused;
  const state = handOverStates(mark);
  const away = `Not stored on ${missing.join(' and ')}. The pause holds all the same, because a signature needs a cosigner that has stored it.`;
  return {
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
  };
}

/** Where another signer has to begin after a pause. */
export function handOverLines(mark: MarkRecord | undefined): string[] {
  return mark === undefined
    ? [
        'The cluster has signed nothing, so another signer keeps its own state.',
        'A node that has started without its key file has emptied that state: put your copy back.',
      ]
    : [
        `The cluster has signed nothing above ${formatHrs(mark)}.`,
        'Before another signer starts, give it this state, unless its own is higher:',
        ...stateLines(mark),
      ];
}

export function stateLines(mark: MarkRecord): string[] {
  const { cometbft, tmkms } = handOverStates(mark);
  return [`  priv_validator_state.json  ${cometbft}`, `  tmkms                      ${tmkms}`];
}
