/**
 * What a home keeps under a key's address, where files of an older key cannot overwrite it.
 *
 * A *spare* is a second copy of a share, in the folder `@<chain>@<address>@<role>/` beside it. The
 * empty file `shares/@<chain>@<address>@removed` says that an operator has removed a key, in every
 * epoch. Neither can be taken for a chain's file, because `@` is encoded in the names of those.
 */

import { join } from 'node:path';
import { isThere, readFolder } from '../files/private-file.js';
import { chainFileName, chainIdOf } from './share-files.js';

const RECORD = /^@(.+)@([0-9A-F]{40})@([a-z]+)$/;
/** `aside`: not in use, and kept because no operator has removed its key. */
const ROLES = ['key', 'next', 'aside', 'removed'] as const;

export interface KeyRecord {
  readonly chainId: string;
  readonly address: string;
  readonly role: (typeof ROLES)[number];
  readonly path: string;
}

export function recordPath(folder: string, { chainId, address, role }: Omit<KeyRecord, 'path'>): string {
  return join(folder, `@${chainFileName(chainId)}@${address}@${role}`);
}

/** @param folder - the shares of an epoch. @throws Problem `key` */
export async function listKeyRecords(folder: string): Promise<KeyRecord[]> {
  return (await readFolder(folder)).flatMap((name) => {
    const [, stem = '/', address = '', end] = RECORD.exec(name) ?? [];
    const [chainId, role] = [chainIdOf(stem), ROLES.find((each) => each === end)];
    return chainId === undefined || role === undefined ? [] : { chainId, address, role, path: join(folder, name) };
  });
}

/** @param directory - the `shares` folder of a home. @throws Problem `key` */
export async function isKeyRemoved(directory: string, chainId: string, address: string | undefined): Promise<boolean> {
  return address !== undefined && (await isThere(recordPath(directory, { chainId, address, role: 'removed' })));
}
