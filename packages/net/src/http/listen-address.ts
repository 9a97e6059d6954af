/**
 * Parses `HOST:PORT` as operators write it. Names are not resolved here. With port 0 the system
 * picks a free port.
 */

import { Problem, parseHostPort } from '@quorumsign/base';

export interface ListenAddress {
  /** Without brackets. */
  readonly host: string;
  readonly port: number;
}

/**
 * Parses `HOST:PORT`. An IPv6 address must be in brackets.
 *
 * @throws Problem `ADDRESS_INVALID`
 */
export function parseListenAddress(address: string): ListenAddress {
  const parsed = parseHostPort(address);
  if ('problem' in parsed)
    throw new Problem(
      'ADDRESS_INVALID',
      `expected HOST:PORT (an IPv6 address in brackets), found ${JSON.stringify(address)}`,
    );
  return parsed;
}

/** The inverse of {@link parseListenAddress}. */
export function formatListenAddress({ host, port }: ListenAddress): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
