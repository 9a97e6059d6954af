/** `history` for the whole cluster. With `--acts`, each act stands once, beside the cosigners that have it. */

import { wordsOf } from '@quorumsign/daemon';
import { type ActEntry, parseEntry } from '@quorumsign/home/history';
import type { Session } from '../apply/session.js';
import { machineProblem } from '../machines/failure.js';
import { type Answer, type OperationRequest, readOn } from './request.js';

export async function history(
  session: Session,
  { operation, output }: OperationRequest<'history'>,
): Promise<Answer | Answer[]> {
  const options = { output: operation.acts ? 'json' : output } as const;
  const answers = await Promise.all(session.hosts.map(({ name }) => readOn(session, name, operation, options)));
  if (!operation.acts) return answers;
  const failed = answers.filter(({ code }) => code !== 0);
  for (const each of failed)
    session.context.tell(`!! The acts of ${each.name} are left out: ${machineProblem(each.name, each).text}`);
  const acts = mergeActs(answers);
  const lines = acts.map((act) => `${act.at}  ${wordsOf(act)}  [on ${act.cosigners.join(', ')}]`);
  return { name: 'here', code: failed[0]?.code ?? 0, result: acts, text: lines.join('\n') || 'No act is recorded' };
}

/** Entries that differ in what they say stay apart, so that one which was rewritten shows beside the others. */
function mergeActs(answers: readonly Answer[]): (ActEntry & { cosigners: string[] })[] {
  const merged = new Map<string, ActEntry & { cosigners: string[] }>();
  for (const { name, text } of answers)
    for (const entry of text.split('\n').map(parseEntry)) {
      if (entry?.kind !== 'act') continue;
      const { id, what, by, reason, failure } = entry;
      const key = JSON.stringify([id, what, by, reason, failure]);
      merged.getOrInsert(key, { ...entry, cosigners: [] }).cosigners.push(name);
    }
  return [...merged.values()].sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}
