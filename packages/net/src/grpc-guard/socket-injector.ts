/** Gives a gRPC server the sockets that another server has accepted and checked. */

import type { Http2Session } from 'node:http2';
import { Server as NetServer, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { type Server, ServerCredentials } from '@grpc/grpc-js';
import { bufferedSocket } from './buffered-socket.js';

export interface SocketInjector {
  /** The caller listens for the socket's errors. For `unsentBytesMax`, see {@link bufferedSocket}. */
  inject(socket: Socket, unsentBytesMax?: number): void;
  /** Ends each connection when its calls are over. */
  destroy(): void;
}

/** @throws Error if this version of grpc-js is not the expected one */
export function createSocketInjector(server: Server): SocketInjector {
  // Any TLS handshake is done when gRPC gets the socket, so gRPC needs no credentials.
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  const servers: unknown = Reflect.get(server, 'http2Servers');
  const http2: unknown = servers instanceof Map ? [...servers.keys()].at(-1) : undefined;
  if (!(http2 instanceof NetServer)) throw new Error('expected grpc-js to list its HTTP/2 servers, found none');
  return {
    inject(socket, unsentBytesMax): void {
      // A call asks its session's socket for the caller's address, and a plain stream has none.
      const name = (session: Http2Session): void => void Object.defineProperty(session, 'socket', { value: socket });
      http2.prependListener('session', name);
      injector.injectConnection(socket instanceof TLSSocket ? bufferedSocket(socket, unsentBytesMax) : socket);
      http2.off('session', name);
    },
    destroy: (): void => injector.destroy(),
  };
}
