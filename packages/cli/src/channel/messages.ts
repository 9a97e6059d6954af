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
import type { PartRequest } from '@quorumsign/daemon/apply';
import { type Act, givenActSchema } from '@quorumsign/home/history';
import { z } from 'zod';
import type { NextStep } from '../answer.js';
import type { Field, Values } from '../command-table/fields.js';
import type { Row } from '../command-table/row.js';
import { findOperation, type Operation, rowOf } from '../command-table/table.js';

export const HELLO = '{"hello":1}';
/** The backup of the largest cluster is about half of this. */
export const LINE_CHARACTERS_MAX = 32 * 1024 * 1024;

/** A step of `cluster apply`, or an operation of the table. */
export type Request = { readonly act?: Act | undefined } & (
  | { readonly part: PartRequest }
  | { readonly operation: Operation; readonly output: 'text' | 'json' }
);

const act = givenActSchema.optional();
const requestSchema = z.union([
  // `doPart` checks it. Its schema loads the whole cosigner, which a pause must not wait for.
  z.object({ part: z.custom<PartRequest>((part) => part !== undefined), act }),
  z.object({ operation: z.custom<Operation>(isOperation), output: z.enum(['text', 'json']), act }),
]);

const nextStepsSchema: z.ZodType<readonly NextStep[]> = z.array(
  z.object({ text: z.string(), command: z.array(z.string()).optional(), onlyByHand: z.boolean().optional() }),
);

const replySchema = z.object({
  /** The command's exit code. */
  code: z.int(),
  /** What it prints with `-o json`. */
  result: z.unknown().optional(),
  text: z.string(),
  next: nextStepsSchema.optional(),
  refusal: z.object({ code: z.string(), message: z.string() }).optional(),
});

export const fromOperatorSchema = z.object({
  id: z.int(),
  request: z.unknown().optional(),
  /** How long ago the operator gave the command. A date would need the two clocks to agree. */
  ageMs: z.number().optional(),
});
export const fromMachineSchema = z.object({ id: z.int(), says: z.string().optional(), reply: replySchema.optional() });

export type Reply = z.infer<typeof replySchema>;

/** @returns undefined for a request that this release does not know */
export function parseRequest(given: unknown): Request | undefined {
  return requestSchema.safeParse(given).data;
}

/** What a request may have beside the name of its row. A field of a newer release may be a guard, so an unknown one is refused. */
export function fieldsSchemaOf({ input = {} }: Row): z.ZodType {
  return z.strictObject(Object.fromEntries(Object.entries(input).map(([key, field]) => [key, schemaOf(field)])));
}

function isOperation(given: unknown): boolean {
  const { do: name, ...values }: Values = Object(given);
  const row = findOperation(name);
  return row !== undefined && fieldsSchemaOf(row).safeParse(values).success;
}

function schemaOf({ kind, isRequired, choices, sentAs }: Field): z.ZodType {
  if (sentAs !== undefined) return z.literal(sentAs);
  const schema = { text: choices ? z.enum(choices) : z.string(), list: z.array(z.string()), flag: z.boolean() }[kind];
  return isRequired ? schema : schema.optional();
}

/** A step of `cluster apply` is short, so it is not cancelled either. */
export function outlastsCaller(request: Request): boolean {
  return 'part' in request || rowOf(request.operation).outlastsCaller === true;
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
