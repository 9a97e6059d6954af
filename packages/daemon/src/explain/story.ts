/** The timeline of a height, and the outcome of each vote, from the histories of the cosigners. Pure. */

import { pinnedIdOf } from '@quorumsign/base';
import { type HistoryEntry, isRequest, refusalCode } from '@quorumsign/home/history';
import { equalExceptTimestamp, tryParseSignBytes } from '@quorumsign/sign-state';
import { CAUSES } from '../checks/causes.js';
import type { HeightReport } from '../history/questions.js';
import {
  type Case,
  duration,
  type Entry,
  isSigned,
  LATE_MS,
  type Request,
  reasonOf,
  reasonsOf,
  requestsAt,
  startOf,
  tookMs,
  withCause,
} from './requests.js';
import { aroundUnasked } from './unasked.js';

/** A sentry that lags asks within this time. A later request is for another run of the chain. */
const LAG_MS_MAX = 600_000;

export interface Story {
  /** The outcome of each vote and proposal. */
  readonly verdicts: readonly string[];
  /** One line for each event, ordered by the cosigners' clocks. */
  readonly lines: readonly string[];
}

export function storyOf(known: Case): Story {
  const { height, reports, entries, asked } = known;
  const votes = byVote(asked);
  return {
    verdicts: [
      ...(asked.length === 0 ? [aroundUnasked(known)] : []),
      ...votes.map((vote) => outcomeOf(vote, entries)),
      ...votes.flatMap(relayWords),
      ...reports.flatMap(gapsOf),
      ...leadsOf(votes, known),
    ],
    lines: entries.filter((entry) => !isRequest(entry) || BigInt(entry.height) === height).map(lineOf),
  };
}

/** A relay turns to the others only for a reason, and a dead cosigner has no history that shows it. */
function relayWords(asked: readonly Request[]): string[] {
  return [...new Set(asked.flatMap(({ node }) => pinnedIdOf(node) ?? []))].flatMap((id) => {
    const names = new Set(asked.filter(({ node }) => pinnedIdOf(node) === id).map(({ cosigner }) => cosigner));
    if (names.size < 2) return [];
    return `the relay ${id} asked ${[...names].join(' and ')} for the same ${asked[0]?.step}: its first choice was late, gone, or gave no valid signature. Its metrics have the whole time that the node waited`;
  });
}

function gapsOf({ cosigner, entries, problem, former }: HeightReport): string[] {
  if (problem === undefined) return [];
  if (former === true) return [`${cosigner} is no longer a member: ${problem}`];
  return [`${cosigner} told ${entries.length === 0 ? 'nothing' : 'only a part'}: ${problem}`];
}

/** What the histories suggest beside the chain's own word. */
function leadsOf(votes: readonly (readonly Request[])[], known: Case): string[] {
  const { chainId, asked } = known;
  if (votes.length === 0) return [];
  if (votes.some((vote) => refusedAgain(vote)))
    return [withCause('this height was asked for again, and refused', 'below-mark', chainId)];
  if (votes.every((vote) => signedAfterMs(vote) <= LATE_MS)) {
    const meanwhile = eventsDuring(asked, known.entries).trim();
    return [...(meanwhile === '' ? [] : [`${meanwhile} No vote waited for that`]), ...afterSigningInTime(known)];
  }
  // A validator that has moved here has no history of the first heights of its chain. A request that
  // was not refused shows that the mark passed this height only later.
  const codes = asked.flatMap((each) => (each.kind === 'refused' ? [refusalCode(each)] : []));
  const isBelowMark = codes.length === asked.length && codes.includes('MARK');
  return isBelowMark ? [withCause('a higher height was signed before', 'below-mark', chainId)] : [];
}

