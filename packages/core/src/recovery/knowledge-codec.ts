/**
 * What a home knows, as it goes to another machine: JSON in UTF-8, with bytes in base64. The same
 * knowledge always gives the same bytes, because the name of a recovered epoch is a hash of them.
 */

import { assertKnownVersion, FORMATS, type Origin, Problem, versionKey } from '@quorumsign/base';
import {
  CHAIN_ID_BYTES_MAX,
  decodeMarkRecord,
  encodeMarkRecord,
  isFloor,
  type MarkRecord,
  NEXT_KEY_ID_EXTRA_BYTES,
  ROUND_MAX,
} from '@quorumsign/sign-state';
import { z } from 'zod';
import { isMarkError } from '../signing/errors.js';
import { RESETS_APART_MAX } from '../signing/resets/chain-resets.js';
import { FLOORS_MAX } from '../signing/storage/chain-record.js';
import { DIGEST_DIGITS, INTENTS_MAX, SIGNED_MAX } from './known-chains.js';
import { distinct } from './lists.js';
import type { HomeKnowledge, KnownRecord } from './types.js';

/** A home needs about 1 KB for each chain, and 150 bytes more for each further folder with its share. */
export const KNOWLEDGE_BYTES_MAX = 4 * 1024 * 1024;
/** As many as a leader takes marks of. */
const CHAINS_MAX = 1024;
/** Folders, stores and members. Each recovery that is begun adds a folder and a store. */
const LIST_MAX = 256;
/** A precommit has under 200 bytes. */
const PRECOMMIT_CHARS_MAX = 1024;
const INT64_MAX = 2n ** 63n - 1n;
const UINT32_MAX = 2 ** 32 - 1;

const toBase64 = (bytes: Uint8Array): string => btoa(String.fromCharCode(...bytes));
const fromBase64 = (text: string): Uint8Array => Uint8Array.from(atob(text), (each) => each.charCodeAt(0));
const list = <T extends z.ZodType>(item: T, max = LIST_MAX) => z.array(item).max(max).readonly();
const hex = (digits: number) => z.string().regex(new RegExp(`^[0-9a-f]{${digits}}$`));
/** It goes to an operator's terminal. */
const text = (max: number) =>
  z
    .string()
    .min(1)
    .max(max)
    .regex(/^\P{Cc}*$/u);
const bytes = (length: number) =>
  z.codec(
    z.base64(),
    z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length === length),
    { decode: fromBase64, encode: toBase64 },
  );
const whole = (max: bigint) =>
  z.codec(z.string().regex(/^(0|[1-9][0-9]{0,19})$/), z.bigint().max(max), { decode: BigInt, encode: String });
const isEachOnce = <T>(keyOf: (item: T) => unknown) => {
  return (items: readonly T[]): boolean => distinct(items, keyOf).length === items.length;
};

const name = text(63);
const chainId = text(CHAIN_ID_BYTES_MAX);
const keyId = text(CHAIN_ID_BYTES_MAX + NEXT_KEY_ID_EXTRA_BYTES);
const place = text(4096);
const height = whole(INT64_MAX);
const epochName = z.union([z.literal(''), hex(16)]);
const epoch = z.strictObject({ number: z.int().min(0).max(UINT32_MAX), name: epochName });
const stand = z.strictObject({ name: hex(32), batches: whole(2n ** 64n - 1n) });
const mark = z.codec(z.base64(), z.custom<MarkRecord>(), {
  decode: (encoded) => decodeMarkRecord(fromBase64(encoded)),
  encode: (decoded) => toBase64(encodeMarkRecord(decoded)),
});
const members = list(z.strictObject({ name, identifier: z.int().min(1).max(UINT32_MAX) })).refine(
  isEachOnce((each: { name: string }) => each.name),
);
const epochFields = { epoch, threshold: z.int().min(1), members };
const isMajority = (of: { threshold: number; members: readonly unknown[] }): boolean =>
  2 * of.threshold > of.members.length && of.threshold <= of.members.length;
const knownEpoch = z.strictObject(epochFields).refine(isMajority);

const shares = z
  .strictObject({
    ...epochFields,
    chains: list(z.strictObject({ chainId: keyId, key: bytes(32), sharing: bytes(32).optional() }), CHAINS_MAX),
    recoveredFrom: list(epoch, LIST_MAX * LIST_MAX).optional(),
    restored: list(name).optional(),
  })
  // The configuration of a newcomer describes no epoch, and it has no shares of the first one.
  .refine((each) => each.chains.length === 0 || isMajority(each));

const store = z.strictObject({
  place,
  isCurrent: z.boolean(),
  stand,
  epoch,
  admission: z.enum(['admitted', 'first', 'recovered', 'refused']),
  begun: knownEpoch.optional(),
  ended: list(epochName),
  changes: list(z.strictObject({ from: knownEpoch, to: knownEpoch, holds: z.boolean(), isWithdrawn: z.boolean() })),
  remembered: list(z.strictObject({ cosigner: name, stand })),
});

const intent = z.strictObject({
  height,
  round: z.int().min(0).max(ROUND_MAX),
  step: z.enum(['proposal', 'prevote', 'precommit']),
  digest: hex(DIGEST_DIGITS),
});

