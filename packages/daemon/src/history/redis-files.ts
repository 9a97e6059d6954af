/** Reads and checks the files that `audit.redis` names. */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { resolve } from 'node:path';
import { messageOf, Problem } from '@quorumsign/base';
import type { RedisConfig } from '@quorumsign/home';
import { readSavedFile } from '@quorumsign/home/keystore';
import type { RedisSettings } from '../redis/settings.js';

const DAY_MS = 86_400_000;
/** As for the other certificates of a home. */
const WARN_DAYS = 30;

/** @throws Problem `key`, `FILE` for a client certificate that TLS cannot use */
export async function readRedisSettings(home: string, cosigner: string, redis: RedisConfig): Promise<RedisSettings> {
  const { url: urls, sentinel, cluster, username } = redis;
  return {
    urls,
    sentinel,
    cluster,
    username,
    password: await read(home, redis.passwordFile, 'write the password of Redis into it, mode 600'),
    sentinelPassword: await read(
      home,
      redis.sentinelPasswordFile,
      'write the password of the Sentinels into it, mode 600',
    ),
    ca: await read(home, redis.caFile, "put the certificate of Redis' CA there", false),
    ...(await readClientCertificate(home, redis))?.pair,
    name: `quorumsign-${cosigner}`,
  };
}

/** What `config check` and `doctor` say. Nothing about Redis is an error, because signing goes on. */
export async function redisFileWarnings(
  home: string,
  cosigner: string,
  redis: RedisConfig,
  now: Date,
): Promise<string[]> {
  try {
    await readRedisSettings(home, cosigner, redis);
    if (redis.caFile !== undefined && redis.url.some((url) => new URL(url).protocol !== 'rediss:'))
      return ['audit.redis.caFile has no effect, because a URL with redis:// has no TLS. Use rediss://'];
    const { notAfter } = (await readClientCertificate(home, redis)) ?? {};
    if (notAfter === undefined) return [];
    const days = Math.floor((notAfter.getTime() - now.getTime()) / DAY_MS);
    if (days >= WARN_DAYS) return [];
    const when = days < 0 ? `expired on ${notAfter.toISOString()}` : `ends in ${days} days`;
    return [`the client certificate for Redis, ${redis.certificateFile}, ${when}. Renew it, and restart this cosigner`];
  } catch (error) {
    return [`Redis will get no history: ${messageOf(error)}`];
  }
}

async function read(home: string, file: string | undefined, remedy: string, isSecret = true) {
  if (file === undefined) return undefined;
  return (await readSavedFile(resolve(home, file), isSecret, remedy)).toString('utf8').trim();
}

async function readClientCertificate(home: string, { certificateFile, keyFile }: RedisConfig) {
  const certificate = await read(home, certificateFile, 'put the client certificate for Redis there', false);
  const key = await read(home, keyFile, 'put the key of the client certificate for Redis there, mode 600');
  if (certificate === undefined || key === undefined) return undefined;
  const fault = (file: string | undefined, problem: string, cause?: unknown) =>
    new Problem('FILE', problem, { place: resolve(home, file ?? ''), cause });
  const parse = <Parsed>(file: string | undefined, what: string, parser: () => Parsed): Parsed => {
    try {
      return parser();
    } catch (cause) {
      throw fault(file, `it does not hold ${what}`, cause);
    }
  };
  const leaf = parse(certificateFile, 'a certificate in PEM', () => new X509Certificate(certificate));
  const secret = parse(keyFile, 'a private key in PEM without a passphrase', () => createPrivateKey(key));
  if (!leaf.checkPrivateKey(secret)) throw fault(keyFile, `it is not the key of ${certificateFile}`);
  return { pair: { certificate, key }, notAfter: new Date(leaf.validTo) };
}
