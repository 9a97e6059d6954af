/**
 * The headline for a status of release 0.2.0 or older, which has no findings. During an upgrade, the command
 * is newer than the cosigner that it asks. Nothing is added here: a new problem is a row in the table of checks.
 */

import { unservedWords } from './bad-entries.js';
import type { Line } from './line.js';
import { groupBy, someOf } from './names.js';
import { isServed } from './node-view.js';
import type { Reported, Seen } from './reported.js';
import type { SightView } from './sight-view.js';
import { headlineOf, SILENCE_WARNING } from './silence.js';
import type { StatusJson } from './status.js';

/** The verdict has the full words of so many chains. */
const TOLD_MAX = 2;

/** By chain id. */
type Sights = ReadonlyMap<string, SightView>;

interface Found {
  /** The number of cosigners that are fine. */
  readonly present: number;
  readonly sights: Sights;
  /** This cosigner first. */
  seenOf(chainId: string): readonly Seen[];
}

export function olderVerdict(own: StatusJson, reports: readonly Reported[], found: Found): Line {
  return pauseVerdict(own, found.sights) ?? verdictOf(own, reports, found);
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
 * none: it runs release 0.1.0, or has no key yet.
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
