/** Shows a value before and after a step, and refuses a step that would undo a later one. */

import { type Revision, tokenDigest } from '@quorumsign/daemon/apply';
import type { Draft, Edit, Seen } from './types.js';

const IS_IT_OLD = 'Is the file old, or a secret beside it? Get the newest. To go back on purpose, add --go-back';
/** It may have a token in its user, its path or its query. */
const URL_WITH_MORE = /^(\w+:\/\/)(?:[^/]*@([^/?#]*).*|([^/?#]*)[/?#].+)$/s;

export function digestOf(what: string, value: unknown): string {
  const sorted = (_key: string, each: unknown): unknown =>
    isMap(each) ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1))) : each;
  return tokenDigest(JSON.stringify([what, value], sorted)).slice(0, 16);
}

/** One edit for each value that differs, as the operator has written it. @param of - such as ` of my-chain-1` */
export function editsOf(path: string, before: unknown, after: unknown, of = ''): Edit[] {
  const [old, next] = [before, after].map((each) => (Array.isArray(each) && each.length === 0 ? undefined : each));
  if ([old, next].every((each) => each === undefined || isMap(each)))
    return Object.keys({ ...Object(old), ...Object(next) }).flatMap((key) =>
      editsOf(`${path}.${key}`, Object(old)[key], Object(next)[key], of),
    );
  const [left, set] = [digestOf(path + of, old), digestOf(path + of, next)];
  return left === set ? [] : [{ text: `${path}${of}: ${shown(path, old)} → ${shown(path, next)}`, left, set }];
}

/** A machine's own settings may hold secrets, which the file refuses. */
function shown(path: string, value: unknown): string {
  if (value === undefined) return 'not set';
  if (path === 'keys.passphraseCommand' && Array.isArray(value)) return `[${JSON.stringify(value[0])}, …]`;
  return JSON.stringify(value, (_key, each: unknown) => {
    // Its id is known only when it is installed, and a plan must read the same before that.
    if (path === 'nodes') return isMap(each) && each.relay ? `relay ${each.relay}` : each;
    return typeof each === 'string' ? each.replace(URL_WITH_MORE, '$1$2$3/…') : each;
  });
}

function isMap(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Those of all homes, the latest first. So a machine that has missed a revision can catch up with it. */
export function revisionsOf(seen: readonly Seen[]): Revision[] {
  return seen.flatMap(({ revisions = [] }) => revisions).sort((a, b) => b.number - a.number);
}

export function refuseGoingBack({ seen, steps, options, refusals }: Draft): void {
  if (options.goBack) return;
  const revisions = revisionsOf(seen);
  const undone = steps.flatMap(({ name, edits = [] }) =>
    edits.flatMap(({ text, set = '' }) => {
      const last = revisions.find((each) => each.set.includes(set) || each.left.includes(set));
      // A value that only another cosigner has left may be one of that cosigner's own settings.
      const hasLeft = seen.some((each) => each.name === name && each.revisions?.some(({ left }) => left.includes(set)));
      if (!hasLeft || last === undefined || last.set.includes(set)) return [];
      return `${text} would undo what ${JSON.stringify(last.by)} did at ${last.at}`;
    }),
  );
  if (undone.length > 0) refusals.push(...undone, IS_IT_OLD);
}

/** In words; undefined if no machine knows. */
export function lastApplyOf(seen: readonly Seen[]): string | undefined {
  const [last] = seen.flatMap(({ lastApply }) => lastApply ?? []).sort((a, b) => (a.at < b.at ? 1 : -1));
  return last && `${JSON.stringify(last.by)} at ${last.at}${last.reason ? `: ${JSON.stringify(last.reason)}` : ''}`;
}
