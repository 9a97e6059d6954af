/** `keys add-seed`: with the sealed seed, `keys export` can write a priv_validator_key.json again. */

import { addSeed, sealKeyFile } from '@quorumsign/home';
import {
  addressOf,
  keyOfSealedSeed,
  parseSealedSeed,
  readSavedFile,
  renderSealedSeed,
  writePrivateFile,
} from '@quorumsign/keystore';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { usageError } from '../../errors.js';

export interface AddSeedFlags {
  readonly key?: string;
  readonly sealed?: string;
  readonly out?: string;
}

/** @throws CliError `USAGE`; HomeError `REFUSED`, `RETIRED`; KeystoreError */
export async function keysAddSeed(flags: AddSeedFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const sealed = await sealedSeedOf(flags);
  const { out } = flags;
  if (out !== undefined) {
    await writePrivateFile(out, renderSealedSeed(sealed));
    const address = addressOf(keyOfSealedSeed(sealed));
    const text = `${out} has the sealed seed of ${address}. Copy it to each cosigner, and run there: quorumsign keys add-seed --sealed FILE`;
    return printAnswer(context, options, { json: { address, out }, text });
  }
  const added = await addSeed(options.home, sealed);
  const has = `This home has the sealed seed of ${added.chainIds.join(', ')} (${added.address})`;
  printAnswer(context, options, {
    json: added,
    text: added.isNew ? `${has} now, and needs a new backup` : `${has} already`,
  });
}

/** @throws CliError `USAGE`; HomeError `REFUSED`; KeystoreError */
export async function sealedSeedOf({ key, sealed }: AddSeedFlags): Promise<Uint8Array> {
  if (key !== undefined && sealed === undefined) return await sealKeyFile(key);
  if (sealed === undefined || key !== undefined) throw usageError('Give either --key FILE or --sealed FILE');
  return parseSealedSeed(sealed, await readSavedFile(sealed, false, 'check the path'));
}
