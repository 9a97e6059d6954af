/**
 * Checks that no cosigner runs in a home, before its store is made or replaced. The store's lock
 * does not show that if somebody removed the store under the running cosigner.
 */

import { adminRequest, ConsoleError } from '@quorumsign/net/http';
import { homePaths } from '../home-paths.js';
import { StoreError } from '../store/errors.js';

/** @throws StoreError `STORE_LOCKED` */
export async function assertStopped(home: string): Promise<void> {
  const { adminSocket, store } = homePaths(home);
  try {
    await adminRequest(adminSocket, { method: 'GET', path: '/status' });
  } catch (error) {
    if (error instanceof ConsoleError && error.detail.code === 'ADMIN_UNREACHABLE') return;
    // Somebody holds the socket, but gives no good answer.
  }
  throw new StoreError({ code: 'STORE_LOCKED', directory: store });
}
