/** Measures for `doctor` how long a disk sync and a connection to another machine take. */

import { randomUUID } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { systemClock } from '@quorumsign/base';
import { type AddressBook, type DialFailure, dial } from '@quorumsign/net/dial';

const SYNCS = 50;
const BLOCK_BYTES = 4096;
const CONNECT_MS_MAX = 3000;

/** @returns how long writing and syncing a block took, ms, from the fastest to the slowest */
export async function measureSync(home: string): Promise<number[]> {
  const path = join(home, `.doctor-${randomUUID()}`);
  const file = await open(path, 'wx', 0o600);
  try {
    const took = [];
    for (let left = SYNCS; left > 0; left--) {
      const startMs = performance.now();
      await file.write(Buffer.alloc(BLOCK_BYTES), 0, BLOCK_BYTES, 0);
      await file.datasync();
      took.push(performance.now() - startMs);
    }
    return took.sort((a, b) => a - b);
  } finally {
    await file.close();
    await rm(path);
  }
}

export interface Connecting {
  /** How long it took to connect, ms, or why it failed and what to do. */
  readonly found: number | string;
  /** What is wrong with DNS, although the connection succeeded. */
  readonly dnsTrouble?: string | undefined;
}

/** Connects as a cosigner does. The time includes the lookup of a name. */
export function measureConnect(
  target: { host: string; port: number } | { path: string },
  addressBook: AddressBook,
): Promise<Connecting> {
  const startMs = performance.now();
  return new Promise((resolve) => {
    const connected = (socket: Socket): void => {
      socket.destroy();
      const dnsTrouble = 'host' in target ? addressBook.troubleOf(target.host) : undefined;
      resolve({ found: performance.now() - startMs, dnsTrouble });
    };
    if ('path' in target) {
      // A unix socket connects or fails at once.
      const socket: Socket = connect(target, () => connected(socket));
      socket.on('error', ({ message }) => resolve({ found: `${message}; start it, or check the path` }));
      return;
    }
    const failed = ({ code, reason }: DialFailure): void => {
      const isDns = code === 'DNS_FAILED' || code === 'DNS_NOT_FOUND';
      resolve({ found: isDns ? reason : `${reason}; start it, or open the way in the firewalls between` });
    };
    dial({ ...target, timeoutMs: CONNECT_MS_MAX }, { clock: systemClock, addressBook }, { connected, failed });
  });
}
