/**
 * `keys import`: the shards of Horcrux become the shares of this home. Horcrux has to be stopped for
 * good, on every machine, unless the chain stands by.
 *
 * First the floor is raised, then the share is written. So after a crash, no share is there that
 * could sign below the floor, and the command can be run again.
 */

import { resolve } from 'node:path';
import { FrostError, type GroupPublic, loadFrost, type SigningShare } from '@quorumsign/frost';
import type { Config } from '@quorumsign/home';
import {
  assertNotRootIn,
  assertStopped,
  findShard,
  type HorcruxHome,
  homePaths,
  loadConfig,
  openHorcruxHome,
  passphraseCommandOf,
  raiseFloor,
  writeHomeKey,
} from '@quorumsign/home';
import {
  addressOf,
  hasHomeKey,
  isShareAwaited,
  KeystoreError,
  listEpochs,
  readGroup,
  readHomeKey,
  readHorcruxShard,
  readPublicPart,
  writeShareAlone,
} from '@quorumsign/keystore';
import { floorMark } from '@quorumsign/sign-state';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { passphraseForShares } from '../../create/share-locks.js';
import { CliError, usageError } from '../../errors.js';
import { loadCommandConfig } from '../usable-config.js';
import { type FloorFlags, horcruxFloor } from './horcrux-floor.js';

export interface ImportShareFlags extends FloorFlags {
  /** The home of Horcrux. */
  readonly folder: string;
  readonly keyDir: string | undefined;
  readonly chainId: string | undefined;
  readonly passphraseFile: string | undefined;
  readonly plaintextShares: boolean;
}

/** @throws CliError `USAGE`, `FILE`, `HOME`, `REFUSED`; KeystoreError, StoreError */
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
  await assertNotRootIn(home);
  const { shares: directory } = homePaths(home);
  const chainIds = await chainsIn(config, directory, flags);
  await assertHasFirstShares(directory);
  const horcrux = await openHorcruxHome(flags.folder, flags.keyDir);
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
    for (const shard of shards)
      shard.height = await floorOf(shard, { horcrux, flags, isOfMany: shards.length > 1 }, context);
    await assertStopped(home);
    await writeShards(shards, { home, config, flags }, context);
    printImported(shards, config.cosigner, options, context);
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
  { horcrux, flags, isOfMany }: { horcrux: HorcruxHome; flags: FloorFlags; isOfMany: boolean },
  { stderr }: CommandContext,
): Promise<Shard['height']> {
  if (standsBy && (flags.floor !== undefined || flags.neverSigned))
    throw usageError(
      `${chainId} stands by, and gets its floor from quorumsign resume. Leave out --floor and --never-signed`,
    );
  if (standsBy) return undefined;
  try {
    return await horcruxFloor(horcrux, chainId, flags);
  } catch (error) {
    if (!isOfMany || (error instanceof CliError && error.detail.code === 'REFUSED')) throw error;
    if (!isAwaited) return null;
    stderr.write(`Nothing was written. Import ${chainId} alone first, with --chain-id. Then run this again.\n`);
    throw error;
  }
}

