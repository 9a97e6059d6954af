/**
 * A login that is very slow, or holds input back, cannot carry a channel. So each request is a command of its
 * own there. Only this file turns a request into flags, or reads what a command has printed.
 */

import { type Operation, parseJson, type Reply, type Request } from '@quorumsign/daemon/channel';
import { z } from 'zod';
import type { Outcome } from './run-here.js';

/** The field that is the command's argument. */
const ARGUMENTS: Readonly<Partial<Record<Operation['do'], string>>> = {
  explain: 'height',
  pause: 'chainId',
  resume: 'chainId',
  'state allow-jump': 'chainId',
  'state reset': 'chainId',
  'leader transfer': 'name',
  'members apply': 'change',
};
/** These fields have the text of a file. */
const FILES: readonly string[] = ['state', 'sealed', 'change'];

/** @param givenMs - when the operator gave the command */
export function commandOf(
  request: Request,
  givenMs?: number,
): { readonly args: string[]; readonly stdin: string | undefined } {
  if ('part' in request)
    return { args: ['--output=json', 'cluster', 'part', '/dev/stdin'], stdin: JSON.stringify(request.part) };
  const { do: name, ...fields } = request.operation;
  const [flags, last]: [string[], string[]] = [[], []];
  let stdin: string | undefined;
  for (const [field, given] of Object.entries(fields)) {
    if (given === undefined || given === false) continue;
    if (FILES.includes(field)) stdin = String(given);
    const flag = `--${field.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    for (const value of FILES.includes(field) ? ['/dev/stdin'] : [given].flat())
      if (field === ARGUMENTS[name]) last.push('--', String(value));
      else flags.push(value === true ? flag : `${flag}=${value}`);
  }
  if (name === 'resume' && givenMs !== undefined) flags.push(`--given-at=${new Date(givenMs).toISOString()}`);
  return { args: [`--output=${request.output}`, '--yes', ...name.split(' '), ...flags, ...last], stdin };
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
