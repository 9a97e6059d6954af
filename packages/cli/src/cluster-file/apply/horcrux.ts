/** Finds out which shards the Horcrux on each machine has, and has them made key shares there. No shard comes here. */

import { asUtf8 } from '@quorumsign/base';
import type { PartRequest } from '@quorumsign/daemon/apply';
import { chainOfShardFile, horcruxHomeOf, shardAddress } from '@quorumsign/home/horcrux';
import { z } from 'zod';
import type { FoundHorcrux } from '../file/schema.js';
import { failureOf } from '../machines/failure.js';
import type { Host } from '../machines/host.js';
import { withoutGreeting } from '../machines/shell.js';
import { shardOf } from '../plan/horcrux.js';
import type { Epoch } from '../plan/types.js';
import type { Session } from './session.js';

type Asked = Extract<PartRequest, { do: 'horcrux' }>['step']['asked'];

export const packedText = z.base64().transform((text) => String(asUtf8(Buffer.from(text, 'base64'))));
const lookSchema = z.object({
  config: packedText,
  shards: z.array(z.object({ name: packedText, pubKey: z.string().optional(), id: z.int().optional() })),
});

/** Never rejects. The files may be destroyed by now, so a problem counts only if a chain needs them. */
export async function findHorcrux(session: Session): Promise<Map<string, FoundHorcrux>> {
  const hosts = session.hosts.filter(({ name, entry }) => entry.horcrux !== undefined && session.seen(name));
  const failed = (error: unknown): FoundHorcrux => ({ shards: [], problem: failureOf(error).reason });
  return new Map(await Promise.all(hosts.map(async (host) => [host.name, await look(host).catch(failed)] as const)));
}

async function look(host: Host): Promise<FoundHorcrux> {
  const { horcrux: folder = '' } = host.entry;
  const list = async (keys: string) => host.parse(lookSchema, await host.script('horcrux-look', [folder, keys]));
  const first = await list(folder);
  if (first.config === '') throw new Error(`${folder} has no config.yaml. Give the directory that Horcrux runs with`);
  const home = horcruxHomeOf(folder, first.config);
  const shards = (home.keyDirectory === folder ? first : await list(home.keyDirectory)).shards.map(
    ({ name, pubKey = '', id }) => ({
      chainId: chainOfShardFile(name) ?? '',
      identifier: id,
      address: shardAddress(pubKey),
    }),
  );
  return { home, shards };
}

/** Collects the points of all shards. @returns what adds one member's shards to its delivery. @throws Problem `machine` */
export async function prepareShards(
  session: Session,
  { number: epoch, members }: Epoch,
  chainIds: readonly string[],
): Promise<(member: Epoch['members'][number], pack: Asked['pack']) => Promise<void>> {
  if (chainIds.length === 0) return async () => {};
  const addressOf = (chainId: string): string => shardOf(session.wanted, chainId)?.address ?? '';
  const chains: Asked['chains'] = chainIds.map((chainId) => ({ chainId, address: addressOf(chainId), points: [] }));
  for (const { name, identifier } of members) {
    const points = await ask(session, name, { identifier, epoch, chains });
    for (const [at, chain] of chains.entries()) chain.points.push({ name, identifier, point: points[at] ?? '' });
  }
  return async ({ name, identifier }, pack) => void (await ask(session, name, { identifier, epoch, chains, pack }));
}

async function ask(session: Session, name: string, asked: Asked): Promise<string[]> {
  const host = session.host(name);
  const keys = session.wanted.horcrux?.get(name)?.home?.keyDirectory ?? '';
  const part = host.command(['--output=json', 'cluster', 'part', '/dev/stdin']);
  const printed = await host.script('horcrux-part', [keys, session.run, ...part], { stdin: JSON.stringify(asked) });
  return host.parse(z.object({ points: z.array(z.base64()) }), withoutGreeting(printed)).points;
}
