/** `keys add-seed`: with the sealed seed, `keys export` can write a priv_validator_key.json again. */

import { addSeed, type SeedSource, writeSealedSeed } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';

export interface AddSeedFlags extends SeedSource {
  readonly out?: string;
}

/** @throws Problem `USAGE`, `REFUSED`, `RETIRED`; KeystoreError */
export async function keysAddSeed(flags: AddSeedFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { out } = flags;
  if (out !== undefined) {
    const address = await writeSealedSeed(out, flags);
    const text = `${out} has the sealed seed of ${address}. Copy it to each cosigner, and run there: quorumsign keys add-seed --sealed FILE`;
    return printAnswer(context, options, { json: { address, out }, text });
  }
  const added = await addSeed(options.home, flags);
  const has = `This home has the sealed seed of ${added.chainIds.join(', ')} (${added.address})`;
  printAnswer(context, options, {
    json: added,
    text: added.isNew ? `${has} now, and needs a new backup` : `${has} already`,
  });
}
