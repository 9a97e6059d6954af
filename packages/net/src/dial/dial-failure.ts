/**
 * Why a dial failed, in an operator's words. The same failure always has the same words, so that a
 * log can write it once.
 */

import { isIPv6 } from 'node:net';

export interface DialFailure {
  /**
   * - `DNS_NOT_FOUND`: DNS says that the name has no address.
   * - `DNS_FAILED`: DNS is slow or fails, and no last known address accepts a connection.
   * - `CONNECT_FAILED`: no address accepts a connection, and at least one says so.
   * - `CONNECT_TIMEOUT`: no address answers at all.
   */
  readonly code: 'DNS_NOT_FOUND' | 'DNS_FAILED' | 'CONNECT_FAILED' | 'CONNECT_TIMEOUT';
  /** What happened. With a code of DNS it also says what to check. */
  readonly reason: string;
  /** A machine is there, but nothing listens. The program is probably restarting. */
  readonly refused: boolean;
  /** The system's error for one of the addresses, if there is one. */
  readonly cause: NodeJS.ErrnoException | undefined;
}

/** How the attempt at one address ended. */
export interface Attempt {
  readonly address: string;
  /** Undefined if there was no answer in time. */
  readonly error: NodeJS.ErrnoException | undefined;
}

const CHECK_DNS = 'Check the name servers in /etc/resolv.conf, or use an IP address';

/** `host:port`, with an IPv6 address in brackets. */
export function formatAddress(host: string, port: number): string {
  return isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
}

export function notFound(host: string): DialFailure {
  const reason = `DNS has no address for ${host}. Check the spelling, and that the host or its pod exists`;
  return { code: 'DNS_NOT_FOUND', reason, refused: false, cause: undefined };
}

export function noAddress(trouble: string): DialFailure {
  const reason = `${trouble}, and no earlier address is known. ${CHECK_DNS}`;
  return { code: 'DNS_FAILED', reason, refused: false, cause: undefined };
}

/** @param trouble - what is wrong with DNS, if the addresses are only the last known ones */
export function noConnection(
  attempts: readonly Attempt[],
  { port, timeoutMs }: { readonly port: number; readonly timeoutMs: number },
  trouble: string | undefined,
): DialFailure {
  const each = attempts
    .map(({ address, error }) => {
      const at = formatAddress(address, port);
      return error === undefined ? `no answer from ${at} within ${timeoutMs} ms` : `connect ${error.code} ${at}`;
    })
    .sort()
    .join(', ');
  const refusal = attempts.find(({ error }) => error?.code === 'ECONNREFUSED');
  const cause = (refusal ?? attempts.find(({ error }) => error !== undefined))?.error;
  const refused = refusal !== undefined;
  if (trouble === undefined)
    return { code: cause === undefined ? 'CONNECT_TIMEOUT' : 'CONNECT_FAILED', reason: each, refused, cause };
  const reason = `${trouble}. The host is down or has left its last known address (${each}). ${CHECK_DNS}`;
  return { code: 'DNS_FAILED', reason, refused, cause };
}
