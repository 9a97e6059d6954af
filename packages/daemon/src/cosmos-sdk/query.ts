/** One `abci_query`. The answer is an endpoint's word: it has no proof, and may have any shape. */

import { Problem } from '@quorumsign/base';
import { z } from 'zod';
import { height as heightText } from '../status/status-schema.js';

/** One JSON-RPC call to any endpoint of the chain. It must end, and must not reject. */
export type Request = (
  method: string,
  params: Readonly<Record<string, string>>,
) => Promise<{ readonly result: unknown } | { readonly problem: string }>;

export interface Answer {
  /** Empty if a store lacks the key. */
  readonly value: Uint8Array;
  readonly height: bigint;
}

/** `ErrUnknownRequest`, for a path or a store that the chain lacks. Since SDK 0.50, stores have their own. */
const UNKNOWN_REQUEST = ['sdk 6', 'store 4'];
const VALUE_CHARACTERS_MAX = 128 * 1024;

const resultSchema = z.object({
  response: z.object({
    code: z.int().default(0),
    codespace: z.string().default(''),
    log: z.string().default(''),
    value: z.string().max(VALUE_CHARACTERS_MAX).nullish(),
    height: heightText.default('0'),
  }),
});

/**
 * @returns undefined if the application does not know the path
 * @throws Problem `QUERY_UNUSABLE`
 */
export async function query(request: Request, path: string, data?: Uint8Array): Promise<Answer | undefined> {
  const answer = await request('abci_query', { path, data: Buffer.from(data ?? []).toString('hex') });
  if ('problem' in answer) throw new Problem('QUERY_UNUSABLE', answer.problem);
  const response = resultSchema.safeParse(answer.result).data?.response;
  if (response === undefined) throw malformed(path);
  const { code, codespace, log, value, height } = response;
  if (UNKNOWN_REQUEST.includes(`${codespace} ${code}`) || (code !== 0 && codespace === '')) return undefined;
  if (code !== 0) throw new Problem('QUERY_UNUSABLE', `the node answers ${path} with the error ${code}`);
  // A store that lacks the height answers as if it lacked the key. Only the log differs.
  if (data !== undefined && !value && log !== '') throw malformed(path);
  return { value: Buffer.from(value ?? '', 'base64'), height: BigInt(height) };
}

/** @throws Problem `QUERY_UNUSABLE` */
export function decode<T>(type: { decode(bytes: Uint8Array): T }, { value }: Answer, what: string): T {
  try {
    return type.decode(value);
  } catch {
    throw malformed(what);
  }
}

export function malformed(what: string): Problem {
  return new Problem('QUERY_UNUSABLE', `the node's answer for ${what} is malformed or too large`);
}
