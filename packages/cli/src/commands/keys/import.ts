/** `keys import`: the flags and the words for a home that takes over the shards of Horcrux. */

import { resolve } from 'node:path';
import { shellWord } from '@quorumsign/base';
import {
  type HorcruxHome,
  type ImportedShard,
  importShards,
  loadConfig,
  openHorcruxHome,
  parseHeight,
  passphraseCommandOf,
  writePublicShard,
  writePublicShards,
} from '@quorumsign/home';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { NEW_KEY_AFTER_HORCRUX } from '../../create/readme-text.js';
import { passphraseForShares } from '../../create/share-locks.js';
import { loadCommandConfig } from '../usable-config.js';

/** @throws Problem `USAGE`; and as `importShards` */
export async function keysImport(
  flags: Input<'keys import'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  if (flags.public) return await importPublic(flags, context);
  const { home } = options;
  const config =
    flags.chainId === undefined
      ? await loadConfig(home)
      : (await loadCommandConfig(home, context, [flags.chainId])).config;
  const shards = await importShards(context, {
    ...flags,
    folder: flags.dir,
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
  return importedAnswer(shards, config.cosigner, home);
}

function importedAnswer(shards: readonly ImportedShard[], cosigner: string, home: string): CommandAnswer {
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
  lines.push(`When every cosigner has its share: quorumsign start --home ${resolve(home)}`, NEW_KEY_AFTER_HORCRUX);
  return {
    json: { cosigner, ...(chains.length === 1 ? chains[0] : { chains }) },
    text: lines.join('\n'),
  };
}

function floorLine(height: ImportedShard['height']): string {
  if (height === null) return 'floor as before: the state of Horcrux does not tell';
  return `floor ${height === undefined ? 'none: this key has never signed' : `${height}: nothing at or below is ever signed`}`;
}

function standbyLine(chainId: string, mayGoOn: boolean): string {
  if (!mayGoOn) return `it stands by until you run quorumsign resume ${shellWord(chainId)}`;
  return `Horcrux may go on: the cluster stands by until you stop Horcrux everywhere, and run quorumsign resume ${shellWord(chainId)}`;
}

/** Writes what others may know of a shard. Horcrux may go on, and the secret stays where it is. */
async function importPublic(
  { dir, keyDir, chainId, out }: Input<'keys import'>,
  context: CommandContext,
): Promise<CommandAnswer> {
  const horcrux = await openHorcruxHome(dir, keyDir);
  if (chainId === undefined) return await importAllPublic(horcrux, out, context);
  const { threshold, cosigners } = horcrux;
  const { file, identifier, address } = await writePublicShard({ horcrux, chainId, out });
  return {
    json: { out: file, chainId, identifier, threshold, cosigners, address },
    text: `the public part of shard ${identifier} of ${cosigners} is in ${file}\naddress ${address}\nIt has no secret. Give all ${cosigners} to quorumsign cluster create, with --shards`,
  };
}

/** Writes a directory with one such file for each chain. */
async function importAllPublic(
  horcrux: HorcruxHome,
  out: string | undefined,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { threshold, cosigners } = horcrux;
  const { directory, identifier, chains } = await writePublicShards(context, { horcrux, out });
  return {
    json: { out: directory, identifier, threshold, cosigners, chains },
    text: [
      `the public parts of shard ${identifier} of ${cosigners} are in ${directory}`,
      ...chains.map(({ chainId, address }) => `${address}  ${chainId}`),
      `They have no secret. Give all ${cosigners} directories to quorumsign cluster create, with --shards and --chains`,
    ].join('\n'),
  };
}
