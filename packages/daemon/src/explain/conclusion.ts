/** The verdict of `explain`: what the chain's commit says of a height, and whose fault a miss was. Pure. */

import type { HistoryEntry, RequestEvent } from '@quorumsign/home/history';
import { tryParseSignBytes } from '@quorumsign/sign-state';
import type { BlockReport } from '../chain/block-question.js';
import type { HeightReport } from '../history/questions.js';
import { LATE_MS, reasonsOf } from './story.js';
import { tooSlowFor } from './too-slow.js';
import { holdBefore, type Known, lostHistories, outageBefore, requestsOf } from './unasked.js';

type Request = HistoryEntry & RequestEvent;
type Signed = Request & { readonly kind: 'signed' };

export interface Conclusion {
  /** Where to look. Null: nothing went wrong, or it is not known. */
  readonly fault: 'node' | 'cluster' | 'other-signer' | null;
  readonly text: string;
}

export function concludeHeight(
  height: bigint,
  reports: readonly HeightReport[],
  block: BlockReport,
  now?: Date,
): Conclusion {
  const asked = requestsAt(height, reports);
  const isWhole = reports.every(({ problem }) => problem === undefined);
  const isUnasked = asked.length === 0 && block.inclusion === 'missed';
  const found =
    (isUnasked ? beforeRequests(height, reports, { block, now }) : undefined) ??
    outageOf(asked, reports, block) ??
    (isUnasked ? holdOrLostNode(height, reports, block) : undefined) ??
    conclude(asked, block, isWhole, gapIn(reports));
  const slow = found.fault === 'node' && block.inclusion === 'missed' ? tooSlowFor(height, reports, block) : undefined;
  const { fault, text }: Conclusion = slow === undefined ? found : { fault: 'cluster', text: slow };
  const others = block.withOthers ? '. Many other validators missed this block too' : '';
  return {
    fault: block.withOthers && fault === 'node' ? null : fault,
    text: `${text}${others}${block.readBy === undefined ? '' : ` (read by ${block.readBy})`}`,
  };
}

/**
 * The endpoints are asked only about today's keys. If the cluster signed at a height whose set has none
 * of them, it had another key then, and its signatures tell whether that one is in the commit.
 */
export function byKeyOfThen(height: bigint, reports: readonly HeightReport[], block: BlockReport): BlockReport {
  const { signatures, inclusion } = block;
  const signed = requestsAt(height, reports).filter((each): each is Signed => each.kind === 'signed');
  if (inclusion !== 'outside' || signatures === undefined || signed.length === 0) return block;
  const ours = signed.find(({ signature }) => signatures.includes(signature));
  if (ours !== undefined) return { ...block, inclusion: isForNil(ours) ? 'nil' : 'signed', signature: ours.signature };
  return reports.every(({ problem }) => problem === undefined) ? { ...block, inclusion: 'missed' } : block;
}

function requestsAt(height: bigint, reports: readonly HeightReport[]): Request[] {
  return requestsOf(reports).filter((entry) => BigInt(entry.height) === height);
}

/** Why the histories have no request, if the cause is not the node. */
function beforeRequests(height: bigint, reports: readonly HeightReport[], known: Known): Conclusion | undefined {
  const waiting = outageBefore(height, reports, known);
  const why = waiting ?? lostHistories(reports, known);
  if (why === undefined) return undefined;
  return { fault: waiting === undefined ? null : 'cluster', text: `not in the commit: ${why}` };
}

/** The history records neither holds nor connections of nodes, so this says only what is known of them. */
function holdOrLostNode(height: bigint, reports: readonly HeightReport[], block: BlockReport): Conclusion | undefined {
  const because = (why: string): Conclusion => ({ fault: null, text: `not in the commit: no node asked. ${why}` });
  if (block.heldBack === true)
    return because('The cluster stands by or is paused, and no other signer voted. It waits for quorumsign resume');
  if (block.nodesLost === true)
    return because('Nothing was signed since, and no node is connected now. Start the node, or read its log');
  const held = holdBefore(height, reports);
  return held === undefined ? undefined : because(held);
}

