/** From an HTTP response to a JSON-RPC result, or to the reason why it has none. */

import type { IncomingHttpHeaders } from 'node:http';
import { gunzipSync } from 'node:zlib';
import type { Problem } from '@quorumsign/base';
import { z } from 'zod';
import { rpcFailed } from '../trouble.js';

const RETRY_MS_MIN = 1000;
const RETRY_MS_MAX = 3_600_000;
/** Parsed, `[{},{},…]` takes twenty times its size, and the parser cannot be interrupted. */
const VALUES_MAX = 500_000;

/** Providers put their refusal into a 200 with these codes or words. -32005 is "limit exceeded" of EIP-1474. */
const LIMIT_CODES: readonly number[] = [429, -32005, -32029];
const LIMIT_WORDS = /rate.?limit|too many requests|(request|rps) limit|quota/i;
const REFUSAL_CHARACTERS_MAX = 1000;

const envelope = z.object({ result: z.unknown().optional(), error: z.object({ code: z.int() }).nullish().catch(null) });

/** @throws Problem `RPC_FAILED` for a response whose body is not worth reading */
export function assertStatus(status: number, headers: IncomingHttpHeaders, authorization = ''): void {
  // CometBFT sends its own errors with 500 in some versions.
  if (status === 200 || status === 500) return;
  if (status === 429)
    throw rpcFailed('rate-limit', 'it limits the rate of requests (HTTP 429)', retryMs(headers['retry-after']));
  // nginx limits the rate with 503, and most proxies say the same of a node that is down.
  if (status === 503) {
    const text = 'it answers HTTP 503: its node may be down, or it limits the rate of requests';
    throw rpcFailed('unavailable', text, retryMs(headers['retry-after']));
  }
  if (status >= 300 && status < 400)
    throw rpcFailed('redirect', `it redirects (HTTP ${status}), which is never followed. Use the final URL`);
  if (status === 401 || status === 403)
    throw rpcFailed('http-status', `it denies access (HTTP ${status}). ${accessAdvice(authorization)}`);
  if (status === 407) throw proxyRefuses(status);
  if (status > 500) throw rpcFailed('down', `it answers HTTP ${status}: its node may be down`);
  throw rpcFailed('http-status', `it answers HTTP ${status}. Check that the URL is that of CometBFT's RPC`);
}

/** @throws Problem `RPC_FAILED` */
export function resultOf(method: string, status: number, body: Buffer): unknown {
  if (body.length > VALUES_MAX && countValues(body) > VALUES_MAX)
    throw rpcFailed('too-large', `its answer is too large: it has more than ${VALUES_MAX} values`);
  const text = body.toString('utf8');
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    if (status !== 200) throw rpcFailed('down', `it answers HTTP ${status}: its node may be down`);
    const what = text.trimStart().startsWith('<') ? 'with HTML, not with JSON' : 'with something that is not JSON';
    throw rpcFailed('no-json', `it answers ${what}. Check that the URL is that of CometBFT's RPC`);
  }
  const { result, error } = envelope.safeParse(parsed).data ?? {};
  if (!result && (LIMIT_CODES.includes(error?.code ?? 0) || LIMIT_WORDS.test(text.slice(0, REFUSAL_CHARACTERS_MAX))))
    throw rpcFailed('rate-limit', `it limits the rate of requests (an error inside HTTP ${status})`);
  if (error) throw rpcFailed('no-result', `it answers /${method} with the error ${error.code}`);
  if (result === undefined || result === null)
    throw rpcFailed('no-result', `it answers /${method} with null, or without a result`);
  return result;
}

/** A few bytes can unpack to gigabytes, so the limit holds for the unpacked size too. @throws Problem `RPC_FAILED` */
export function unpacked(body: Buffer, headers: IncomingHttpHeaders, bytesMax: number): Buffer {
  if (headers['content-encoding']?.toLowerCase() !== 'gzip') return body;
  try {
    // Not on the thread pool, where it could delay the sync of a mark.
    return gunzipSync(body, { maxOutputLength: bytesMax });
  } catch (error) {
    throw error instanceof RangeError ? tooLarge(bytesMax) : rpcFailed('no-json', 'it answers with broken gzip');
  }
}

export function proxyRefuses(status: number): Problem {
  const next = status === 407 ? 'Check the user and password in proxy' : 'See the log of the proxy';
  return rpcFailed('down', `its proxy answers HTTP ${status}. ${next}`);
}

export function tooLarge(bytesMax: number): Problem {
  return rpcFailed('too-large', `its answer is too large: it has more than ${bytesMax / 1024 / 1024} MiB`);
}

/** A password may end with a space, so it is sent as it is. But that is the likely cause of a refusal. */
function accessAdvice(authorization: string): string {
  const credentials = Buffer.from(/^Basic (.*)$/.exec(authorization)?.[1] ?? '', 'base64').toString();
  return /\s$/.test(credentials)
    ? 'The password ends with a space or tab: take that out of passwordFile'
    : 'Check the token, password or headers';
}

/** RFC 9110, section 10.2.3: seconds, or a date. */
function retryMs(header = ''): number | undefined {
  const ms = /^[0-9]+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - Date.now();
  return Number.isNaN(ms) ? undefined : Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, ms));
}

/** An upper bound: the commas and the opening brackets. */
function countValues(body: Buffer): number {
  let count = 0;
  for (let at = 0; at < body.length; at++) {
    const byte = body[at];
    if (byte === 0x2c || byte === 0x5b || byte === 0x7b) count++;
  }
  return count;
}
