/** The findings of a status, as an operator reads them. The daemon's table of checks makes them. Pure. */

import type { BlocksView } from './blocks-view.js';
import type { Finding } from './status-schema.js';
import { groupBy, type Line, someOf } from './words.js';

/** One outage may hit hundreds of chains. This is the first of its findings, and it names the others. */
export interface FindingGroup extends Finding {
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
function groupFindings(findings: readonly Finding[]): FindingGroup[] {
  const shown = findings.filter(({ hiddenBy }) => hiddenBy === undefined);
  const groups = groupBy(shown, ({ code, severity, reason }) => `${code} ${severity} ${reason}`);
  return [...groups.values()].flatMap((alike): FindingGroup[] => {
    const [, ...likewise] = new Set(alike.flatMap(({ chainId }) => chainId ?? []));
    // Notes are no outage: each has a date or a height of its own.
    if (likewise.length === 0 || alike[0].severity === 'note') return alike.map((each) => ({ ...each, likewise: [] }));
    const first = alike.find(({ chainId }) => chainId !== undefined);
    return alike.flatMap((each) =>
      each === first ? { ...each, likewise } : each.chainId === undefined ? { ...each, likewise: [] } : [],
    );
  });
}

export function causeWords({ cause, likewise }: FindingGroup): string {
  return likewise.length === 0 ? cause : sentences(cause, `Likewise ${someOf(likewise)}`);
}

/** All of a finding in one text. */
export function findingText({ cause, detail, next }: Pick<Finding, 'cause' | 'detail' | 'next'>): string {
  return sentences(cause, detail, next);
}

export function sentences(...texts: readonly (string | undefined)[]): string {
  return texts.flatMap((text) => text?.replace(/\.$/, '') ?? []).join('. ');
}

/** What a view makes of the findings. */
export interface Judged {
  readonly findings: readonly Finding[];
  readonly threshold: number;
  /** The finding of the headline. */
  readonly worst: FindingGroup | undefined;
  readonly further: readonly FindingGroup[];
}

/** The first line of `status` and of the page is the worst finding that nothing hides. */
export function judge(
  name: string,
  { findings, threshold }: Pick<Judged, 'findings' | 'threshold'>,
  {
    cosigners,
    chains,
  }: { readonly cosigners: readonly Line[]; readonly chains: readonly (BlocksView & { readonly chainId: string })[] },
): { readonly headline: Line; readonly judged: Judged } {
  const groups = groupFindings(findings);
  const worst = groups.find(({ severity }) => severity !== 'note');
  const judged = { findings, threshold, worst, further: groups.filter((each) => each !== worst) };
  if (worst !== undefined && (worst.severity === 'critical' || worst.stops === true))
    return { judged, headline: { name, isFine: false, words: causeWords(worst) } };
  const standing = chains.flatMap(({ chainId, held }) => (held === 'standby' ? chainId : []));
  const signs = standing.length === 0 || standing.length < chains.length;
  const does = [...(signs ? ['signs'] : []), ...(standing.length > 0 ? [`stands by for ${someOf(standing)}`] : [])];
  const present = cosigners.filter(({ isFine }) => isFine).length;
  const but = worst === undefined ? '' : `, but ${causeWords(worst)}`;
  const margin = present > threshold ? '' : '. If one more is lost, it stops';
  const words = `${does.join(', and ')}, with ${present} of ${cosigners.length} cosigners${but}${margin}`;
  const isFine = worst === undefined && present > threshold;
  return { judged, headline: { name, isFine, ...(isFine && !signs ? { isNeutral: true } : {}), words } };
}
