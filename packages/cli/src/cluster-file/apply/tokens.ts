/** Carries the URLs and tokens of `notify` to one machine, through the standard input of its program. */

import { refused } from '@quorumsign/base';
import { readReceivers } from '@quorumsign/home';
import type { Step } from '../plan/types.js';
import type { Session } from './session.js';

/** @throws Problem `REFUSED`; MachineError */
export async function carryTokens(session: Session, step: Extract<Step, { kind: 'tokens' }>): Promise<void> {
  const written = (await readReceivers('.', session.wanted.notify))
    .filter(({ service }) => step.write.includes(service))
    .map(({ service, ...found }) => {
      if ('problem' in found) throw refused(`notify.${service}: ${found.problem}`);
      return { service, secret: found.secret };
    });
  const tokens = [...written, ...step.remove.map((service) => ({ service }))];
  await session.host(step.name).change({ do: 'tokens', run: session.run, tokens });
}
