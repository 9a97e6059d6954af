/** The conclusion of `explain`: what the chain's commit says of a height, and which cause fits the histories. Pure. */

import { pinnedIdOf } from '@quorumsign/base';
import type { HistoryEntry } from '@quorumsign/home/history';
import { tryParseSignBytes } from '@quorumsign/sign-state';
import { type Cause, type CauseCode, causeOf } from '../checks/causes.js';
import type { BlockReport } from './block-question.js';
import {
  type Case,
  duration,
  isSigned,
  LATE_MS,
  type Request,
  reasonsOf,
  requestsAt,
  sameVote,
  startOf,
  tookMs,
  withCause,
} from './requests.js';
import { holdBefore, lostHistories, outageBefore, whoWasAbsent } from './unasked.js';

/** As for a sick cosigner: two votes that each take a sixth of a block, but from 150 to 500 ms. */
const PART_OF_BLOCK = 1 / 3;
const WAIT_MS_MIN = 300;
const WAIT_MS_MAX = 1000;

export interface Conclusion {
  /** Where to look. Null: nothing went wrong, or it is not known. */
  readonly fault: NonNullable<Cause['fault']> | null;
  readonly text: string;
}

type Decided = Case & { readonly block: BlockReport };

/** What the commit and the histories show. Without a cause, nothing went wrong or it is not known why. */
interface Evidence {
  readonly shown: string;
  readonly cause?: CauseCode;
}

export function concludeHeight(known: Decided): Conclusion {
  const { chainId, block } = known;
  const found = evidenceOf(known);
  const cause = block.withOthers && blamesNode(found) ? undefined : found.cause;
  const shown = block.withOthers ? `${found.shown}. Many other validators missed this block too` : found.shown;
  const read = block.readBy === undefined ? shown : `${shown} (read by ${block.readBy})`;
  if (cause === undefined) return { fault: null, text: read };
  return { fault: causeOf(cause, chainId).fault ?? null, text: withCause(read, cause, chainId) };
}

/**
 * The endpoints are asked only about today's keys. If the cluster signed at a height whose set has none
 * of them, it had another key then, and its signatures tell whether that one is in the commit.
 */
export function byKeyOfThen({ asked, isWhole }: Case, block: BlockReport): BlockReport {
  const { signatures, inclusion } = block;
  const signed = asked.filter(isSigned);
  if (inclusion !== 'outside' || signatures === undefined || signed.length === 0) return block;
  const ours = signed.find(({ signature }) => signatures.includes(signature));
  if (ours !== undefined) return { ...block, inclusion: isForNil(ours) ? 'nil' : 'signed', signature: ours.signature };
  return isWhole ? { ...block, inclusion: 'missed' } : block;
}

function evidenceOf(known: Decided): Evidence {
  switch (known.block.inclusion) {
    case null:
      return whyNoCommit(known.block);
    case 'outside':
      return { shown: outsideWords(known) };
    case 'signed':
    case 'nil':
      return whoSigned(known);
    case 'missed': {
      if (known.asked.length === 0) return whyUnasked(known);
      const found = clusterDown(known) ?? whyMissed(known);
      // A node that has waited for its signer asks late, or not at all. That is not its fault.
      if (!blamesNode(found)) return found;
      const waited = keptWaiting(known) ?? found;
      return blamesNode(waited) ? (tooSlowForChain(known) ?? waited) : waited;
    }
  }
}

function blamesNode({ cause }: Evidence): boolean {
  return cause !== undefined && causeOf(cause, '').fault === 'node';
}

function whyNoCommit({ haltedAt, upgrade, problem }: BlockReport): Evidence {
  if (haltedAt === undefined) return { shown: `not known, because no RPC endpoint gave the commit: ${problem}` };
  const stay = `the RPC endpoints stay at height ${haltedAt}`;
  if (upgrade === undefined) return { shown: `not known, because ${stay}`, cause: 'halted' };
  return {
    shown: `not decided yet, because ${stay}. The chain stops there for the upgrade ${JSON.stringify(upgrade)}`,
  };
}

function outsideWords({ asked, block: { standing } }: Decided): string {
  // Nodes ask only for the votes of a validator, and a removed key is no longer looked for.
  if (asked.some(isSigned))
    return 'the key that the cluster has now was not in the active set at that height. The cluster may have had another key then';
  return `the cluster's key was not in the active set at that height, so no vote of it was due${standing === undefined ? '' : `. ${standing}`}`;
}

