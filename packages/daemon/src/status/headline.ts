/** The first line of `status` and of the page: the worst finding that nothing hides. Pure. */

import { causeWords, type Finding, type Problem, problemsOf } from './findings.js';
import type { Line } from './line.js';
import { someOf } from './names.js';
import type { SightView } from './sight-view.js';

/** What a view makes of the findings. */
export interface Judged {
  readonly findings: readonly Finding[];
  readonly threshold: number;
  /** The finding of the headline. */
  readonly worst: Problem | undefined;
  readonly further: readonly Problem[];
}

export function judge(
  name: string,
  { findings, threshold }: Pick<Judged, 'findings' | 'threshold'>,
  {
    cosigners,
    chains,
  }: { readonly cosigners: readonly Line[]; readonly chains: readonly (SightView & { readonly chainId: string })[] },
): { readonly verdict: Line; readonly judged: Judged } {
  const problems = problemsOf(findings);
  const worst = problems.find(({ severity }) => severity !== 'note');
  const judged = { findings, threshold, worst, further: problems.filter((each) => each !== worst) };
  if (worst !== undefined && (worst.severity === 'critical' || worst.stops === true))
    return { judged, verdict: { name, isFine: false, words: causeWords(worst) } };
  const standing = chains.flatMap(({ chainId, held }) => (held === 'standby' ? chainId : []));
  const signs = standing.length === 0 || standing.length < chains.length;
  const does = [...(signs ? ['signs'] : []), ...(standing.length > 0 ? [`stands by for ${someOf(standing)}`] : [])];
  const present = cosigners.filter(({ isFine }) => isFine).length;
  const but = worst === undefined ? '' : `, but ${causeWords(worst)}`;
  const margin = present > threshold ? '' : '. If one more is lost, it stops';
  const words = `${does.join(', and ')}, with ${present} of ${cosigners.length} cosigners${but}${margin}`;
  const isFine = worst === undefined && present > threshold;
  return { judged, verdict: { name, isFine, ...(isFine && !signs ? { isNeutral: true } : {}), words } };
}
