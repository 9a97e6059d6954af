/** `pause`: the whole cluster stops signing a chain, and says where another signer has to begin. */

import { ConsoleError } from '@quorumsign/console';
import { pausedSchema } from '@quorumsign/daemon';
import { handOverStates } from '@quorumsign/home';
import { decodeMarkRecord, encodeMarkRecord, formatHrs, type MarkRecord } from '@quorumsign/sign-state';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { CliError } from '../errors.js';
import { onDemand } from '../on-demand.js';
import { ask } from './admin.js';

const { pauseHome } = onDemand(() => import('@quorumsign/home'));

/** The cosigner answers within 5 s, unless its disk is slow. */
const ANSWER_MS_MAX = 30_000;

/** @throws CliError `REFUSED`; ConsoleError `ADMIN_SILENT`; and as `pauseHome` */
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
    text: [
      `${chainId} is paused until quorumsign resume.`,
      ...(missing.length === 0 ? [] : [away]),
      ...handOverLines(mark),
    ].join('\n'),
    next: [{ text: 'To sign again, when no other signer has the key', command: ['resume', chainId] }],
  });
}

/** Fails unless this home alone is a quorum, so that no script goes on to start another signer. */
async function pauseStoppedHome(chainId: string, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { cosigner, epoch, threshold, resetNumber, mark } = await pauseHome(context, { home: options.home, chainId });
  const record = mark === undefined ? null : Buffer.from(encodeMarkRecord(mark)).toString('base64');
  const more = threshold - 1;
  const ofHome =
    mark === undefined ? [`${cosigner} has signed nothing.`] : [`The state of ${cosigner} alone:`, ...stateLines(mark)];
  printAnswer(context, options, {
    json: { chainId, stopped: true, cosigner, epoch, threshold, mark: record },
    text: (more > 0 ? ofHome : [`${chainId} is paused until quorumsign resume.`, ...handOverLines(mark)]).join('\n'),
  });
  if (more === 0) return;
  const alike = resetNumber === 0 ? `epoch ${epoch}` : `epoch ${epoch} and reset number ${resetNumber}`;
  const problem = [
    `UNCONFIRMED: ${chainId} is paused on ${cosigner}, which is stopped and cannot ask the others`,
    mark === undefined ? 'It has no high-water mark' : `Its high-water mark is ${formatHrs(mark)}`,
    `Count the homes yourself: start no other signer until ${threshold} homes of ${alike} have said this, this one included`,
    'The highest of their marks counts: give that state to the other signer, unless its own is higher',
  ].join('. ');
  throw new CliError({ code: 'REFUSED', problem, reason: 'UNCONFIRMED' });
}

function handOverLines(mark: MarkRecord | undefined): string[] {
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

function stateLines(mark: MarkRecord): string[] {
  const { cometbft, tmkms } = handOverStates(mark);
  return [`  priv_validator_state.json  ${cometbft}`, `  tmkms                      ${tmkms}`];
}
