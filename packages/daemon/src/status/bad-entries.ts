/** Which cosigners lack a chain's entry in their quorumsign.yaml, or cannot use it. Pure. */

import type { BadChainJson } from './status-schema.js';
import { groupBy, type Line } from './words.js';

interface Entries {
  readonly cosigner: string;
  readonly ready: boolean;
  readonly chains: readonly { readonly chainId: string }[];
  readonly badChains?: readonly BadChainJson[] | undefined;
}

/** By chain id. */
export function badEntryLines(reports: readonly Entries[]): Map<string, Line> {
  const all = badEntriesOf(reports);
  const isBad = new Set(reports.flatMap(({ badChains = [] }) => badChains.map(({ chainId }) => chainId)));
  const lines = [...groupBy(all, ({ chainId }) => chainId)].map(([chainId, bad]): [string, Line] => {
    const alike = groupBy(bad, ({ served, problem }) => `${served} ${problem}`).values();
    const words = [...alike].map((group) => {
      const [{ served, problem }] = group;
      const names = group.map(({ cosigner }) => cosigner).join(', ');
      return `${served ? 'keeps its old settings' : 'NOT SERVED'} on ${names}: ${problem}`;
    });
    return [chainId, { name: isBad.has(chainId) ? 'bad entry' : 'no entry', isFine: false, words: words.join('. ') }];
  });
  return new Map(lines);
}

type BadEntry = BadChainJson & Pick<Entries, 'cosigner'>;

function badEntriesOf(reports: readonly Entries[]): BadEntry[] {
  const bad = reports.flatMap(({ cosigner, badChains = [] }) => badChains.map((each) => ({ ...each, cosigner })));
  return [...bad, ...missingEntries(reports)];
}

/** The chains that some cosigners have, for each cosigner that has no entry for them. */
export function missingEntries(reports: readonly Entries[]): BadEntry[] {
  const chainIds = [...new Set(reports.flatMap(({ chains }) => chains.map(({ chainId }) => chainId)))];
  return reports.flatMap((report) =>
    missingAt(report, chainIds).map((each) => ({ ...each, cosigner: report.cosigner })),
  );
}

function missingAt({ ready, chains, badChains = [] }: Entries, chainIds: readonly string[]): BadChainJson[] {
  // It may still be waiting for its keys.
  if (!ready) return [];
  const listed = new Set([...chains, ...badChains].map(({ chainId }) => chainId));
  const problem = 'no entry is loaded. Add it there, or remove it everywhere, and run quorumsign config reload';
  return chainIds.flatMap((chainId) => (listed.has(chainId) ? [] : { chainId, served: false, problem }));
}
