/**
 * The chains of a cluster as a table, troubled ones first. The words of a trouble stand below it, once
 * for all chains that have it. Pure.
 */

import type { ChainView, ClusterView } from './cluster-view.js';
import { judge } from './findings.js';
import type { StripBlock } from './on-chain.js';
import { type Finding, FLOOR_ROUND } from './status-schema.js';
import { groupBy, type Line, someOf } from './words.js';

/** A row shows so many of the newest blocks. */
const ROW_BLOCKS = 20;
/** What differs between two chains that have the same trouble: addresses, keys, lists of heights, and numbers. */
const PARTICULARS = /\b[a-z]+:\/\/\S+|\b[0-9A-F]{40}\b|\([0-9last:, to]+\)|[0-9]+(?: (?:ms|s|min|h)\b)?/g;

export interface ChainRow {
  readonly chainId: string;
  /** The highest message that any cosigner has signed. */
  readonly signed: string;
  /** Those that are served, of all. */
  readonly nodes: string;
  /** Oldest first; empty without `rpc`. */
  readonly strip: readonly StripBlock[];
  /** In a word or two. */
  readonly state: Line;
}

export interface ChainTable {
  readonly rows: readonly ChainRow[];
  /** States that the operator chose. Each is named after its chains. */
  readonly notes: readonly Line[];
  readonly warnings: readonly Line[];
}

interface Facts {
  readonly chain: ChainView;
  readonly isWarned: boolean;
}

interface State extends Omit<Line, 'name'> {
  readonly holds: (facts: Facts) => boolean;
}

/**
 * The first that holds is the state of a chain, and this is also the order of the rows. The states of
 * the findings come before these.
 */
const STATES: readonly State[] = [
  { words: 'WARNING', isFine: false, holds: ({ isWarned }) => isWarned },
  { words: 'standby', isFine: true, isNeutral: true, holds: ({ chain }) => chain.held === 'standby' },
  { words: 'two keys', isFine: true, isNeutral: true, holds: ({ chain }) => chain.rotation !== undefined },
  { words: 'no nodes', isFine: true, isNeutral: true, holds: ({ chain }) => chain.nodes.length === 0 },
  { words: 'not watched', isFine: true, isNeutral: true, holds: ({ chain }) => chain.strip === undefined },
];
const FINE = { words: 'ok', isFine: true };

/** What one chain's line or warning says. */
interface Said {
  readonly chain: ChainView | undefined;
  readonly line: Line;
}

/** @returns undefined for one chain, which is shown in full */
export function tabulate(view: ClusterView): ChainTable | undefined {
  return view.chains.length <= 1 ? undefined : tableOf(view);
}

export function tableOf({ chains, warnings, judged }: ClusterView): ChainTable {
  const states = statesOf(judged.findings);
  const byId = new Map(chains.map((chain) => [chain.chainId, chain]));
  const warned = warnings.map((line) => ({ chain: byId.get(line.chainId ?? ''), line }));
  const warnedChains = new Set(warned.map(({ chain }) => chain));
  const ranked = chains
    .map((chain) => {
      const facts = { chain, isWarned: warnedChains.has(chain) };
      const rank = states.findIndex(({ holds }) => holds(facts));
      return { chain, rank: rank < 0 ? states.length : rank };
    })
    .sort((a, b) => a.rank - b.rank);
  const said = ranked.flatMap(({ chain }) =>
    [chain.pause, chain.rotation].flatMap((line) => (line?.isFine ? { chain, line } : [])),
  );
  return {
    rows: ranked.map(({ chain, rank }) => rowOf(chain, states[rank] ?? FINE)),
    notes: [...groupBy(said, troubleOf).values()].map(noteLine),
    warnings: [...groupBy(warned, troubleOf).values()].flatMap(warningLines),
  };
}

