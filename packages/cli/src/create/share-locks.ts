/**
 * How new key shares are locked: each to the key of its own home (`--home-key`), all with one
 * passphrase, or not at all.
 */

import { usageError } from '@quorumsign/base';
import {
  findPassphrase,
  HOME_KEY_FORM,
  NEW_HOME_KEY_FORM,
  type PassphraseCommand,
  parseKeyOfHome,
  readKeyOfNewHome,
  type ShareLocks,
} from '@quorumsign/home';
import type { PreparedHomeKey } from '@quorumsign/home/keystore';
import type { CommandContext } from '../context.js';
import type { CreateFlags } from './create-options.js';
import { splitTarget } from './create-options.js';

export type LockFlags = Pick<CreateFlags, 'passphraseFile' | 'plaintextShares'> & Partial<Pick<CreateFlags, 'homeKey'>>;

type PublicKey = Pick<PreparedHomeKey, 'recipient'>;

/** For homes that are made here. @throws Problem `USAGE`, `FILE`, `key` */
export function locksForNewHomes(
  flags: LockFlags,
  names: readonly string[],
  context: CommandContext,
): Promise<ShareLocks<PreparedHomeKey>> {
  return chooseLocks(flags, names, context, { form: NEW_HOME_KEY_FORM, isOfHomes: false }, readKeyOfNewHome);
}

/** For shares that are copied into homes. @throws Problem `USAGE`, `FILE` */
export function locksForHomes(
  flags: LockFlags,
  names: readonly string[],
  context: CommandContext,
): Promise<ShareLocks<PublicKey>> {
  return chooseLocks(flags, names, context, { form: HOME_KEY_FORM, isOfHomes: true }, async (recipient, name) =>
    parseKeyOfHome({ name, recipient }),
  );
}

async function chooseLocks<Key extends PublicKey>(
  flags: LockFlags,
  names: readonly string[],
  context: CommandContext,
  { form, isOfHomes }: { readonly form: string; readonly isOfHomes: boolean },
  read: (value: string, name: string) => Promise<Key>,
): Promise<ShareLocks<Key>> {
  const { homeKey: given = [] } = flags;
  if (given.length === 0) {
    if (!isOfHomes && names.length > 1 && !flags.plaintextShares && flags.passphraseFile === undefined)
      throw usageError(
        `Each cosigner needs a secret of its own. Give --home-key ${form}. For a trial, --passphrase-file FILE locks all homes alike, and --plaintext-shares none`,
      );
    const passphrase = await passphraseForShares(flags, context, { isOfHomes }, `. Safest is --home-key ${form}`);
    if (passphrase !== undefined && names.length > 1)
      context.stderr.write(
        'warning: every cosigner needs this one passphrase, so it and the disks of enough cosigners are the key. With --home-key each has a secret of its own: see docs/separate-administrators.md#a-new-cluster\n',
      );
    return { homeKeys: undefined, passphrase };
  }
  if (flags.plaintextShares || flags.passphraseFile !== undefined)
    throw usageError(
      '--home-key needs no passphrase. Leave out --passphrase-file, QUORUMSIGN_PASSPHRASE_FILE and --plaintext-shares',
    );
  const homeKeys = new Map<string, Key>();
  for (const text of given) {
    const { name, value } = splitTarget(text, names, '--home-key');
    if (name === undefined) throw usageError(`Give --home-key ${form}`);
    if (homeKeys.has(name)) throw usageError(`--home-key names ${name} twice`);
    const key = await read(value, name);
    const [other] = [...homeKeys].find(([, each]) => each.recipient === key.recipient) ?? [];
    if (other !== undefined)
      throw usageError(
        `${other} and ${name} have the same home key, which would open two shares. Give --home-key ${form}`,
      );
    homeKeys.set(name, key);
  }
  const missing = names.filter((name) => !homeKeys.has(name));
  if (missing.length > 0) throw usageError(`The home key of ${missing.join(', ')} is missing. Give --home-key ${form}`);
  for (const [name, { recipient }] of homeKeys) context.stderr.write(`${name}: home key ${recipient}\n`);
  return { homeKeys, passphrase: undefined };
}

/**
 * The passphrase for new shares; undefined if they are to be stored unencrypted.
 *
 * @param otherWay - ends the advice if there is no passphrase
 * @throws Problem `USAGE`, `FILE`
 */
export async function passphraseForShares(
  { plaintextShares, passphraseFile }: LockFlags,
  context: CommandContext,
  sources: { readonly isOfHomes: boolean; readonly command?: PassphraseCommand | undefined },
  otherWay = '',
): Promise<string | undefined> {
  if (plaintextShares) {
    if (passphraseFile !== undefined) throw usageError('give --passphrase-file or --plaintext-shares, not both');
    return undefined;
  }
  const passphrase = await findPassphrase(context, { ...sources, passphraseFile, isNew: true });
  if (passphrase !== undefined) return passphrase;
  throw usageError(`give --passphrase-file FILE, or --plaintext-shares to store the shares in the clear${otherWay}`);
}
