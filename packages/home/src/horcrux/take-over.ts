/**
 * A shard of Horcrux becomes a key share on its own machine, for `cluster apply`. Each machine first names the
 * point of its shard, which is public. With the points of all, it can check its shard, and pack it as a dealer would.
 */

import { refused } from '@quorumsign/base';
import { type GroupPublic, loadFrost, type SigningShare } from '@quorumsign/frost';
import { type PackedShare, packShares } from '../create/deal-key.js';
import { addressOf } from '../keystore/ed25519.js';
import type { LockOptions } from '../keystore/home-key.js';
import { parseHorcruxShard } from '../other-signers/horcrux-files.js';
import { misfit } from './read-shards.js';

/** The content of a shard's file, and what the operator has approved of it. */
export interface GivenShard {
  readonly chainId: string;
  readonly address: string;
  readonly identifier: number;
  readonly epoch: number;
  /** It is wiped. */
  readonly content: Buffer;
}

export interface ShardGroup {
  readonly threshold: number;
  /** `name` is the cosigner's. */
  readonly points: readonly { readonly name: string; readonly identifier: number; readonly point: Uint8Array }[];
}

/** @throws Problem `REFUSED`, `key`, FrostError */
export async function pointOfShard(given: GivenShard): Promise<Uint8Array> {
  const frost = await loadFrost();
  return await withShare(given, async (share) => frost.pointOf(share));
}

/** @throws Problem `REFUSED`, `key`, FrostError */
export async function packShard(
  given: GivenShard,
  { threshold, points }: ShardGroup,
  lock: LockOptions,
): Promise<PackedShare[]> {
  const { chainId, identifier, epoch } = given;
  const frost = await loadFrost();
  return await withShare(given, (share, groupKey) => {
    let group: GroupPublic;
    try {
      const byHolder = new Map(points.map((each) => [each.identifier, each.point]));
      group = frost.groupOfPoints({ epoch, threshold, groupKey, points: byHolder });
    } catch (error) {
      const holders = points.map((each) => ({ identifier: each.identifier, file: `on ${each.name}` }));
      throw refused(`No cosigner uses the shards of ${chainId}, because ${misfit(error, holders)}`);
    }
    frost.checkShare(share, group);
    return packShares([{ keyId: chainId, group, shares: [share] }], identifier, lock);
  });
}

async function withShare<T>(
  { chainId, address, identifier, epoch, content }: GivenShard,
  use: (share: SigningShare, groupKey: Uint8Array) => Promise<T>,
): Promise<T> {
  const shard = parseHorcruxShard(`the shard of ${chainId}`, content);
  const share = (await loadFrost()).importShare({ identifier, epoch, bytes: shard.share });
  shard.share.fill(0);
  try {
    if (shard.identifier !== identifier || addressOf(shard.groupKey) !== address)
      throw refused(`The shard of ${chainId} has changed since the plan. Run this again`);
    return await use(share, shard.groupKey);
  } finally {
    share.destroy();
  }
}
