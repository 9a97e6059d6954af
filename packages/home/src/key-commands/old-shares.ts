/** Makes shares for the current members from t shares of an ended epoch, for `keys rescue --from`. */

import { resolve } from 'node:path';
import { refusedUnchanged, usageError } from '@quorumsign/base';
import {
  type Frost,
  type GroupPublic,
  loadFrost,
  type RandomBytes,
  type ResharingDeal,
  type ResharingPlan,
  type SigningShare,
} from '@quorumsign/frost';
import { loadUsableConfig } from '../config/load-config.js';
import type { HomeContext } from '../context.js';
import type { DealtKey } from '../create/deal-key.js';
import { homePaths } from '../home-paths.js';
import { type DiskShare, listDiskShares } from '../keystore/disk-shares.js';
import { addressOf } from '../keystore/ed25519.js';
import { readHomeKey } from '../keystore/home-key.js';
import { findSealedSeed } from '../keystore/seed-files.js';
import { readGroup, readShare } from '../keystore/share-files.js';
import type { PassphraseCommand } from '../passphrase/command.js';
import { findPassphrase, passphraseCommandOf } from '../passphrase/find.js';
import { holdersOf, type SplitTarget } from './split-keys.js';

interface OldShare extends DiskShare {
  /** The copy of `shares/` that has it, with the key of its home. */
  readonly directory: string;
  readonly passphraseFile: string | undefined;
}

/** Shares that fit each other. */
export interface OldShares {
  readonly address: string;
  readonly group: GroupPublic;
  readonly shares: readonly OldShare[];
}

/**
 * Opens no share.
 *
 * @param passphraseFiles - none, one for all directories, or one for each
 * @throws Problem `USAGE`, `REFUSED`, `key`
 */
export async function findOldShares(
  chainId: string,
  directories: readonly string[],
  passphraseFiles: readonly string[],
): Promise<OldShares> {
  if (passphraseFiles.length > 1 && passphraseFiles.length !== directories.length)
    throw usageError('Give --from-passphrase-file once, or once for each --from in the same order');
  const sets = new Map<string, OldShares>();
  for (const [at, directory] of directories.entries()) {
    const found = (await listDiskShares(directory)).filter((share) => share.chainId === chainId);
    if (found.length === 0)
      throw refusedUnchanged(`${directory} has no key share of ${chainId}. Give a copy of shares/ of a home`);
    for (const share of found) {
      const group = await readGroup(share.folder, chainId);
      // Only shares of one polynomial fit each other.
      const name = Buffer.concat(group.commitments).toString('hex');
      const passphraseFile = passphraseFiles[at] ?? passphraseFiles[0];
      const shares = [...(sets.get(name)?.shares ?? []), { ...share, directory, passphraseFile }];
      sets.set(name, { address: addressOf(group.groupKey), group, shares });
    }
  }
  const all = [...sets.values()];
  const holders = ({ shares }: OldShares) => new Set(shares.map(({ directory }) => directory)).size;
  const [enough, ...others] = all.filter((each) => holders(each) >= each.group.threshold);
  if (enough === undefined) {
    const counts = all.map(
      (each) => `${holders(each)} of the ${each.group.threshold} needed in epoch ${each.shares[0]?.epoch.number}`,
    );
    throw refusedUnchanged(
      `Too few key shares of ${chainId} fit each other: ${counts.join(', ')}. Add --from with the shares of another cosigner`,
    );
  }
  const other = others.find(({ address }) => address !== enough.address);
  if (other === undefined) return enough;
  throw refusedUnchanged(
    `These directories have two keys of ${chainId}: ${enough.address} in ${enough.shares[0]?.folder}, and ${other.address} in ${other.shares[0]?.folder}. Give copies that have only the one that you want`,
  );
}

export interface DealAgainRequest {
  /** Its `keys.passphraseCommand` opens only its own shares. */
  readonly home: string;
  readonly old: OldShares;
  readonly target: SplitTarget;
  /** Comes before the passphrase of the share in this folder is looked for. */
  onOpening(folder: string): void;
}

