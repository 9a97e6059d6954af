/**
 * `keys generate` and `keys split`: make the key shares for more chains of an existing
 * cluster. The operator copies them into the homes. The cosigners and the threshold come from the
 * quorumsign.yaml of any cosigner.
 */

import { join } from 'node:path';
import { usageError } from '@quorumsign/base';
import { type DealtKey, dealToMembers, planSplit, type SplitTarget, writeSplit } from '@quorumsign/home';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { blameEntry, forEachListed, readChainList } from '../../create/chain-list.js';
import { type CreateFlags, type ListedChain, parseRpc } from '../../create/create-options.js';
import { grantedFloor } from '../../create/floor.js';
import { locksForHomes } from '../../create/share-locks.js';
import { loadCommandConfig } from '../usable-config.js';
import { renderEntry, splitReadme } from './split-words.js';

const SLOW_PASSPHRASE =
  'with a passphrase, each key share takes a second or two to write, and again at a reload and at each start. With --home-key it does not';

/** Without `key`, a new one is made. */
type SplitFlags = Omit<Input<'keys generate'>, 'chainId'> &
  Pick<CreateFlags, 'chainId'> &
  Partial<Pick<CreateFlags, 'chains' | 'tmkmsDir' | 'key' | 'state' | 'neverSigned' | 'rpc'>>;

export const DEFAULT_OUT = 'shares';

/** @throws Problem `USAGE`; and as `splitKeys` */
export async function keysSplit(
  flags: Input<'keys split'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  if (flags.chains.length > 0) return await splitKeys(flags, options, context);
  if (flags.chainId === undefined || flags.key === undefined)
    throw usageError('Give --chain-id ID and --key FILE, or --chains FILE');
  return await splitKeys({ ...flags, rpc: parseRpc(flags.rpc) }, options, context);
}

/**
 * @param rescue - deals a key that was left behind, in place of a new one or one from a file. Its
 *   chain may be listed already
 * @throws Problem `USAGE`, `FLOOR_MISSING`, `WOULD_OVERWRITE`, `FILE`, `key`
 */
export async function splitKeys(
  given: SplitFlags,
  options: GlobalOptions,
  context: CommandContext,
  rescue?: (target: SplitTarget) => Promise<DealtKey>,
): Promise<CommandAnswer> {
  const flags = { key: undefined, state: undefined, neverSigned: false, ...given };
  const listed = flags.chains?.length ? await readChainList(flags.chains, flags, context) : undefined;
  const wanted = listed ?? [{ ...flags, chainId: flags.chainId ?? '', node: [], rpc: flags.rpc ?? [] }];
  const { config } = await loadCommandConfig(
    options.home,
    context,
    wanted.map(({ chainId }) => chainId),
  );
  const target = await planSplit({
    home: options.home,
    config,
    chains: wanted,
    out: flags.helm ?? flags.out ?? DEFAULT_OUT,
    isRescued: rescue !== undefined,
    onBadChain: listed && ((chainId) => blameEntry(chainId, context)),
  });
  const { out } = target;
  const { members, threshold } = target.current;
  const each = <T>(work: (chain: ListedChain) => Promise<T>): Promise<T[]> =>
    listed === undefined ? Promise.all(wanted.map(work)) : forEachListed(listed, context, work);
  const keys = await each(async (chain) => {
    if (listed !== undefined && chain.key === undefined) throw usageError('The entry has no key');
    const rpc = parseRpc(chain.rpc);
    const dealt = await (rescue?.(target) ?? dealToMembers(context, { target, keyFile: chain.key }));
    const floor = await grantedFloor(chain, chain.chainId, dealt, context);
    return { ...dealt, keyId: chain.chainId, floor, entry: renderEntry(chain.chainId, floor, rpc, chain.node) };
  });
  const names = members.map(({ name }) => name);
  const locks = await locksForHomes(flags, names, context);
  const notes = locks.passphrase !== undefined && keys.length > 1 ? [SLOW_PASSPHRASE] : [];
  for (const warning of [...keys.map(({ floor }) => floor.warning), ...notes])
    if (warning !== undefined) context.stderr.write(`warning: ${warning}\n`);
  const isHelm = flags.helm !== undefined;
  const text = splitReadme(keys, wanted.some(({ key }) => key !== undefined) || rescue !== undefined, isHelm);
  await writeSplit(context, {
    target,
    keys,
    ...locks,
    isHelm,
    readme: text,
    onWritten: (name) => context.stderr.write(`${name}: ${keys.length === 1 ? 'share' : 'shares'} written\n`),
  });
  const chains = keys.map(({ keyId: chainId, address, group, floor }) => {
    const publicKey = Buffer.from(group.groupKey).toString('base64');
    return { chainId, address, publicKey, floor: floor.mark?.height.toString() ?? null };
  });
  const written = chains.map(
    ({ chainId, address, publicKey }) =>
      `shares of ${chainId} written to ${out}\naddress    ${address}\npublic key ${publicKey}\n`,
  );
  return {
    json: { out, threshold, ...(listed === undefined ? chains[0] : { chains }) },
    text: `${written.join('')}\nadd to ${isHelm ? 'the values of the chart, under config.chains' : 'quorumsign.yaml of every cosigner, under chains'}:\n\n${keys.map(({ entry }) => entry).join('')}\nread ${join(out, 'README.txt')} for the order`,
  };
}
