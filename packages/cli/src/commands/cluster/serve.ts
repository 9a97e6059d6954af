/** `cluster serve`: the one process that an operator's run has on this machine. */

import { usageError } from '@quorumsign/base';
import { serve } from '@quorumsign/daemon/channel';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { perform } from './perform.js';

/** Never resolves: the end of the channel ends the process. @throws Problem `USAGE` */
export function serveCaller({ home }: GlobalOptions, context: CommandContext): Promise<never> {
  const caller = context.caller?.();
  if (caller === undefined) throw usageError('cluster serve needs a process of its own');
  return new Promise(() =>
    serve({
      input: caller.input,
      exit: caller.cancel,
      write: (text) => context.stdout.write(text),
      every: context.every,
      perform: (request, say, givenMs) => perform(request, say, home, { ...context, givenMs }),
    }),
  );
}
