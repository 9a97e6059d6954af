/** Finds the passphrase of the backup keys and the CA's key: in the file from the flag, or at a prompt. */

import { usageError } from '@quorumsign/base';
import type { HomeContext } from '../context.js';
import { badFile } from '../files/problems.js';
import { readTextFile } from '../files/text-file.js';
import type { OfflinePassphrase } from '../keystore/offline-key.js';
import { accept, PASSPHRASE_BYTES_MAX } from './find.js';

/** In place of a file. A command that can do without the passphrase then asks for it too. */
export const ASK_AT_TERMINAL = '-';

/**
 * @returns undefined if there is no file and no terminal
 * @throws Problem `USAGE`, `FILE`
 */
export async function findOfflinePassphrase(
  { promptSecret }: Pick<HomeContext, 'promptSecret'>,
  file: string | undefined,
  isNew: boolean,
): Promise<string | undefined> {
  if (file && file !== ASK_AT_TERMINAL) {
    // It may be typed from paper in ten years, so nothing that an editor hides is a part of it.
    const text = await readTextFile(file, PASSPHRASE_BYTES_MAX, 'write the offline passphrase into it');
    return acceptVisible(text.replace(/[\r\n]+$/, ''), file, isNew);
  }
  if (promptSecret === undefined) return undefined;
  const question = isNew ? 'A new offline passphrase, without which no backup opens: ' : 'Offline passphrase: ';
  const first = acceptVisible(await promptSecret(question), 'the prompt', isNew);
  if (isNew && first !== (await promptSecret('Again: ')))
    throw usageError('the two passphrases differ; nothing was written');
  return first;
}

/** For a command that opens one key, and seals none. */
export function offlinePassphraseOf(
  context: Pick<HomeContext, 'promptSecret'>,
  { offlinePassphraseFile }: { readonly offlinePassphraseFile?: string | undefined },
): OfflinePassphrase {
  return () => findOfflinePassphrase(context, offlinePassphraseFile, false);
}

function acceptVisible(passphrase: string, source: string, isNew: boolean): string {
  accept(passphrase, source, isNew);
  if (!isNew || (passphrase === passphrase.trim() && !/[\p{Cc}\ufffd]/u.test(passphrase))) return passphrase;
  throw badFile(source, 'give a passphrase in UTF-8, without control characters, and without a space at either end');
}
