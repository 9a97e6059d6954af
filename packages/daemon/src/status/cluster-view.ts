/**
 * One view of the whole cluster, from what each cosigner says of itself. Pure. Any of them may lie.
 */

import { shellWord } from '@quorumsign/base';
import { STEP_NUMBER } from '@quorumsign/sign-state';
import { badEntryLines } from './bad-entries.js';
import { type BlocksView, viewBlocks } from './blocks-view.js';
import { hiderAmong, type Judged, judge } from './findings.js';
import { isServed, nodeLine, nodesByAddress } from './node-view.js';
import { RPC_WARNING } from './on-chain.js';
import type { ChainJson, Finding, Seen, StatusJson } from './status-schema.js';
import { bestValidator, factLines } from './validator-view.js';
import { groupBy, type Line } from './words.js';

const SIGNATURES_MAX = 60;
const STEPS: ReadonlyMap<string, number> = new Map(Object.entries(STEP_NUMBER));
/** All cosigners have these kinds of warnings together. Each is shown once. */
const SHARED_WARNINGS = [RPC_WARNING, 'reset', 'leader', 'peer', 'height', 'blocks', 'floor'];

/** Another cosigner's status, or the reason why it gave none. */
export interface Answered {
  readonly name: string;
  readonly status?: StatusJson | undefined;
  /** Why there is no status. */
  readonly problem?: string | undefined;
}

interface Signed {
  readonly height: string;
  readonly round: number;
  readonly step: string;
}

export interface ChainView extends BlocksView {
  readonly chainId: string;
  readonly address: string | null;
  /** Without an address: what there is to do. */
  readonly keyWords: string;
  readonly moniker?: string | undefined;
  /** The earliest time until jail, at the recent rate of misses. */
  readonly untilJailMs?: number | undefined;
  /** What the chain says of the validator, its proposals, and the reset number. */
  readonly facts?: readonly Line[];
  /** While the chain has two keys. */
  readonly rotation?: Line | undefined;
  /** The highest message that any cosigner has signed. */
  readonly signed: Signed | undefined;
  readonly nodes: readonly Line[];
  /** How many of them use a cosigner. */
  readonly nodesServed?: number;
  /** Set if any cosigner lacks or cannot use the chain's entry in its quorumsign.yaml. */
  readonly badEntry?: Line | undefined;
  /** Why the validator gets no signatures, and what to do. Undefined while it votes. */
  readonly silence?: Line | undefined;
}

export interface WarningLine extends Line {
  readonly kind?: string;
  readonly code?: string | undefined;
  readonly chainId?: string | undefined;
}

export interface ClusterView {
  /** Whether the cluster signs, in a sentence. */
  readonly headline: Line;
  readonly judged: Judged;
  readonly cosigners: readonly Line[];
  readonly chains: readonly ChainView[];
  /** Set if the heights in `chains` may be lower than what the cluster has signed. */
  readonly signedNote?: string | undefined;
  /** The warnings of each cosigner, without those that the findings tell or hide. */
  readonly warnings: readonly WarningLine[];
  /** Which cosigners lack a backup, where that is no warning. Undefined: none does. */
  readonly backupAdvice?: string | undefined;
  /** Of all cosigners, oldest first. */
  readonly signatures: StatusJson['recent']['signatures'];
  /** As this cosigner saw them. */
  readonly leaders: StatusJson['recent']['leaders'];
}

/** What each of these cosigners says of each chain, in their order. */
export function seenByChain(reports: readonly StatusJson[]): ReadonlyMap<string, readonly Seen[]> {
  const told = reports.flatMap(({ cosigner, chains }) => chains.map((chain) => ({ cosigner, ...chain })));
  return groupBy(told, ({ chainId }) => chainId);
}

/** For a chain whose cosigners have not made its key yet. */
export function noKeyYet(chainId: string): string {
  return `no key yet: quorumsign keys generate --chain-id ${shellWord(chainId)}`;
}

