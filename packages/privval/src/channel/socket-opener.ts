/**
 * Opens the sockets to one node, one after the other. Failures to connect are translated only here.
 *
 * Nagle's delay is off: a reply is one write, and nobody should wait for it. TCP keepalive is on:
 * it finds a dead host while a standby waits for its turn.
 */

import { connect, type Socket } from 'node:net';
import { type DialDeps, type DialFailure, dial } from '@quorumsign/net/dial';
import { PrivvalError } from '../errors.js';
import type { NodeAddress } from './node-address.js';

/**
 * The first keepalive probe is sent after this much silence. libuv then probes every second, ten
 * times.
 */
const KEEPALIVE_MS = 5_000;

export interface SocketEvents {
  connected(socket: Socket): void;
  /** Also comes after `connected`, if DNS says that the socket went to an old address. */
  failed(error: PrivvalError): void;
}

export interface SocketOpener {
  /** A TCP socket has a time limit to connect, and can be reset. */
  readonly isTcp: boolean;
  /** So much may wait to be sent. The default is enough for replies. */
  readonly unsentBytesMax?: number;
  /** No event comes synchronously. @returns a function that ends the attempt */
  open(events: SocketEvents): () => void;
  /** The last socket has carried a reply. Otherwise the next one begins with another address. */
  served(): void;
}

export function socketOpener(address: NodeAddress, timeoutMs: number, deps: DialDeps): SocketOpener {
  if (address.kind === 'unix') return { isTcp: false, open: (events) => openUnix(address.path, events), served() {} };
  const { host, port } = address;
  const socket = { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEPALIVE_MS };
  let last = '';
  let hasServed = false;
  return {
    isTcp: true,
    open: (events) =>
      dial({ host, port, timeoutMs, socket, startAfter: hasServed ? undefined : last }, deps, {
        connected: (connected, at) => {
          last = at;
          hasServed = false;
          events.connected(connected);
        },
        failed: (failure) => events.failed(translate(failure, timeoutMs)),
        // A node on tcp:// proves no identity. So only its address says that it is the right one.
        moved: () => events.failed(new PrivvalError({ code: 'DNS_CHANGED', host, address: last })),
      }),
    served() {
      hasServed = true;
    },
  };
}

function openUnix(path: string, events: SocketEvents): () => void {
  const socket = connect({ path });
  const failed = (cause: NodeJS.ErrnoException): void =>
    events.failed(new PrivvalError({ code: 'CONNECT_FAILED', reason: cause.code ?? cause.message }, { cause }));
  socket.on('error', failed);
  socket.once('connect', () => {
    socket.off('error', failed);
    events.connected(socket);
  });
  return () => socket.destroy();
}

function translate({ code, reason, cause }: DialFailure, timeoutMs: number): PrivvalError {
  if (code === 'CONNECT_TIMEOUT') return new PrivvalError({ code, timeoutMs });
  if (code === 'CONNECT_FAILED') return new PrivvalError({ code, reason: cause?.code ?? reason }, { cause });
  return new PrivvalError({ code, problem: reason }, { cause });
}
