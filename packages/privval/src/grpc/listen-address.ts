/**
 * The address where the server for nodes listens: `grpc://host:port`. An IPv6 address is in
 * brackets. Port 0 takes a free port.
 */

import { isIPv4, isIPv6 } from 'node:net';
import { parseHostPort } from '@quorumsign/base';
import { PrivvalError } from '../errors.js';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** @throws PrivvalError `ADDRESS_INVALID` */
export function parseGrpcListen(address: string): ListenAddress {
  const parsed = parseHostPort(address.slice('grpc://'.length), 'numbered-zone');
  if (address.startsWith('grpc://') && 'host' in parsed) return parsed;
  throw new PrivvalError({ code: 'ADDRESS_INVALID', address, problem: 'expected grpc://HOST:PORT' });
}

export function formatGrpcListen({ host, port }: ListenAddress): string {
  return `grpc://${isIPv6(host) ? `[${host}]` : host}:${port}`;
}

/** Whether only this machine can reach the host. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'));
}
