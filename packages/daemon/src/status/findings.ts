/** The findings of a status, as an operator reads them. The daemon's table of checks makes them. Pure. */

import { groupBy, someOf } from './names.js';
import type { finding, JsonOf } from './status-schema.js';

export type Finding = JsonOf<typeof finding>;

/** One outage may hit hundreds of chains. This is the first of its findings, and it names the others. */
export interface Problem extends Finding {
  readonly likewise: readonly string[];
}

/**
 * A cause of one chain hides findings of that chain. A cause without a chain hides them everywhere.
 *
 * @returns a function that gives the cause of a finding, if it has one
 */
export function hiderAmong(
  causes: readonly Finding[],
): (of: { readonly code?: string | undefined; readonly chainId?: string | undefined }) => Finding | undefined {
  const byChain = groupBy(causes, ({ chainId = '' }) => chainId);
  return ({ code = '', chainId = '' }) => {
    const hides = (cause: Finding): boolean => cause.hides.includes(code);
    return byChain.get(chainId)?.find(hides) ?? byChain.get('')?.find(hides);
  };
}

/** The findings that nothing hides, the worst first. */
export function problemsOf(findings: readonly Finding[]): Problem[] {
  const shown = findings.filter(({ hiddenBy }) => hiddenBy === undefined);
  const groups = groupBy(shown, ({ code, severity, reason }) => `${code} ${severity} ${reason}`);
  return [...groups.values()].flatMap((alike): Problem[] => {
    const [, ...likewise] = new Set(alike.flatMap(({ chainId }) => chainId ?? []));
    // Notes are no outage: each has a date or a height of its own.
    if (likewise.length === 0 || alike[0].severity === 'note') return alike.map((each) => ({ ...each, likewise: [] }));
    const first = alike.find(({ chainId }) => chainId !== undefined);
    return alike.flatMap((each) =>
      each === first ? { ...each, likewise } : each.chainId === undefined ? { ...each, likewise: [] } : [],
    );
  });
}

export function causeWords({ cause, likewise }: Problem): string {
  return likewise.length === 0 ? cause : sentences(cause, `Likewise ${someOf(likewise)}`);
}

/** All of a finding in one text. */
export function findingText({ cause, detail, next }: Pick<Finding, 'cause' | 'detail' | 'next'>): string {
  return sentences(cause, detail, next);
}

export function sentences(...texts: readonly (string | undefined)[]): string {
  return texts.flatMap((text) => text?.replace(/\.$/, '') ?? []).join('. ');
}
