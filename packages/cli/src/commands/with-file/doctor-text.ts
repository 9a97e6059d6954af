/** The answers of `doctor` from several machines as one list. A fault that several see is named once. */

import { z } from 'zod';
import type { Answer } from '../../cluster-file/operations/request.js';
import { GRADES } from '../doctor.js';

/** Far above the rows of the largest cluster. */
const ROWS_MAX = 20_000;
/** The worst come last, where the operator's eyes are. */
const ORDER = ['fine', 'slow', 'bad'] as const;
const rowSchema = z.object({ grade: z.enum(ORDER), what: z.string(), text: z.string(), code: z.string().optional() });
const answerSchema = z.object({ findings: z.array(rowSchema).max(ROWS_MAX) });
type Row = z.infer<typeof rowSchema>;

export function doctorText(answers: readonly Answer[]): { readonly text: string; readonly errors: number } {
  const merged = new Map<string, { readonly row: Row; readonly namesByText: Map<string, Set<string>> }>();
  for (const answer of answers)
    for (const row of rowsOf(answer)) {
      // Each machine has its own figures and paths, so the words cannot tell whether it is the same fault.
      const key = JSON.stringify([row.grade, row.what, row.code]);
      const namesByText = merged.get(key)?.namesByText ?? new Map<string, Set<string>>();
      namesByText.getOrInsert(row.text, new Set()).add(answer.name);
      merged.set(key, { row, namesByText });
    }
  const all = [...merged.values()].sort((a, b) => ORDER.indexOf(a.row.grade) - ORDER.indexOf(b.row.grade));
  const lines = all.flatMap(({ row: { grade, what, code }, namesByText }) => [
    `${GRADES[grade].padEnd(7)}  ${oneLine(code ? `${what} [${code}]` : what)}`,
    ...[...namesByText].map(([text, names]) => `           seen by ${[...names].join(', ')}: ${oneLine(text)}`),
  ]);
  // The verdict has no code. It only repeats the worst fault.
  const bad = all.filter(({ row }) => row.grade === 'bad');
  return { text: lines.join('\n'), errors: bad.filter(({ row }) => row.code).length || bad.length };
}

function rowsOf({ name, result, refusal }: Answer): Row[] {
  const text = `not checked. ${refusal?.message || 'It gave no answer that can be read. Run quorumsign doctor there'}`;
  return answerSchema.safeParse(result).data?.findings ?? [{ grade: 'bad', what: name, text, code: 'check-failed' }];
}

/** A machine must not print what looks like the line of another. */
function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ').trim();
}
