/** The addresses at which a cosigner listens, and those that it dials. */

import { isIPv6 } from 'node:net';
import { formatListenAddress, type ListenAddress, parseListenAddress } from '@quorumsign/net/http';
import { isLoopback } from '@quorumsign/privval';

/**
 * A new home listens for the other cosigners on all interfaces, because the address that others see
 * may belong to a NAT. A loopback address stays as it is.
 */
export function peerListenOf(address: string): string {
  const { host, port } = parseListenAddress(address);
  if (isLoopback(host)) return address;
  return formatListenAddress({ host: host.includes(':') ? '::' : '0.0.0.0', port });
}

/** Whether the host is `0.0.0.0` or `::` in any spelling. A server can listen there, but nobody can dial it. */
export function isWildcardHost(host: string): boolean {
  return /^0+(?:\.0+){0,3}$/.test(host) || (isIPv6(host) && /^[0:.]+$/.test(host.replace(/^::ffff:/i, '')));
}

/**
 * @param whose - the owner of the host, in the possessive form
 * @returns undefined for a host that can be dialled, otherwise the problem
 */
export function dialProblem(host: string, whose: string): string | undefined {
  if (!isWildcardHost(host)) return undefined;
  return `${host} cannot be dialled: it only says where a server listens; give ${whose} own host name or address, such as 10.0.1.9`;
}

/**
 * Two servers need the same socket if the ports are equal, and the addresses are equal or one of them
 * means all addresses. Port 0 never clashes, because it means any free port.
 */
export function isSameSocket(a: ListenAddress, b: ListenAddress): boolean {
  return a.port !== 0 && a.port === b.port && (a.host === b.host || isWildcardHost(a.host) || isWildcardHost(b.host));
}
