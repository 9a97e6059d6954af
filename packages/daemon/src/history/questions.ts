/**
 * Cosigners ask each other for the history of a height when an operator runs `explain`. Questions
 * and answers are JSON. The other side may lie, so both are checked.
 */

import type { EpochedStatus } from '@quorumsign/core';
import {
  findBefore,
  findHeight,
  type HistoryEntry,
  historyBegin,
  historyEntrySchema,
  isRequest,
  type Span,
} from '@quorumsign/home/history';
import { z } from 'zod';
import type { Cosigner, OthersAnswer } from '../cosigner/cosigner-interface.js';
import { encodeMessage, readAnswer } from '../peer-questions/question-format.js';

/**
 * The story includes the events shortly before the first request and shortly after the last one.
 */
const BEFORE_MS = 3000;
const AFTER_MS = 3000;
/** An endpoint may name any time for a block. */
const SINCE_BLOCK_MS_MAX = 3_600_000;
/** The entries of all cosigners together may take this many bytes. */
const REPORTS_BYTES_MAX = 900_000;
/** Room for a sentence with the longest path. */
const PROBLEM_CHARS_MAX = 5000;

const heightQuestionSchema = z.object({
  chain: z.string(),
  height: z.string().regex(/^[0-9]{1,19}$/),
  /** The time span in which the asking cosigner has found requests. */
  from: z.iso.datetime().optional(),
  to: z.iso.datetime().optional(),
  /** No node asked for the height, so the last requests before it are wanted too. */
  before: z.boolean().optional(),
});
const questionSchema = z.object({ history: heightQuestionSchema });
const answerSchema = z.object({
  entries: z.array(historyEntrySchema),
  problem: z.string().max(PROBLEM_CHARS_MAX).optional(),
  since: z.iso.datetime().optional(),
});

/** One cosigner's history entries for a height. */
export const heightReportSchema = z.object({
  cosigner: z.string(),
  entries: z.array(historyEntrySchema),
  /** The reason why the cosigner reported no entries, or not all. */
  problem: z.string().optional(),
  /** It has left the cluster, so no answer was due. `problem` says what may be missing without it. */
  former: z.boolean().optional(),
  /** When its history begins. It is told only if no node asked for the height. */
  since: z.iso.datetime().optional(),
});
export type HeightReport = z.output<typeof heightReportSchema>;

/** A chain and a height of it. */
export const heightSchema = heightQuestionSchema.pick({ chain: true, height: true });
export type Height = z.output<typeof heightSchema>;

/**
 * Answers another cosigner.
 *
 * @param directory - the folder of the history.
 * @throws Error for any other question
 */
export async function answerQuestion(directory: string, question: unknown): Promise<Uint8Array> {
  const { chain, height, from, to, before } = questionSchema.parse(question).history;
  const span = from === undefined || to === undefined ? undefined : { from: new Date(from), to: new Date(to) };
  return encodeMessage(await findOwn(directory, { chain, height }, span, before));
}

/**
 * What this cosigner's history has for a height, and why that may not be all.
 *
 * @param before - look further down, if it has no request for the height or the one before
 */
export async function findOwn(
  directory: string,
  { chain, height }: Height,
  span: Span | undefined,
  before = false,
): Promise<Omit<HeightReport, 'cosigner'>> {
  let problem: string | undefined;
  const leftOut = (reason: string): void => {
    problem = reason;
  };
  const wanted = { chain, height: BigInt(height), span };
  const entries = await findHeight(directory, wanted, ({ message }) => leftOut(message), leftOut);
  if (before && !entries.some((entry) => isRequest(entry) && BigInt(entry.height) <= wanted.height)) {
    entries.push(...(await findBefore(directory, wanted, leftOut)));
    entries.sort((a, b) => a.n - b.n);
  }
  // `findHeight` has reported a history that cannot be read.
  const begin = before ? await historyBegin(directory).catch(() => undefined) : undefined;
  return { entries, ...(problem !== undefined && { problem }), ...(begin && { since: begin.at.toISOString() }) };
}

/**
 * Asks all cosigners twice: first for the requests, and then for the other events at that time. Not
 * every cosigner has a node that asked.
 *
 * @param own - name and history of this cosigner
 * @param missedAt - when the chain decided without the vote. A node may ask long after that, and
 *   the events in between say why
 */
