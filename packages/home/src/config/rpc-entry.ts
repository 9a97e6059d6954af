/**
 * `chains[].rpc`: the RPC endpoints of a chain. File paths are relative to the home. A URL may hold
 * a password or a token, so no message repeats it.
 */

import { z } from 'zod';

export const ENDPOINTS_MAX = 8;
const CHARACTERS_MAX = 4096;

export interface RpcConfig {
  readonly url: string;
  readonly caFile?: string | undefined;
  readonly headersFile?: string | undefined;
  readonly passwordFile?: string | undefined;
  readonly proxy?: string | undefined;
}

const path = z.string().min(1, 'expected a path').max(CHARACTERS_MAX);
const withFiles = z.strictObject({
  url: z.string().describe('http://, https:// or tcp://. A plain URL can stand for the whole entry'),
  caFile: path.optional().describe('A private CA, in place of the public ones'),
  headersFile: path.optional().describe('Lines of "Name: value", with mode 600'),
  passwordFile: path.optional().describe("The password of the URL's user, with mode 600"),
  proxy: z.string().max(CHARACTERS_MAX).optional().describe('An HTTP proxy. HTTP_PROXY is not read'),
});

const endpoint = z
  .union([z.string(), withFiles], 'give a URL, or { url: URL } with any of caFile, headersFile, passwordFile and proxy')
  .transform((found, context): RpcConfig => {
    const given = typeof found === 'string' ? { url: found } : found;
    const entry = { ...given, url: asHttp(given.url) };
    const message = rpcUrlProblem(entry.url) ?? filesProblem(entry) ?? proxyProblem(entry);
    if (message === undefined) return entry;
    context.addIssue({ code: 'custom', message });
    return z.NEVER;
  });

export const rpcEntry = z
  .array(endpoint, 'give a list of URLs, such as ["http://10.0.1.9:26657"]')
  .max(ENDPOINTS_MAX, `a chain can have at most ${ENDPOINTS_MAX} endpoints`)
  .superRefine((entries, context) => {
    // An entry with a problem of its own has no URL here.
    const urls = entries.map(({ url }) => (URL.canParse(url) ? new URL(url).href : undefined));
    for (const [index, url] of urls.entries())
      if (url !== undefined && urls.indexOf(url) < index)
        context.addIssue({ code: 'custom', path: [index], message: 'this URL is in the list twice' });
  })
  .optional();

/** A node's config.toml and client.toml write their RPC address with tcp://. */
export function asHttp(url: string): string {
  return url.replace(/^tcp:\/\//i, 'http://');
}

/** @returns undefined for the URL of an endpoint; otherwise the problem, without the URL */
export function rpcUrlProblem(text: string): string | undefined {
  if (text.length > CHARACTERS_MAX) return `the URL is longer than ${CHARACTERS_MAX} characters`;
  if (!/^https?:\/\//i.test(asHttp(text)))
    return 'the URL must begin with http://, https:// or tcp://, as in "http://10.0.1.9:26657"';
  if (!URL.canParse(text) || /[\s#]/.test(text))
    return 'this is no valid URL. Check the host and the port, and percent-encode special characters in a password or token';
  return new URL(text).port === '0' ? 'the port must be from 1 to 65535' : undefined;
}

function filesProblem({ url, caFile, passwordFile }: RpcConfig): string | undefined {
  const { protocol, username, password } = new URL(url);
  if (caFile !== undefined && protocol !== 'https:') return 'caFile needs a URL that begins with https://';
  if (passwordFile === undefined) return undefined;
  if (username === '') return 'passwordFile needs a user in the URL, as in USER@HOST';
  return password === '' ? undefined : 'the URL has a password already. Take it out, or remove passwordFile';
}

function proxyProblem({ proxy }: RpcConfig): string | undefined {
  if (proxy === undefined || (/^http:\/\/[^/?]+\/?$/i.test(proxy) && rpcUrlProblem(proxy) === undefined))
    return undefined;
  return 'proxy must be the URL of an HTTP proxy without a path, as in "http://10.0.1.2:3128"';
}

/** Whether it is only a scheme, a host and a port, and so has no secret and needs no file. */
export function isPlainEndpoint({ url, ...files }: RpcConfig): boolean {
  const { href, origin } = new URL(asHttp(url));
  return href === `${origin}/` && Object.values(files).every((path) => path === undefined);
}
