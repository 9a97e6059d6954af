/**
 * Finds file systems that can lose a store or a key. On the network, the store's lock may not hold against
 * another machine, and a server may lose writes that it has confirmed. In memory, a restart loses everything.
 *
 * No store and no key is made there. A start is never refused, because a cosigner must survive an upgrade.
 */

import { access, constants, statfs } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { refusedUnchanged } from '@quorumsign/base';
import { homePaths } from '../home-paths.js';

/**
 * By `f_type` of statfs(2) on Linux. Other systems give their file systems no fixed numbers. FUSE and 9P
 * are missing, because containers and virtual machines also get their local disks that way.
 */
const ON_NETWORK: ReadonlyMap<number, string> = new Map([
  [0x6969, 'NFS'],
  [0x517b, 'SMB'],
  [0xfe534d42, 'SMB'],
  [0xff534d42, 'SMB'],
  [0x00c36400, 'CephFS'],
  [0x5346414f, 'AFS'],
  [0x6b414653, 'AFS'],
  [0x0bd00bd0, 'Lustre'],
]);
const IN_MEMORY: ReadonlyMap<number, string> = new Map([
  [0x01021994, 'tmpfs'],
  [0x858458f6, 'ramfs'],
]);

interface Fault {
  readonly isMemory: boolean;
  readonly text: string;
}

/** Why this home can lose what it writes. It looks at `store` and `shares` too, which may be links. */
export async function fileSystemFault(home: string): Promise<string | undefined> {
  const { store, shares } = homePaths(home);
  // A mounted Secret lies in memory, but is read-only and comes back after a restart.
  const isWritten = await access(shares, constants.W_OK).then(
    () => true,
    () => false,
  );
  for (const path of [home, store, shares]) {
    const fault = await faultOf(path);
    if (fault !== undefined && (path !== shares || isWritten || !fault.isMemory)) return fault.text;
  }
  return undefined;
}

/** @throws Problem `REFUSED` */
export async function assertPlaceForStore(home: string): Promise<void> {
  const fault = await faultOf(homePaths(home).store);
  if (fault !== undefined) throw refusedUnchanged(`${fault.text}. Move the home to a local disk`);
}

/**
 * For new homes, which are then copied to their machines. Memory is a good place for those, unless it
 * would have the only copy of a key.
 *
 * @throws Problem `REFUSED`
 */
export async function assertPlaceForHomes(out: string, { hasNewKey }: { readonly hasNewKey: boolean }): Promise<void> {
  const fault = await faultOf(out);
  if (fault === undefined) return;
  const disk = `${fault.text}. Give --out on a local disk`;
  if (!fault.isMemory) throw refusedUnchanged(disk);
  if (hasNewKey)
    throw refusedUnchanged(`${disk}, or give --no-key and let the cosigners make the key on their own disks`);
}

/** A path that does not exist yet will lie on the file system of the directory above it. */
async function faultOf(path: string): Promise<Fault | undefined> {
  const stats = await statfs(path).catch(() => undefined);
  const above = dirname(resolve(path));
  if (stats === undefined) return above === resolve(path) ? undefined : await faultOf(above);
  const [network, memory] = [ON_NETWORK.get(stats.type), IN_MEMORY.get(stats.type)];
  if (memory !== undefined)
    return { isMemory: true, text: `${path} is on ${memory}, so a restart loses its key shares and what was signed` };
  if (network === undefined) return undefined;
  const text = `${path} is on ${network}, where a lock or a synced write can get lost, which risks a double sign`;
  return { isMemory: false, text };
}
