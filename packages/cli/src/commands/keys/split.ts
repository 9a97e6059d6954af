/**
 * `keys generate` and `keys split`: make the key shares for more chains of an existing
 * cluster. The operator copies them into the homes. The cosigners and the threshold come from the
 * quorumsign.yaml of any cosigner.
 */

import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type Frost, loadFrost } from '@quorumsign/frost';
import {
  assertNothingThere,
  type Config,
  type CurrentEpoch,
  type DealtKey,
  dealKey,
  homePaths,
  type KeyPlan,
  readCurrentEpoch,
  turnSharesIntoSecret,
  writeFreshFolder,
} from '@quorumsign/home';
import { listShares, shareSetFolder, writePrivateFile, writeShare } from '@quorumsign/keystore';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { forEachListed, readChainList } from '../../create/chain-list.js';
import type { CreateFlags, ListedChain } from '../../create/create-options.js';
import { grantedFloor } from '../../create/floor.js';
import { planRpc } from '../../create/plan-rpc.js';
import { locksForHomes, type ShareLocks } from '../../create/share-locks.js';
import { CliError, usageError } from '../../errors.js';
import { loadCommandConfig } from '../usable-config.js';
import { assertNewChain, assertRoom } from './new-chains.js';
import { renderEntry, splitReadme } from './split-words.js';

const SLOW_PASSPHRASE =
  'with a passphrase, each key share takes a second or two to write, and again at a reload and at each start. With --home-key it does not';

/** `key` undefined: a new key is made. */
export type SplitFlags = Pick<
  CreateFlags,
  | 'chainId'
  | 'chains'
  | 'key'
  | 'state'
  | 'floor'
  | 'neverSigned'
  | 'homeKey'
  | 'passphraseFile'
  | 'plaintextShares'
  | 'out'
  | 'helm'
  | 'rpc'
>;

/**
 * @param rescue - deals a key that was left behind, in place of a new one or one from a file. Its
 *   chain may be listed already
 * @throws CliError `USAGE`, `FLOOR_MISSING`, `WOULD_OVERWRITE`, `FILE`; KeystoreError
 */
export async function keysSplit(
  flags: SplitFlags,
  options: GlobalOptions,
  context: CommandContext,
  rescue?: (plan: KeyPlan, frost: Frost) => Promise<DealtKey>,
): Promise<void> {
  const listed = flags.chains === undefined ? undefined : await readChainList(flags.chains, flags);
  const wanted = listed ?? [{ ...flags, chainId: flags.chainId ?? '', node: [], rpc: flags.rpc ?? [] }];
  const { config } = await loadCommandConfig(
    options.home,
    context,
    wanted.map(({ chainId }) => chainId),
  );
  const current = await epochForKey(options.home, config);
  const { members, threshold, epoch } = current;
  const each = <T>(work: (chain: ListedChain) => Promise<T>): Promise<T[]> =>
    listed === undefined ? Promise.all(wanted.map(work)) : forEachListed(listed, context, work);
  const onDisk = (await listShares(current.directory)).map(({ chainId }) => chainId);
  const cluster = { home: options.home, config, directory: current.directory, onDisk };
  await each(async (chain) => assertNewChain(chain, cluster, rescue !== undefined));
  const notes = assertRoom(wanted, cluster);
  const out = await freshOut(flags, options);
  const identifiers = members.map(({ identifier }) => identifier);
  const frost = await loadFrost();
  const keys = await each(async (chain) => {
    if (listed !== undefined && chain.key === undefined) throw usageError('The entry has no key');
    const rpc = planRpc(chain.rpc);
    const plan = { keyFile: chain.key, threshold, identifiers, epoch: epoch.number };
    const dealt = await (rescue?.(plan, frost) ?? dealKey(plan, frost, context));
    const floor = await grantedFloor(chain, chain.chainId, dealt, context);
    return { ...dealt, keyId: chain.chainId, floor, entry: renderEntry(chain.chainId, floor, rpc, chain.node) };
  });
  const names = members.map(({ name }) => name);
  const locks = await locksForHomes(flags, names, context);
  if (locks.passphrase !== undefined && keys.length > 1) notes.push(SLOW_PASSPHRASE);
  for (const warning of [...keys.map(({ floor }) => floor.warning), ...notes])
    if (warning !== undefined) context.stderr.write(`warning: ${warning}\n`);
  const isHelm = flags.helm !== undefined;
  const text = splitReadme(keys, wanted.some(({ key }) => key !== undefined) || rescue !== undefined, isHelm);
  await writeDealt({ out, ...locks, isHelm, readme: text }, current, keys, context);
  const chains = keys.map(({ keyId: chainId, address, group, floor }) => {
    const publicKey = Buffer.from(group.groupKey).toString('base64');
    return { chainId, address, publicKey, floor: floor.mark?.height.toString() ?? null };
  });
  const written = chains.map(
    ({ chainId, address, publicKey }) =>
      `shares of ${chainId} written to ${out}\naddress    ${address}\npublic key ${publicKey}\n`,
  );
  printAnswer(context, options, {
    json: { out, threshold, ...(listed === undefined ? chains[0] : { chains }) },
    text: `${written.join('')}\nadd to ${isHelm ? 'the values of the chart, under config.chains' : 'quorumsign.yaml of every cosigner, under chains'}:\n\n${keys.map(({ entry }) => entry).join('')}\nread ${join(out, 'README.txt')} for the order`,
  });
}

