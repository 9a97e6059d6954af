/** What a machine has refused, or why it was not reached, as one line. */

import type { Reply } from '@quorumsign/daemon/channel';
import { NO_ANSWER, type Outcome } from './run-here.js';

const REASON_CHARACTERS_MAX = 1500;
const OTHER_HOST_KEY =
  'Its ssh host key has CHANGED, so this may be another machine. If you have reinstalled it, compare the fingerprint at its console, remove the old key with ssh-keygen -R, and log in once by hand';

export class MachineError extends Error {
  override readonly name = 'MachineError';
  readonly isAway: boolean;
  readonly reason: string;

  constructor(machine: string, { code, stderr, stdout }: Outcome) {
    // One line, so that a machine cannot print what looks like a step of the plan.
    const said = `${stdout} ${stderr}`
      .slice(-REASON_CHARACTERS_MAX)
      .replace(/\s+/g, ' ')
      .replace(/\p{C}/gu, '?')
      .trim();
    // No later run catches such a machine up.
    const hasOtherKey = code === NO_ANSWER && /IDENTIFICATION HAS CHANGED.*Host key verification failed/s.test(stderr);
    const reason = hasOtherKey ? OTHER_HOST_KEY : said.replace(/^quorumsign: /, '') || `exit code ${code}`;
    super(`${machine}: ${reason}`);
    this.reason = reason;
    this.isAway = code === NO_ANSWER && !hasOtherKey;
  }

  static of(machine: string, { code, text, refusal }: Reply): MachineError {
    // Half an answer in JSON says nothing to a reader, and may have settings with a password.
    return new MachineError(machine, {
      code: refusal?.code === 'ADMIN_SILENT' ? NO_ANSWER : code,
      stdout: text.startsWith('{') ? '' : text,
      stderr: refusal?.message ?? '',
    });
  }
}
