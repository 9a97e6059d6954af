/** Who gives which command. Unless it is urgent, an act is recorded before it takes effect, so no Ctrl-C hides a change. */

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { messageOf, shellWord } from '@quorumsign/base';
import { homePaths, jsonIn } from '@quorumsign/home';
import { ACT_TEXT_MAX, type Act, type ActEvent, givenActSchema } from '@quorumsign/home/history';
import { adminRequest } from '@quorumsign/net/http';
import type { CommandAnswer } from './answer.js';
import { dashed, type Values } from './command-table/fields.js';
import { fieldsOf, type Row, urgencyOf } from './command-table/row.js';
import { type CommandContext, warnOn } from './context.js';
import { refusalOf } from './errors.js';

/** Above what the cosigner waits for its peers and its receivers. */
const ANSWER_MS_MAX = { silent: 3000, message: 3000, wakes: 15_000 };

/** @returns undefined for a command that leaves no entry */
export function actOf(row: Row, given: Values, context: CommandContext, reason?: string): Act | undefined {
  const urgency = urgencyOf(row, given);
  if (urgency === undefined) return undefined;
  const words = Object.entries(fieldsOf(row)).flatMap(([key, { isArgument, isSentAsText, word = '' }]) =>
    [given[key] ?? []].flat().flatMap((value) => {
      if (typeof value === 'boolean') return value ? `--${dashed(key)}` : [];
      // A URL may have a token. People type a secret in place of its file, and a request has the file's content.
      const hidden = /url|file/.exec(word)?.[0] ?? (isSentAsText && /[{\n]/.test(`${value}`) ? 'file' : undefined);
      const shown = hidden?.toUpperCase() ?? shellWord(String(value));
      return isArgument ? shown : `--${dashed(key)} ${shown}`;
    }),
  );
  const what = [row.name, ...words].join(' ');
  return carriedAct(context) ?? { ...newAct(what, context), urgency, reason: reason && cut(reason) };
}

/** That of the operator, if a slow login has carried the request as a command. A flag would be refused by release 0.4.0. */
export function carriedAct({ environment }: CommandContext): Act | undefined {
  return givenActSchema.safeParse(jsonIn(environment.QUORUMSIGN_ACT ?? '')).data;
}

export function newAct(what: string, { environment, randomBytes }: CommandContext): Act {
  const by = `${environment.SUDO_USER ?? environment.LOGNAME ?? environment.USER ?? `uid-${process.getuid?.()}`}@${hostname()}`;
  return { id: Buffer.from(randomBytes(8)).toString('hex'), what: cut(what), by: cut(by), urgency: 'message' };
}

/** Does `work`, and leaves an entry in the home. A failure gets a second one. Urgent work does not wait for the first. */
export async function recorded<Answer>(
  { home, act, isUrgent }: Pick<Row, 'isUrgent'> & { readonly home: string; readonly act: Act | undefined },
  context: CommandContext,
  work: () => Promise<Answer>,
): Promise<Answer> {
  if (act === undefined) return await work();
  const hadHome = existsSync(homePaths(home).config);
  const record = (more: Partial<Act> = {}): Promise<void> => recordAct(home, { ...act, ...more }, context);
  const failed = (error: unknown): Promise<void> => record({ failure: refusalOf(error).code, urgency: 'silent' });
  const begun = hadHome ? record() : undefined;
  if (!isUrgent) await begun;
  try {
    const answer = await work().finally(() => begun);
    // A new home begins with the act that has made it.
    if (!hadHome) await record();
    const { problem }: Partial<CommandAnswer> = Object(answer);
    if (problem !== undefined) await failed(problem);
    return answer;
  } catch (error) {
    if (hadHome) await failed(error);
    throw error;
  }
}

/** Never rejects. */
async function recordAct(home: string, given: Act, context: CommandContext): Promise<void> {
  const paths = homePaths(home);
  if (!existsSync(paths.config)) return;
  const { SUDO_USER: user, SSH_CONNECTION: connection } = context.environment;
  const login = cut([user, connection?.split(' ')[0]].filter(Boolean).join(', '));
  const event: ActEvent = { kind: 'act', ...given, login, through: '' };
  try {
    const request = { method: 'POST', path: '/acts', body: event, timeoutMs: ANSWER_MS_MAX[given.urgency] } as const;
    if ((await adminRequest(paths.adminSocket, request).catch(() => undefined))?.status === 200) return;
    const { recordStopped } = await import('@quorumsign/daemon/acts');
    for (const problem of await recordStopped(context, home, event)) warnOn(context)(problem);
  } catch (error) {
    warnOn(context)(`This command is not in the history: ${messageOf(error)}`);
  }
}

function cut(text: string): string {
  return text.slice(0, ACT_TEXT_MAX);
}
