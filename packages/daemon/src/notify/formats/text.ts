/** A message in words. Its texts may come from a chain or a node, so none can begin a line of its own. */

import type { Message } from '../message.js';

const CHAINS_NAMED_MAX = 5;

export function headlineOf({ state, severity, cluster, cause }: Message): string {
  const word = state === 'firing' ? severity : state;
  return oneLine(`${word.toUpperCase()} [${cluster}] ${state === 'resolved' ? 'No longer seen: ' : ''}${cause}`);
}

/** Each line is cut by itself, so that a long cause leaves room for the next step. */
export function textOf(message: Message, lengthMax: number): string {
  const { chainIds, detail, next, code, cosigner } = message;
  const named = chainIds.slice(0, CHAINS_NAMED_MAX).join(', ') + (chainIds.length > CHAINS_NAMED_MAX ? ', …' : '');
  const lines = [
    headlineOf(message),
    chainIds.length > 1 && `${chainIds.length} chains: ${named}`,
    detail,
    next && `Next: ${next}`,
    `(${code}, from ${cosigner})`,
  ].flatMap((line) => (line ? oneLine(line) : []));
  const whole = lines.join('\n');
  if (whole.length <= lengthMax) return whole;
  return lines.map((line) => cut(line, Math.floor(lengthMax / lines.length) - 1)).join('\n');
}

/** Counts UTF-16 code units, and splits no pair of them. */
export function cut(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1).replace(/\p{Cs}$/u, '')}…`;
}

function oneLine(text: string): string {
  return text.replace(/[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu, ' ');
}