const chain = z
  .strictObject({
    chainId,
    resetNumber: z.int().min(1).max(UINT32_MAX).optional(),
    isResetSince: z.literal(true).optional(),
    floor: mark.optional(),
    signed: list(z.strictObject({ mark, signature: bytes(64).optional(), place: place.optional() }), SIGNED_MAX),
    intents: list(intent, INTENTS_MAX),
    seen: z
      .strictObject({ height: whole(2n ** 64n - 1n), timeMs: z.int(), pace: z.int().min(1).optional() })
      .optional(),
  })
  .refine(({ chainId: id, floor }) => floor === undefined || (floor.chainId === id && isFloor(floor)))
  .refine(({ chainId: id, signed }) => signed.every((each) => each.mark.chainId === id));

const resetNumber = z.int().min(0).max(UINT32_MAX);
const signBytes = z.codec(z.base64().max(PRECOMMIT_CHARS_MAX), z.custom<Uint8Array>(), {
  decode: fromBase64,
  encode: toBase64,
});
const knownRecord = z.strictObject({
  chainId,
  resetNumber,
  resetMs: z.int().min(0),
  earlier: list(z.strictObject({ resetNumber, height }), RESETS_APART_MAX),
  hold: z.enum(['new', 'standby', 'operator', 'recovery']).optional(),
  number: z.int().min(0),
  provenVote: z.strictObject({ signBytes, signature: bytes(64) }).optional(),
  isEveryKey: z.literal(true).optional(),
  correctedFloors: list(whole(2n ** 64n - 1n), FLOORS_MAX).optional(),
  isGone: z.literal(true).optional(),
  keys: list(bytes(32), 2).optional(),
});
const knownRecords = list(knownRecord, CHAINS_MAX).refine(isEachOnce((each: { chainId: string }) => each.chainId));

const knowledge = z.strictObject({
  version: z.literal([1, FORMATS.homeKnowledge.version]),
  cluster: text(200),
  cosigner: name,
  shareSets: list(shares),
  furtherChains: list(z.strictObject({ chainId, keyOf: chainId }), CHAINS_MAX),
  hasStore: z.boolean(),
  stores: list(store).refine((stores) => stores.filter(({ isCurrent }) => isCurrent).length <= 1),
  chains: list(chain, CHAINS_MAX).refine(isEachOnce((each: { chainId: string }) => each.chainId)),
  knownRecords: knownRecords.optional(),
});

/** Backups have these fields, and the name of a recovered epoch is a hash of them. So they keep their first spelling. */
const SPELLINGS = [
  ['resetNumber', 'life'],
  ['provenVote', 'foreign'],
  ['correctedFloors', 'withdrawn'],
  ['knownRecords', 'standings'],
] as const;
const AS_STORED = new Map<string, string>(SPELLINGS);
const AS_READ = new Map<string, string>(SPELLINGS.map(([read, stored]) => [stored, read]));
/** No valid document is deeper, and a liar's must not exhaust the stack. */
const DEPTH_MAX = 8;

function respelled(value: unknown, spelling: ReadonlyMap<string, string>, depth = 0): unknown {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return value;
  if (Array.isArray(value)) return value.map((each) => respelled(each, spelling, depth + 1));
  const fields = Object.entries(value).map(([key, each]) => [
    spelling.get(key) ?? key,
    respelled(each, spelling, depth + 1),
  ]);
  return Object.fromEntries(fields);
}

/** As JSON, for a backup. */
export function encodeKnownRecords(all: readonly KnownRecord[]): unknown {
  return respelled(z.encode(knownRecords, all), AS_STORED);
}

/** @returns undefined if they are malformed */
export function decodeKnownRecords(found: unknown): readonly KnownRecord[] | undefined {
  return knownRecords.safeParse(respelled(found, AS_READ)).data;
}

/** @throws Problem `KNOWLEDGE_MALFORMED` if no other machine would take it */
export function encodeKnowledge(home: HomeKnowledge): Uint8Array {
  const version = home.knownRecords === undefined ? 1 : FORMATS.homeKnowledge.version;
  const encoded = z.safeEncode(knowledge, { ...home, version });
  if (!encoded.success) throw malformed(encoded.error);
  return withinLimit(new TextEncoder().encode(JSON.stringify(respelled(encoded.data, AS_STORED))));
}

/** @throws Problem `KNOWLEDGE_MALFORMED`, `NEWER_RELEASE` */
export function decodeKnowledge(encoded: Uint8Array, origin: Origin = 'what another home knows'): HomeKnowledge {
  let document: unknown;
  const limited = withinLimit(encoded);
  try {
    document = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(limited));
  } catch (cause) {
    throw new Problem('KNOWLEDGE_MALFORMED', 'it is not JSON in UTF-8', { cause });
  }
  assertKnownVersion('homeKnowledge', versionKey(document), origin);
  try {
    const { version: _, ...home } = knowledge.parse(respelled(document, AS_READ));
    return home;
  } catch (cause) {
    if (cause instanceof z.ZodError) throw malformed(cause);
    if (isMarkError(cause)) throw new Problem('KNOWLEDGE_MALFORMED', 'one of its marks cannot be read', { cause });
    throw cause;
  }
}

function withinLimit(encoded: Uint8Array): Uint8Array {
  if (encoded.length <= KNOWLEDGE_BYTES_MAX) return encoded;
  throw new Problem('KNOWLEDGE_MALFORMED', `it has ${encoded.length} bytes, and the limit is ${KNOWLEDGE_BYTES_MAX}`);
}

/** Names only the field. Its value may be a liar's text. */
function malformed(cause: z.ZodError): Problem {
  const field = cause.issues[0]?.path.join('.') || 'at its top';
  return new Problem('KNOWLEDGE_MALFORMED', `the field ${field} is not valid`, { cause });
}
