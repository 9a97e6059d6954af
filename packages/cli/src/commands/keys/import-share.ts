/** `keys import`: the flags and the words for a home that takes over the shards of Horcrux. */

import { resolve } from 'node:path';
import { shellWord } from '@quorumsign/base';
import {
  type ImportedShard,
  type ImportRequest,
  importShards,
  loadConfig,
  passphraseCommandOf,
} from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { parseHeight } from '../../create/floor.js';
import { NEW_KEY_AFTER_HORCRUX } from '../../create/readme-text.js';
import { passphraseForShares } from '../../create/share-locks.js';
import { loadCommandConfig } from '../usable-config.js';

export interface ImportShareFlags extends Pick<ImportRequest, 'folder' | 'keyDir' | 'chainId' | 'neverSigned'> {
  readonly floor: string | undefined;
  readonly passphraseFile: string | undefined;
  readonly plaintextShares: boolean;
}

/** @throws Problem `USAGE`; and as `importShards` */
export async function importShare(
  flags: ImportShareFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { home } = options;
  const config =
    flags.chainId === undefined
      ? await loadConfig(home)
      : (await loadCommandConfig(home, context, [flags.chainId])).config;
  const shards = await importShards(context, {
    ...flags,
    home,
    config,
    floor: flags.floor === undefined ? undefined : parseHeight(flags.floor),
    passphrase: () =>
      passphraseForShares(flags, context, { isOfHomes: true, command: passphraseCommandOf(home, config) }),
    onFloorUnknown: (chainId) =>
      context.stderr.write(
        `Nothing was written. Import ${chainId} alone first, with --chain-id. Then run this again.\n`,
      ),
  });
  printImported(shards, config.cosigner, options, context);
}

function printImported(
  shards: readonly ImportedShard[],
  cosigner: string,
  options: GlobalOptions,
  context: CommandContext,
): void {
  const chains = shards.map(({ chainId, identifier, height, isAwaited }) => ({
    chainId,
    identifier,
    floor: height?.toString() ?? null,
    imported: isAwaited,
  }));
  const mayGoOn = shards.every(({ standsBy }) => standsBy);
  const lines = shards.flatMap(({ chainId, identifier, standsBy, height, isAwaited }) => [
    `${cosigner} ${isAwaited ? 'has its share now' : 'had its share already'}: shard ${identifier} of ${chainId}`,
    standsBy ? standbyLine(chainId, mayGoOn) : floorLine(height),
  ]);
  if (!mayGoOn) lines.push('Horcrux must never run again, on no machine: two signers of one key sign twice');
  lines.push(
    `When every cosigner has its share: quorumsign start --home ${resolve(options.home)}`,
    NEW_KEY_AFTER_HORCRUX,
  );
  printAnswer(context, options, {
    json: { cosigner, ...(chains.length === 1 ? chains[0] : { chains }) },
    text: lines.join('\n'),
  });
}

function floorLine(height: ImportedShard['height']): string {
  if (height === null) return 'floor as before: the state of Horcrux does not tell';
  return `floor ${height === undefined ? 'none: this key has never signed' : `${height}: nothing at or below is ever signed`}`;
}

function standbyLine(chainId: string, mayGoOn: boolean): string {
  if (!mayGoOn) return `it stands by until you run quorumsign resume ${shellWord(chainId)}`;
  return `Horcrux may go on: the cluster stands by until you stop Horcrux everywhere, and run quorumsign resume ${shellWord(chainId)}`;
}
