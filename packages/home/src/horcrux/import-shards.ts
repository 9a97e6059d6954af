/**
 * The shards of Horcrux become the shares of this home. Horcrux has to be stopped for
 * good, on every machine, unless the chain stands by.
 *
 * First the floor is raised, then the share is written. So after a crash, no share is there that
 * could sign below the floor, and the command can be run again.
 */

import { isProblem, refused, usageError } from '@quorumsign/base';
import { FrostError, type GroupPublic, loadFrost, type SigningShare } from '@quorumsign/frost';
import { floorMark } from '@quorumsign/sign-state';
import { assertNotRootIn } from '../checks/permissions.js';
import type { Config } from '../config/schema.js';
import type { ConfiguredHome, HomeContext } from '../context.js';
import { writeHomeKey } from '../create/new-home.js';
import { badFile } from '../files/problems.js';
import { homePaths } from '../home-paths.js';
import { addressOf } from '../keystore/ed25519.js';
import { hasHomeKey, readHomeKey } from '../keystore/home-key.js';
import { isShareAwaited, readGroup, readPublicPart, writeShareAlone } from '../keystore/share-files.js';
import { listEpochs } from '../keystore/share-sets.js';
import { readHorcruxShard } from '../other-signers/horcrux-files.js';
import { assertStopped } from '../state/assert-stopped.js';
import { horcruxFloor, raiseFloor, type StatedFloor } from './horcrux-floor.js';
import { findShard, type HorcruxHome, openHorcruxHome } from './horcrux-home.js';

export interface ImportRequest extends ConfiguredHome, StatedFloor {
  /** The home of Horcrux. */
  readonly folder: string;
  readonly keyDir: string | undefined;
  /** Undefined: all chains whose keys come from Horcrux. */
  readonly chainId: string | undefined;
  /** Asked only if a share is written. Undefined: it is stored in the clear. */
  passphrase(): Promise<string | undefined>;
  /** Names the one of many chains whose state fails the import. */
  onFloorUnknown(chainId: string): void;
}

export interface ImportedShard extends Readonly<Omit<Shard, 'group' | 'share'>> {
  readonly identifier: number;
}

/** @throws Problem `USAGE`, `FILE`, `HOME`, `REFUSED`, `key`, `store` */
export async function importShards(context: HomeContext, request: ImportRequest): Promise<ImportedShard[]> {
  const { home, config } = request;
  await assertNotRootIn(home);
  const { shares: directory } = homePaths(home);
  const chainIds = await chainsIn(config, directory, request);
  await assertHasFirstShares(directory);
  const horcrux = await openHorcruxHome(request.folder, request.keyDir);
  const shards: Shard[] = [];
  try {
    // Every shard and state is checked before anything is written.
    for (const chainId of chainIds) {
      const group = await readGroup(directory, chainId);
      const share = await readShard(await findShard(horcrux, chainId), config, group);
      const standsBy = config.chains.some((chain) => chain.chainId === chainId && chain.standBy === true);
      const isAwaited = await isShareAwaited(directory, chainId);
      shards.push({ chainId, group, share, standsBy, isAwaited, height: undefined });
    }
    for (const shard of shards) shard.height = await floorOf(shard, { horcrux, request, isOfMany: shards.length > 1 });
    await assertStopped(home);
    await writeShards(shards, request, context);
    return shards.map(({ chainId, share, standsBy, isAwaited, height }) => ({
      chainId,
      identifier: share.identifier,
      standsBy,
      isAwaited,
      height,
    }));
  } finally {
    for (const { share } of shards) share.destroy();
  }
}

interface Shard {
  readonly chainId: string;
  readonly group: GroupPublic;
  readonly share: SigningShare;
  readonly standsBy: boolean;
  /** The home does not have it yet. */
  readonly isAwaited: boolean;
  /** The floor. Null: it stays as an earlier run has set it. */
  height: bigint | undefined | null;
}

async function floorOf(
  { chainId, standsBy, isAwaited }: Shard,
  { horcrux, request, isOfMany }: { horcrux: HorcruxHome; request: ImportRequest; isOfMany: boolean },
): Promise<Shard['height']> {
  if (standsBy && (request.floor !== undefined || request.neverSigned))
    throw usageError(
      `${chainId} stands by, and gets its floor from quorumsign resume. Leave out --floor and --never-signed`,
    );
  if (standsBy) return undefined;
  try {
    return await horcruxFloor(horcrux, chainId, request);
  } catch (error) {
    if (!isOfMany || isProblem(error, 'REFUSED')) throw error;
    if (!isAwaited) return null;
    request.onFloorUnknown(chainId);
    throw error;
  }
}

