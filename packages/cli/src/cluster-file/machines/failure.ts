/** What a machine has refused, or why it was not reached, as one line. */

import { isProblem, messageOf, Problem } from '@quorumsign/base';
import type { Reply } from '../../channel/messages.js';
import { NO_ANSWER } from './run-here.js';

const REASON_CHARACTERS_MAX = 1500;
const OTHER_HOST_KEY =
  'Its ssh host key has CHANGED, so this may be another machine. If you have reinstalled it, compare the fingerprint at its console, remove the old key with ssh-keygen -R, and log in once by hand';

export function machineProblem(machine: string, { code, text, refusal }: Reply): Problem {
  const said = refusal?.message ?? '';
  const hasNoAnswer = code === NO_ANSWER || refusal?.code === 'ADMIN_SILENT';
  // No later run catches such a machine up.
  if (hasNoAnswer && /IDENTIFICATION HAS CHANGED.*Host key verification failed/s.test(said))
    return new Problem('MACHINE_FAILED', OTHER_HOST_KEY, { place: machine });
  // Half an answer in JSON says nothing to a reader, and may have settings with a password.
  const reason = oneLine(`${text.startsWith('{') ? '' : text} ${said}`) || `exit code ${code}`;
  return new Problem(hasNoAnswer ? 'MACHINE_AWAY' : 'MACHINE_FAILED', reason, { place: machine });
}

/** Any error in the work with one machine, as data. */
export function failureOf(error: unknown): { readonly reason: string; readonly isAway: boolean } {
  const reason = isProblem(error, 'machine') ? error.text : oneLine(messageOf(error));
  return { reason, isAway: isProblem(error, 'MACHINE_AWAY') };
}

/** A machine must not print what looks like a step of the plan. */
function oneLine(text: string): string {
  return text
    .slice(-REASON_CHARACTERS_MAX)
    .replace(/\s+/g, ' ')
    .replace(/\p{C}/gu, '?')
    .trim()
    .replace(/^quorumsign: /, '');
}