function afterSigningInTime({ chainId, height, requests, asked, block }: Case): string[] {
  const before = requestsAt(height - 1n, requests).filter(({ step }) => step !== 'proposal');
  if (byVote(before).some((vote) => signedAfterMs(vote) > LATE_MS))
    return [
      `height ${height - 1n} was signed late, so the nodes may still have been behind here: quorumsign explain ${height - 1n}`,
    ];
  const refused = asked.filter(({ kind }) => kind === 'refused');
  if (refused.length > 0) {
    const nodes = [...new Set(refused.map(({ node }) => node))].join(' and ');
    const shown = `${nodes} was REFUSED (${refused.flatMap(reasonOf).at(-1)}), but another request for each vote was signed`;
    return [withCause(shown, 'node-differs', chainId)];
  }
  // The chain has said whether the vote is in the block, so there is no need to guess.
  if (block?.inclusion ?? block?.haltedAt) return [];
  const { words, next } = CAUSES['vote-lost'];
  return [`all of it was signed in time. If a vote is not in the block all the same, ${words}. ${next}`];
}

/**
 * The last refusal of a vote that had been signed before, unless it only met a sentry that lags.
 *
 * @param asked - all requests for one vote or proposal, in the order of their ends
 */
function refusedAgain(asked: readonly Request[]): Request | undefined {
  const last = asked.findLast(({ kind }) => kind === 'refused');
  const signed = asked.filter(isSigned);
  const lastSigned = signed.at(-1);
  if (last === undefined || lastSigned === undefined) return undefined;
  const laterMs = Date.parse(last.at) - Date.parse(lastSigned.at);
  // Behind an address that nodes dial, several nodes have one name, and ask at the same moment.
  const isSameNode = laterMs > LATE_MS && signed.some(({ node }) => node === last.node);
  return isSameNode || laterMs > LAG_MS_MAX ? last : undefined;
}

function byVote(requests: readonly Request[]): (readonly Request[])[] {
  return [...new Set(requests.map(nameOf))].map((name) => requests.filter((each) => nameOf(each) === name));
}

function nameOf({ step, round }: Request): string {
  return `${step} of round ${round}`;
}

/**
 * Returns the time from the first request for a vote to its signature. It is infinite if the vote
 * was not signed.
 */
function signedAfterMs(asked: readonly Request[]): number {
  const signed = asked.find(isSigned);
  return signed === undefined ? Number.POSITIVE_INFINITY : tookMs(signed, asked);
}

/** @param asked - all requests for one vote or proposal, in the order of their ends */
function outcomeOf(asked: readonly Request[], seen: readonly Entry[]): string {
  const [first] = asked;
  if (first === undefined) return '';
  const name = nameOf(first);
  const again = refusedAgain(asked);
  if (again !== undefined) {
    const earlier = asked.find(isSigned)?.at;
    return `${name}: REFUSED for ${again.node} at ${again.at}: ${reasonOf(again)[0]}. An earlier request was signed, at ${earlier}.`;
  }
  const why = first.step === 'proposal' ? 'Each built a block of its own, as nodes do' : 'Find out why they disagree';
  const late = lateNodes(asked);
  const disagree = areDifferent(asked)
    ? ` The nodes asked for different blocks. Only one was signed, so that is safe.${late === '' ? ` ${why}.` : late}`
    : late;
  const ms = signedAfterMs(asked);
  if (ms <= LATE_MS) return `${name}: signed ${duration(ms)} after the first node had asked.${disagree}`;
  const meanwhile = eventsDuring(asked, seen);
  const reasons = reasonsOf(asked);
  if (ms === Number.POSITIVE_INFINITY) return `${name}: NOT signed. ${reasons}.${meanwhile}${disagree}`;
  const until = reasons === '' ? '' : ` Until then: ${reasons}.`;
  return `${name}: signed late, ${duration(ms)} after the first node had asked.${until}${meanwhile}${disagree}`;
}

/** Describes the nodes that asked long after the first one. */
function lateNodes(asked: readonly Request[]): string {
  const sinceMs = Math.min(...asked.map(startOf));
  return [...new Set(asked.map(({ node }) => node))]
    .map((node) => ({ node, ms: Math.min(...asked.filter((each) => each.node === node).map(startOf)) - sinceMs }))
    .filter(({ ms }) => ms > LATE_MS)
    .map(({ node, ms }) => ` ${node} asked only ${duration(ms)} later: it hung or was behind, see its log.`)
    .join('');
}

