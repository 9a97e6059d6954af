/**
 * Finds the passphrase. The first of these sources is used: the file from the flag,
 * `keys.passphraseCommand`, systemd's credential (`$CREDENTIALS_DIRECTORY/passphrase`,
 * systemd.exec(5)), a prompt on a terminal. It never comes from an argument or an environment
 * variable, because other users can read those.
 */

import { isUtf8 } from 'node:buffer';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { savedAs, usageError } from '@quorumsign/base';
import type { Config } from '../config/schema.js';
import type { HomeContext } from '../context.js';
import { badFile } from '../files/problems.js';
import { readFileAsIs } from '../files/text-file.js';
import { type PassphraseCommand, runPassphraseCommand } from './command.js';

/** Shorter ones can be guessed, even though scrypt is slow. */
const PASSPHRASE_CHARACTERS_MIN = 8;
export const PASSPHRASE_BYTES_MAX = 4096;

export interface PassphraseOptions {
  readonly passphraseFile: string | undefined;
  /** Only for the passphrase of the home whose quorumsign.yaml has it. */
  readonly command?: PassphraseCommand | undefined;
  /** Ask twice at a prompt. With a mistyped new passphrase, nobody could ever open the share. */
  readonly isNew: boolean;
  /** New shares are for homes that exist, so the passphrase may have to be as odd as theirs. */
  readonly isOfHomes?: boolean | undefined;
}

/** @param config - as it is in `home`, never from a backup or a change file */
export function passphraseCommandOf(home: string, { keys }: Config): PassphraseCommand | undefined {
  return keys.passphraseCommand && { home, argv: keys.passphraseCommand };
}

/**
 * @returns undefined if there is no file, no command, no credential and no terminal.
 * @throws Problem `USAGE`, `FILE`, `PASSPHRASE_COMMAND`
 */
export async function findPassphrase(context: HomeContext, options: PassphraseOptions): Promise<string | undefined> {
  if (options.passphraseFile === undefined && options.command !== undefined) {
    const printed = await runPassphraseCommand(options.command, context);
    return accept(printed.replace(/\r?\n$/, ''), 'the output of keys.passphraseCommand', options.isNew);
  }
  if (options.command !== undefined)
    context.stderr.write('warning: --passphrase-file is used, so keys.passphraseCommand is not run\n');
  const file = options.passphraseFile ?? (await credentialFile(context));
  if (file !== undefined) {
    const bytes = await readFileAsIs(file, PASSPHRASE_BYTES_MAX, 'write the passphrase into it');
    // The line end at the end of the file is not part of the passphrase. All else is, as in every release.
    const passphrase = bytes.toString('utf8').replace(/\r?\n$/, '');
    const unseen = unseenIn(bytes, passphrase);
    if (unseen !== undefined && options.isNew && options.isOfHomes !== true) {
      const problem = `the file ${unseen}, so the passphrase that you see would not open anything. Save it as plain UTF-8, with nothing around the passphrase`;
      throw badFile(file, problem);
    }
    if (unseen !== undefined)
      context.stderr.write(`warning: ${file} ${unseen}. That counts as a part of the passphrase\n`);
    return accept(passphrase, file, options.isNew);
  }
  if (context.promptSecret === undefined) return undefined;
  const first = accept(await context.promptSecret('Passphrase: '), 'the prompt', options.isNew);
  if (options.isNew && first !== (await context.promptSecret('Again: '))) {
    throw usageError('the two passphrases differ; nothing was written');
  }
  return first;
}

/** What an editor does not show. */
function unseenIn(bytes: Buffer, passphrase: string): string | undefined {
  const form = savedAs(bytes);
  if (form !== 'UTF-8') return `is saved as ${form}`;
  // All such bytes become one character, so a random file would be easy to guess.
  if (!isUtf8(bytes)) return 'has bytes that are not UTF-8';
  if (/[\r\n]/.test(passphrase) || passphrase === passphrase.trim()) return undefined;
  return `has a space ${passphrase === passphrase.trimEnd() ? 'before' : 'after'} the passphrase`;
}

async function credentialFile(context: HomeContext): Promise<string | undefined> {
  const directory = context.environment.CREDENTIALS_DIRECTORY;
  if (directory === undefined || directory === '') return undefined;
  const file = join(directory, 'passphrase');
  const found = await stat(file).catch(() => undefined); // Often absent: the unit may pass other credentials.
  return found?.isFile() === true ? file : undefined;
}

export function accept(passphrase: string, source: string, isNew: boolean): string {
  const lengthMin = isNew ? PASSPHRASE_CHARACTERS_MIN : 1;
  if (passphrase.length >= lengthMin && !/[\r\n]/.test(passphrase)) return passphrase;
  const found = /[\r\n]/.test(passphrase) ? 'several lines' : `${passphrase.length} characters`;
  const least = lengthMin === 1 ? 'a passphrase' : `a passphrase of at least ${lengthMin} characters`;
  throw badFile(source, `give ${least} on one line; this one has ${found}`);
}
