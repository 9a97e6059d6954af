/** `audit.redis`: where the history is sent to. File paths are relative to the home. */

import { z } from 'zod';

const STREAM_PATTERN = /^[A-Za-z0-9._:-]{1,128}$/;
const SERVERS_MAX = 16;

const url = z
  .union([z.string(), z.array(z.string()).min(1).max(SERVERS_MAX)], 'expected redis://HOST:PORT, or a list of such')
  .transform((found, context) => {
    const urls = typeof found === 'string' ? [found] : found;
    const message = urls.map(urlProblem).find((problem) => problem !== undefined);
    if (message === undefined) return urls;
    context.addIssue({ code: 'custom', message });
    return z.NEVER;
  });
const path = z.string().min(1, 'expected a path');
const name = z.string().min(1, 'expected a name');

export const redisEntry = z
  .strictObject({
    url: url.describe('redis://HOST:PORT/DATABASE or rediss://; a list with sentinel or cluster'),
    sentinel: name.optional().describe('What the Sentinels at url call the master'),
    cluster: z.boolean().default(false).describe('url has servers of a Redis Cluster'),
    username: name.optional().describe('The Redis user'),
    passwordFile: path.optional().describe('Its password, with mode 600'),
    sentinelPasswordFile: path.optional().describe("The Sentinels' password"),
    caFile: path.optional().describe('A private CA'),
    certificateFile: path.optional().describe('A client certificate'),
    keyFile: path.optional().describe('Its key, with mode 600'),
    stream: z
      .string()
      .regex(STREAM_PATTERN, 'expected a name of at most 128 letters, digits, dots, colons, dashes and underscores')
      .default('quorumsign')
      .describe('The key of the stream, which clusters can share'),
    maxLength: z
      .int()
      .min(1000, 'expected at least 1000')
      .max(1_000_000_000)
      .default(100_000)
      .describe('Redis drops the oldest events above about this number'),
  })
  .superRefine(({ url: urls, sentinel, cluster, sentinelPasswordFile, certificateFile, keyFile }, context) => {
    const fail = (key: string, message: string) => context.addIssue({ code: 'custom', path: [key], message });
    if (sentinel !== undefined && cluster) fail('cluster', 'give sentinel or cluster, not both');
    if (urls.length > 1 && sentinel === undefined && !cluster)
      fail('url', 'several URLs need sentinel: NAME or cluster: true');
    if (new Set(urls.map((text) => text.split(':')[0])).size > 1)
      fail('url', 'the URLs mix redis:// and rediss://; use one of them for all');
    if (sentinel === undefined && sentinelPasswordFile !== undefined)
      fail('sentinelPasswordFile', 'it needs sentinel: NAME');
    if (certificateFile === undefined && keyFile !== undefined) fail('keyFile', 'a key needs its certificateFile');
    if (certificateFile !== undefined && keyFile === undefined)
      fail('certificateFile', 'a client certificate needs its keyFile');
    if (certificateFile !== undefined && urls.some((text) => new URL(text).protocol !== 'rediss:'))
      fail('certificateFile', 'a client certificate needs a URL that begins with rediss://');
  });

export type RedisConfig = z.output<typeof redisEntry>;

function urlProblem(text: string): string | undefined {
  const found = URL.canParse(text) ? new URL(text) : undefined;
  if (found === undefined || !/^rediss?:$/.test(found.protocol) || found.hostname === '')
    return 'expected redis://HOST:PORT, or rediss://HOST:PORT with TLS';
  if (found.username !== '' || found.password !== '')
    return 'a password must not be here, because many can read this file; put it into a file, and name that in passwordFile';
  if (!/^\/?$|^\/[0-9]{1,5}$/.test(found.pathname) || found.search !== '')
    return 'expected nothing behind the port but the number of a database, as in redis://HOST:PORT/0';
  return undefined;
}
