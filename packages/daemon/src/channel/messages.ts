/**
 * The lines of JSON between the operator's computer and the one process that it has on a machine.
 *
 *     machine                      operator
 *     {"hello":1}             ->
 *                             <-   {"id":7,"request":…}
 *     {"id":7}                ->   a ping, each second
 *                             <-   {"id":7,"ageMs":900}   the request begins at the first answer
 *     {"id":7,"says":"…"}     ->
 *     {"id":7,"reply":…}      ->
 */

import type { Readable } from 'node:stream';
import { z } from 'zod';
import type { requestSchema as partSchema } from '../apply/messages.js';
import { operationSchema } from './operations.js';

export const HELLO = '{"hello":1}';
/** The backup of the largest cluster is about half of this. */
export const LINE_CHARACTERS_MAX = 32 * 1024 * 1024;

export const requestSchema = z.union([
  // `doPart` checks it. Its schema loads the whole cosigner, which a pause must not wait for.
  z.object({ part: z.custom<z.input<typeof partSchema>>((part) => part !== undefined) }),
  z.object({ operation: operationSchema, output: z.enum(['text', 'json']) }),
]);

const nextStepSchema = z.object({
  text: z.string(),
  /** The words after `quorumsign`. */
  command: z.array(z.string()).optional(),
  /** A command with the cluster's file takes this step itself. */
  onlyByHand: z.boolean().optional(),
});

const replySchema = z.object({
  /** The command's exit code. */
  code: z.int(),
  /** What it prints with `-o json`. */
  result: z.unknown().optional(),
  text: z.string(),
  next: z.array(nextStepSchema).optional(),
  refusal: z.object({ code: z.string(), message: z.string() }).optional(),
});

export const fromOperatorSchema = z.object({
  id: z.int(),
  request: z.unknown().optional(),
  /** How long ago the operator gave the command. A date would need the two clocks to agree. */
  ageMs: z.number().optional(),
});
export const fromMachineSchema = z.object({ id: z.int(), says: z.string().optional(), reply: replySchema.optional() });

export type Request = z.input<typeof requestSchema>;
export type CheckedRequest = z.output<typeof requestSchema>;
export type Reply = z.infer<typeof replySchema>;
export type NextStep = z.infer<typeof nextStepSchema>;

/** A pause should get through on a bad connection too, and a part is short. All else ends with its caller. */
export function outlastsCaller(request: Request): boolean {
  return 'part' in request || request.operation.do === 'pause';
}

/** @returns undefined for anything else. The reason is left out, because it can quote a private key */
export function parseJson<T>(schema: z.ZodType<T>, text: string): T | undefined {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

/** Unlike `readline`, this has a bound, and drops a last line that was cut off. */
export function readLines(input: Readable, onLine: (line: string) => void, onTooLong: () => void): void {
  let begun = '';
  input.setEncoding('utf8').on('data', (chunk: string) => {
    for (const [at, piece] of chunk.split('\n').entries()) {
      if (at > 0) onLine(begun);
      begun = at > 0 ? piece : begun + piece;
    }
    if (begun.length > LINE_CHARACTERS_MAX) onTooLong();
  });
}
