/**
 * The address where a node listens for its signer. It is the node's `priv_validator_laddr`, as seen
 * from here.
 *
 * An address without a scheme means tcp, as in nodes. Names are not resolved here, but at each
 * dial.
 */

import { isIPv4 } from 'node:net';
import { type HostPort, Problem, parseHostPort } from '@quorumsign/base';
import { formatAddress } from '@quorumsign/net/dial';
import { parsePeerId } from '../noise/peer-id.js';

export type NodeAddress =
  | {
      readonly kind: 'tcp';
      readonly host: string;
      readonly port: number;
      /**
       * Hex id of the SecretConnection identity that the node must prove. Undefined means any
       * identity, because an unmodified node has a new one at each start.
       */
      readonly pinned: string | undefined;
    }
  | { readonly kind: 'unix'; readonly path: string }
  | {
      readonly kind: 'noise';
      readonly host: string;
      readonly port: number;
      /** Multihash of the node's peer id. */
      readonly peerId: Uint8Array;
    };

/**
 * Length of `sun_path` without its final zero. It has 108 bytes on Linux, and 104 on macOS and the
 * BSDs. A longer path would be cut silently.
 */
export const SOCKET_PATH_BYTES_MAX = process.platform === 'linux' ? 107 : 103;

/**
 * Parses `tcp://host:port` (IPv6 in brackets), `tcp://ID@host:port`, `host:port`, `unix:///path` or
 * `noise://PEERID@host:port`.
 *
 * @throws Problem `ADDRESS_INVALID`
 */
export function parseNodeAddress(address: string): NodeAddress {
  const invalid = (problem: string) =>
    new Problem(
      'ADDRESS_INVALID',
      `node address ${JSON.stringify(address)}: ${problem}; use tcp://host:port, unix:///path or noise://PEERID@ip:port`,
    );
  const schemeEnd = address.indexOf('://');
  const scheme = schemeEnd < 0 ? 'tcp' : address.slice(0, schemeEnd);
  const rest = schemeEnd < 0 ? address : address.slice(schemeEnd + 3);
  if (scheme === 'unix') {
    if (!rest.startsWith('/')) throw invalid('the socket path must be absolute');
    if (rest.includes('\0')) throw invalid('the socket path holds a zero byte');
    if (Buffer.byteLength(rest) > SOCKET_PATH_BYTES_MAX) {
      throw invalid(`the socket path is longer than ${SOCKET_PATH_BYTES_MAX} bytes`);
    }
    return { kind: 'unix', path: rest };
  }
  if (scheme !== 'tcp' && scheme !== 'noise') throw invalid(`the scheme ${JSON.stringify(scheme)} is not supported`);
  const at = rest.lastIndexOf('@');
  const parsed = parseHostPort(rest.slice(at + 1), 'named-zone');
  if ('problem' in parsed && parsed.problem === 'malformed')
    throw invalid('expected host:port, with an IPv6 address in brackets');
  if ('problem' in parsed || parsed.port === 0) throw invalid('the port must be 1 to 65535');
  const { host, port } = parsed;
  const identity = at < 0 ? undefined : rest.slice(0, at);
  if (scheme === 'noise') {
    if (identity === undefined) throw invalid("expected noise://PEERID@host:port with the node's peer id");
    return { kind: 'noise', host, port, peerId: parsePeerId(identity) };
  }
  if (identity !== undefined && !/^[0-9A-Fa-f]{40}$/.test(identity)) {
    throw invalid('expected 40 hexadecimal digits before the @, the id of a SecretConnection identity');
  }
  return { kind: 'tcp', host, port, pinned: identity?.toLowerCase() };
}

// The address where the server for nodes listens: `grpc://host:port`. An IPv6 address is in
// brackets. Port 0 takes a free port.

/** @throws Problem `ADDRESS_INVALID` */
export function parseGrpcListen(address: string): HostPort {
  const parsed = parseHostPort(address.slice('grpc://'.length), 'numbered-zone');
  if (address.startsWith('grpc://') && 'host' in parsed) return parsed;
  throw new Problem('ADDRESS_INVALID', `node address ${JSON.stringify(address)}: expected grpc://HOST:PORT`);
}

export function formatGrpcListen({ host, port }: HostPort): string {
  return `grpc://${formatAddress(host, port)}`;
}

/** Whether only this machine can reach the host. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'));
}
