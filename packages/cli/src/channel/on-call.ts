/**
 * What a key of `onCall` may do on a machine. sshd starts `cluster serve --on-call` for it, whatever it asks for. All
 * that is not allowed here is refused.
 */

import { EXIT_SAFETY, Problem } from '@quorumsign/base';
import type { HomeReport } from '@quorumsign/daemon/apply';
import { ACT_TEXT_MAX } from '@quorumsign/home/history';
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

/** `pause --all` is a request for each chain. Each gets an entry, and only the first a message. */
const ONE_MESSAGE_MS = 30_000;

export function onCallOnly(): Problem {
  return new Problem('REFUSED', 'This ssh key is for being on call. It may only look, and pause a chain', {
    reason: 'ON_CALL',
  });
}

/** A shell, scp or a script gets a clear no in place of a channel. @throws Problem `REFUSED` */
export function assertAsksForChannel({ environment }: CommandContext): void {
  if (!environment.SSH_ORIGINAL_COMMAND?.endsWith("'cluster' 'serve'")) throw onCallOnly();
}

type Perform = (request: Request) => Promise<Reply>;
type Guard = (request: Request, perform: Perform) => Promise<Reply>;

/** @param name - as root has written it beside the key, so the caller cannot choose it. @returns the guard of one login */
export function guardOnCall(name: string, context: CommandContext): Guard {
  const no = { code: EXIT_SAFETY, text: '', refusal: refusalOf(onCallOnly()) };
  let messageMs = Number.NEGATIVE_INFINITY;
  return async (request, perform) => {
    if ('part' in request) return request.part?.do === 'report' ? await shortReport(perform) : no;
    const row = rowOf(request.operation);
    if (!row.isForOnCall) return no;
    // The act is made here. With the id of an earlier one, the caller's would leave no entry.
    const act = actOf(row, request.operation, context, request.act?.reason);
    if (act === undefined) return await perform({ ...request, act });
    const typed = request.act?.what ?? act.what;
    const what = typed === act.what ? typed : `${act.what}, as a part of ${typed}`.slice(0, ACT_TEXT_MAX);
    const nowMs = context.now().getTime();
    if (nowMs - messageMs >= ONE_MESSAGE_MS) messageMs = nowMs;
    else act.urgency = 'silent';
    return await perform({ ...request, act: { ...act, what, by: `${name}, on call` } });
  };
}

async function shortReport(perform: Perform): Promise<Reply> {
  const { result, code } = await perform({ part: { do: 'report' } });
  // The cause may quote the settings.
  if (code !== 0) return { code, text: 'Its home cannot be read. An administrator can see why' };
  const shown = SHOWN.map((key) => [key, Reflect.get(Object(result), key)]);
  return { code, text: '', result: { ...Object.fromEntries(shown), isOnCall: true } };
}