/** A node that has waited for its signer asks late, or not at all. That is not its fault. */
function outageOf(
  asked: readonly Request[],
  reports: readonly HeightReport[],
  block: BlockReport,
): Conclusion | undefined {
  if (block.inclusion !== 'missed' || block.lastPrecommitAt === undefined) return undefined;
  const decidedMs = Date.parse(block.lastPrecommitAt);
  const precommit = asked.find(({ step }) => step === 'precommit');
  const askedMs = precommit === undefined ? Number.POSITIVE_INFINITY : Date.parse(precommit.at);
  const isStart = (entry: HistoryEntry): boolean =>
    entry.kind === 'process' &&
    entry.what === 'started' &&
    Date.parse(entry.at) > decidedMs &&
    Date.parse(entry.at) < askedMs;
  const started = reports.filter(({ entries }) => entries.some(isStart));
  if (2 * started.length <= reports.length) return undefined;
  const names = started.map(({ cosigner, entries }) => {
    const before = entries.slice(0, entries.findIndex(isStart)).findLast((entry) => entry.kind === 'process');
    return before?.what === 'stopped' ? `${cosigner} (stopped at ${before.at}: ${before.text})` : cosigner;
  });
  const text = `not in the commit: the cluster was down. ${names.join(', ')} started only after that block: see their logs`;
  return { fault: 'cluster', text };
}

/** Where a signature may be that the histories do not show. Undefined: they have no known gap. */
function gapIn(reports: readonly HeightReport[]): string | undefined {
  const names = reports.flatMap(({ cosigner, entries }) =>
    entries.some(({ kind }) => kind === 'gap') ? cosigner : [],
  );
  if (names.length > 0) return `the disk of ${names.join(' and ')} did not take that part of the history`;
  return reports.some(({ problem }) => problem !== undefined) ? 'a cosigner that did not answer has it' : undefined;
}

function conclude(
  asked: readonly Request[],
  block: BlockReport,
  isWhole: boolean,
  gap: string | undefined,
): Conclusion {
  switch (block.inclusion) {
    case null:
      return { fault: null, text: whyNoCommit(block) };
    case 'outside':
      // Nodes ask only for the votes of a validator, and a removed key is no longer looked for.
      if (asked.some(({ kind }) => kind === 'signed'))
        return {
          fault: null,
          text: 'the key that the cluster has now was not in the active set at that height. The cluster may have had another key then',
        };
      return {
        fault: null,
        text: `the cluster's key was not in the active set at that height, so no vote of it was due${block.standing === undefined ? '' : `. ${block.standing}`}`,
      };
    case 'missed': {
      const why = whyMissed(asked, block, isWhole);
      return why.fault === 'node' ? (keptWaiting(asked, block) ?? why) : why;
    }
    case 'signed':
    case 'nil':
      return whoSigned(asked, block, gap);
  }
}

function whyNoCommit({ haltedAt, upgrade, problem }: BlockReport): string {
  if (haltedAt === undefined) return `not known, because no RPC endpoint gave the commit: ${problem}`;
  const why =
    upgrade === undefined
      ? 'The chain has halted or was rolled back, or these nodes are stuck'
      : `The chain stops there for the upgrade ${JSON.stringify(upgrade)}`;
  return `not ${upgrade === undefined ? 'known' : 'decided yet'}, because the RPC endpoints stay at height ${haltedAt}. ${why}`;
}