function whoSigned(known: Decided): Evidence {
  const { asked, block } = known;
  const isNil = block.inclusion === 'nil';
  const where = isNil ? 'in the commit, for nil' : 'in the commit';
  const precommits = asked.filter(({ step }) => step === 'precommit');
  const signed = precommits.filter(isSigned);
  const ours = signed.find(
    (each) => isForNil(each) === isNil && (block.signature ?? each.signature) === each.signature,
  );
  if (ours !== undefined) {
    const shown = `${where}, signed by this cluster in ${duration(tookMs(ours, sameVote(ours, asked)))}`;
    return isNil ? { shown, cause: 'block-late' } : { shown };
  }
  const gap = gapIn(known);
  const wasRefused = gap === undefined && precommits.length > 0 && asked.every(({ kind }) => kind === 'refused');
  const twice = signed.some(({ round }) => round === block.round)
    ? '. This cluster signed a precommit in that round too, so the validator may have DOUBLE SIGNED: look for evidence in the next blocks'
    : '';
  if (block.heldBack === true || wasRefused)
    return { shown: `${where}, signed by another signer${twice}`, cause: 'other-signer' };
  // A history is not synced and has a size limit, so a gap in it proves no second signer.
  return {
    shown: `${where}, but no history has that signature. Another signer made it, as before a move, or ${gap ?? 'the history has lost it'}${twice}`,
  };
}

/** Where a signature may be that the histories do not show. Undefined: they have no known gap. */
function gapIn({ entries, isWhole }: Case): string | undefined {
  const names = new Set(entries.flatMap(({ kind, cosigner }) => (kind === 'gap' ? cosigner : [])));
  if (names.size > 0) return `the disk of ${[...names].join(' and ')} did not take that part of the history`;
  return isWhole ? undefined : 'a cosigner that did not answer has it';
}

function whyUnasked(known: Decided): Evidence {
  const outage = outageBefore(known);
  if (outage !== undefined) return { shown: `not in the commit: ${outage}`, cause: 'no-quorum' };
  const lost = lostHistories(known);
  if (lost !== undefined) return { shown: `not in the commit: ${lost}` };
  return clusterDown(known) ?? holdOrLostNode(known);
}

/** The history records neither holds nor connections of nodes, so this says only what is known of them. */
function holdOrLostNode(known: Decided): Evidence {
  const unasked = 'not in the commit: no node asked';
  if (known.block.heldBack === true)
    return { shown: `${unasked}. The cluster stands by or is paused, and no other signer voted`, cause: 'paused' };
  if (known.block.nodesLost === true)
    return { shown: `${unasked}. Nothing was signed since, and no node is connected now`, cause: 'no-node' };
  const held = holdBefore(known);
  if (held !== undefined) return { shown: `${unasked}. ${held}` };
  const shown = known.isWhole ? unasked : `${unasked}, unless it asked a cosigner that did not answer`;
  return { shown, cause: whoWasAbsent(known) };
}

/** Most cosigners started between the block and the node's request for it. */
function clusterDown({ asked, reports, block }: Decided): Evidence | undefined {
  if (block.lastPrecommitAt === undefined) return undefined;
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
  return { shown: `not in the commit: ${names.join(', ')} started only after that block`, cause: 'cluster-down' };
}

function whyMissed({ asked, block, isWhole }: Decided): Evidence {
  const precommits = asked.filter(({ step }) => step === 'precommit');
  const inRound = precommits.filter(({ round }) => round === (block.round ?? precommits.at(-1)?.round));
  const signed = inRound.find(isSigned);
  if (signed !== undefined) return lostAfterSigning(signed, inRound, block);
  if (inRound.length > 0) return notSigned(inRound, asked);
  // A node does not get to its precommit while it waits for its prevote.
  const lastVote = asked.slice(-1).flatMap((last) => sameVote(last, asked));
  if (!lastVote.some(isSigned)) return notSigned(lastVote, asked);
  const other = precommits.findLast(isSigned);
  if (other !== undefined) {
    const rounds = `that precommit is of round ${other.round}, and the block was decided in round ${block.round}`;
    return { shown: `${signedButMissed(other, sameVote(other, asked))}: ${rounds}`, cause: 'block-late' };
  }
  if (isWhole) return { shown: 'not in the commit: no node asked for the precommit', cause: 'node-stuck' };
  return {
    shown: 'not in the commit: whether a node asked for the precommit is not known, because a history is missing',
  };
}

function lostAfterSigning(signed: Request, vote: readonly Request[], { lastPrecommitAt }: BlockReport): Evidence {
  const ms = tookMs(signed, vote);
  const shown = signedButMissed(signed, vote);
  if (ms > LATE_MS) return { shown: `${shown}${whyGivenUp(vote)}`, cause: 'cluster-slow' };
  const askedAfterMs = lastPrecommitAt === undefined ? 0 : Date.parse(signed.at) - ms - Date.parse(lastPrecommitAt);
  if (askedAfterMs <= 0) return { shown, cause: 'vote-lost' };
  const late = `The node asked ${duration(askedAfterMs)} after the last precommit of the commit, if the clocks agree`;
  return { shown: `${shown}. ${late}`, cause: 'node-late' };
}

function signedButMissed(signed: Request, vote: readonly Request[]): string {
  return `signed${isForNil(signed) ? ' for nil' : ''} in ${duration(tookMs(signed, vote))}, but not in the commit`;
}

/**
 * A node that was kept waiting asks again when the cluster has gone on, and is refused then. So a
 * refusal is the cause only if no wait for an unsigned vote of the height came before it.
 *
 * @param vote - requests for one vote, none of them signed
 */
