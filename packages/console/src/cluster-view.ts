/**
 * One view of the whole cluster, from what each cosigner says of itself. Pure. Any of them may lie.
 */

import { badEntryLines, unservedWords } from './bad-entries.js';
import type { Line } from './line.js';
import { groupBy, someOf } from './names.js';
import { RPC_WARNING } from './on-chain.js';
import { type SightView, viewSight } from './sight-view.js';
import { headlineOf, SILENCE_WARNING, type Silence } from './silence.js';
import type { ConsoleRecent, NodeJson, RotationJson, StatusJson } from './status.js';

const SIGNATURES_MAX = 60;
/** The verdict has the full words of so many chains. */
const TOLD_MAX = 2;

/** The part of a cosigner's status that the view needs. */
export type Reported = Pick<StatusJson, 'cosigner' | 'ready' | 'unready' | 'role' | 'warnings' | 'recent'> & {
  readonly version?: string;
  readonly backup?: StatusJson['backup'];
  readonly badChains?: StatusJson['badChains'];
  readonly chains: readonly (Pick<StatusJson['chains'][number], 'chainId' | 'address' | 'height' | 'round' | 'step'> & {
    readonly nodes: readonly NodeJson[];
    readonly silence?: Silence | null | undefined;
    readonly pause?: StatusJson['chains'][number]['pause'];
    readonly onChain?: StatusJson['chains'][number]['onChain'];
    readonly rotation?: RotationJson | undefined;
  })[];
};

/** Another cosigner's status, or the reason why it gave none. */
export interface Answered {
  readonly name: string;
  readonly status?: Reported | undefined;
  /** Why there is no status. */
  readonly problem?: string | undefined;
}

interface Signed {
  readonly height: string;
  readonly round: number;
  readonly step: string;
}

export interface ChainView extends SightView {
  readonly chainId: string;
  readonly address: string | null;
  /** Without an address: what there is to do. */
  readonly keyWords: string;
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
}

export interface ClusterView {
  /** Whether the cluster signs, in a sentence. */
  readonly verdict: Line;
  /** Whether any cosigner is ready. */
  readonly canSign?: boolean;
  readonly cosigners: readonly Line[];
  readonly chains: readonly ChainView[];
  /** Set if the heights in `chains` may be lower than what the cluster has signed. */
  readonly signedNote?: string | undefined;
  /** The warnings of each cosigner. */
  readonly warnings: readonly WarningLine[];
  /** Which cosigners lack a backup, where that is no warning. Undefined: none does. */
  readonly backupAdvice?: string | undefined;
  /** Of all cosigners, oldest first. */
  readonly signatures: ConsoleRecent['signatures'];
  /** As this cosigner saw them. */
  readonly leaders: ConsoleRecent['leaders'];
}

/** For a chain whose cosigners have not made its key yet. */
export function noKeyYet(chainId: string): string {
  return `no key yet: quorumsign keys generate --chain-id ${chainId}`;
}

