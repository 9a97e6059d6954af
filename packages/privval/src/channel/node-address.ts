/**
 * The address where a node listens for its signer. It is the node's `priv_validator_laddr`, as seen
 * from here.
 *
 * An address without a scheme means tcp, as in nodes. Names are not resolved here, but at each
 * dial.
 */

import { parseHostPort } from '@quorumsign/base';
import { PrivvalError } from '../errors.js';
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
 * @throws PrivvalError `ADDRESS_INVALID`
 */
export function parseNodeAddress(address: string): NodeAddress {
  const invalid = (problem: string) => new PrivvalError({ code: 'ADDRESS_INVALID', address, problem });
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