export function viewCluster(own: StatusJson, others: readonly Answered[]): ClusterView {
  const reports: readonly StatusJson[] = [own, ...others.flatMap(({ status }) => status ?? [])];
  const cosigners = [cosignerLine(own, undefined), ...others.map((other) => otherLine(other, own))];
  const seen = seenByChain(reports);
  const seenOf = (chainId: string): readonly Seen[] => seen.get(chainId) ?? [];
  const served = new Set(own.chains.map(({ chainId }) => chainId));
  const badEntries = badEntryLines(reports);
  const unserved = [...badEntries.keys()].filter((chainId) => !served.has(chainId));
  const { cluster, threshold, findings = [tooOld(own)] } = own;
  const hiderOf = hiderAmong(findings);
  const view = {
    cosigners,
    chains: [
      ...own.chains.map((chain) => ({
        ...chainView(chain, seenOf(chain.chainId)),
        rotation: rotationLine(chain, seenOf(chain.chainId)),
        // In no epoch yet, it gets its keys from the others.
        keyWords: own.epoch === 0 ? 'no key yet' : noKeyYet(chain.chainId),
      })),
      // The other cosigners may serve these.
      ...unserved.map((chainId) => ({
        ...chainView(seenOf(chainId)[0] ?? { chainId, address: null }, seenOf(chainId)),
        keyWords: 'not served',
      })),
    ].map((chain) => ({
      ...chain,
      badEntry: badEntries.get(chain.chainId),
      // The chain's own finding says the same, and more.
      silence: hiderOf({ code: 'no-votes', chainId: chain.chainId })?.chainId === undefined ? chain.silence : undefined,
    })),
    signedNote: signedNote(own, others),
    warnings: warningLines(reports.slice(1)).filter(isUntold(findings)),
    backupAdvice: backupAdvice(own.epoch, reports),
    signatures: reports
      .flatMap(({ recent }) => recent.signatures)
      .sort((a, b) => (a.at < b.at ? -1 : Number(a.at > b.at)))
      .slice(-SIGNATURES_MAX),
    leaders: own.recent.leaders,
  };
  return { ...view, ...judge(cluster, { findings, threshold }, view) };
}

/** Releases up to 0.2.0 report no findings. That must not look as if all were well. */
function tooOld({ cosigner }: StatusJson): Finding {
  return {
    code: 'check-failed',
    severity: 'critical',
    cause: `${cosigner} runs a release before 0.4.0, whose status this command cannot judge`,
    next: 'Use the command of release 0.4.0, and upgrade every cosigner to that release first',
    hides: [],
  };
}

/** A cosigner's mark may lag behind signatures in which it took no part. */
function signedNote({ threshold }: StatusJson, others: readonly Answered[]): string | undefined {
  const silent = others.flatMap(({ name, status }) => (status === undefined ? name : []));
  if (silent.length < threshold) return undefined;
  return `Signed heights are only from the cosigners that answer: ${silent.join(', ')} may have signed higher ones`;
}

/** The old key lasts until every cosigner has removed it. */
function rotationLine({ rotation }: ChainJson, seen: readonly Seen[]): Line | undefined {
  const keepers = seen.flatMap((each) =>
    each.rotation?.switched ? { cosigner: each.cosigner, ...each.rotation } : [],
  );
  if (keepers[0] !== undefined && rotation?.switched !== false) {
    const names = keepers.map(({ cosigner }) => cosigner).join(', ');
    return {
      name: 'old key',
      isFine: true,
      words: `${keepers[0].oldAddress} is kept until you run quorumsign keys remove on ${names}`,
    };
  }
  if (rotation === undefined) return undefined;
  const { nextAddress, fromHeight } = rotation;
  const when = fromHeight === null ? 'from a height that is not known yet' : `from height ${fromHeight}`;
  return { name: 'next key', isFine: true, words: `${nextAddress}, ${when}` };
}

function isUntold(findings: readonly Finding[]): (warning: WarningLine) => boolean {
  const hiderOf = hiderAmong(findings);
  const told = new Set(findings.map(({ kind, chainId }) => `${kind} ${chainId}`));
  return ({ kind = '', code, chainId }) => {
    // A full disk here says nothing of the disk there.
    if (!SHARED_WARNINGS.includes(kind)) return true;
    return !told.has(`${kind} ${chainId}`) && hiderOf({ code, chainId }) === undefined;
  };
}

