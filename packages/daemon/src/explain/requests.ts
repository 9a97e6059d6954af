/** The requests in the cosigners' histories, as the parts of `explain` read them. Pure. */

import { type HistoryEntry, isRequest, type RequestEvent } from '@quorumsign/home/history';
import { type CauseCode, causeOf } from '../checks/causes.js';
import type { HeightReport } from '../history/questions.js';
import type { BlockReport } from './block-question.js';

/** A vote counts as late if signing it takes longer than this. */
export const LATE_MS = 1000;

export type Entry = HistoryEntry & { readonly cosigner: string };
export type Request = Entry & RequestEvent;

/** All that is known of one height. */
export interface Case {
  readonly chainId: string;
  readonly height: bigint;
  readonly reports: readonly HeightReport[];
  /** Those of all reports, by the cosigners' clocks. */
  readonly entries: readonly Entry[];
  /** The requests among them, also those for other heights. */
  readonly requests: readonly Request[];
  /** The requests for this height. */
  readonly asked: readonly Request[];
  /** No cosigner has left anything out. */
  readonly isWhole: boolean;
  /** Undefined without `rpc`. */
  readonly block: BlockReport | undefined;
  readonly now: Date | undefined;
}

export function caseOf(given: Pick<Case, 'chainId' | 'height' | 'reports' | 'block' | 'now'>): Case {
  const entries = given.reports
    .flatMap(({ cosigner, entries }) => entries.map((entry): Entry => ({ ...entry, cosigner })))
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
  const requests = entries.filter((entry): entry is Request => isRequest(entry));
  const isWhole = given.reports.every(({ problem }) => problem === undefined);
  return { ...given, entries, requests, asked: requestsAt(given.height, requests), isWhole };
}

/** What the histories show, and then its row in the table of causes. */
export function withCause(shown: string, code: CauseCode, chainId: string): string {
  const { words, next } = causeOf(code, chainId);
  return `${shown}. Cause: ${words}. ${next}`;
}

export function requestsAt(height: bigint, requests: readonly Request[]): Request[] {
  return requests.filter((each) => BigInt(each.height) === height);
}

/** The requests for the same vote or proposal of a height. */
export function sameVote({ step, round }: Request, asked: readonly Request[]): Request[] {
  return asked.filter((each) => each.step === step && each.round === round);
}

export function isSigned(request: Request): request is Request & { readonly kind: 'signed' } {
  return request.kind === 'signed';
}

/** From the first of these requests to the end of `last`. */
export function tookMs(last: Request, vote: readonly Request[]): number {
  return Date.parse(last.at) - Math.min(...vote.map(startOf));
}

export function duration(ms: number): string {
  return ms <= LATE_MS ? `${ms} ms` : `${(ms / 1000).toFixed(1)} s`;
}

/** Each clause once, in the order of the requests. Several cosigners give reasons that mostly agree. */
export function reasonsOf(asked: readonly RequestEvent[]): string {
  return [...new Set(asked.flatMap(reasonOf).flatMap((reason) => reason.split('; ')))].join('; ');
}

/** Returns the reason why a request got no signature. */
export function reasonOf(entry: RequestEvent): string[] {
  if (entry.kind === 'signed') return [];
  return ['reason' in entry ? entry.reason : 'the node had gone before it got an answer'];
}

export function startOf({ at, ms }: Request): number {
  return Date.parse(at) - ms;
}
