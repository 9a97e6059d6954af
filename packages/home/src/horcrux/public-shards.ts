/** Writes what others may know of the shards in a home of Horcrux. The secrets stay where they are. */

import { join, resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import type { HomeContext } from '../context.js';
import { assertNothingThere, writeFreshFolder } from '../create/fresh-folder.js';
import { writePrivateFile } from '../files/private-file.js';
import { badFile } from '../files/problems.js';
import { addressOf } from '../keystore/ed25519.js';
import { chainFileName } from '../keystore/share-files.js';
import { readHorcruxShard } from '../other-signers/horcrux-files.js';
import { findShard, type HorcruxHome, listShardChains } from './horcrux-home.js';
import { renderPublicShard } from './public-shard.js';

export interface PublicShardsRequest {
  readonly horcrux: HorcruxHome;
  /** Undefined: a name with the number of the shard, in the working directory. */
  readonly out: string | undefined;
}

export interface PublicShards {
  readonly directory: string;
  readonly identifier: number | undefined;
  readonly chains: readonly { readonly chainId: string; readonly address: string }[];
}

/** One file, for one chain. @throws Problem `FILE`, `key`, FrostError */
export async function writePublicShard({
  horcrux,
  chainId,
  out,
}: PublicShardsRequest & { readonly chainId: string }): Promise<{ file: string; identifier: number; address: string }> {
  const { identifier, address, text } = await publicPartOf(horcrux, chainId);
  const file = resolve(out ?? `shard${identifier}.json`);
  await writePrivateFile(file, text);
  return { file, identifier, address };
}

/** A directory with a file for each chain. @throws Problem `USAGE`, `FILE`, `WOULD_OVERWRITE`, `key`, FrostError */
export async function writePublicShards(
  context: HomeContext,
  { horcrux, out }: PublicShardsRequest,
): Promise<PublicShards> {
  const chainIds = await listShardChains(horcrux);
  const parts: PublicPart[] = [];
  // Without any shard, this fails with the advice where to look.
  for (const chainId of chainIds.length === 0 ? ['CHAIN'] : chainIds) parts.push(await publicPartOf(horcrux, chainId));
  const identifier = parts[0]?.identifier;
  const other = parts.find((part) => part.identifier !== identifier);
  if (other !== undefined)
    throw usageError(
      `${horcrux.keyDirectory} has shard ${identifier} of ${chainIds[0]}, but shard ${other.identifier} of ${other.chainId}. A cosigner has the same number for every chain: copy the right file there`,
    );
  const directory = resolve(out ?? `shard${identifier}`);
  await assertNothingThere(directory);
  await writeFreshFolder(directory, context, async (building) => {
    for (const { chainId, text } of parts)
      await writePrivateFile(join(building, `${chainFileName(chainId)}.json`), text);
  });
  const chains = parts.map(({ chainId, address }) => ({ chainId, address }));
  return { directory, identifier, chains };
}

interface PublicPart {
  readonly chainId: string;
  readonly identifier: number;
  readonly address: string;
  /** Of the file. */
  readonly text: string;
}

async function publicPartOf(horcrux: HorcruxHome, chainId: string): Promise<PublicPart> {
  const { threshold, cosigners } = horcrux;
  const path = await findShard(horcrux, chainId);
  const { identifier, groupKey, share: bytes } = await readHorcruxShard(path);
  if (identifier > cosigners) {
    const problem = `this is shard ${identifier}, but config.yaml has only ${cosigners} cosigners; is one of the files from another cluster?`;
    throw badFile(path, problem);
  }
  const frost = await loadFrost();
  const share = frost.importShare({ identifier, epoch: 1, bytes });
  bytes.fill(0);
  const text = renderPublicShard({ chainId, threshold, cosigners, groupKey }, share, frost);
  share.destroy();
  return { chainId, identifier, address: addressOf(groupKey), text };
}