/**
 * The new shares are for `writeSplit`, which destroys them.
 *
 * @throws Problem `USAGE`, `REFUSED`, `key`, FrostError
 */
export async function dealAgain(
  context: HomeContext,
  { home, old: { address, group, shares: files }, target, onOpening }: DealAgainRequest,
): Promise<DealtKey> {
  const { threshold, identifiers, epoch } = holdersOf(target.current);
  const command = passphraseCommandOf(home, (await loadUsableConfig(home)).config);
  const frost = await loadFrost();
  frost.checkGroup(group);
  const opened: SigningShare[] = [];
  try {
    for (const file of files) {
      const isOwn = command !== undefined && resolve(file.directory) === resolve(homePaths(command.home).shares);
      if (file.encrypted) onOpening(file.folder);
      opened.push(await openShare(file, group, frost, context, isOwn ? command : undefined));
    }
    const byHolder = new Map(opened.map((share) => [share.identifier, share]));
    if (byHolder.size < group.threshold)
      throw refusedUnchanged(
        `Some of these directories are of the same cosigner. The key needs ${group.threshold} different ones`,
      );
    const tools = { frost, randomBytes: (length: number) => context.randomBytes(length) };
    const made = reshare({ group, identifiers, threshold }, [...byHolder.values()], tools);
    // A mounted share is taken only if it names the current epoch.
    const shares = made.map(({ share }) => inEpoch(share, epoch, frost));
    const seeds = await Promise.all(files.map(({ directory }) => findSealedSeed(directory, address)));
    const [sealedSeed] = seeds.flatMap(({ sealed }) => sealed ?? []);
    return { group: { ...(made[0]?.group ?? group), epoch }, shares, address, sealedSeed };
  } finally {
    for (const share of opened) share.destroy();
  }
}

async function openShare(
  { directory, folder, chainId, encrypted, passphraseFile }: OldShare,
  group: GroupPublic,
  frost: Frost,
  context: HomeContext,
  command: PassphraseCommand | undefined,
): Promise<SigningShare> {
  const share = { directory: folder, chainId, identifier: undefined, group };
  if (!encrypted) return await readShare(share, frost);
  const passphrase = await findPassphrase(context, { passphraseFile, command, isNew: false });
  if (passphrase === undefined)
    throw usageError(
      `The share in ${folder} is encrypted. Give --from-passphrase-file FILE, or run this at a terminal`,
    );
  return await readShare({ ...share, passphrase, homeKey: await readHomeKey({ directory, passphrase }) }, frost);
}

/** Destroys the share that it gets. */
function inEpoch(share: SigningShare, epoch: number, frost: Frost): SigningShare {
  const bytes = share.exportBytes();
  const renamed = frost.importShare({ identifier: share.identifier, epoch, bytes });
  bytes.fill(0);
  share.destroy();
  return renamed;
}

const CONTEXT_BYTES = 32;

/**
 * The resharing of a change of epoch, with all dealers and holders in one process.
 *
 * @param shares - of different holders
 * @returns one for each of `identifiers`
 * @throws FrostError
 */
export function reshare(
  wanted: Omit<ResharingPlan, 'dealers'>,
  shares: readonly SigningShare[],
  { frost, randomBytes }: { readonly frost: Frost; readonly randomBytes: RandomBytes },
): { group: GroupPublic; share: SigningShare }[] {
  const plan = { ...wanted, dealers: shares.map(({ identifier }) => identifier).sort((a, b) => a - b) };
  const unique = randomBytes(CONTEXT_BYTES);
  const deals = new Map<number, ReadonlyMap<number, ResharingDeal>>();
  try {
    for (const share of shares) deals.set(share.identifier, frost.dealResharing(plan, share, unique));
    return plan.identifiers.map((holder) => {
      const own = [...deals].flatMap(([dealer, each]) => {
        const deal = each.get(holder);
        return deal === undefined ? [] : [[dealer, deal] as const];
      });
      return frost.combineResharing(plan, holder, new Map(own));
    });
  } finally {
    for (const each of deals.values()) for (const { subShare } of each.values()) subShare.fill(0);
  }
}
