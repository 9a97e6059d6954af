/** Explains the events at a height from the histories of the cosigners. The functions are pure. */

import { pinnedIdOf, shellWord } from '@quorumsign/base';
import { type HistoryEntry, isRequest, type RequestEvent } from '@quorumsign/home/history';
import { equalExceptTimestamp, tryParseSignBytes } from '@quorumsign/sign-state';
import type { HeightReport } from '../history/questions.js';
import { type Known, unaskedVerdict } from './unasked.js';

/** A vote counts as late if signing it takes longer than this. */
export const LATE_MS = 1000;
/** A sentry that lags asks within this time. A later request is for another run of the chain. */
const LAG_MS_MAX = 600_000;

/** Release 0.3.0 and older wrote no code beside these reasons. */
const BELOW_MARK = /^height-regression|have a floor there$/;

const LOST_LATER =
  'all of it was signed in time. If a vote is not in the block all the same, it was lost after it had left the signer: look at the node and its peers';

type Seen = HistoryEntry & { readonly cosigner: string };
type Request = Seen & RequestEvent;

export interface Story {
  /** The outcome of each vote and proposal, with advice for the operator. */
  readonly verdicts: readonly string[];
  /** One line for each event, ordered by the cosigners' clocks. */
  readonly lines: readonly string[];
}

