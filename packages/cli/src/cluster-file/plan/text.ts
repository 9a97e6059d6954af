/** A plan for people, and for scripts. Neither has the value of a setting that may be secret. */

import { isRelayStep, type Plan, type Step } from './types.js';

const HERE = 'here';
/** The name in "alpha: disk full", in "alpha has no TPM", or in "No backup of alpha is fetched". */
const NAMED = /^[\w.-]+(?=: | (?:has|is|does|lacks|needs|cannot|could) )|(?<=^[\w ]+ of )[\w.-]+(?= )/;

type Row = Pick<Step, 'name' | 'text'>;

export function stepText({ name, text }: Row, width = 0): string {
  return text.replace(/^/gm, `${(name || HERE).padEnd(width)}  `);
}

export function isComplete({ refusals, away, later }: Plan): boolean {
  return refusals.length + away.length + later.length === 0;
}

export function planText(plan: Plan): string {
  const rows = rowsOf(plan.steps.filter(({ kind }) => kind !== 'wait'));
  const width = Math.max(HERE.length, ...rows.map(({ name }) => name.length));
  const waitsFor = plan.steps[0]?.waitsFor;
  const isAsWanted = plan.steps.length === 0 && isComplete(plan) && !plan.otherKeys?.length;
  const away = [...Map.groupBy(plan.away, ({ reason }) => reason)].map(
    ([reason, all]) => `${namesOf(all)} (${reason}). A later run catches ${all.length > 1 ? 'them' : 'it'} up`,
  );
  return [
    ...(isAsWanted ? ['The cluster is as the file says.'] : []),
    ...(plan.lastApply && rows.length + plan.refusals.length > 0 ? [`Last applied by ${plan.lastApply}`] : []),
    ...(waitsFor === undefined ? [] : [`First wait for ${waitsFor}.`]),
    ...rows.map((row) => stepText(row, width)),
    ...away.map((text) => `AWAY: ${text}`),
    ...once(plan.later).map((text) => `LATER: ${text}`),
    ...once(plan.refusals).map((text) => `REFUSED: ${text}`),
    ...once(plan.notes).map((text) => `Note: ${text}`),
  ].join('\n');
}

/**
 * Each line stands once with all its machines, where the last of them comes to it. Every machine still reads its
 * own lines in their order. So a line stands twice only if two machines take it in orders that contradict each other.
 */
function rowsOf(steps: readonly Step[]): Row[] {
  const lines = steps.flatMap(({ name, kind, text }) => text.split('\n').map((line) => ({ name, kind, text: line })));
  const left = Map.groupBy(lines, ({ name }) => name);
  const rows: Row[] = [];
  for (let rest = lines; rest.length > 0;) {
    const next = rest.filter((line) => left.get(line.name)?.[0] === line);
    const isAwaited = (text: string): boolean =>
      rest.some((line) => line.text === text && left.get(line.name)?.[0]?.text !== text);
    const isDue = (line: Row): boolean =>
      next.findLast(({ text }) => text === line.text) === line && !isAwaited(line.text);
    const { text, kind } = next.find(isDue) ?? rest[0] ?? {};
    const same = next.filter((line) => line.text === text);
    for (const { name } of same) left.get(name)?.shift();
    rest = rest.filter((line) => !same.includes(line));
    rows.push({
      name: namesOf(same),
      text: `${text}${kind === 'restart' && same.length > 1 ? ', one at a time' : ''}`,
    });
  }
  return rows;
}

/** Joins the sentences that differ only in a name. */
function once(sentences: readonly string[]): string[] {
  return [...Map.groupBy(sentences, (each) => each.replace(NAMED, '')).values()].map(([first = '', ...more]) => {
    const names = [...new Set([first, ...more].map((each) => NAMED.exec(each)?.[0]))];
    const isSubject = names.length > 1 && first.startsWith(`${names[0]} `);
    return first.replace(NAMED, () => `${isSubject ? 'Each of ' : ''}${names.join(', ')}`);
  });
}

function namesOf(all: readonly { readonly name: string }[]): string {
  return all
    .map(({ name }) => name || HERE)
    .sort()
    .join(', ');
}

export function planJson({ steps, ...rest }: Plan): object {
  const shown = steps.filter(({ kind }) => kind !== 'wait');
  const whose = (step: Step): object =>
    isRelayStep(step) ? { cosigner: null, relay: step.name } : { cosigner: step.name || null };
  return { steps: shown.map((step) => ({ kind: step.kind, ...whose(step), text: step.text })), ...rest };
}
