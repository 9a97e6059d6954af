/**
 * Decides whether a validator gets no signatures on a chain. It is pure, and judges the whole cluster by
 * what the cosigners have seen. It is given no reading of an endpoint, so none can hide a silence. The
 * table of checks names the cause, and says what to do.
 *
 * A fault that a cosigner can see is a silence after 20 s without a new vote. If nothing is asked,
 * only time tells a stuck node from a slow chain, so that takes longer. Both leave room for a look
 * (3 s), a scrape (15 s) and a rule (5 s) within one minute.
 */

import { compareHrs, formatHrs, type Hrs, STEP_NUMBER, type Step } from '@quorumsign/sign-state';
import { RELAY_WORDS, relayState } from '../status/node-view.js';
import type { NodeJson, Progress, SILENCE_CAUSES, Unsigned } from '../status/status-schema.js';
import { GAPS_MAX } from './request-record.js';

/** Far longer than an election, or a node's move to another cosigner. */
export const FAULT_MS = 20_000;
/** Nodes may ask nothing for this long, or for {@link GAPS_QUIET} usual gaps if that is longer. */
export const QUIET_MS_MIN = 30_000;
const GAPS_QUIET = 3;
/** The same until two heights in a row have shown a gap. */
export const QUIET_MS_UNKNOWN = 300_000;
/** A node that is turned away loses its connection. If it came this recently, it is still there. */
const RECENT_MS = 10_000;

/** What one cosigner says of the chain. */
export interface ChainReport extends Omit<Progress, 'quietMs'> {
  readonly cosigner: string;
  /** False if it did not answer this time. The rest is then its last answer, with later ages. */
  readonly isHeard: boolean;
  readonly mark: Hrs | undefined;
  readonly nodes: readonly NodeJson[];
}

export interface ChainFacts {
  /** `silenceAfter` of the chain. */
  readonly silenceAfterMs: number | undefined;
  /** Time since any mark rose. Null if the cluster has never voted. */
  readonly quietMs: number | null;
  readonly reports: readonly ChainReport[];
  /** Number of cosigners, with those that have never reported. */
  readonly members: number;
  /** Set while no cosigner is ready. */
  readonly unready: { readonly forMs: number; readonly reason: string } | undefined;
  /** For how long no cosigner has had a node. 0 if one has, or may have. */
  readonly unservedMs: number;
}

export interface Silence {
  readonly kind: (typeof SILENCE_CAUSES)[number];
  readonly forMs: number;
  /** The last failure, in words. */
  readonly seen: string;
}

/** @returns undefined if the validator votes, or is not expected to */
export function judgeSilence(facts: ChainFacts): Silence | undefined {
  const { reports, quietMs, unready, unservedMs } = facts;
  // The operator has taken all nodes away, as from the old id of an upgraded chain.
  if (reports.length >= facts.members && reports.every(({ nodes }) => nodes.length === 0)) return undefined;
  const limitMs = quietMsMax(facts);
  const faultMs = Math.min(FAULT_MS, limitMs);
  const failing = failingOf(facts);
  const hasFailedLong = failing !== undefined && failing.firstAgeMs >= (failing.isUrgent ? faultMs : limitMs);
  const lackMs = Math.max(unready?.forMs ?? 0, unservedMs);
  const isQuietLong = quietMs !== null && (quietMs >= limitMs || Math.min(quietMs, lackMs) >= faultMs);
  if (!hasFailedLong && !isQuietLong) return onlyPrevotes(reports, limitMs);
  const forMs = Math.max(quietMs ?? 0, failing?.firstAgeMs ?? 0);
  return { forMs, ...lastSeen(facts, failing) };
}

/** Prevotes raise the marks, but only precommits get into blocks. */
function onlyPrevotes(reports: readonly ChainReport[], limitMs: number): Silence | undefined {
  const asked = reports.filter(({ signed }) => signed !== null && signed.ageMs < limitMs);
  if (asked.length === 0 || asked.some(({ withoutPrecommitMs }) => withoutPrecommitMs === undefined)) return undefined;
  const forMs = Math.max(...asked.map(({ withoutPrecommitMs = 0 }) => withoutPrecommitMs));
  // A request that is too large ends its connection, and reaches no cosigner.
  const [problem] = asked.flatMap(({ precommitProblem, nodes }) => [
    ...(precommitProblem === undefined ? [] : [precommitProblem]),
    ...nodes.flatMap(({ lastFailure: last }) => (last?.cause === 'protocol' && last.ageMs < forMs ? last.error : [])),
  ]);
  if (forMs < FAULT_MS || problem === undefined) return undefined;
  return { kind: 'refused', forMs, seen: `Prevotes do not count: they are signed, but no precommit is. ${problem}` };
}

/** Time since a node of any cosigner got a new signature. Infinite if none is known. */
export function signedAgeMs(reports: readonly ChainReport[]): number {
  return Math.min(...reports.map(({ signed }) => signed?.ageMs ?? Number.POSITIVE_INFINITY));
}

/** @returns undefined for a step that does not exist */
export function parseHrs({ height, round, step }: NonNullable<Unsigned['asked']>): Hrs | undefined {
  return isStep(step) ? { height: BigInt(height), round, step } : undefined;
}

function isStep(step: string): step is Step {
  return Object.hasOwn(STEP_NUMBER, step);
}