function whoSigned(asked: readonly Request[], block: BlockReport, gap: string | undefined): Conclusion {
  const isNil = block.inclusion === 'nil';
  const where = isNil ? 'in the commit, for nil' : 'in the commit';
  const precommits = asked.filter(({ step }) => step === 'precommit');
  const alike = precommits.filter((each): each is Signed => each.kind === 'signed' && isForNil(each) === isNil);
  const ours = alike.find(({ signature }) => (block.signature ?? signature) === signature);
  if (ours !== undefined) {
    const took = `${where}, signed by this cluster in ${duration(tookMs(ours, precommits))}`;
    if (!isNil) return { fault: null, text: took };
    const why = 'The node did not get the block or enough prevotes in time, or rejected the block: see its log';
    return { fault: 'node', text: `${took}. ${why}` };
  }
  const wasRefused = gap === undefined && precommits.length > 0 && asked.every(({ kind }) => kind === 'refused');
  const twice = precommits.some(({ kind, round }) => kind === 'signed' && round === block.round)
    ? '. This cluster signed a precommit in that round too, so the validator may have DOUBLE SIGNED: look for evidence in the next blocks'
    : '';
  if (block.heldBack === true || wasRefused)
    return { fault: 'other-signer', text: `${where}, signed by another signer${twice}` };
  // A history is not synced and has a size limit, so a gap in it proves no second signer.
  return {
    fault: null,
    text: `${where}, but no history has that signature. Another signer made it, as before a move, or ${gap ?? 'the history has lost it'}${twice}`,
  };
}

function whyMissed(asked: readonly Request[], block: BlockReport, isWhole: boolean): Conclusion {
  const precommits = asked.filter(({ step }) => step === 'precommit');
  const inRound = precommits.filter(({ round }) => round === (block.round ?? precommits.at(-1)?.round));
  const signed = inRound.find(({ kind }) => kind === 'signed');
  if (signed !== undefined) return lostAfterSigning(signed, inRound, block);
  if (inRound.length > 0) return notSigned(inRound, asked);
  // A node does not get to its precommit while it waits for its prevote.
  const last = asked.at(-1);
  const lastVote = asked.filter(({ step, round }) => step === last?.step && round === last.round);
  if (last !== undefined && !lastVote.some(({ kind }) => kind === 'signed')) return notSigned(lastVote, asked);
  const other = precommits.findLast(({ kind }) => kind === 'signed');
  if (other !== undefined) {
    const what = `signed${isForNil(other) ? ' for nil' : ''} in ${duration(tookMs(other, precommits))}`;
    const rounds = `that precommit is of round ${other.round}, and the block was decided in round ${block.round}`;
    return { fault: 'node', text: `${what}, but not in the commit: ${rounds}. Look at the node and its peers` };
  }
  if (last !== undefined && !isWhole)
    return {
      fault: null,
      text: 'not in the commit: whether a node asked for the precommit is not known, because a history is missing',
    };
  if (last !== undefined)
    return { fault: 'node', text: 'not in the commit: no node asked for the precommit. See the log of the node' };
  return { fault: null, text: `not in the commit: no node asked. ${whyUnasked(isWhole)}` };
}

/** A node that waits for one step is late for the next ones. That is not its fault. */
function keptWaiting(asked: readonly Request[], block: BlockReport): Conclusion | undefined {
  // The time between two requests that were short is the node's own.
  const waits = asked.filter(({ kind, ms }) => kind === 'given-up' || ms > LATE_MS);
  for (const wait of waits) {
    const isSame = ({ step, round }: Request): boolean => step === wait.step && round === wait.round;
    const vote = asked.filter(isSame);
    const signed = vote.find(({ kind }) => kind === 'signed');
    const end = signed ?? vote.at(-1) ?? wait;
    const ms = tookMs(end, waits.filter(isSame));
    if (ms <= LATE_MS || !explainsMiss(end, ms, asked, block)) continue;
    if (signed === undefined) return notSigned(vote, asked);
    return {
      fault: 'cluster',
      text: `not in the commit: the cluster took ${duration(ms)} for the ${wait.step}${whyGivenUp(vote)}`,
    };
  }
  return undefined;
}