export function viewCluster(own: StatusJson, others: readonly Answered[]): ClusterView {
  const reports: readonly Reported[] = [own, ...others.flatMap(({ status }) => status ?? [])];
  const cosigners = [cosignerLine(own, undefined), ...others.map((other) => otherLine(other, own))];
  const present = cosigners.filter(({ isFine }) => isFine).length;
  const seen = groupBy(
    reports.flatMap(({ cosigner, chains }) => chains.map((chain) => ({ ...chain, cosigner }))),
    ({ chainId }) => chainId,
  );
  const seenOf = (chainId: string): readonly Seen[] => seen.get(chainId) ?? [];
  const sights = new Map(own.chains.map(({ chainId }) => [chainId, viewSight(seenOf(chainId))]));
  const badEntries = badEntryLines(reports);
  const unserved = [...badEntries.keys()].filter((chainId) => !sights.has(chainId));
  return {
    verdict: pauseVerdict(own, sights) ?? verdictOf(own, reports, { present, sights, seenOf }),
    canSign: reports.some(({ ready }) => ready),
    cosigners,
    chains: [
      ...own.chains.map((chain) => ({
        ...chainView(chain, seenOf(chain.chainId), sights.get(chain.chainId) ?? {}),
        rotation: rotationLine(chain, seenOf(chain.chainId)),
        // In no epoch yet, it gets its keys from the others.
        keyWords: own.epoch === 0 ? 'no key yet' : noKeyYet(chain.chainId),
      })),
      // The other cosigners may serve these.
      ...unserved.map((chainId) => ({
        ...chainView(seenOf(chainId)[0] ?? { chainId, address: null }, seenOf(chainId), viewSight(seenOf(chainId))),
        keyWords: 'not served',
      })),
    ].map((chain) => ({ ...chain, badEntry: badEntries.get(chain.chainId) })),
    signedNote: signedNote(own, others),
    warnings: warningLines(reports),
    backupAdvice: backupAdvice(own.epoch, reports),
    signatures: reports
      .flatMap(({ recent }) => recent.signatures)
      .sort((a, b) => (a.at < b.at ? -1 : Number(a.at > b.at)))
      .slice(-SIGNATURES_MAX),
    leaders: own.recent.leaders,
  };
}

/** A cosigner's mark may lag behind signatures in which it took no part. */
function signedNote({ threshold }: StatusJson, others: readonly Answered[]): string | undefined {
  const silent = others.flatMap(({ name, status }) => (status === undefined ? name : []));
  if (silent.length < threshold) return undefined;
  return `Signed heights are only from the cosigners that answer: ${silent.join(', ')} may have signed higher ones`;
}

