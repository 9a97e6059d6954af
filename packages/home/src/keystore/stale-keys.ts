/**
 * Finds files that have the name of a chain's key, and hold another one. The records of
 * `key-records.ts` decide which keys a chain has. Nothing is written here: see `restore-keys.ts`.
 */

import { join } from 'node:path';
import { chainOfKeyId, nextKeyId } from '@quorumsign/sign-state';
import { isThere, readFolder } from '../files/private-file.js';
import { addressIn } from './disk-shares.js';
import { type KeyRecord, listKeyRecords } from './key-records.js';
import { epochOfFolder, SHARE_FILES } from './share-sets.js';
import { fileAt, type SharePlace } from './spare-shares.js';

export interface PlacedKey extends SharePlace {
  readonly address: string;
}

export interface StaleKey extends PlacedKey {
  /** `promoted`: a next key that has become the chain's key. `unknown`: no operator has removed it here. */
  readonly kind: 'removed' | 'promoted' | 'unknown';
  /** The key that belongs there; undefined: none does. */
  readonly instead: PlacedKey | undefined;
}

/** One chain in the folder of one epoch. */
export interface ChainKeys {
  readonly folder: string;
  readonly chainId: string;
  readonly key: PlacedKey | undefined;
  readonly next: PlacedKey | undefined;
  readonly removed: readonly string[];
  readonly spares: readonly KeyRecord[];
}

/**
 * @param directory - the `shares` folder of a home
 * @returns for each chain with records: the keys that it should have, and the files that differ
 * @throws Problem `key`
 */
export async function surveyKeys(directory: string): Promise<(ChainKeys & { readonly stale: StaleKey[] })[]> {
  const all = await readChains(directory);
  return all.flatMap((found) => {
    // A chain never loses its last key. An operator has put that one back on purpose.
    if (!all.some((each) => each.chainId === found.chainId && hasUnremovedKey(each))) return [];
    const wanted = chooseKeys(found);
    const stale = (['key', 'next'] as const).flatMap((role): StaleKey[] => {
      const [there, instead] = [found[role], wanted[role]];
      if (there === undefined || there.address === instead?.address) return [];
      if (found.removed.includes(there.address)) return [{ ...there, instead, kind: 'removed' }];
      return [{ ...there, instead, kind: there.address === wanted.key?.address ? 'promoted' : 'unknown' }];
    });
    return { ...found, ...wanted, stale };
  });
}

/** For each stale file, the file to read in its place; undefined: none. Either may be missing. @throws Problem `key` */
export async function staleFileSources(directory: string): Promise<Map<string, string | undefined>> {
  const stale = (await surveyKeys(directory)).flatMap((each) => each.stale);
  return new Map(
    stale.flatMap((key) =>
      SHARE_FILES.map((kind) => [fileAt(key, kind), key.instead && fileAt(key.instead, kind)] as const),
    ),
  );
}

function hasUnremovedKey({ key, next, spares, removed }: ChainKeys): boolean {
  return [key, next, ...spares].some((each) => each !== undefined && !removed.includes(each.address));
}

/** A spare replaces other files, but brings back none that an operator has taken out of the home. */
function chooseKeys(found: ChainKeys): Pick<ChainKeys, 'key' | 'next'> {
  const choose = (role: 'key' | 'next', not?: string): PlacedKey | undefined => {
    const there = found[role];
    if (there === undefined) return undefined;
    const counts = ({ address }: { readonly address: string }): boolean =>
      address !== not && !found.removed.includes(address);
    const spares = found.spares.filter((each) => each.role !== 'aside' && counts(each));
    // In either role: only a removal gives the files of a next key the name of the chain.
    const spare = spares.find((each) => each.address === there.address) ?? spares.find((each) => each.role === role);
    if (spare !== undefined) return { folder: spare.path, keyId: chainOfKeyId(there.keyId), address: spare.address };
    return counts(there) ? there : undefined;
  };
  const key = found.key && (choose('key') ?? choose('next'));
  return { key, next: choose('next', key?.address) };
}

async function readChains(directory: string): Promise<ChainKeys[]> {
  const removals = (await listKeyRecords(directory)).filter(({ role }) => role === 'removed');
  const chains: ChainKeys[] = [];
  const later = (await readFolder(directory)).filter((name) => epochOfFolder(name) !== undefined);
  for (const folder of [directory, ...later.map((name) => join(directory, name))]) {
    const records = (await listKeyRecords(folder)).filter(({ role }) => role !== 'removed');
    for (const chainId of new Set([...removals, ...records].map((each) => each.chainId))) {
      const [key, next] = [await keyAt({ folder, keyId: chainId }), await keyAt({ folder, keyId: nextKeyId(chainId) })];
      // Loading the chain reports that. Nothing may be overwritten while its key is not known.
      if (key === 'damaged' || next === 'damaged') continue;
      const removed = removals.flatMap((each) => (each.chainId === chainId ? each.address : []));
      chains.push({ folder, chainId, key, next, removed, spares: records.filter((each) => each.chainId === chainId) });
    }
  }
  return chains;
}

async function keyAt(place: SharePlace): Promise<PlacedKey | 'damaged' | undefined> {
  const address = await addressIn(place.folder, place.keyId);
  if (address !== undefined) return { ...place, address };
  for (const kind of SHARE_FILES) if (await isThere(fileAt(place, kind))) return 'damaged';
  return undefined;
}
