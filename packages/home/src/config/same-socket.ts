/** Finds out whether two servers on one machine need the same socket. */

import type { ListenAddress } from '@quorumsign/net/http';
import { isWildcardHost } from './wildcard-host.js';

/**
 * True if the ports are equal, and the addresses are equal or one of them means all addresses. Port
 * 0 never clashes, because it means any free port.
 */
export function isSameSocket(a: ListenAddress, b: ListenAddress): boolean {
  return a.port !== 0 && a.port === b.port && (a.host === b.host || isWildcardHost(a.host) || isWildcardHost(b.host));
}
