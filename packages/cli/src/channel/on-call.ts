/**
 * What a key of `onCall` may do on a machine. sshd starts `cluster serve --on-call` for it, whatever it asks for. All
 * that is not allowed here is refused.
 */

import { EXIT_SAFETY, Problem } from '@quorumsign/base';
import type { HomeReport } from '@quorumsign/daemon/apply';
import { actOf } from '../acts.js';
import { rowOf } from '../command-table/table.js';
import type { CommandContext } from '../context.js';
import { refusalOf } from '../errors.js';
import type { Reply, Request } from './messages.js';

/** The settings may have tokens in their URLs, so a field is left out unless it is named here. */
const SHOWN = [
  ...(['ca', 'hasStore', 'hasShares', 'isEncrypted'] as const),
  ...(['epoch', 'keys', 'held', 'resets', 'status'] as const),
] satisfies (keyof HomeReport)[];

export function onCallOnly(): Problem {
  return new Problem('REFUSED', 'This ssh key is for being on call. It may only look, and pause a chain', {
    reason: 'ON_CALL',
  });
}

/** A shell, scp or a script gets a clear no in place of a channel. @throws Problem `REFUSED` */
export function assertAsksForChannel({ environment }: CommandContext): void {
  if (!environment.SSH_ORIGINAL_COMMAND?.endsWith("'cluster' 'serve'")) throw onCallOnly();
}

/** @param name - as root has written it beside the key, so the caller cannot choose it */
export async function performOnCall(
  name: string,
  request: Request,
  context: CommandContext,
  perform: (request: Request) => Promise<Reply>,
): Promise<Reply> {
  const no = { code: EXIT_SAFETY, text: '', refusal: refusalOf(onCallOnly()) };
  if ('part' in request) {
    if (request.part?.do !== 'report') return no;
    const { result, code } = await perform({ part: { do: 'report' } });
    // The cause may quote the settings.
    if (code !== 0) return { code, text: 'Its home cannot be read. An administrator can see why' };
    const shown = SHOWN.map((key) => [key, Reflect.get(Object(result), key)]);
    return { code, text: '', result: { ...Object.fromEntries(shown), isOnCall: true } };
  }
  const row = rowOf(request.operation);
  if (!row.isForOnCall) return no;
  // Only the reason is the caller's. With an id of an earlier act, this one would leave no entry.
  const act = actOf(row, request.operation, context, request.act?.reason);
  return await perform({ ...request, act: act && { ...act, by: `${name}, on call` } });
}
