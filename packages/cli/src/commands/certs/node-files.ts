/**
 * Reads the certificates and keys that an operator gives to a command, in any common form. If a key
 * needs a passphrase, this also gets the passphrase.
 */

import type { KeyObject } from 'node:crypto';
import { isProblem, Problem } from '@quorumsign/base';
import { readFileAsIs } from '@quorumsign/home';
import { isNodeKeyEncrypted, readNodeKey } from '@quorumsign/net/pki';
import type { CommandContext } from '../../context.js';

const PASSPHRASE_BYTES_MAX = 4096;
/** How many times the operator may try the passphrase at a prompt. */
const PROMPTS_MAX = 3;

export interface KeyPassphrase {
  readonly passphraseFile: string | undefined;
}

/**
 * Reads a key. If the key needs a passphrase, takes it from the file, or asks for it at a terminal.
 *
 * @throws Problem `NODE_KEY_MALFORMED`, `NODE_KEY_PASSPHRASE`, or `NODE_KEY_ENCRYPTED` if there is
 *   neither a file nor a terminal; Problem `FILE`
 */
export async function openKey(
  file: string,
  text: string,
  { passphraseFile }: KeyPassphrase,
  context: CommandContext,
): Promise<{ key: KeyObject; encrypted: boolean }> {
  if (!isNodeKeyEncrypted(file, text)) return { key: readNodeKey(file, text), encrypted: false };
  if (passphraseFile !== undefined) {
    // The line end at the end of the file is not part of the passphrase.
    const passphrase = String(
      await readFileAsIs(passphraseFile, PASSPHRASE_BYTES_MAX, 'write the passphrase into it'),
    ).replace(/\r?\n$/, '');
    return { key: readNodeKey(file, text, passphrase), encrypted: true };
  }
  for (let attempt = 1; context.promptSecret !== undefined; attempt++) {
    try {
      const passphrase = await context.promptSecret(`Passphrase of ${file}: `);
      return { key: readNodeKey(file, text, passphrase), encrypted: true };
    } catch (error) {
      const mistyped = isProblem(error, 'NODE_KEY_PASSPHRASE');
      if (!mistyped || attempt >= PROMPTS_MAX) throw error;
      context.stderr.write('not the passphrase of this key; try again\n');
    }
  }
  throw new Problem(
    'NODE_KEY_ENCRYPTED',
    `this private key is encrypted; give the passphrase, or store it without: openssl pkey -in ${file} -out PLAIN.pem`,
    { place: file },
  );
}
