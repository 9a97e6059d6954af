/** `keys export` and `keys add-seed`: the question before the whole key goes to another signer, and what to do with the files. */

import { shellWord } from '@quorumsign/base';
import {
  addSeed,
  type ExportRequest,
  exportKeys,
  horcruxSize,
  rehearseExport,
  writeSealedSeed,
} from '@quorumsign/home';
import type { StateForm } from '@quorumsign/home/keystore';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import { type CommandContext, type GlobalOptions, warnOn } from '../../context.js';
import { confirm } from '../confirm.js';
import { wholeNumber } from '../flag-values.js';
import { tmkmsFiles } from './tmkms-lines.js';

export interface ExportFlags extends Pick<ExportRequest, 'out' | 'chainId' | 'passphraseFile'> {
  readonly to: StateForm;
  readonly shards: string | undefined;
  readonly threshold: string | undefined;
  readonly dryRun: boolean;
}

type Request = Omit<ExportRequest, 'approve'> & { readonly to: StateForm };

export const SIGNERS: Readonly<Record<StateForm, string>> = {
  cometbft: 'CometBFT',
  horcrux: 'Horcrux',
  tmkms: 'tmkms',
};
export const TMKMS_LIMIT =
  'Check your version of tmkms first: tmkms 0.15.0 cannot sign for a chain with vote extensions.';

/** @throws Problem `USAGE`; and as `exportKeys` */
export async function keysExport(
  flags: ExportFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const request: Request = {
    ...flags,
    ...formatOf(flags),
    home: options.home,
    warn: warnOn(context),
  };
  if (flags.dryRun) return await rehearse(request, context);
  const exported = await exportKeys(context, {
    ...request,
    approve: ({ chainId, address, out }) =>
      confirm(
        chainId,
        `The whole key of ${chainId} (${address}) goes to ${out}, for ${SIGNERS[flags.to]}. A person who has that directory can sign alone. This home never signs again.${flags.to === 'tmkms' ? ` ${TMKMS_LIMIT}` : ''}`,
        options,
        context,
      ),
  });
  const { out, chains } = exported;
  return {
    json: { out, chains },
    text: [
      ...chains.map(
        ({ chainId, address }) => `${chainId}: the key of ${address}, and what it has signed, are in ${out}`,
      ),
      'This home never signs again. It and its backups are still the key: destroy them when the new signer signs, and its key has a backup',
      handOverText(request, exported),
    ].join('\n'),
  };
}

async function rehearse(request: Request, context: CommandContext): Promise<CommandAnswer> {
  const found = await rehearseExport(context, request);
  if (request.to === 'tmkms') request.warn(TMKMS_LIMIT);
  const removals = found.others.map((name) => `--remove ${name}`).join(' ');
  return {
    json: found,
    text: [
      ...found.chains.map(
        ({ chainId, address }) =>
          `${chainId}: the key of ${address} would go to ${found.out}, for ${SIGNERS[request.to]}`,
      ),
      ...found.unchecked.map((text) => `SKIPPED until this cosigner signs alone: ${text}`),
      found.others.length === 0
        ? 'Nothing was changed. Next, stop this cosigner, and run this command without --dry-run'
        : `Nothing was changed. Next, let this cosigner sign alone, and check again: quorumsign members change ${removals} --threshold 1`,
    ].join('\n'),
  };
}

type Format = Pick<Request, 'to' | 'shards' | 'threshold'>;

/** @throws Problem `USAGE` */
export function formatOf({ to, shards, threshold }: ExportFlags): Required<Format> {
  return { to, shards: wholeNumber('--shards', shards), threshold: wholeNumber('--threshold', threshold) };
}

export function handOverText(request: Format, { out, chains }: Awaited<ReturnType<typeof exportKeys>>): string {
  switch (request.to) {
    case 'tmkms':
      return tmkmsFiles(chains);
    case 'cometbft':
      return [
        'Give each key to ONE stopped node, because two nodes with one key double sign:',
        ...chains.flatMap(({ key, state }) => [
          `  ${shellWord(key)} into its config/`,
          `  ${shellWord(state)} into its data/`,
        ]),
        'Empty priv_validator_laddr in its config.toml, and start it. For cosmos/kms, these are key_file and state_file',
      ].join('\n');
    case 'horcrux': {
      const { shards, threshold } = horcruxSize(request);
      return `Copy all that is in ${out}/cosigner_N, with state/, into the home of the stopped Horcrux with the shard id N. Its config.yaml must have ${shards} cosigners and the threshold ${threshold}`;
    }
  }
}

/** With the sealed seed, `keys export` can write a priv_validator_key.json again. @throws Problem `USAGE`, `REFUSED`, `RETIRED`, `key` */
export async function keysAddSeed(flags: Input<'keys add-seed'>, options: GlobalOptions): Promise<CommandAnswer> {
  const { out } = flags;
  if (out !== undefined) {
    const address = await writeSealedSeed(out, flags);
    const text = `${out} has the sealed seed of ${address}. Copy it to each cosigner, and run there: quorumsign keys add-seed --sealed FILE`;
    return { json: { address, out }, text };
  }
  const added = await addSeed(options.home, flags);
  const has = `This home has the sealed seed of ${added.chainIds.join(', ')} (${added.address})`;
  return {
    json: added,
    text: added.isNew ? `${has} now, and needs a new backup` : `${has} already`,
  };
}
