/** What the requests before a height say of why no node asked for it. Pure. */

import { pinnedIdOf, shellWord } from '@quorumsign/base';
import { CAUSES, type CauseCode } from '../checks/causes.js';
import { type Case, isSigned, type Request, requestsAt, startOf } from './requests.js';

/** A node that waits for its signer asks again within this time. */
const RETRY_MS_MAX = 15_000;

/** The requests around a height that no node asked for. */
export function aroundUnasked(known: Case): string {
  const { height, block } = known;
  const explained = outageBefore(known) ?? lostHistories(known);
  if (explained !== undefined) return explained;
  const { last, next } = neighboursOf(known);
  const near = [last ?? [], next ?? []].flat().map(requestWords).join(', and ');
  const isDecided = Boolean(block?.inclusion ?? block?.haltedAt);
  const shown = [
    `no node asked for height ${height}${near === '' ? ' or its neighbours' : `, but ${near}`}`,
    ...(!isDecided && next === undefined ? ['Perhaps the chain is not there yet'] : []),
    ...(last === undefined ? ['The history may not reach back so far (quorumsign history)'] : []),
  ].join('. ');
  // With the chain's word, the conclusion names the cause.
  return isDecided ? shown : `${shown}. ${CAUSES[whoWasAbsent(known)].next}`;
}

/** The history has no connections of nodes. It only shows whether there is a relay. */
export function whoWasAbsent(known: Case): CauseCode {
  const { last, next } = neighboursOf(known);
  return pinnedIdOf((last ?? next)?.node ?? '') ? 'relay-absent' : 'node-absent';
}

/** A history that began after the block cannot show that no node asked. @returns undefined if none did */
export function lostHistories({ reports, block }: Case): string | undefined {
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
export function outageBefore({ height, requests, block, now }: Case): string | undefined {
  const asked = lastHeightBelow(height, requests);
  const last = asked.findLast(({ kind }) => kind === 'given-up');
  if (last?.kind !== 'given-up' || (block?.inclusion ?? 'missed') !== 'missed') return undefined;
  const until = asked.slice(0, asked.indexOf(last) + 1);
  const unsigned = until.slice(until.findLastIndex(isSigned) + 1);
  // Another cosigner may name any duration.
  const sinceMs = Math.max(0, Math.min(...unsigned.map(startOf)));
  const since = new Date(sinceMs).toISOString();
  const endMs = Date.parse(last.at) + RETRY_MS_MAX;
  const hasEnded = requests.slice(requests.indexOf(last)).some(isSigned);
  const where = `at height ${last.height}, so no node asked for height ${height}: quorumsign explain ${last.height} --chain ${shellWord(last.chain)}`;
  if (!hasEnded && now !== undefined && now.getTime() <= endMs)
    return `the cluster cannot sign, at least since ${since}: ${last.reason}. ${last.node} still waits ${where}`;
  const decidedMs = Date.parse(block?.lastPrecommitAt ?? '');
  return decidedMs >= sinceMs && decidedMs <= endMs
    ? `the cluster could not sign from ${since} to ${last.at}: ${last.reason}. ${last.node} waited ${where}`
    : undefined;
}

/** A standby or pause that has ended shows only as a refusal, or as a lack of requests. @returns undefined for neither */
export function holdBefore({ height, requests, isWhole }: Case): string | undefined {
  if (!isWhole) return undefined;
  const asked = lastHeightBelow(height, requests);
  const last = asked.at(-1);
  if (last === undefined)
    return 'No earlier request is recorded either. The cluster may still have stood by, as before a move, or it had no node';
  // After a wait, a refusal only shows that the node came too late.
  return last.kind === 'refused' && !asked.some(({ kind }) => kind === 'given-up')
    ? `The last request before it, at height ${last.height}, was refused: ${last.reason}`
    : undefined;
}

function neighboursOf({ height, requests }: Case): Record<'last' | 'next', Request | undefined> {
  const next = requests.find((each) => BigInt(each.height) > height);
  return { last: lastHeightBelow(height, requests).at(-1), next };
}

/** The requests of the highest height below this one. */
function lastHeightBelow(height: bigint, requests: readonly Request[]): Request[] {
  const highest = requests
    .map((each) => BigInt(each.height))
    .reduce((best, each) => (each < height && each > best ? each : best), -1n);
  return requestsAt(highest, requests);
}

function requestWords(request: Request): string {
  const outcome = request.kind === 'signed' ? 'signed' : 'NOT signed';
  const reason = 'reason' in request ? `: ${request.reason}` : '';
  return `${request.node} asked for height ${request.height} at ${request.at} (${outcome}${reason})`;
}
