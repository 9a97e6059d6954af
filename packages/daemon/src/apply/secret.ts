/**
 * The secrets of a home besides its key shares. `cluster apply` runs the requests that need the passphrase with
 * the service's environment and credentials. A running cosigner reads the URLs and tokens of `notify` by itself.
 */

import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { refusedUnchanged, usageError } from '@quorumsign/base';
import {
  assertNothingThere,
  assertStopped,
  findPassphrase,
  type HomeContext,
  homePaths,
  loadConfig,
  readHomeRecipient,
  SERVICES,
  type Service,
} from '@quorumsign/home';
import {
  prepareHomeKey,
  readPreparedHomeKey,
  removePrivate,
  replacePrivateFile,
  sharesOfHomeKey,
  usePreparedHomeKey,
} from '@quorumsign/home/keystore';
import { PREPARED_KEY_FILE } from './delivery.js';
import type { PartRequest } from './messages.js';

/** `keys init` writes it into a home that has a key. No report names it, so no delivery is encrypted to it. */
export const NEXT_KEY_FILE = 'next-home-key.json';

/** As `keys init`, with the passphrase from a secret store. @throws Problem, Problem `key` */
export async function makeSecret(context: HomeContext, home: string, argv: readonly string[]): Promise<void> {
  const out = join(home, PREPARED_KEY_FILE);
  await assertNothingThere(out);
  const passphrase = await findPassphrase(context, { passphraseFile: undefined, command: { home, argv }, isNew: true });
  if (passphrase === undefined) throw usageError('keys.passphraseCommand gave no passphrase');
  await prepareHomeKey(out, { passphrase, workFactor: context.shareWorkFactor });
}

/** Writes nothing. @param command - in place of the home's own. @throws Problem; Problem `KEY_FILE_LOCKED` */
export async function trySecret(context: HomeContext, home: string, command: string[] | undefined): Promise<void> {
  const { keys, ...rest } = await loadConfig(home);
  const config = { ...rest, keys: { ...keys, passphraseCommand: command ?? keys.passphraseCommand } };
  await readHomeRecipient(context, { home, config, passphraseFile: context.environment.QUORUMSIGN_PASSPHRASE_FILE });
}

/** The key shares leave encrypted, as they do in a backup. @throws Problem `key` */
export async function readLockedShares(home: string): Promise<object> {
  const shares = await sharesOfHomeKey(homePaths(home).shares);
  return {
    homeKey: (await readPreparedHomeKey(join(home, NEXT_KEY_FILE))).recipient,
    shares: shares.map(({ file, content }) => ({ file, content: Buffer.from(content).toString('base64') })),
  };
}

/** @throws Problem `REFUSED`, `STORE_LOCKED`, `key` */
export async function relock(home: string, { homeKey, shares }: Extract<PartRequest, { do: 'relock' }>): Promise<void> {
  await assertStopped(home);
  const next = await readPreparedHomeKey(join(home, NEXT_KEY_FILE));
  if (next.recipient !== homeKey) throw refusedUnchanged('These key shares are for another key than the next one');
  const relocked = shares.map(({ before, after }) => ({
    before: Buffer.from(before, 'base64'),
    after: Buffer.from(after, 'base64'),
  }));
  await usePreparedHomeKey(homePaths(home).shares, next, relocked);
  await removePrivate([join(home, NEXT_KEY_FILE)]);
}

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
