/**
 * `keys import --public`: what others may know of a shard of Horcrux. Horcrux may go on. The secret
 * stays where it is.
 */

import { type HorcruxHome, openHorcruxHome, writePublicShard, writePublicShards } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';

export interface ImportPublicFlags {
  /** The home of Horcrux. */
  readonly folder: string;
  readonly keyDir: string | undefined;
  readonly chainId: string | undefined;
  readonly out: string | undefined;
}

/** @throws Problem `USAGE`, `FILE`; KeystoreError, FrostError */
export async function importPublic(
  { folder, keyDir, chainId, out }: ImportPublicFlags,
  options: Pick<GlobalOptions, 'output'>,
  context: CommandContext,
): Promise<void> {
  const horcrux = await openHorcruxHome(folder, keyDir);
  if (chainId === undefined) return await importAllPublic(horcrux, out, options, context);
  const { threshold, cosigners } = horcrux;
  const { file, identifier, address } = await writePublicShard({ horcrux, chainId, out });
  printAnswer(context, options, {
    json: { out: file, chainId, identifier, threshold, cosigners, address },
    text: `the public part of shard ${identifier} of ${cosigners} is in ${file}\naddress ${address}\nIt has no secret. Give all ${cosigners} to quorumsign cluster create, with --shards`,
  });
}

/** Writes a directory with one such file for each chain. */
async function importAllPublic(
  horcrux: HorcruxHome,
  out: string | undefined,
  options: Pick<GlobalOptions, 'output'>,
  context: CommandContext,
): Promise<void> {
  const { threshold, cosigners } = horcrux;
  const { directory, identifier, chains } = await writePublicShards(context, { horcrux, out });
  printAnswer(context, options, {
    json: { out: directory, identifier, threshold, cosigners, chains },
    text: [
      `the public parts of shard ${identifier} of ${cosigners} are in ${directory}`,
      ...chains.map(({ chainId, address }) => `${address}  ${chainId}`),
      `They have no secret. Give all ${cosigners} directories to quorumsign cluster create, with --shards and --chains`,
    ].join('\n'),
  });
}
