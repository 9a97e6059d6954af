/** Measures for `doctor` how long a disk sync and a connection to another machine take. */

import { randomUUID } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';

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

/** @returns how long it took to connect, ms, or why it failed */
export async function measureConnect(
  target: { host: string; port: number } | { path: string },
): Promise<number | string> {
  const startMs = performance.now();
  let socket: Socket | undefined;
  try {
    await new Promise((resolve, reject) => {
      socket = connect(target, () => resolve(undefined));
      socket.setTimeout(CONNECT_MS_MAX, () => reject(new Error(`no answer within ${CONNECT_MS_MAX / 1000} s`)));
      socket.once('error', reject);
    });
    return performance.now() - startMs;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    socket?.destroy();
  }
}