/** Whether a wait of `ms` until `end` began before the block was decided, and the node did not catch up. */
function explainsMiss(end: Request, ms: number, asked: readonly Request[], block: BlockReport): boolean {
  const round = block.round ?? end.round;
  if (block.lastPrecommitAt === undefined) return end.round === round;
  const [endMs, decidedMs] = [Date.parse(end.at), Date.parse(block.lastPrecommitAt)];
  const caughtUp = asked.some(
    (each) =>
      each.kind === 'signed' && each.step === 'precommit' && each.round === round && Date.parse(each.at) < decidedMs,
  );
  return endMs - ms < decidedMs && !caughtUp && (end.round === round || decidedMs < endMs);
}

function whyUnasked(isWhole: boolean): string {
  const why = 'The node was down or behind, or no cosigner was connected to it';
  return isWhole ? why : `${why}. Or it asked a cosigner that did not answer`;
}

function lostAfterSigning(signed: Request, asked: readonly Request[], { lastPrecommitAt }: BlockReport): Conclusion {
  const ms = tookMs(signed, asked);
  const what = `signed${isForNil(signed) ? ' for nil' : ''} in ${duration(ms)}, but not in the commit`;
  if (ms > LATE_MS) return { fault: 'cluster', text: `${what}. The cluster was too slow${whyGivenUp(asked)}` };
  const askedAfterMs = lastPrecommitAt === undefined ? 0 : Date.parse(signed.at) - ms - Date.parse(lastPrecommitAt);
  const why =
    askedAfterMs > 0
      ? `The node asked ${duration(askedAfterMs)} after the last precommit of the commit, if the clocks agree. It was behind, or had waited for a signer: explain the first missed height before this one`
      : 'The node or its network lost the vote';
  return { fault: 'node', text: `${what}. ${why}` };
}

/**
 * A node that was kept waiting asks again when the cluster has gone on, and is refused then. So a
 * refusal is the cause only if no wait for an unsigned vote of the height came before it.
 *
 * @param vote - requests for one vote, none of them signed
 */
function notSigned(vote: readonly Request[], all: readonly Request[]): Conclusion {
  const refused = vote.find((each) => each.kind === 'refused');
  const isSigned = ({ step, round }: Request): boolean =>
    all.some((each) => each.kind === 'signed' && each.step === step && each.round === round);
  const isWait = ({ kind, ms }: Request): boolean => kind === 'given-up' || (kind === 'abandoned' && ms > LATE_MS);
  const waits = all.slice(0, refused && all.indexOf(refused)).filter((each) => isWait(each) && !isSigned(each));
  const asked = waits.length > 0 ? waits : vote;
  const what = `not in the commit: the ${asked[0]?.step} was`;
  if (refused !== undefined && waits.length === 0)
    return { fault: 'cluster', text: `${what} refused by the cluster: ${refused.reason}` };
  const reasons = whyGivenUp(waits);
  if (reasons !== '') return { fault: 'cluster', text: `${what} not signed in time${reasons}` };
  const ms = Math.max(...asked.map((each) => each.ms));
  return {
    fault: ms > LATE_MS ? 'cluster' : 'node',
    text: `${what} not signed when the node left, after ${duration(ms)}`,
  };
}

/** To end a sentence with. A sick disk shows only in the later ones of several reasons. */
function whyGivenUp(asked: readonly Request[]): string {
  const reasons = reasonsOf(asked.filter(({ kind }) => kind === 'given-up'));
  return reasons === '' ? '' : `: ${reasons}`;
}

/** From the first request for this vote to its signature. */
function tookMs(signed: Request, all: readonly Request[]): number {
  const starts = all.filter(({ round }) => round === signed.round).map(({ at, ms }) => Date.parse(at) - ms);
  return Date.parse(signed.at) - Math.min(...starts);
}

function isForNil({ bytes }: Request): boolean {
  const message = tryParseSignBytes(Buffer.from(bytes, 'base64'));
  return message !== undefined && message.blockId === undefined;
}

function duration(ms: number): string {
  return ms <= LATE_MS ? `${ms} ms` : `${(ms / 1000).toFixed(1)} s`;
}
