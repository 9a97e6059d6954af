/** `status --watch` for the whole cluster. It outlasts the loss of any machine, and of all. */

import { EXIT_UNREACHABLE, EXIT_USAGE, usageError } from '@quorumsign/base';
import type { Session } from '../apply/session.js';
import { type Answer, type OperationRequest, ranked, readOn } from './request.js';

/**
 * So long one cosigner is asked, and waited for. It may have been cut off from the others meanwhile. More frequent
 * looks would log in to a returning machine faster than `ufw limit` allows.
 */
const LOOK_MS = 10_000;

/** @returns a function that shows the status once */
export function watcher(session: Session, { operation, output, show }: OperationRequest): () => Promise<void> {
  let lookedAt = session.context.now().getTime();
  return async () => {
    if (Math.abs(session.context.now().getTime() - lookedAt) >= LOOK_MS) {
      session.observed = { ...session.observed, away: [] };
      await session.look();
      lookedAt = session.context.now().getTime();
    }
    const [name] = ranked(session);
    const answer = name ? await readOn(session, name, operation, { output, timeoutMs: LOOK_MS }) : nobody(session);
    if (answer.code === EXIT_USAGE) throw usageError(answer.refusal?.message ?? answer.text);
    show([answer], false);
    // Until the next look, another cosigner answers.
    if (answer.code !== 0)
      session.observed = { ...session.observed, seen: session.observed.seen.filter((each) => each.name !== name) };
  };
}

function nobody({ observed: { away, unreadable } }: Session): Answer {
  const reasons = [...away, ...unreadable].map(({ name, reason }) => `${name}: ${reason}`);
  const message = ['No cosigner answers. This goes on trying', ...reasons].join('\n');
  return { name: 'here', code: EXIT_UNREACHABLE, text: '', refusal: { code: 'MACHINE_AWAY', message } };
}
