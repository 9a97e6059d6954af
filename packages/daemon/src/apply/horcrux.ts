/**
 * The shards of Horcrux join the delivery of a home, and are accepted with it (`delivery.ts`). Only their
 * public points leave the machine.
 */

import { asUtf8, refusedUnchanged } from '@quorumsign/base';
import { chainOfShardFile, packShard, pointOfShard } from '@quorumsign/home/horcrux';
import type { z } from 'zod';
import { readDelivery, storeDelivery } from './delivery.js';
import type { horcruxStepSchema } from './horcrux-step.js';

const bytesOf = (base64: string): Buffer => Buffer.from(base64, 'base64');

/** @returns the point of each shard, in the order of the chains. @throws Problem `REFUSED`, `key` */
export async function doHorcruxStep(
  home: string,
  { shards, asked: { identifier, epoch, chains, pack } }: z.infer<typeof horcruxStepSchema>,
): Promise<{ points: string[] }> {
  const given = chains.map((chain) => {
    const found = shards.find(({ name }) => chainOfShardFile(String(bytesOf(name))) === chain.chainId);
    if (found === undefined) throw refusedUnchanged(`Horcrux has no shard of ${chain.chainId} any more`);
    return { ...chain, identifier, epoch, content: asUtf8(bytesOf(found.content)) };
  });
  if (pack === undefined) {
    const points = await Promise.all(given.map(pointOfShard));
    return { points: points.map((point) => Buffer.from(point).toString('base64')) };
  }
  const stored = await readDelivery(home);
  if (stored === undefined) throw refusedUnchanged('Nothing was delivered to this machine');
  const { threshold, ...lock } = pack;
  const { isAccepted: _isAccepted, ...delivery } = stored;
  for (const shard of given) {
    const points = shard.points.map((each) => ({ ...each, point: bytesOf(each.point) }));
    delivery.keys.push(...(await packShard(shard, { threshold, points }, lock)));
  }
  await storeDelivery(home, delivery);
  return { points: [] };
}
