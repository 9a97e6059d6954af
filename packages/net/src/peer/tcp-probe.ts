/**
 * Finds an address of a peer that accepts a TCP connection. This happens before every dial of a
 * name, and before a dial of an IP address if the dial before it never opened a connection.
 *
 * There are three reasons. gRPC would resolve a name inside the deadline of the handshake, and
 * knows no last known address. gRPC cannot cancel a connection attempt, so behind a firewall that
 * drops packets its sockets would pile up, each for minutes. And while a peer restarts, a probe is
 * the cheapest way to notice when it listens again.
 */

import { isIP } from 'node:net';
import { splitAddress } from '@quorumsign/base';
import { type DialDeps, dial } from '../dial/dial.js';
import { formatAddress } from '../dial/dial-failure.js';

export type ProbeResult =
  /** `ip:port`; an IPv6 address in brackets. */
  | { readonly accepts: string }
  /** `refused`: the machine is there, but nothing listens. */
  | { readonly reason: string; readonly refused: boolean };

export interface ProbeTarget {
  /** `host:port` */
  readonly address: string;
  /** What an earlier probe found, if the dial to it failed. The other addresses come first. */
  readonly failedAt: string | undefined;
}

/** Reports once. The returned function cancels the probe, which then reports nothing. */
export type ProbeTcp = (target: ProbeTarget, report: (result: ProbeResult) => void) => () => void;

/** @param timeoutMs - for each address, from when it is known */
export function tcpProbe(timeoutMs: number, deps: DialDeps): ProbeTcp {
  return ({ address, failedAt }, report) => {
    const { host, port } = splitAddress(address);
    const startAfter = failedAt === undefined ? undefined : splitAddress(failedAt).host;
    return dial({ host, port, timeoutMs, startAfter }, deps, {
      connected: (socket, at) => {
        socket.destroy();
        report({ accepts: formatAddress(at, port) });
      },
      failed: ({ code, reason, refused }) =>
        report({ reason: code === 'DNS_FAILED' || code === 'DNS_NOT_FOUND' ? `${code}: ${reason}` : reason, refused }),
    });
  };
}

/** Whether the host of `host:port` is a name, and not an IP address. */
export function hasName(address: string): boolean {
  return isIP(splitAddress(address).host) === 0;
}
