/**
 * `cluster create`: the first step of `cluster apply`, for machines that the operator reaches by hand or
 * through Helm. The cluster comes from flags, and its homes go into a directory.
 */

import { join, resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import { noKeyYet } from '@quorumsign/daemon/status';
import {
  assertNothingThere,
  assertPlaceForHomes,
  checkObjectName,
  dealKey,
  isPlainEndpoint,
  type NewChain,
  publicKeyForms,
  readNodeTlsFiles,
  readShards,
  safetyMarginWarning,
  shardFilesByChain,
  writeCluster,
} from '@quorumsign/home';
import type { CommandAnswer } from '../answer.js';
import type { ClusterFile } from '../cluster-file/file/schema.js';
import { firstEpoch, firstSettings } from '../cluster-file/plan/settings.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { blameEntry, forEachListed, readChainList } from '../create/chain-list.js';
import { clusterOfFlags, need, nodeTlsOf } from '../create/cluster-of-flags.js';
import { type CreateFlags, type ListedChain, parseRpc } from '../create/create-options.js';
import { floorText, grantedFloor } from '../create/floor.js';
import { type KeySource, readmeText } from '../create/readme-text.js';
import { locksForNewHomes } from '../create/share-locks.js';

/** @throws Problem, Problem `key`, `certificate`, `store` */
export async function clusterCreate(
  flags: CreateFlags,
  _options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  // The mistakes that need no key come first. A key may come through a pipe, and only once.
  const source = keySourceOf(flags);
  const [out, isHelm, isList] = [resolve(flags.helm ?? flags.out), flags.helm !== undefined, flags.chains.length > 0];
  await assertNothingThere(out);
  const given = await givenChains(flags, context);
  const file = clusterOfFlags(flags, given, (chainId) => isList && blameEntry(chainId, context));
  const names = file.cosigners.map(({ name }) => name);
  const tls = nodeTlsOf(flags);
  const nodeTls = tls && (await readNodeTlsFiles(tls, context.now()));
  if (isHelm) assertFitsHelm(names, given);
  else await assertPlaceForHomes(out, { hasNewKey: source === 'new' });

  const find = (chain: GivenChain): Promise<NewChain> => findKey(source, file, chain, context);
  const chains = isList ? await forEachListed(given, context, find) : await Promise.all(given.map(find));
  const locks = source === 'shards' ? undefined : await locksForNewHomes(flags, names, context);
  const margin = safetyMarginWarning(file.threshold, names.length);
  for (const warning of [...(nodeTls?.warnings ?? []), margin]) warn(context, warning);

  // A URL of --rpc may hold a token, which cluster.yaml refuses. So the endpoints are each machine's own.
  const own = given.map(({ chainId, rpc }, at) => ({
    chainId,
    rpc: rpc.length > 0 ? [...rpc] : undefined,
    standBy: chains[at]?.standBy || undefined,
  }));
  const homes = file.cosigners.map((entry) => firstSettings(file, entry, [], own));
  const shown = chains.map((chain) => ({ ...chain, ...keyForms(chain) }));
  const isEncrypted = (locks?.homeKeys ?? locks?.passphrase) !== undefined;
  const readme = readmeText({ file, homes, chains: shown, source, isEncrypted, isHelm });
  const { cluster } = file;
  await writeCluster(context, { cluster, homes, chains, ...locks, files: nodeTls?.files, readme, out, isHelm });
  return answerOf({ file, chains: shown, source, out, isList });
}

/** @throws Problem `USAGE` for flags that contradict it */
function keySourceOf({ shards, noKey, key, chains, state, floor, neverSigned, helm, homeKey }: CreateFlags): KeySource {
  if (shards.length > 0) {
    // The floor and the passphrase come with each share.
    const others = {
      '--key': key,
      '--no-key': noKey,
      '--state': state,
      '--floor': floor,
      '--never-signed': neverSigned,
    };
    const [other] = Object.entries(others).find(([, value]) => value !== undefined && value !== false) ?? [];
    if (other !== undefined)
      throw usageError(`--shards takes no ${other}; keys import takes the floor out of the state of Horcrux`);
    if (helm !== undefined)
      throw usageError(
        '--shards needs --out, not --helm; import the shares into homes, and move these to Kubernetes when the cluster signs (quorumsign members change)',
      );
    if (homeKey?.length)
      throw usageError('Leave out --home-key: with --shards, each machine chooses its passphrase at keys import');
    return 'shards';
  }
  if (!noKey) return key === undefined && chains.length === 0 ? 'new' : 'split';
  if (helm !== undefined)
    throw usageError(
      '--no-key does not work with --helm; a chain with "key: generate" can be added when the cosigners run',
    );
  if (floor !== undefined || state !== undefined)
    throw usageError('--no-key takes no --floor and no --state; a key that is not made yet has signed nothing');
  return 'none';
}

interface GivenChain extends ListedChain {
  /** The files with the public parts of its shards. */
  readonly shards: readonly string[];
}

/** One from the flags, or many from `--chains`. */
async function givenChains(flags: CreateFlags, context: CommandContext): Promise<GivenChain[]> {
  if (flags.chains.length === 0)
    return [{ ...flags, chainId: need(flags.chainId, '--chain-id ID'), rpc: parseRpc(flags.rpc ?? []) }];
  if (flags.cluster === undefined) throw usageError('--chains needs --cluster NAME, which can never be changed');
  const listed = await readChainList(flags.chains, flags, context);
  const shards = await shardFilesByChain(flags.shards);
  const forgotten = [...shards.keys()].filter((chainId) => !listed.some((chain) => chain.chainId === chainId));
  if (forgotten.length > 0)
    throw usageError(
      `--shards has ${forgotten.join(', ')}, and --chains has not. List each chain there, or delete the files of one that is over`,
    );
  return await forEachListed(listed, context, async (chain) => {
    // A new key in place of a forgotten one would be found out only when the old signer is gone.
    if (flags.shards.length === 0 && chain.key === undefined)
      throw usageError('The entry has no key, and there are no --shards');
    if (flags.shards.length > 0 && !shards.has(chain.chainId))
      throw usageError(`--shards has no file of ${chain.chainId}. Add a chain with a whole key later: keys split`);
    // An entry can contradict --shards as a flag can.
    keySourceOf({ ...flags, ...chain });
    return { ...chain, rpc: parseRpc(chain.rpc), shards: shards.get(chain.chainId) ?? [] };
  });
}

function assertFitsHelm(names: readonly string[], chains: readonly GivenChain[]): void {
  for (const name of names) checkObjectName(name);
  // values.yaml is kept in Git, and many can read a ConfigMap.
  if (chains.every(({ rpc }) => rpc.every((url) => isPlainEndpoint({ url })))) return;
  throw usageError(
    'A URL of --rpc has more than a host and a port, and a token in it would go into values.yaml. Give a plain URL here. Then add the other one to values.yaml, with any secret in headersFile or passwordFile: docs/settings.md',
  );
}

/** @throws Problem `USAGE`, `FLOOR_MISSING`, `key` */
async function findKey(
  source: KeySource,
  file: ClusterFile,
  chain: GivenChain,
  context: CommandContext,
): Promise<NewChain> {
  const { chainId } = chain;
  const { threshold, members, number: epoch } = firstEpoch(file);
  const identifiers = members.map(({ identifier }) => identifier);
  if (source === 'none') return { chainId, floor: undefined, standBy: false, neverSigned: true };
  if (source === 'shards') {
    const shards = await readShards(chain.shards, { chainId, threshold, identifiers });
    // The state of Horcrux is read later.
    return { chainId, shards, floor: undefined, standBy: chain.rpc.length > 0, neverSigned: false };
  }
  const dealt = await dealKey(context, { keyFile: chain.key, threshold, identifiers, epoch });
  const { mark: floor, standBy = false, warning } = await grantedFloor(chain, chainId, dealt, context);
  warn(context, warning);
  return { chainId, dealt, floor, standBy, neverSigned: floor === undefined && !standBy };
}

function warn({ stderr }: CommandContext, warning: string | undefined): void {
  if (warning !== undefined) stderr.write(`warning: ${warning}\n`);
}

/** Both are null if there is no key yet. */
function keyForms({ dealt, shards = dealt?.group }: NewChain): { address: string | null; publicKey: string | null } {
  const { address = null, publicKey = null } = shards ? publicKeyForms(shards.groupKey) : {};
  return { address, publicKey };
}

interface Created {
  readonly file: ClusterFile;
  readonly chains: readonly (NewChain & ReturnType<typeof keyForms>)[];
  readonly source: KeySource;
  readonly out: string;
  readonly isList: boolean;
}

function answerOf({ file, chains, source, out, isList }: Created): { json: object; text: string } {
  const { cluster, threshold, cosigners } = file;
  const isHorcrux = source === 'shards';
  const fields = chains.map(({ chainId, address, publicKey, floor, standBy }) => ({
    chainId,
    address,
    publicKey,
    // Heights are decimal strings, as in CometBFT's files.
    floor: floor ? { height: floor.height.toString(), round: floor.round, step: floor.step } : null,
    ...(standBy && { standBy }),
  }));
  const lines = chains.map(({ chainId, address, publicKey, floor, standBy }) => {
    if (isList) return `${address}  ${chainId}${isHorcrux ? '' : `, floor ${floorText(floor, standBy)}`}`;
    const key = address === null ? noKeyYet(chainId) : `address    ${address}\npublic key ${publicKey}`;
    return isHorcrux ? key : `${key}\nfloor      ${floorText(floor, standBy)}`;
  });
  const shards = cosigners.map(({ name }, at) => ({ shard: at + 1, cosigner: name }));
  if (isHorcrux) {
    const pairs = shards.map(({ shard, cosigner }) => `shard ${shard} → ${cosigner}`).join(', ');
    const when = chains.every(({ standBy }) => standBy)
      ? '. Horcrux may go on'
      : ', when Horcrux is stopped everywhere';
    lines.push(`shares     none yet: ${pairs}; quorumsign keys import on each machine${when}`);
  }
  return {
    json: { out, cluster, threshold, ...(isList ? { chains: fields } : fields[0]), ...(isHorcrux && { shards }) },
    text: [
      `${threshold}-of-${cosigners.length} cluster ${cluster} written to ${out}`,
      ...lines,
      `read ${join(out, 'README.txt')} for what to copy where`,
    ].join('\n'),
  };
}
