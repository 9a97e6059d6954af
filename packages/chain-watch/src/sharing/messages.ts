/**
 * The question by which a cosigner fetches another's readings, and its answer. One question covers
 * all chains: it names only how far the asker has come in the other's numbered entries.
 *
 * An endpoint is named by a hash. Its URL never leaves the cosigner.
 */

import { createHash } from 'node:crypto';
import { FORMATS } from '@quorumsign/runtime';
import { z } from 'zod';
import { CAUSES } from '../problem.js';
import { BLOCK_MS_MAX, type Finding, type Reading } from '../reading.js';
import { heightText } from '../rpc/results.js';
import type { ValidatorKeys } from '../validator-keys.js';

/** Peers carry 512 KiB. The rest waits for the next question. */
export const ANSWER_BYTES_MAX = 384 * 1024;
const TEXT_CHARACTERS_MAX = 400;
const { version } = FORMATS.question;

const bytes = z
  .string()
  .max(512)
  .transform((text) => Buffer.from(text, 'base64'));
/** `run` changes when the numbers begin anew. */
const cursor = z.object({ run: z.string().max(64), number: z.int().min(0) });
const question = z.object({ version: z.literal(version), readings: cursor });

const finding = z.object({
  height: heightText,
  isCanonical: z.boolean(),
  precommits: z.array(z.object({ publicKey: bytes, signBytes: bytes, signature: bytes })).max(4),
  absence: z.enum(['missed', 'outside']).optional(),
  lacksMany: z.boolean().optional(),
});
const text = z.string().transform((found) => found.replace(/\p{C}/gu, ' ').slice(0, TEXT_CHARACTERS_MAX));
const reading = z.object({
  state: z.enum(['live', 'stale']),
  problem: z.object({ cause: z.enum(CAUSES).catch('malformed'), text }).optional(),
  height: heightText,
  timeMs: z.number(),
  ageMs: z.number().min(0),
  blockMs: z.number().min(1).max(BLOCK_MS_MAX).optional(),
  readTo: heightText,
});
/** With neither, the cosigner says that it has no usable reading of its own. */
const entry = z.object({ id: z.string(), finding: finding.optional(), reading: reading.optional() });
const answer = z.object({
  version: z.literal(version),
  /** Missing if the cosigner has no endpoints. */
  readings: cursor.optional(),
  hasMore: z.boolean().default(false),
  entries: z.array(entry),
});

export type Cursor = z.output<typeof cursor>;
export type Answer = z.output<typeof answer>;
export type ReportedFinding = z.output<typeof finding>;

export interface Entry {
  readonly number: number;
  readonly json: string;
}

/**
 * Cosigners share an endpoint if they look for the same keys there. User and password are left out,
 * because a peer could try passwords against the hash.
 */
export function sharedId(url: string, keys: ValidatorKeys): string {
  const { origin, pathname, search } = new URL(url);
  const all = JSON.stringify([keys.chainId, origin + pathname + search, keys.addresses]);
  return createHash('sha256').update(all).digest('base64url').slice(0, 16);
}

export function encodeQuestion(since: Cursor): Uint8Array {
  return encode(JSON.stringify({ version, readings: since }));
}

/** @returns undefined for any other question */
export function decodeQuestion(content: Uint8Array): Cursor | undefined {
  return question.safeParse(parse(content)).data?.readings;
}

export function encodeFinding(id: string, { height, isCanonical, precommits, absence, lacksMany }: Finding): string {
  const base64 = (each: Uint8Array): string => Buffer.from(each).toString('base64');
  const signed = precommits.map(({ publicKey, signBytes, signature }) => ({
    publicKey: base64(publicKey),
    signBytes: base64(signBytes),
    signature: base64(signature),
  }));
  return JSON.stringify({
    id,
    finding: { height: String(height), isCanonical, precommits: signed, absence, ...(lacksMany && { lacksMany }) },
  });
}

export function encodeReading(id: string, own: Reading | undefined, nowMs: number): string {
  if (own?.height === undefined || own.readTo === undefined) return JSON.stringify({ id });
  const { askedMs, height, readTo, ...rest } = own;
  return JSON.stringify({
    id,
    reading: { ...rest, height: String(height), readTo: String(readTo), ageMs: nowMs - askedMs },
  });
}

/** @param entries - in any order; those with the lowest numbers are sent */
export function encodeAnswer(last: Cursor, entries: readonly Entry[]): Uint8Array {
  let left = ANSWER_BYTES_MAX;
  const sent = entries
    .toSorted((a, b) => a.number - b.number)
    .filter(({ json }) => {
      left -= Buffer.byteLength(json) + 1;
      return left >= 0;
    });
  const hasMore = sent.length < entries.length;
  const readings = hasMore ? { run: last.run, number: sent.at(-1)?.number } : last;
  const head = JSON.stringify({ version, readings, hasMore }).slice(0, -1);
  return encode(`${head},"entries":[${sent.map(({ json }) => json).join(',')}]}`);
}

/** Of a cosigner without endpoints. */
export function encodeEmptyAnswer(): Uint8Array {
  return encode(JSON.stringify({ version, entries: [] }));
}

export function decodeAnswer(content: Uint8Array): Answer | undefined {
  return answer.safeParse(parse(content)).data;
}

function encode(json: string): Uint8Array {
  return new TextEncoder().encode(json);
}

function parse(content: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(content));
  } catch {
    return undefined; // The schema refuses it.
  }
}