export async function askForHeight(
  { chain, height }: Height,
  own: { readonly name: string; readonly directory: string },
  cosigner: Pick<Cosigner, 'askOthers'> & Partial<Pick<Cosigner, 'epochStatus'>>,
  missedAt: Promise<string | undefined> | undefined = undefined,
): Promise<HeightReport[]> {
  const ask = async (span: Span | undefined, before = false): Promise<HeightReport[]> => {
    const at = span === undefined ? {} : { from: span.from.toISOString(), to: span.to.toISOString() };
    const others = cosigner.askOthers(encodeMessage({ history: { chain, height, ...at, ...(before && { before }) } }));
    const found = await findOwn(own.directory, { chain, height }, span, before);
    const answers = await others;
    const reports = [{ cosigner: own.name, ...found }, ...answers.map(reportOf)];
    const absent = answers.flatMap(({ name, answer }) => (answer === undefined ? name : []));
    const epoch = absent.length === 0 ? undefined : cosigner.epochStatus?.();
    return epoch === undefined ? reports : excuseFormerMembers(reports, absent, epoch);
  };
  const reports = await ask(undefined);
  const entries = reports.flatMap((each) => each.entries);
  const span = spanOf(entries, height);
  const isAsked = entries.some((entry) => isRequest(entry) && entry.height === height);
  const all = await ask(span && backTo(span, await missedAt), !isAsked);
  return all.map((each) => ({ ...each, entries: firstOf(each.entries, REPORTS_BYTES_MAX / all.length) }));
}

/** A cosigner still dials the members of the epoch before, but those that were removed have ended. */
function excuseFormerMembers(
  reports: readonly HeightReport[],
  absent: readonly string[],
  { members, change, begunMs }: EpochedStatus,
): HeightReport[] {
  // In no epoch, this cosigner does not know who is a member.
  if (members.length === 0) return [...reports];
  const expected = [...members, ...(change?.parties ?? [])].map(({ name }) => name);
  const problem = gapOfFormerMember(reports, begunMs);
  return reports.flatMap((report) => {
    if (!absent.includes(report.cosigner) || expected.includes(report.cosigner)) return report;
    return problem === undefined ? [] : { ...report, former: true, problem };
  });
}

/**
 * @param leftMs - when this epoch began, which may be long after it left; 0: not known
 * @returns undefined if the height came after it had left
 */
function gapOfFormerMember(reports: readonly HeightReport[], leftMs: number): string | undefined {
  const missing = 'any requests that it took for this height are missing here';
  const requests = reports.flatMap(({ entries }) => entries).flatMap((entry) => (isRequest(entry) ? entry : []));
  const isLater = leftMs > 0 && requests.every(({ at, ms }) => Date.parse(at) - ms > leftMs + BEFORE_MS);
  // A refusal does not date a height: a node that lags asks for old ones.
  if (isLater && requests.some(({ kind }) => kind !== 'refused')) return undefined;
  const when = leftMs === 0 ? '' : ` (${new Date(leftMs).toISOString()} or earlier)`;
  return `that matters only if the height is from before it left${when}. Then ${missing}`;
}

function backTo({ from, to }: Span, at: string | undefined): Span {
  const atMs = at === undefined ? from.getTime() : Math.max(Date.parse(at), from.getTime() - SINCE_BLOCK_MS_MAX);
  return { from: new Date(Math.min(from.getTime(), atMs)), to };
}

/**
 * Keeps the first entries that fit. The admin socket carries one megabyte, and one cosigner must
 * not use it up.
 */
function firstOf(entries: readonly HistoryEntry[], bytesMax: number): HistoryEntry[] {
  let left = bytesMax;
  return entries.filter((entry) => {
    left -= Buffer.byteLength(JSON.stringify(entry));
    return left >= 0;
  });
}

/**
 * Returns the time span around the requests for a height, or around all entries if there was no
 * such request. It is undefined without entries.
 */
export function spanOf(entries: readonly HistoryEntry[], height: string): Span | undefined {
  if (entries.length === 0) return undefined;
  const asked = entries.filter((entry) => isRequest(entry) && entry.height === height);
  const times = (asked.length === 0 ? entries : asked).map(({ at }) => Date.parse(at));
  return { from: new Date(Math.min(...times) - BEFORE_MS), to: new Date(Math.max(...times) + AFTER_MS) };
}

function reportOf(answer: OthersAnswer): HeightReport {
  const read = readAnswer(answerSchema, 'history', answer);
  return { cosigner: answer.name, ...(typeof read === 'string' ? { entries: [], problem: read } : read) };
}
