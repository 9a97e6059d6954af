/** Where a new home listens for the other cosigners. */

import { formatListenAddress, parseListenAddress } from '@quorumsign/net/http';
import { isLoopback } from '@quorumsign/privval';

/**
 * Listens on all interfaces, because the address that others see may belong to a NAT. A loopback
 * address stays as it is.
 */
export function peerListenOf(address: string): string {
  const { host, port } = parseListenAddress(address);
  if (isLoopback(host)) return address;
  return formatListenAddress({ host: host.includes(':') ? '::' : '0.0.0.0', port });
}