/** Where the shares are written. @throws CliError `WOULD_OVERWRITE` */
export async function freshOut(flags: Pick<SplitFlags, 'helm' | 'out'>, options: GlobalOptions): Promise<string> {
  const out = resolve(flags.helm ?? flags.out);
  // In a home that has no key yet, the default folder is empty. It must not get everybody's shares.
  if (out === resolve(homePaths(options.home).shares)) throw new CliError({ code: 'WOULD_OVERWRITE', path: out });
  await assertNothingThere(out);
  return out;
}

interface DealtFolder extends ShareLocks<{ readonly recipient: string }> {
  readonly out: string;
  readonly isHelm: boolean;
  readonly readme: string;
}

interface DealtShares extends Pick<DealtKey, 'group' | 'shares'> {
  /** A chain id, or the id of its next key. */
  readonly keyId: string;
}

/** Writes a folder or a Secret for each member, and destroys the shares in memory. */
export async function writeDealt(
  { out, passphrase, homeKeys, isHelm, readme }: DealtFolder,
  { members, epoch }: Pick<CurrentEpoch, 'members' | 'epoch'>,
  keys: readonly DealtShares[],
  context: CommandContext,
): Promise<void> {
  const workFactor = context.shareWorkFactor === undefined ? {} : { workFactor: context.shareWorkFactor };
  try {
    await writeFreshFolder(out, context, async (building) => {
      for (const { name, identifier: id } of members) {
        const directory = shareSetFolder(join(building, name, 'shares'), epoch);
        await mkdir(directory, { recursive: true, mode: 0o700 });
        const recipient = homeKeys?.get(name)?.recipient;
        for (const { keyId, group, shares } of keys) {
          const share = shares.find(({ identifier }) => identifier === id);
          if (share === undefined) throw new Error(`expected a dealt share ${id}`);
          await writeShare({ directory, chainId: keyId, recipient, passphrase, ...workFactor }, group, share);
        }
        if (isHelm) await turnSharesIntoSecret(building, name, directory);
        context.stderr.write(`${name}: ${keys.length === 1 ? 'share' : 'shares'} written\n`);
      }
      await writePrivateFile(join(building, 'README.txt'), readme);
    });
  } finally {
    for (const share of keys.flatMap(({ shares }) => shares)) share.destroy();
  }
}

/** Shares are for the members of the current epoch. @throws CliError `HOME` for a newcomer */
export async function epochForKey(home: string, config: Config): Promise<CurrentEpoch> {
  const current = await readCurrentEpoch(home, config);
  if (current !== undefined) return current;
  throw new CliError({ code: 'HOME', problem: 'this cosigner is in no epoch yet; run this on another one' });
}
