/** `pause` in the home of a cosigner that does not run. */

import { Problem } from '@quorumsign/base';
import { pauseHome } from '@quorumsign/home';
import { encodeMarkRecord, formatHrs } from '@quorumsign/sign-state';
import type { CommandAnswer } from '../answer.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { handOverLines, stateLines } from './pause.js';

/** Fails unless this home alone is a quorum, so that no script goes on to start another signer. */
export async function pauseStoppedHome(
  chainId: string,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { cosigner, epoch, threshold, resetNumber, mark } = await pauseHome(context, { home: options.home, chainId });
  const record = mark === undefined ? null : Buffer.from(encodeMarkRecord(mark)).toString('base64');
  const more = threshold - 1;
  const ofHome =
    mark === undefined ? [`${cosigner} has signed nothing.`] : [`The state of ${cosigner} alone:`, ...stateLines(mark)];
  const answer = {
    json: { chainId, stopped: true, cosigner, epoch, threshold, mark: record },
    text: (more > 0 ? ofHome : [`${chainId} is paused until quorumsign resume.`, ...handOverLines(mark)]).join('\n'),
  };
  if (more === 0) return answer;
  const alike = resetNumber === 0 ? `epoch ${epoch}` : `epoch ${epoch} and reset number ${resetNumber}`;
  const problem = [
    `UNCONFIRMED: ${chainId} is paused on ${cosigner}, which is stopped and cannot ask the others`,
    mark === undefined ? 'It has no high-water mark' : `Its high-water mark is ${formatHrs(mark)}`,
    `Count the homes yourself: start no other signer until ${threshold} homes of ${alike} have said this, this one included`,
    'The highest of their marks counts: give that state to the other signer, unless its own is higher',
  ].join('. ');
  return { ...answer, problem: new Problem('REFUSED', problem, { reason: 'UNCONFIRMED' }) };
}
