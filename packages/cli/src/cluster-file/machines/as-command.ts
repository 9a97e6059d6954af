/**
 * A login that is very slow, or holds input back, cannot carry a channel. So each request is a command of its
 * own there. Only this file turns a request into flags, or reads what a command has printed.
 */

import { z } from 'zod';
import { parseJson, type Reply, type Request } from '../../channel/messages.js';
import { dashed, type Values } from '../../command-table/fields.js';
import { rowOf } from '../../command-table/table.js';
import type { Outcome } from './run-here.js';

/** @param givenMs - when the operator gave the command */
export function commandOf(
  request: Request,
  givenMs?: number,
): { readonly args: string[]; readonly stdin: string | undefined } {
  if ('part' in request)
    return { args: ['--output=json', 'cluster', 'part', '/dev/stdin'], stdin: JSON.stringify(request.part) };
  const operation: Values = request.operation;
  const { name, input = {}, local } = rowOf(operation);
  const [flags, last]: [string[], string[]] = [[], []];
  let stdin: string | undefined;
  for (const [key, { isSentAsText, isArgument }] of Object.entries(input)) {
    const given = operation[key];
    if (given === undefined || given === false) continue;
    if (isSentAsText) stdin = String(given);
    for (const value of isSentAsText ? ['/dev/stdin'] : [given].flat())
      if (isArgument) last.push(String(value));
      else flags.push(value === true ? `--${dashed(key)}` : `--${dashed(key)}=${value}`);
  }
  if (local?.givenAt && givenMs !== undefined) flags.push(`--given-at=${new Date(givenMs).toISOString()}`);
  if (last.length > 0) flags.push('--', ...last);
  return { args: [`--output=${request.output}`, '--yes', ...name.split(' '), ...flags], stdin };
}

export function replyOf({ code, stdout, stderr }: Outcome, onSays?: (text: string) => void): Reply {
  const errorAt = code === 0 ? stderr.length : Math.max(0, stderr.search(/^quorumsign: /m));
  if (errorAt > 0) onSays?.(stderr.slice(0, errorAt));
  const reply = { code, result: parseJson(z.unknown(), stdout), text: stdout };
  if (code === 0) return reply;
  const message = stderr
    .slice(errorAt)
    .replace(/^quorumsign: /, '')
    .trim();
  return { ...reply, refusal: { code: /^(?:REFUSED: )?([A-Z_]+):/.exec(message)?.[1] ?? 'FAILED', message } };
}