function warningLines(reports: readonly StatusJson[]): WarningLine[] {
  const all = reports.flatMap(({ cosigner, warnings }) => warnings.map((each) => ({ ...each, cosigner })));
  const groups = groupBy(
    all,
    ({ kind, text, cosigner }) => `${SHARED_WARNINGS.includes(kind) ? '' : cosigner} ${kind} ${text}`,
  );
  return [...groups.values()].map((same) => {
    const [{ kind, text, code, chainId }] = same;
    return {
      name: [...new Set(same.map(({ cosigner }) => cosigner))].join(', '),
      isFine: false,
      words: text,
      kind,
      code,
      chainId,
    };
  });
}

/** An operator who has not set backups up may have copies that no cosigner knows of. */
function backupAdvice(epoch: number, reports: readonly StatusJson[]): string | undefined {
  const names = reports.flatMap(({ cosigner, backup }) =>
    backup?.current === false && !backup.required ? cosigner : [],
  );
  if (names.length === 0) return undefined;
  const waits = reports.some(({ backup }) => backup?.required) ? ' A scheduled refresh waits for it.' : '';
  return `No backup of epoch ${epoch} is known on ${names.join(', ')}.${waits} Run quorumsign backup. Without a cluster file, run it there with --out DIR`;
}

function otherLine({ name, status, problem }: Answered, { peers, version }: StatusJson): Line {
  const peer = peers.find((each) => each.name === name);
  if (peer?.fenced === true)
    return { name, isFine: false, words: 'REFUSED: it came back on an older disk, see its log' };
  // A peer that is refused for its release still answers, but takes no part.
  if (status !== undefined && peer?.connected !== false) {
    const line = cosignerLine({ ...status, cosigner: name }, peer?.rttMs);
    return status.version && status.version !== version
      ? { ...line, words: `${line.words}, version ${status.version}` }
      : line;
  }
  if (peer?.connected === true) return { name, isFine: true, words: 'connected, but does not say how it is' };
  const why = (peer?.lastError ?? problem ?? 'no answer').replace(/^reset: /, '');
  return { name, isFine: false, words: `AWAY: ${why}. See whether it runs, and its log` };
}

function cosignerLine({ cosigner, ready, unready, role }: StatusJson, rttMs: number | null | undefined): Line {
  const words = ready ? (role === 'leader' ? 'leads' : 'ready') : `NOT READY: ${unready ?? 'it does not say why'}`;
  return { name: cosigner, isFine: ready, words: typeof rttMs === 'number' ? `${words}, ${rttMs} ms away` : words };
}

function chainView(
  { chainId, address, silence }: Pick<Seen, 'chainId' | 'address' | 'silence'>,
  seen: readonly Seen[],
): Omit<ChainView, 'keyWords'> {
  const [highest] = seen
    .flatMap(({ height, round, step }) =>
      height === null || round === null || step === null ? [] : [{ height, round, step }],
    )
    .sort(highestFirst);
  const shown = viewBlocks(seen);
  const nodes = nodesByAddress(seen);
  const isUsed = isServed(seen);
  // The pause says the same, and more.
  const isExplained = shown.held === 'paused' && silence?.cause === 'refused' && Boolean(seen[0]?.pause);
  return {
    ...shown,
    chainId,
    address,
    moniker: bestValidator(seen)?.moniker ?? undefined,
    untilJailMs: bestValidator(seen)?.slashing?.untilJailMs ?? undefined,
    facts: factLines(seen),
    signed: highest,
    nodes: nodes.map(([name, each]) => nodeLine(name, each, isUsed, shown.held === 'standby')),
    nodesServed: nodes.filter(([, each]) => each.some(({ connected }) => connected)).length,
    silence: silence && !isExplained ? { name: 'NO VOTES', isFine: false, words: silence.text } : undefined,
  };
}

/** Heights are decimal. Another cosigner may send any text as a step, which then counts as the lowest. */
function highestFirst(a: Signed, b: Signed): number {
  const stepOf = ({ step }: Signed): number => STEPS.get(step) ?? 0;
  return Number(BigInt(b.height) - BigInt(a.height)) || b.round - a.round || stepOf(b) - stepOf(a);
}
