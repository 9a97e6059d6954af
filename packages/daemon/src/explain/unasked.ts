/** What the requests before a height say of why no node asked for it. Pure. */

import { pinnedIdOf } from '@quorumsign/base';
import { shellWord } from '@quorumsign/home';
import { type HistoryEntry, isRequest, type RequestEvent } from '@quorumsign/home/history';
import type { BlockReport } from '../chain/block-question.js';
import type { HeightReport } from '../history/questions.js';

/** A node that waits for its signer asks again within this time. */
const RETRY_MS_MAX = 15_000;
/** The history has no connections of nodes. */
const SEE_LOGS =
  'If the logs of the cosigners say "lost the connection to the node" or "cannot reach the node" at that time, it was stopped or cut off. Otherwise see its own log';
const SEE_RELAY_LOGS =
  'If the logs of the cosigners say "cannot reach the relay" at that time, the relay was away. If the log of the relay says "cannot reach the node", the node was. Otherwise see the log of the node';

type Request = HistoryEntry & RequestEvent;

/** What is known beside the histories. */
export interface Known {
  readonly block?: BlockReport | undefined;
  readonly now?: Date | undefined;
}

export function unaskedVerdict(height: bigint, reports: readonly HeightReport[], known: Known): string {
  const outage = outageBefore(height, reports, known);
  if (outage !== undefined) return outage;
  const requests = requestsOf(reports);
  const last = lastHeightBelow(height, requests).at(-1);
  const next = requests.find((each) => BigInt(each.height) > height);
  const near = [last ?? [], next ?? []].flat().map(requestWords).join(', and ');
  const inclusion = known.block?.inclusion ?? undefined;
  const lost = lostHistories(reports, known);
  if (lost !== undefined) return lost;
  const isHalted = known.block?.haltedAt !== undefined;
  const mayBeAhead = inclusion === undefined && next === undefined && !isHalted;
  return [
    `no node asked for height ${height}${near === '' ? ' or its neighbours' : `, but ${near}`}`,
    ...(mayBeAhead ? ['Perhaps the chain is not there yet'] : []),
    ...(last === undefined ? ['The history may not reach back so far (quorumsign history)'] : []),
    ...(mayBeMissed(known) && !isHalted ? [pinnedIdOf((last ?? next)?.node ?? '') ? SEE_RELAY_LOGS : SEE_LOGS] : []),
  ].join('. ');
}

/** A history that began after the block cannot show that no node asked. @returns undefined if none did */
export function lostHistories(reports: readonly HeightReport[], { block }: Known): string | undefined {
  const decidedMs = Date.parse(block?.lastPrecommitAt ?? '');
  const late = reports.filter(({ since }) => Date.parse(since ?? '') > decidedMs);
  if (late.length === 0) return undefined;
  const begins = late.map(({ cosigner, since }) => `${cosigner} begins at ${since}`).join(', and that of ');
  return `whether a node asked is not known. The history of ${begins}, after that block`;
}

/**
 * A node does not go on while it waits for a signature. So an outage shows only at its first height.
 *
 * @returns undefined unless it goes on, or the block was decided during it
 */
export function outageBefore(height: bigint, reports: readonly HeightReport[], known: Known): string | undefined {
  const requests = requestsOf(reports);
  const asked = lastHeightBelow(height, requests);
  const last = asked.findLast(({ kind }) => kind === 'given-up');
  if (last?.kind !== 'given-up' || !mayBeMissed(known)) return undefined;
  const until = asked.slice(0, asked.indexOf(last) + 1);
  const unsigned = until.slice(until.findLastIndex(({ kind }) => kind === 'signed') + 1);
  // Another cosigner may name any duration.
  const sinceMs = Math.max(0, Math.min(...unsigned.map(({ at, ms }) => Date.parse(at) - ms)));
  const since = new Date(sinceMs).toISOString();
  const endMs = Date.parse(last.at) + RETRY_MS_MAX;
  const isSigned = requests.slice(requests.indexOf(last)).some(({ kind }) => kind === 'signed');
  const where = `at height ${last.height}, so no node asked for height ${height}: quorumsign explain ${last.height} --chain ${shellWord(last.chain)}`;
  if (!isSigned && known.now !== undefined && known.now.getTime() <= endMs)
    return `the cluster cannot sign, at least since ${since}: ${last.reason}. ${last.node} still waits ${where}`;
  const decidedMs = Date.parse(known.block?.lastPrecommitAt ?? '');
  return decidedMs >= sinceMs && decidedMs <= endMs
    ? `the cluster could not sign from ${since} to ${last.at}: ${last.reason}. ${last.node} waited ${where}`
    : undefined;
}

/** A standby or pause that has ended shows only as a refusal, or as a lack of requests. @returns undefined for neither */
export function holdBefore(height: bigint, reports: readonly HeightReport[]): string | undefined {
  if (reports.some(({ problem }) => problem !== undefined)) return undefined;
  const asked = lastHeightBelow(height, requestsOf(reports));
  const last = asked.at(-1);
  if (last === undefined)
    return 'No earlier request is recorded either. The cluster may still have stood by, as before a move, or it had no node';
  // After a wait, a refusal only shows that the node came too late.
  return last.kind === 'refused' && !asked.some(({ kind }) => kind === 'given-up')
    ? `The last request before it, at height ${last.height}, was refused: ${last.reason}`
    : undefined;
}

function mayBeMissed({ block }: Known): boolean {
  return (block?.inclusion ?? 'missed') === 'missed';
}

export function requestsOf(reports: readonly HeightReport[]): Request[] {
  return reports
    .flatMap(({ entries }) => entries)
    .filter((entry): entry is Request => isRequest(entry))
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

/** The requests of the highest height below this one. */
function lastHeightBelow(height: bigint, requests: readonly Request[]): Request[] {
  const highest = requests
    .map((each) => BigInt(each.height))
    .reduce((best, each) => (each < height && each > best ? each : best), -1n);
  return requests.filter((each) => BigInt(each.height) === highest);
}

function requestWords(request: Request): string {
  const outcome = request.kind === 'signed' ? 'signed' : 'NOT signed';
  const reason = 'reason' in request ? `: ${request.reason}` : '';
  return `${request.node} asked for height ${request.height} at ${request.at} (${outcome}${reason})`;
}