export function storyOf(height: bigint, reports: readonly HeightReport[], known: Known = {}): Story {
  // The chain has said whether the vote is in the block, so there is no need to guess.
  const isDecided = Boolean(known.block?.inclusion ?? known.block?.haltedAt);
  const seen = reports
    .flatMap(({ cosigner, entries }) => entries.map((entry): Seen => ({ ...entry, cosigner })))
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
  const requests = seen.filter((entry): entry is Request => isRequest(entry));
  const wanted = requests.filter((entry) => BigInt(entry.height) === height);
  const silent = reports.flatMap(gapsOf);
  const votes = byVote(wanted);
  const isInTime = votes.length > 0 && votes.every((asked) => signedAfterMs(asked) <= LATE_MS);
  const again = votes.flatMap((asked) => refusedAgain(asked) ?? []);
  const advice =
    again.length > 0 ? [adviceAfterReset(again)] : isInTime ? adviceFor(height, wanted, seen) : adviceBelowMark(wanted);
  return {
    verdicts: [
      ...(wanted.length === 0 ? [unaskedVerdict(height, reports, known)] : []),
      ...votes.map((asked) => verdictOf(asked, seen)),
      ...votes.flatMap(relayWords),
      ...silent,
      ...advice.filter((each) => !isDecided || each !== LOST_LATER),
    ],
    lines: seen.filter((entry) => !isRequest(entry) || BigInt(entry.height) === height).map(lineOf),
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

/** Returns advice for a height at which every vote was signed in time. */
function adviceFor(height: bigint, wanted: readonly Request[], seen: readonly Seen[]): string[] {
  const cause = causeOf(seen, Math.min(...wanted.map(startOf)), Math.max(...wanted.map(({ at }) => Date.parse(at))));
  const before = seen.filter(
    (entry): entry is Request => isRequest(entry) && BigInt(entry.height) === height - 1n && entry.step !== 'proposal',
  );
  const wasLate = byVote(before).some((asked) => signedAfterMs(asked) > LATE_MS);
  return [
    ...(cause === '' ? [] : [`${cause.trim()} No vote waited for that`]),
    wasLate
      ? `height ${height - 1n} was signed late, so the nodes may still have been behind here: quorumsign explain ${height - 1n}`
      : lastAdvice(wanted),
  ];
}

function lastAdvice(wanted: readonly Request[]): string {
  const refused = wanted.filter(({ kind }) => kind === 'refused');
  if (refused.length === 0) return LOST_LATER;
  const nodes = [...new Set(refused.map(({ node }) => node))].join(' and ');
  return `${nodes} was REFUSED (${refused.flatMap(reasonOf).at(-1)}), but another request for each vote was signed. That costs no vote if the node was only behind, or wanted another block. If it follows another chain, or one that has begun again, it gets no votes: see its log`;
}

/**
 * The last refusal of a vote that had been signed before, unless it only met a sentry that lags.
 *
 * @param asked - all requests for one vote or proposal, in the order of their ends
 */
function refusedAgain(asked: readonly Request[]): Request | undefined {
  const last = asked.findLast(({ kind }) => kind === 'refused');
  const signed = asked.filter(({ kind }) => kind === 'signed');
  const lastSigned = signed.at(-1);
  if (last === undefined || lastSigned === undefined) return undefined;
  const laterMs = Date.parse(last.at) - Date.parse(lastSigned.at);
  // Behind an address that nodes dial, several nodes have one name, and ask at the same moment.
  const isSameNode = laterMs > LATE_MS && signed.some(({ node }) => node === last.node);
  return isSameNode || laterMs > LAG_MS_MAX ? last : undefined;
}

function adviceAfterReset(refused: readonly Request[]): string {
  return `this height was asked for again, and refused. If the chain has begun again under the same id, see quorumsign state reset ${shellWord(refused[0]?.chain ?? '')}. Otherwise the node went back to an old height, and must catch up`;
}

/** A validator that has moved here has no history of the first heights of its chain. */
function adviceBelowMark(wanted: readonly Request[]): string[] {
  const refused = wanted.find(isRefusedByMark);
  // A request that was not refused shows that the mark passed this height only later.
  if (refused === undefined || wanted.some(({ kind }) => kind !== 'refused')) return [];
  return [
    `a higher height was signed before. If the chain has begun again under the same id, see quorumsign state reset ${shellWord(refused.chain)}. Otherwise the node is behind, and must catch up`,
  ];
}

function isRefusedByMark(request: Request): boolean {
  if (request.kind !== 'refused') return false;
  return request.code === undefined ? BELOW_MARK.test(request.reason) : request.code === 'MARK';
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
  const signed = asked.find(({ kind }) => kind === 'signed');
  return signed === undefined ? Number.POSITIVE_INFINITY : Date.parse(signed.at) - Math.min(...asked.map(startOf));
}

/** @param asked - all requests for one vote or proposal, in the order of their ends */
function verdictOf(asked: readonly Request[], seen: readonly Seen[]): string {
  const [first] = asked;
  if (first === undefined) return '';
  const name = nameOf(first);
  const again = refusedAgain(asked);
  if (again !== undefined) {
    const earlier = asked.find(({ kind }) => kind === 'signed')?.at;
    return `${name}: REFUSED for ${again.node} at ${again.at}: ${reasonOf(again)[0]}. An earlier request was signed, at ${earlier}.`;
  }
  const why = first.step === 'proposal' ? 'Each built a block of its own, as nodes do' : 'Find out why they disagree';
  const late = lateNodes(asked);
  const disagree = areDifferent(asked)
    ? ` The nodes asked for different blocks. Only one was signed, so that is safe.${late === '' ? ` ${why}.` : late}`
    : late;
  const tookMs = signedAfterMs(asked);
  if (tookMs <= LATE_MS) return `${name}: signed ${tookMs} ms after the first node had asked.${disagree}`;
  const sinceMs = Math.min(...asked.map(startOf));
  const cause = causeOf(seen, sinceMs, Math.max(...asked.map(({ at }) => Date.parse(at))));
  const reasons = reasonsOf(asked);
  if (tookMs === Number.POSITIVE_INFINITY) return `${name}: NOT signed. ${reasons}.${cause}${disagree}`;
  const until = reasons === '' ? '' : ` Until then: ${reasons}.`;
  return `${name}: signed late, ${(tookMs / 1000).toFixed(1)} s after the first node had asked.${until}${cause}${disagree}`;
}

/** Describes the nodes that asked long after the first one. */
function lateNodes(asked: readonly Request[]): string {
  const sinceMs = Math.min(...asked.map(startOf));
  return [...new Set(asked.map(({ node }) => node))]
    .map((node) => ({ node, ms: Math.min(...asked.filter((each) => each.node === node).map(startOf)) - sinceMs }))
    .filter(({ ms }) => ms > LATE_MS)
    .map(({ node, ms }) => ` ${node} asked only ${(ms / 1000).toFixed(1)} s later: it hung or was behind, see its log.`)
    .join('');
}

/** Describes the lost peers, refused peers and new leaders in a time span. */
function causeOf(seen: readonly Seen[], fromMs: number, toMs: number): string {
  const around = seen.filter(({ at }) => Date.parse(at) >= fromMs - LATE_MS && Date.parse(at) <= toMs);
  // A cosigner that stops loses all its peers, but it is the one that is away.
  const isStopping = ({ cosigner, at }: Seen): boolean =>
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

/** Each clause once, in the order of the requests. Several cosigners give reasons that mostly agree. */
export function reasonsOf(asked: readonly RequestEvent[]): string {
  return [...new Set(asked.flatMap(reasonOf).flatMap((reason) => reason.split('; ')))].join('; ');
}

/** Returns the reason why a request got no signature. */
function reasonOf(entry: RequestEvent): string[] {
  if (entry.kind === 'signed') return [];
  return ['reason' in entry ? entry.reason : 'the node had gone before it got an answer'];
}

function startOf({ at, ms }: Request): number {
  return Date.parse(at) - ms;
}

function areDifferent(asked: readonly Request[]): boolean {
  // Another cosigner may say anything.
  const [first, ...others] = asked.flatMap(({ bytes }) => tryParseSignBytes(Buffer.from(bytes, 'base64')) ?? []);
  return first !== undefined && others.some((each) => !equalExceptTimestamp(first, each));
}

function lineOf(entry: Seen): string {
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
  }
}