function notSigned(vote: readonly Request[], all: readonly Request[]): Evidence {
  const refused = vote.find((each) => each.kind === 'refused');
  const isWait = ({ kind, ms }: Request): boolean => kind === 'given-up' || (kind === 'abandoned' && ms > LATE_MS);
  const waits = all
    .slice(0, refused && all.indexOf(refused))
    .filter((each) => isWait(each) && !sameVote(each, all).some(isSigned));
  const asked = waits.length > 0 ? waits : vote;
  const what = `not in the commit: the ${asked[0]?.step} was`;
  if (refused !== undefined && waits.length === 0)
    return { shown: `${what} refused by the cluster: ${refused.reason}`, cause: 'refused' };
  const reasons = whyGivenUp(waits);
  if (reasons !== '') return { shown: `${what} not signed in time${reasons}`, cause: 'no-quorum' };
  const ms = Math.max(...asked.map((each) => each.ms));
  const shown = `${what} not signed when the node left, after ${duration(ms)}`;
  return { shown, cause: ms > LATE_MS ? 'cluster-slow' : 'node-stuck' };
}

/** A node that waits for one step is late for the next ones. */
function keptWaiting({ asked, block }: Decided): Evidence | undefined {
  // The time between two requests that were short is the node's own.
  const waits = asked.filter(({ kind, ms }) => kind === 'given-up' || ms > LATE_MS);
  for (const wait of waits) {
    const vote = sameVote(wait, asked);
    const signed = vote.find(isSigned);
    const end = signed ?? vote.at(-1) ?? wait;
    const ms = tookMs(end, sameVote(wait, waits));
    if (ms <= LATE_MS || !explainsMiss(end, ms, asked, block)) continue;
    if (signed === undefined) return notSigned(vote, asked);
    const shown = `not in the commit: the cluster took ${duration(ms)} for the ${wait.step}${whyGivenUp(vote)}`;
    return { shown, cause: 'cluster-slow' };
  }
  return undefined;
}

/** Whether a wait of `ms` until `end` began before the block was decided, and the node did not catch up. */
function explainsMiss(end: Request, ms: number, asked: readonly Request[], block: BlockReport): boolean {
  const round = block.round ?? end.round;
  if (block.lastPrecommitAt === undefined) return end.round === round;
  const [endMs, decidedMs] = [Date.parse(end.at), Date.parse(block.lastPrecommitAt)];
  const caughtUp = asked.some(
    (each) => isSigned(each) && each.step === 'precommit' && each.round === round && Date.parse(each.at) < decidedMs,
  );
  return endMs - ms < decidedMs && !caughtUp && (end.round === round || decidedMs < endMs);
}

/**
 * On a quick chain, signatures that each take well under a second can still lose every block.
 *
 * @returns undefined unless every node waited too long for this chain
 */
function tooSlowForChain({ height, requests, block: { round } }: Decided): Evidence | undefined {
  const votes = requests.filter(({ step }) => step !== 'proposal');
  const beginMs = (wanted: bigint): number => Math.min(...requestsAt(wanted, votes).map(startOf));
  const gapsMs = [beginMs(height) - beginMs(height - 1n), beginMs(height + 1n) - beginMs(height)];
  const blockMs = Math.min(...gapsMs.filter((ms) => ms > 0));
  // A relay may ask several cosigners for one vote, and waits only for the quickest.
  const signed = requestsAt(height, votes)
    .filter((vote) => isSigned(vote) && vote.round === (round ?? vote.round))
    .sort((a, b) => a.ms - b.ms)
    .filter(
      (vote, index, sorted) =>
        pinnedIdOf(vote.node) === undefined ||
        index === sorted.findIndex(({ node, step }) => node === vote.node && step === vote.step),
    );
  const waitOf = (node: string): number => signed.reduce((sum, vote) => sum + (vote.node === node ? vote.ms : 0), 0);
  const [quickest] = signed.toSorted((a, b) => waitOf(a.node) - waitOf(b.node));
  if (quickest === undefined || !Number.isFinite(blockMs)) return undefined;
  const waitedMs = waitOf(quickest.node);
  if (waitedMs < Math.max(WAIT_MS_MIN, Math.min(WAIT_MS_MAX, PART_OF_BLOCK * blockMs))) return undefined;
  const shown = `not in the commit: the node waited ${waitedMs} ms for its votes at ${quickest.cosigner}, which is too long for this chain`;
  return { shown, cause: 'cluster-slow' };
}

/** To end a sentence with. A sick disk shows only in the later ones of several reasons. */
function whyGivenUp(asked: readonly Request[]): string {
  const reasons = reasonsOf(asked.filter(({ kind }) => kind === 'given-up'));
  return reasons === '' ? '' : `: ${reasons}`;
}

function isForNil({ bytes }: Request): boolean {
  const message = tryParseSignBytes(Buffer.from(bytes, 'base64'));
  return message !== undefined && message.blockId === undefined;
}
