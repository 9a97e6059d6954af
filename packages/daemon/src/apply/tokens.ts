/** The URLs and tokens of `notify` that `cluster apply` keeps in a home. A running cosigner reads them by itself. */

import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SERVICES, type Service } from '@quorumsign/home';
import { removePrivate, replacePrivateFile } from '@quorumsign/home/keystore';

/** Relative to the home. */
export function tokenPath(service: Service): string {
  return `notify/${service}`;
}

export function tokenDigest(secret: string): string {
  return createHash('sha256').update(secret.trim()).digest('hex');
}

/** A file that cannot be read counts as missing, and is written again. */
export async function readTokenDigests(home: string): Promise<Record<string, string>> {
  const digests: Record<string, string> = {};
  for (const service of SERVICES) {
    const secret = await readFile(join(home, tokenPath(service)), 'utf8').catch(() => undefined);
    if (secret !== undefined) digests[service] = tokenDigest(secret);
  }
  return digests;
}

/** @param tokens - one without a secret is deleted */
export async function writeTokens(
  home: string,
  tokens: readonly { readonly service: Service; readonly secret?: string | undefined }[],
): Promise<void> {
  for (const { service, secret } of tokens) {
    const file = join(home, tokenPath(service));
    await (secret === undefined ? removePrivate([file]) : replacePrivateFile(file, `${secret}\n`));
  }
}
