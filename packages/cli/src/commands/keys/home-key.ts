/** `keys init` and `keys show --home-key`: the key to which the shares of one home are encrypted. */

import { Problem } from '@quorumsign/base';
import { type InitHomeKeyRequest, initHomeKey, readHomeRecipient } from '@quorumsign/home';
import { ConsoleError } from '@quorumsign/net/http';
import { z } from 'zod';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { ask } from '../admin.js';
import { loadCommandConfig } from '../usable-config.js';

export type InitFlags = InitHomeKeyRequest;

const answerSchema = z.object({ homeKey: z.string().nullable() });

/** It needs no home. @throws Problem `USAGE`, `FILE`, `WOULD_OVERWRITE`; KeystoreError */
export async function keysInit(flags: InitFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { out, homeKey } = await initHomeKey(context, flags);
  printAnswer(context, options, {
    json: { out, homeKey },
    text: [
      `home key  ${homeKey}`,
      `Give ${out} to cluster create or members admit: --home-key NAME=FILE. Check that it prints this key, then delete the file.`,
      'No other cosigner needs the passphrase. But without a backup key, only this passphrase opens your backups.',
      'Keep a copy of it elsewhere, or set up a backup key: see docs/operation/backing-up.md',
    ].join('\n'),
  });
}

/**
 * The public key is stored nowhere: a copy could be outdated, or be replaced without the
 * passphrase. It comes from the running cosigner, or else from the opened key.
 *
 * @throws Problem `USAGE`, `HOME`; KeystoreError `KEY_FILE_LOCKED`
 */
export async function showHomeKey(
  passphraseFile: string | undefined,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { home } = options;
  const { config } = await loadCommandConfig(home, context);
  const homeKey = (await askCosigner(options)) ?? (await readHomeRecipient(context, { home, config, passphraseFile }));
  const { cosigner } = config;
  if (homeKey === undefined) {
    const problem = `${cosigner} has no shares/home.key. If its key shares are encrypted, quorumsign config check says what to do`;
    throw new Problem({ code: 'HOME', problem });
  }
  printAnswer(context, options, { json: { cosigner, homeKey }, text: `${cosigner}=${homeKey}` });
}

/** @returns undefined if the cosigner does not run, or has no key */
async function askCosigner(options: GlobalOptions): Promise<string | undefined> {
  try {
    return (
      answerSchema.parse(await ask(options, { method: 'POST', path: '/keys/home', body: {} })).homeKey ?? undefined
    );
  } catch (error) {
    if (error instanceof ConsoleError && error.detail.code === 'ADMIN_UNREACHABLE') return undefined;
    throw error;
  }
}
