/**
 * Parses the JSON of a file and checks it.
 *
 * For each wrong field the error says what was expected. It never repeats the value that was found,
 * which may be secret. Every schema has its own messages, which begin with "expected".
 */

import { assertKnownVersion, type Format, versionKey } from '@quorumsign/base';
import { z } from 'zod';
import { malformed } from './problems.js';

/**
 * In a long list every entry may have the same wrong field. The first few are enough for a reader.
 */
const ISSUES_MAX = 8;

/** @throws Problem `KEY_FILE_MALFORMED` */
export function parseJson<Schema extends z.ZodType>(file: string, bytes: Uint8Array, schema: Schema): z.infer<Schema> {
  return checkFields(file, readJson(file, bytes), schema);
}

/** For a file of our own. @throws Problem `NEWER_RELEASE`, `KEY_FILE_MALFORMED` */
export function parseVersioned<Schema extends z.ZodType>(
  format: Format,
  file: string,
  bytes: Uint8Array,
  schema: Schema,
): z.infer<Schema> {
  const value = readJson(file, bytes);
  assertKnownVersion(format, versionKey(value), file);
  return checkFields(file, value, schema);
}

/** Without a check of the fields. @throws Problem `KEY_FILE_MALFORMED` */
export function readJson(file: string, bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    // The parser's own message quotes the text, which may hold the key.
    throw malformed(file, 'this file is not JSON, or is cut short');
  }
}

/** @throws Problem `KEY_FILE_MALFORMED` */
export function checkFields<Schema extends z.ZodType>(file: string, value: unknown, schema: Schema): z.infer<Schema> {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const { issues } = parsed.error;
  const more = issues.length > ISSUES_MAX ? [`${issues.length - ISSUES_MAX} more`] : [];
  throw malformed(file, [...issues.slice(0, ISSUES_MAX).map((issue) => inWords(issue, value)), ...more].join('; '));
}

/** An object with these fields and no others. */
export function fields<Shape extends z.ZodRawShape>(shape: Shape) {
  const names = Object.keys(shape).join(', ');
  const error = ({ code }: { readonly code: string }): string =>
    code === 'unrecognized_keys' ? `expected no fields but ${names}` : `expected an object of ${names}`;
  return z.strictObject(shape, { error });
}

export function wholeNumber(min: number, max: number = Number.MAX_SAFE_INTEGER) {
  const upTo = max === Number.MAX_SAFE_INTEGER ? '' : ` to ${max}`;
  const expected = `expected a whole number from ${min}${upTo}`;
  return z.int(expected).min(min, expected).max(max, expected);
}

export function shortText(min: number, max: number) {
  const expected = `expected a text of ${min} to ${max} characters`;
  return z.string(expected).min(min, expected).max(max, expected);
}

function inWords(issue: z.core.$ZodIssue, root: unknown): string {
  // The path has only field names of the schema and positions in lists, and nothing of the file's
  // own text.
  const where = issue.path.length === 0 ? '' : `${issue.path.join('.')}: `;
  return `${where}${issue.message}, found ${foundAt(issue, root)}`;
}

function foundAt(issue: z.core.$ZodIssue, root: unknown): string {
  let value = root;
  for (const key of issue.path) {
    value = typeof value === 'object' && value !== null ? Reflect.get(value, key) : undefined;
  }
  if (value === undefined) return 'none';
  if (issue.code === 'unrecognized_keys') return 'others';
  // A number that is not whole also has the wrong type, but "found a number" would not say why.
  if (issue.code !== 'invalid_type' || issue.expected === 'int') return 'something else';
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'a list';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

/**
 * Strict base64 (RFC 4648, section 4) of a known length. Each value has exactly one spelling. So a
 * damaged character changes the value or is rejected.
 *
 * A schema for base64 text of exactly `length` bytes. It returns the bytes.
 */
export function base64Bytes(length: number) {
  const expected = `expected ${length} bytes in base64`;
  return z
    .string(expected)
    .refine((text) => {
      const bytes = Buffer.from(text, 'base64');
      return bytes.length === length && bytes.toString('base64') === text;
    }, expected)
    .transform((text) => Uint8Array.from(Buffer.from(text, 'base64')));
}

export function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}

/** @returns undefined if it is no JSON. The parser's message would quote the text, which may hold a key */
export function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The content of a file that people may read too. */
export function renderJson(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}