/** A chain has the state of its worst finding. */
function statesOf(findings: readonly Finding[]): State[] {
  const shown = findings.filter(
    ({ hiddenBy, severity, chainId, state }) => !hiddenBy && severity !== 'note' && (chainId ?? state) !== undefined,
  );
  const bad = [...groupBy(shown, ({ severity, state }) => `${severity} ${state}`).values()].map((alike) => {
    const ids = new Set(alike.map(({ chainId }) => chainId));
    const holds = ({ chain }: Facts): boolean => ids.has(chain.chainId) || ids.has(undefined);
    return { words: alike[0].state ?? 'WARNING', isFine: false, holds };
  });
  return [...bad, ...STATES];
}

/** The notes under each heading. */
export function notesByHeading(notes: readonly Line[]): [heading: string, notes: Line[]][] {
  return [...groupBy(notes, ({ name }) => name)];
}

/** The same view with one chain, and without the warnings of the others. @returns undefined if there is no such chain */
export function viewChain(view: ClusterView, chainId: string): ClusterView | undefined {
  const byId = new Map(view.chains.map((chain) => [chain.chainId, chain]));
  const chain = byId.get(chainId);
  if (chain === undefined) return undefined;
  const one = {
    ...view,
    chains: [chain],
    warnings: view.warnings.filter((line) => (byId.get(line.chainId ?? '') ?? chain) === chain),
    signatures: view.signatures.filter((each) => each.chainId === chainId),
  };
  const findings = view.judged.findings.filter((each) => (each.chainId ?? chainId) === chainId);
  return { ...one, ...judge(view.headline.name, { ...view.judged, findings }, one) };
}

function rowOf(
  { chainId, signed, nodes, nodesServed = 0, strip = [] }: ChainView,
  state: Omit<Line, 'name'>,
): ChainRow {
  const { words, isFine, isNeutral = false } = state;
  return {
    chainId,
    signed: signedWords(signed),
    nodes: `${nodesServed}/${nodes.length}`,
    strip: strip.slice(-ROW_BLOCKS),
    state: { name: chainId, words, isFine, isNeutral },
  };
}

function signedWords(signed: ChainView['signed']): string {
  if (signed === undefined) return 'nothing yet';
  return signed.round === FLOOR_ROUND ? `floor ${signed.height}` : `${signed.height}/${signed.round}/${signed.step}`;
}

/** Equal for two lines that differ only in their chain. */
function troubleOf({ chain, line }: Said): string {
  if (chain === undefined) return `${line.name} ${line.words}`;
  const names = [...chain.nodes, ...(chain.endpoints ?? [])].map(({ name }) => name);
  const words = names.reduce((text, name) => text.replaceAll(name, ''), line.words);
  // As a whole word, because an id may be as short as `a`.
  const withoutId = words.replaceAll(chain.chainId, (id: string, at: number) =>
    /[\w-]/.test(words.charAt(at - 1) + words.charAt(at + id.length)) ? id : '',
  );
  return `${line.isFine} ${withoutId.replace(PARTICULARS, '')}`;
}

function noteLine(group: readonly [Said, ...Said[]]): Line {
  const [{ chain, line }] = group;
  const chainIds = chainIdsOf(group);
  const example = chainIds.length > 1 ? `such as ${chain?.chainId}, ` : '';
  const others = chainIds.length === 1 && group.length > 1 ? ` (and ${group.length - 1} more like it)` : '';
  return { ...line, name: someOf(chainIds), words: `${example}${line.name}: ${line.words}${others}` };
}

function warningLines(group: readonly [Said, ...Said[]]): Line[] {
  const [{ line }] = group;
  const [, ...others] = chainIdsOf(group);
  if (others.length === 0) return group.map((each) => each.line);
  const cosigners = new Set(group.flatMap((each) => each.line.name.split(', ')));
  return [{ ...line, name: [...cosigners].join(', '), words: `${line.words}. Likewise ${someOf(others)}` }];
}

function chainIdsOf(group: readonly Said[]): string[] {
  return [...new Set(group.flatMap(({ chain }) => chain?.chainId ?? []))];
}