/** The old key lasts until every cosigner has removed it. */
function rotationLine({ rotation }: StatusJson['chains'][number], seen: readonly Seen[]): Line | undefined {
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

/** Cosigners share their endpoints, so all have the same warning of one. It is shown once. */
function warningLines(reports: readonly Reported[]): WarningLine[] {
  const all = reports.flatMap(({ cosigner, warnings }) => warnings.map((each) => ({ ...each, cosigner })));
  const groups = groupBy(all, ({ kind, text, cosigner }) => `${kind === RPC_WARNING ? '' : cosigner} ${kind} ${text}`);
  return [...groups.values()].map((same) => {
    const [{ kind, text }] = same;
    return { name: [...new Set(same.map(({ cosigner }) => cosigner))].join(', '), isFine: false, words: text, kind };
  });
}

/** An operator who has not set backups up may have copies that no cosigner knows of. */
function backupAdvice(epoch: number, reports: readonly Reported[]): string | undefined {
  const names = reports.flatMap(({ cosigner, backup }) =>
    backup?.current === false && !backup.required ? cosigner : [],
  );
  if (names.length === 0) return undefined;
  const waits = reports.some(({ backup }) => backup?.required) ? ' A scheduled refresh waits for it.' : '';
  return `No backup of epoch ${epoch} is known on ${names.join(', ')}.${waits} Run there: quorumsign backup`;
}

/** By chain id. */
type Sights = ReadonlyMap<string, SightView>;

/** What one cosigner says of a chain. */
type Seen = Reported['chains'][number] & { readonly cosigner: string };

interface Found {
  /** The number of cosigners that are fine. */
  readonly present: number;
  readonly sights: Sights;
  /** This cosigner first. */
  seenOf(chainId: string): readonly Seen[];
}

/** A second signer can cost the stake, so it goes before everything else. */
function pauseVerdict({ cluster: name }: StatusJson, sights: Sights): Line | undefined {
  const paused = [...sights].filter(([, { held }]) => held === 'paused');
  const told = paused.slice(0, TOLD_MAX).map(([chainId, { pause }]) => `PAUSED for ${chainId}: ${pause?.words}`);
  const more = paused.slice(TOLD_MAX).map(([chainId]) => chainId);
  const words = [...told, ...(more.length === 0 ? [] : [`PAUSED also for ${someOf(more)}`])].join('. ');
  return paused.length === 0 ? undefined : { name, isFine: false, words };
}

/**
 * A cosigner is ready when it has a leader and enough others. So the cluster signs if this one is
 * ready. Others may lie about themselves.
 */
function verdictOf(own: StatusJson, reports: readonly Reported[], { present, sights, seenOf }: Found): Line {
  const { cluster: name, cosigner, threshold, peers, chains, ready, unready } = own;
  const elsewhere = reports.filter((each) => each !== own && each.ready).map((each) => each.cosigner);
  const silences = silenceWords(own, reports);
  if (silences.length > 0 && (ready || elsewhere.length > 0))
    return { name, isFine: false, words: silences.join('. ') };
  if (!ready && elsewhere.length > 0) {
    const words = `${cosigner} does not take part: ${unready}. The cluster signs, says ${elsewhere.join(' and ')}`;
    return { name, isFine: false, words };
  }
  if (!ready) {
    const reached = 1 + peers.filter(({ connected }) => connected).length;
    const why = reached < threshold ? `${reached} of ${threshold} needed cosigners are here` : unready;
    return { name, isFine: false, words: `CANNOT SIGN: ${why}` };
  }
  const badWords = unservedWords(reports);
  if (chains.length === 0 && badWords[0] !== undefined) return { name, isFine: false, words: badWords[0] };
  if (chains.every(({ address }) => address === null))
    return { name, isFine: false, words: 'NO KEY yet, so nothing is signed' };
  const standing = [...sights].flatMap(([chainId, { held }]) => (held === 'standby' ? chainId : []));
  const idle = [...sights].flatMap(([id, { held }]) => (held === 'standby' || isServed(seenOf(id)) ? [] : id));
  if (idle.length > 0) return { name, isFine: false, words: `NO VOTES for ${someOf(idle)}: no node is connected` };
  const signs = standing.length < chains.length;
  const does = [...(signs ? ['signs'] : []), ...(standing.length > 0 ? [`stands by for ${someOf(standing)}`] : [])];
  const words = `${does.join(', and ')}, with ${present} of ${peers.length + 1} cosigners`;
  const troubles = [...badWords, ...troubleWords(sights)];
  if (troubles.length > 0) return { name, isFine: false, words: `${words}, but ${troubles.join(', and ')}` };
  return present > threshold
    ? { name, isFine: true, ...(signs ? {} : { isNeutral: true }), words }
    : { name, isFine: false, words: `${words}. If one more is lost, it stops` };
}

function troubleWords(sights: Sights): string[] {
  const troubled = [...sights].filter(([, { trouble }]) => trouble !== undefined);
  if (troubled.length <= TOLD_MAX) return troubled.flatMap(([, { trouble }]) => trouble ?? []);
  return [`the last blocks of ${someOf(troubled.map(([chainId]) => chainId))} lack the validator's vote`];
}

/**
 * Each cosigner judges the whole cluster. The verdict of another one counts only if this one has
 * none: it runs an older release, or has no key yet.
 */
function silenceWords({ chains, epoch }: StatusJson, reports: readonly Reported[]): string[] {
  const judges = epoch > 0 ? [{ chains }] : reports.filter(({ ready }) => ready).slice(0, 1);
  const told = reports.flatMap(({ warnings }) => warnings).find(({ kind }) => kind === SILENCE_WARNING);
  if (told !== undefined && chains.every(({ silence }) => silence === undefined)) return [told.text];
  const silences = judges.flatMap((each) => each.chains.flatMap(({ silence }) => silence ?? []));
  return [...groupBy(silences, ({ cause }) => cause).values()].map((alike) =>
    headlineOf({ ...alike[0], chainId: someOf(alike.map(({ chainId }) => chainId)) }),
  );
}

/** Whether any cosigner serves a node of the chain, or has none to serve. */
function isServed(seen: readonly Seen[]): boolean {
  const nodes = seen.flatMap((chain) => chain.nodes);
  return nodes.length === 0 || nodes.some(({ connected }) => connected);
}

function otherLine({ name, status, problem }: Answered, { peers, version }: StatusJson): Line {
  const peer = peers.find((each) => each.name === name);
  if (peer?.fenced === true)
    return { name, isFine: false, words: 'REFUSED: it came back on an older disk, see its log' };
  if (status !== undefined) {
    const line = cosignerLine({ ...status, cosigner: name }, peer?.rttMs);
    return status.version && status.version !== version
      ? { ...line, words: `${line.words}, version ${status.version}` }
      : line;
  }
  if (peer?.connected === true) return { name, isFine: true, words: 'connected, but does not say how it is' };
  const why = (peer?.lastError ?? problem ?? 'no answer').replace(/^reset: /, '');
  return { name, isFine: false, words: `AWAY: ${why}. See whether it runs, and its log` };
}

function cosignerLine({ cosigner, ready, unready, role }: Reported, rttMs: number | null | undefined): Line {
  const words = ready ? (role === 'leader' ? 'leads' : 'ready') : `NOT READY: ${unready ?? 'it does not say why'}`;
  return { name: cosigner, isFine: ready, words: typeof rttMs === 'number' ? `${words}, ${rttMs} ms away` : words };
}

function chainView(
  { chainId, address, silence }: Pick<Seen, 'chainId' | 'address' | 'silence'>,
  seen: readonly Seen[],
  sight: SightView,
): Omit<ChainView, 'keyWords'> {
  const [highest] = seen
    .flatMap(({ height, round, step }) =>
      height === null || round === null || step === null ? [] : [{ height, round, step }],
    )
    .sort(byHeight);
  const nodes = new Map<string, SeenNode[]>();
  for (const { cosigner, nodes: list } of seen)
    for (const node of list) nodes.set(node.address, [...(nodes.get(node.address) ?? []), { ...node, cosigner }]);
  const isUsed = isServed(seen);
  // The pause says the same, and more.
  const isExplained = sight.held === 'paused' && silence?.cause === 'refused' && Boolean(seen[0]?.pause);
  return {
    ...sight,
    chainId,
    address,
    signed: highest,
    nodes: [...nodes].map(([name, each]) => nodeLine(name, each, isUsed, sight.held === 'standby')),
    nodesServed: [...nodes.values()].filter((each) => each.some(({ connected }) => connected)).length,
    silence: silence && !isExplained ? { name: 'NO VOTES', isFine: false, words: silence.text } : undefined,
  };
}

/** Highest first. Heights are decimal. */
function byHeight(a: Signed, b: Signed): number {
  const difference = BigInt(b.height) - BigInt(a.height) || BigInt(b.round - a.round);
  return difference > 0n ? 1 : difference < 0n ? -1 : 0;
}

type SeenNode = NodeJson & { readonly cosigner: string };

/**
 * A node talks to one cosigner at a time. The others stand by.
 *
 * @param isUsed - any node of the chain is served. Where nodes dial, they may leave an address
 *   unused
 * @param isBeforeMove - the node still has its old signer
 */
function nodeLine(name: string, seen: readonly SeenNode[], isUsed: boolean, isBeforeMove: boolean): Line {
  const who = (list: readonly SeenNode[], between: string) => list.map(({ cosigner }) => cosigner).join(between);
  const serving = seen.filter(({ connected }) => connected);
  const standing = seen.filter(({ connected, standby }) => !connected && standby === true);
  const standby = standing.length === 0 ? '' : ` (standby: ${who(standing, ', ')})`;
  if (serving.length > 0) return { name, isFine: true, words: `served by ${who(serving, ' and ')}${standby}` };
  if (isUsed && seen.every((node) => node.standby === undefined))
    return { name, isFine: true, words: 'no node uses it' };
  const [last] = seen.flatMap(({ lastFailure }) => lastFailure ?? []).sort((a, b) => a.ageMs - b.ageMs);
  const failure = last === undefined ? '' : `; ${ageInWords(last.ageMs)} ago: ${last.error}`;
  if (isBeforeMove) return { name, isFine: true, isNeutral: true, words: `not served yet${standby}${failure}` };
  return { name, isFine: false, words: `NOT SERVED${standby}${failure}` };
}

/** A duration in the largest unit that gives at least 2. */
export function ageInWords(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return `${Math.floor(seconds / 3600)} h`;
}
