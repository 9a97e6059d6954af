/**
 * Checks that no cosigner runs in a home, before its store is made or replaced. The store's lock
 * does not show that if somebody removed the store under the running cosigner.
 */

import { isProblem, Problem } from '@quorumsign/base';
import { adminRequest } from '@quorumsign/net/http';
import { homePaths } from '../home-paths.js';

/** @throws Problem `STORE_LOCKED` */
export async function assertStopped(home: string): Promise<void> {
  const { adminSocket, store } = homePaths(home);
  try {
    await adminRequest(adminSocket, { method: 'GET', path: '/status' });
  } catch (error) {
    if (isProblem(error, 'ADMIN_UNREACHABLE')) return;
    // Somebody holds the socket, but gives no good answer.
  }
  throw new Problem('STORE_LOCKED', `${store} is held by another process`);
}
