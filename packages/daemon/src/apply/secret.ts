/**
 * The secrets of a home besides its key shares. `cluster apply` runs the requests that need the passphrase with
 * the service's environment and credentials. A running cosigner reads the URLs and tokens of `notify` by itself.
 */

import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { usageError } from '@quorumsign/base';
import {
  assertNothingThere,
  findPassphrase,
  type HomeContext,
  loadConfig,
  readHomeRecipient,
  SERVICES,
  type Service,
} from '@quorumsign/home';
import { prepareHomeKey, removePrivate, replacePrivateFile } from '@quorumsign/home/keystore';
import { PREPARED_KEY_FILE } from './delivery.js';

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