/** Describes the lost peers, refused peers and new leaders while these requests were open. */
function eventsDuring(asked: readonly Request[], seen: readonly Entry[]): string {
  const fromMs = Math.min(...asked.map(startOf));
  const toMs = Math.max(...asked.map(({ at }) => Date.parse(at)));
  const around = seen.filter(({ at }) => Date.parse(at) >= fromMs - LATE_MS && Date.parse(at) <= toMs);
  // A cosigner that stops loses all its peers, but it is the one that is away.
  const isStopping = ({ cosigner, at }: Entry): boolean =>
    seen.some((each) => {
      const laterMs = Date.parse(each.at) - Date.parse(at);
      return (
        each.cosigner === cosigner &&
        each.kind === 'process' &&
        each.what === 'stopped' &&
        laterMs >= 0 &&
        laterMs <= LATE_MS
      );
    });
  const lost = new Set(
    around.flatMap((entry) =>
      entry.kind === 'peer' && entry.state === 'lost' ? [isStopping(entry) ? entry.cosigner : entry.peer] : [],
    ),
  );
  const fenced = new Set(
    around.flatMap((entry) => (entry.kind === 'peer' && entry.state === 'fenced' ? [entry.peer] : [])),
  );
  const leaders = around.flatMap((entry) => (entry.kind === 'leader' && entry.leader !== '' ? [entry.leader] : []));
  // One that hung has lost the others as well, so their histories do not say which it was.
  const blames = (name: string): boolean =>
    around.some(
      (entry) => entry.cosigner === name && entry.kind === 'peer' && entry.state === 'lost' && !isStopping(entry),
    );
  const what =
    lost.size > 1 && [...lost].every(blames)
      ? 'lost each other: some hung, or the network was cut.'
      : `${lost.size === 1 ? 'was' : 'were'} away: see the log there.`;
  return [
    ...(lost.size === 0 ? [] : [` Meanwhile ${[...lost].sort().join(' and ')} ${what}`]),
    ...(fenced.size === 0
      ? []
      : [` ${[...fenced].join(' and ')} was refused: replace it (quorumsign members change --renew).`]),
    ...(leaders.length === 0 ? [] : [` ${leaders.at(-1)} became the leader.`]),
  ].join('');
}

function areDifferent(asked: readonly Request[]): boolean {
  // Another cosigner may say anything.
  const [first, ...others] = asked.flatMap(({ bytes }) => tryParseSignBytes(Buffer.from(bytes, 'base64')) ?? []);
  return first !== undefined && others.some((each) => !equalExceptTimestamp(first, each));
}

function lineOf(entry: Entry): string {
  return `${entry.at.slice(11, 23)}  ${entry.cosigner.padEnd(10)}  ${wordsOf(entry)}`;
}

/** Describes a history entry for an operator. */
export function wordsOf(entry: HistoryEntry): string {
  if (isRequest(entry)) {
    const what = `${entry.step} ${entry.chain} ${entry.height}/${entry.round} for ${entry.node}`;
    switch (entry.kind) {
      case 'signed':
        return `${what}: signed after ${entry.ms} ms`;
      case 'refused':
        return `${what}: REFUSED, ${entry.reason}`;
      case 'given-up':
        return `${what}: GIVEN UP after ${entry.ms} ms, ${entry.reason}`;
      case 'abandoned':
        return `${what}: the node had gone after ${entry.ms} ms`;
    }
  }
  switch (entry.kind) {
    case 'leader':
      return entry.leader === '' ? 'nobody leads' : `${entry.leader} leads (term ${entry.term})`;
    case 'peer':
      return `${entry.peer}: ${entry.state}${entry.reason === '' ? '' : `, ${entry.reason}`}`;
    case 'epoch':
      return `epoch ${entry.epoch} ${entry.what}`;
    case 'process':
      return `${entry.what}: ${entry.text}`;
    case 'gap':
      return `${entry.events} events are missing, because the disk did not take them`;
    case 'act': {
      const { by, login, through, what, reason, failure } = entry;
      if (failure !== undefined) return `${by}: ${what} has FAILED on ${through} (${failure})`;
      return `${by}${login && ` (${login})`} through ${through}: ${what}${reason ? `. Reason: ${reason}` : ''}`;
    }
  }
}