function quietMsMax({ silenceAfterMs, reports }: ChainFacts): number {
  if (silenceAfterMs !== undefined) return silenceAfterMs;
  const measured = reports.filter(({ gapMs }) => gapMs !== null);
  const latestMs = signedAgeMs(measured);
  // A cosigner that lost its node long ago knows the gap of that time.
  const gapsMs = measured.flatMap(({ gapMs, signed }) =>
    gapMs !== null && signed !== null && signed.ageMs - latestMs <= GAPS_MAX * gapMs ? [gapMs] : [],
  );
  return gapsMs.length === 0 ? QUIET_MS_UNKNOWN : Math.max(QUIET_MS_MIN, GAPS_QUIET * Math.max(...gapsMs));
}

/** The requests that got no signature since the last new one, over all cosigners. */
interface Failing extends Unsigned {
  /** A vote is certainly lost, so there is no need to wait for the next block. */
  readonly isUrgent: boolean;
}

function failingOf({ reports, members, quietMs }: ChainFacts): Failing | undefined {
  const lastSignedMs = signedAgeMs(reports);
  const isBlind = reports.filter(({ isHeard }) => isHeard).length < members;
  const open = reports
    .flatMap(({ unsigned }) => unsigned ?? [])
    .flatMap((unsigned) => {
      // A cosigner that does not answer may serve the healthy node. Then only the marks show that.
      const isOvertaken = isBlind && quietMs !== null && aboveMarks(unsigned, reports) < 0;
      const votedAgeMs = isOvertaken ? Math.min(lastSignedMs, quietMs) : lastSignedMs;
      if (unsigned.lastAgeMs > votedAgeMs) return [];
      return [unsigned.firstAgeMs > votedAgeMs ? { ...unsigned, firstAgeMs: unsigned.lastAgeMs } : unsigned];
    })
    .sort((a, b) => a.lastAgeMs - b.lastAgeMs);
  const [last] = open;
  if (last === undefined) return undefined;
  const firstAgeMs = Math.max(...open.map((each) => each.firstAgeMs));
  const nodes = [...new Set(open.flatMap((each) => each.nodes))];
  const goesOn = firstAgeMs - last.lastAgeMs >= FAULT_MS / 2;
  // Otherwise it may be a sentry that lags, or a node that repeats its last votes after a restart.
  const isLost = last.outcome === 'given-up' || (last.outcome === 'refused' && aboveMarks(last, reports) > 0);
  // If only other nodes fail, the one that got the last signature may yet get the next one.
  const voter = reports.find(({ signed }) => signed?.ageMs === lastSignedMs)?.signed?.node;
  const asVoter = reports
    .flatMap((each) => (each.isHeard ? each.nodes : []))
    .filter(({ address }) => address === voter);
  const isVoterGone = !isBlind && asVoter.length > 0 && !asVoter.some(({ connected }) => connected);
  const hitsVoter = voter === undefined || nodes.includes(voter) || isVoterGone;
  if (!hitsVoter && !goesOn && !isLost) return undefined;
  return { ...last, firstAgeMs, nodes, isUrgent: hitsVoter && (goesOn || isLost) };
}

/** Positive if the request is above all marks, 0 at the highest one, negative below it. */
function aboveMarks({ asked }: Unsigned, reports: readonly ChainReport[]): number {
  const hrs = asked === null ? undefined : parseHrs(asked);
  if (hrs === undefined) return 1;
  return Math.min(1, ...reports.flatMap(({ mark }) => (mark === undefined ? [] : [compareHrs(hrs, mark)])));
}

/** The kind of the silence, and the last thing that the cosigners have seen. */
function lastSeen(facts: ChainFacts, failing: Failing | undefined): Omit<Silence, 'forMs'> {
  const { unready, unservedMs, quietMs } = facts;
  if (unready !== undefined) return { kind: 'no-quorum', seen: unready.reason };
  if (failing !== undefined && (unservedMs === 0 || failing.lastAgeMs < RECENT_MS)) return ofLastRequest(failing);
  const nodes = facts.reports.flatMap((each) => (each.isHeard ? each.nodes : []));
  const broken = nodes
    .flatMap(({ address, lastFailure }) => (lastFailure === undefined ? [] : [{ address, ...lastFailure }]))
    .sort((a, b) => a.ageMs - b.ageMs);
  // A request that is too large or cannot be read ends its connection, and reaches no cosigner.
  const unread = broken.find(({ cause, ageMs }) => cause === 'protocol' && ageMs < (quietMs ?? 0));
  if (unread !== undefined)
    return { kind: 'refused', seen: `A request of ${unread.address} could not be read: ${unread.error}` };
  if (unservedMs === 0) return { kind: 'not-asked', seen: 'A node is connected, but asks for no votes' };
  // A relay says how it stands now. The last failure of its link may be long over.
  const ofRelay = RELAY_WORDS.get(relayState(nodes) ?? '');
  if (ofRelay !== undefined) return { kind: 'no-node', seen: `No node is connected: ${ofRelay}` };
  const [last] = broken;
  return { kind: 'no-node', seen: `No node is connected${last ? `. ${last.address}: ${last.error}` : ''}` };
}

function ofLastRequest({ outcome, reason, asked, nodes }: Failing): Omit<Silence, 'forMs'> {
  const what = `The last request of ${nodes.join(' and ')}${asked === null ? '' : `, for ${formatHrs(asked)},`}`;
  if (outcome === 'refused') return { kind: 'refused', seen: `${what} was refused: ${reason}` };
  return { kind: 'no-quorum', seen: `${what} was not signed in time: ${reason}` };
}