async function writeShards(shards: readonly Shard[], request: ImportRequest, context: HomeContext): Promise<void> {
  const { home, config } = request;
  const { shares: directory } = homePaths(home);
  const awaited = shards.filter(({ isAwaited }) => isAwaited);
  const passphrase = awaited.length > 0 ? await request.passphrase() : undefined;
  for (const { chainId, height } of shards)
    if (typeof height === 'bigint') await raiseFloor(home, config, floorMark(height, chainId, context.now().getTime()));
  if (awaited.length === 0) return;
  const homeKey =
    passphrase !== undefined && (await hasHomeKey(directory))
      ? await readHomeKey({ directory, passphrase })
      : await writeHomeKey(directory, passphrase, context);
  for (const { chainId, group, share } of awaited)
    await writeShareAlone({ directory, chainId, homeKey, backup: config.keys.backup }, group, share);
}

/** Without `--chain-id`: all chains whose keys come from Horcrux. @throws Problem `USAGE` */
async function chainsIn({ chains }: Config, directory: string, request: ImportRequest): Promise<string[]> {
  const ids = chains.map(({ chainId }) => chainId);
  const wanted = request.chainId;
  if (wanted === undefined && ids.length === 1) return ids;
  if (wanted !== undefined && ids.includes(wanted)) return [wanted];
  const found: string[] = [];
  for (const { chainId } of wanted === undefined ? chains : []) {
    // A chain with `keyOf` or `key: generate` may have no files yet.
    const part = await readPublicPart(directory, chainId).catch((error: unknown) => {
      if (isProblem(error, 'KEY_FILE_MISSING')) return undefined;
      throw error;
    });
    if (part?.dealtBy === 'horcrux') found.push(chainId);
  }
  if (found.length === 0)
    throw usageError(
      `--chain-id: ${wanted === undefined ? 'name a chain' : `there is no chain ${wanted}`}; this home has ${ids.join(', ')}`,
    );
  if (request.floor !== undefined || request.neverSigned)
    throw usageError('--floor and --never-signed are for one chain. Name it with --chain-id');
  return found;
}

/** @throws Problem `REFUSED` if the cosigners have made new shares since */
async function assertHasFirstShares(directory: string): Promise<void> {
  const latest = (await listEpochs(directory)).at(-1);
  if (latest === undefined) return;
  const problem = `this home has new shares since (epoch ${latest.epoch.number}), and needs nothing from Horcrux any more; destroy the old shard`;
  throw refused(problem);
}

/**
 * Reads the shard, and checks it against the public part of this home.
 *
 * @throws Problem `FILE`, `key`, FrostError
 */
async function readShard(path: string, { cosigner, cosigners }: Config, group: GroupPublic): Promise<SigningShare> {
  const frost = await loadFrost();
  frost.checkGroup(group);
  const { identifier, groupKey, share: bytes } = await readHorcruxShard(path);
  try {
    const [expected, found] = [addressOf(group.groupKey), addressOf(groupKey)];
    if (expected !== found)
      throw badFile(path, `this shard is of the validator ${found}, but this home is of ${expected}; check the path`);
    const own = cosigners.find(({ name }) => name === cosigner)?.id;
    const holder = cosigners.find(({ id }) => id === identifier)?.name ?? 'nobody';
    if (own !== identifier)
      throw badFile(
        path,
        `shard ${identifier} belongs to ${holder}, but this is the home of ${cosigner}, which needs shard ${own}; use the home of ${holder} on this machine`,
      );
    const share = frost.importShare({ identifier, epoch: group.epoch, bytes });
    try {
      frost.checkShare(share, group);
    } catch (error) {
      share.destroy();
      if (!(error instanceof FrostError)) throw error;
      throw badFile(
        path,
        `shard ${identifier} is damaged, or not the one that keys import --public has read; copy it again`,
      );
    }
    return share;
  } finally {
    bytes.fill(0);
  }
}