async function writeShards(
  shards: readonly Shard[],
  { home, config, flags }: { home: string; config: Config; flags: ImportShareFlags },
  context: CommandContext,
): Promise<void> {
  const { shares: directory } = homePaths(home);
  const awaited = shards.filter(({ isAwaited }) => isAwaited);
  const sources = { isOfHomes: true, command: passphraseCommandOf(home, config) };
  const passphrase = awaited.length > 0 ? await passphraseForShares(flags, context, sources) : undefined;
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

function printImported(
  shards: readonly Shard[],
  cosigner: string,
  options: GlobalOptions,
  context: CommandContext,
): void {
  const chains = shards.map(({ chainId, share, height, isAwaited }) => ({
    chainId,
    identifier: share.identifier,
    floor: height?.toString() ?? null,
    imported: isAwaited,
  }));
  const mayGoOn = shards.every(({ standsBy }) => standsBy);
  const lines = shards.flatMap(({ chainId, share, standsBy, height, isAwaited }) => [
    `${cosigner} ${isAwaited ? 'has its share now' : 'had its share already'}: shard ${share.identifier} of ${chainId}`,
    standsBy ? standbyLine(chainId, mayGoOn) : floorLine(height),
  ]);
  if (!mayGoOn) lines.push('Horcrux must never run again, on no machine: two signers of one key sign twice');
  lines.push(`When every cosigner has its share: quorumsign start --home ${resolve(options.home)}`);
  printAnswer(context, options, {
    json: { cosigner, ...(chains.length === 1 ? chains[0] : { chains }) },
    text: lines.join('\n'),
  });
}

function floorLine(height: Shard['height']): string {
  if (height === null) return 'floor as before: the state of Horcrux does not tell';
  return `floor ${height === undefined ? 'none: this key has never signed' : `${height}: nothing at or below is ever signed`}`;
}

function standbyLine(chainId: string, mayGoOn: boolean): string {
  if (!mayGoOn) return `it stands by until you run quorumsign resume ${chainId}`;
  return `Horcrux may go on: the cluster stands by until you stop Horcrux everywhere, and run quorumsign resume ${chainId}`;
}

/** Without `--chain-id`: all chains whose keys come from Horcrux. @throws CliError `USAGE` */
async function chainsIn({ chains }: Config, directory: string, flags: ImportShareFlags): Promise<string[]> {
  const ids = chains.map(({ chainId }) => chainId);
  const wanted = flags.chainId;
  if (wanted === undefined && ids.length === 1) return ids;
  if (wanted !== undefined && ids.includes(wanted)) return [wanted];
  const found: string[] = [];
  for (const { chainId } of wanted === undefined ? chains : []) {
    // A chain with `keyOf` or `key: generate` may have no files yet.
    const part = await readPublicPart(directory, chainId).catch((error: unknown) => {
      if (error instanceof KeystoreError && error.detail.code === 'KEY_FILE_MISSING') return undefined;
      throw error;
    });
    if (part?.dealtBy === 'horcrux') found.push(chainId);
  }
  if (found.length === 0)
    throw usageError(
      `--chain-id: ${wanted === undefined ? 'name a chain' : `there is no chain ${wanted}`}; this home has ${ids.join(', ')}`,
    );
  if (flags.floor !== undefined || flags.neverSigned)
    throw usageError('--floor and --never-signed are for one chain. Name it with --chain-id');
  return found;
}

/** @throws CliError `REFUSED` if the cosigners have made new shares since */
async function assertHasFirstShares(directory: string): Promise<void> {
  const latest = (await listEpochs(directory)).at(-1);
  if (latest === undefined) return;
  const problem = `this home has new shares since (epoch ${latest.epoch.number}), and needs nothing from Horcrux any more; destroy the old shard`;
  throw new CliError({ code: 'REFUSED', problem });
}

/**
 * Reads the shard, and checks it against the public part of this home.
 *
 * @throws CliError `FILE`; KeystoreError, FrostError
 */
async function readShard(path: string, { cosigner, cosigners }: Config, group: GroupPublic): Promise<SigningShare> {
  const frost = await loadFrost();
  frost.checkGroup(group);
  const { identifier, groupKey, share: bytes } = await readHorcruxShard(path);
  try {
    const refuse = (problem: string) => new CliError({ code: 'FILE', path, problem });
    const [expected, found] = [addressOf(group.groupKey), addressOf(groupKey)];
    if (expected !== found)
      throw refuse(`this shard is of the validator ${found}, but this home is of ${expected}; check the path`);
    const own = cosigners.find(({ name }) => name === cosigner)?.id;
    const holder = cosigners.find(({ id }) => id === identifier)?.name ?? 'nobody';
    if (own !== identifier)
      throw refuse(
        `shard ${identifier} belongs to ${holder}, but this is the home of ${cosigner}, which needs shard ${own}; use the home of ${holder} on this machine`,
      );
    const share = frost.importShare({ identifier, epoch: group.epoch, bytes });
    try {
      frost.checkShare(share, group);
    } catch (error) {
      share.destroy();
      if (!(error instanceof FrostError)) throw error;
      throw refuse(`shard ${identifier} is damaged, or not the one that keys import --public has read; copy it again`);
    }
    return share;
  } finally {
    bytes.fill(0);
  }
}
