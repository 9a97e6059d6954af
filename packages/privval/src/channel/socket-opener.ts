/**
 * Opens the sockets to one node, one after the other. Failures to connect are translated only here.
 *
 * Nagle's delay is off: a reply is one write, and nobody should wait for it. TCP keepalive is on:
 * it finds a dead host while a standby waits for its turn.
 */

import { connect, type Socket } from 'node:net';
import { Problem } from '@quorumsign/base';
import { type DialDeps, type DialFailure, dial } from '@quorumsign/net/dial';
import type { NodeAddress } from './node-address.js';

/**
 * The first keepalive probe is sent after this much silence. libuv then probes every second, ten
 * times.
 */
const KEEPALIVE_MS = 5_000;

export interface SocketEvents {
  connected(socket: Socket): void;
  /** Also comes after `connected`, if DNS says that the socket went to an old address. */
  failed(error: Problem): void;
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
        moved: () =>
          events.failed(
            new Problem('DNS_CHANGED', `DNS says that ${host} has moved away from its last known address ${last}`),
          ),
      }),
    served() {
      hasServed = true;
    },
  };
}

function openUnix(path: string, events: SocketEvents): () => void {
  const socket = connect({ path });
  const failed = (cause: NodeJS.ErrnoException): void =>
    events.failed(
      new Problem('CONNECT_FAILED', `nothing accepts a connection (${cause.code ?? cause.message})`, { cause }),
    );
  socket.on('error', failed);
  socket.once('connect', () => {
    socket.off('error', failed);
    events.connected(socket);
  });
  return () => socket.destroy();
}

function translate({ code, reason, cause }: DialFailure, timeoutMs: number): Problem {
  if (code === 'CONNECT_TIMEOUT') return new Problem(code, `no answer within ${timeoutMs} ms`);
  if (code === 'CONNECT_FAILED')
    return new Problem(code, `nothing accepts a connection (${cause?.code ?? reason})`, { cause });
  return new Problem(code, reason, { cause });
}
