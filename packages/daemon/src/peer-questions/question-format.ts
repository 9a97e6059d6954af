/** The JSON in which cosigners ask each other for their status and history, with its version. */

import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { assertKnownVersion, FORMATS, isProblem, versionKey } from '@quorumsign/base';
import { ANSWER_BYTES_MAX } from '@quorumsign/net/peer';
import type { z } from 'zod';
import type { OthersAnswer } from '../cosigner/cosigner-interface.js';

/** No JSON begins with this byte, and all of gzip does. */
const GZIP_BEGIN = 0x1f;
/** 32 KiB for each of 256 chains. */
const UNPACKED_BYTES_MAX = 8 * 1024 * 1024;

/** Compresses an answer that is too large, such as a status with hundreds of troubled chains. */
export async function packed(answer: Uint8Array): Promise<Uint8Array> {
  return answer.length <= ANSWER_BYTES_MAX ? answer : promisify(gzip)(answer);
}

/** What cannot be unpacked stays as it is, and is no JSON. */
export async function unpacked(answer: Uint8Array): Promise<Uint8Array> {
  if (answer[0] !== GZIP_BEGIN) return answer;
  return promisify(gunzip)(answer, { maxOutputLength: UNPACKED_BYTES_MAX }).catch(() => answer);
}

export function encodeMessage(content: object): Uint8Array {
  return Buffer.from(JSON.stringify({ version: FORMATS.question.version, ...content }));
}

/**
 * @param sender - for the operator
 * @returns undefined if it is not JSON
 * @throws Problem `NEWER_RELEASE`
 */
export function decodeMessage(bytes: Uint8Array, sender: string, receiver = 'this cosigner'): unknown {
  let message: unknown;
  try {
    message = JSON.parse(Buffer.from(bytes).toString('utf8'));
  } catch {
    return undefined;
  }
  assertKnownVersion('question', versionKey(message), { sender, receiver });
  return message;
}

/**
 * @param what - the answer that is expected, for the operator
 * @returns the answer, or why there is none
 */
export function readAnswer<Answer extends object>(
  schema: z.ZodType<Answer>,
  what: string,
  { name, answer, problem = 'it did not answer' }: OthersAnswer,
): Answer | string {
  if (answer === undefined) return problem;
  try {
    return schema.safeParse(decodeMessage(answer, name)).data ?? `its answer is no ${what}`;
  } catch (error) {
    if (!isProblem(error, 'NEWER_RELEASE')) throw error;
    return error.message;
  }
}
