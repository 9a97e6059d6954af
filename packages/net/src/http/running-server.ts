/**
 * The common part of the HTTP server and the admin server. Silent connections cannot block other
 * clients. `stopServer` leaves no connection open.
 */

import { createServer, type RequestListener, type Server } from 'node:http';
import type { Socket } from 'node:net';
import { ConnectionPlaces } from '../port-guard/connection-places.js';

export interface RunningServer {
  /** The actual address: `HOST:PORT` or the socket path. */
  readonly address: string;
  /** Stops listening and closes all connections. */
  stop(): Promise<void>;
}

/**
 * Largest number of open connections, so that a stuck scraper cannot use up the memory. If one more
 * arrives, an old one is closed. So a health probe always gets an answer.
 */
const CONNECTIONS_MAX = 128;
/**
 * The server closes a connection if a request is still incomplete after this time. It also closes a
 * connection that sends no other request for this time.
 */
const REQUEST_TIMEOUT_MS = 5_000;
/** By default, Node.js checks only every 30 s whether a request is late. */
const CHECK_INTERVAL_MS = 1_000;
/** A connection is closed if more of its requests wait for their answers. One packet can hold thousands. */
const PIPELINED_MAX = 32;

export function createBoundedServer(respond: RequestListener): Server {
  const server = createServer(
    {
      requestTimeout: REQUEST_TIMEOUT_MS,
      headersTimeout: REQUEST_TIMEOUT_MS,
      keepAliveTimeout: REQUEST_TIMEOUT_MS,
      connectionsCheckingInterval: CHECK_INTERVAL_MS,
    },
    oneAtATime(respond),
  );
  const places = new ConnectionPlaces(CONNECTIONS_MAX);
  server.on('connection', (socket) => places.take(socket));
  return server;
}

/** Node would begin all pipelined requests of a connection at once, and only send the answers in order. */
function oneAtATime(respond: RequestListener): RequestListener {
  const unanswered = new WeakMap<Socket, number>();
  return (request, response) => {
    const { socket } = request;
    const count = (change: number): number => {
      const now = (unanswered.get(socket) ?? 0) + change;
      unanswered.set(socket, now);
      return now;
    };
    response.once('finish', () => count(-1));
    if (count(1) > PIPELINED_MAX) socket.destroy();
    // A response gets the socket when the one before it is sent.
    else if (response.socket === null) response.once('socket', () => queueMicrotask(() => respond(request, response)));
    else respond(request, response);
  };
}

export async function stopServer(server: Server): Promise<void> {
  await new Promise<void>((resolve) => {
    // An error only means that the server was not listening, which is the wanted state.
    server.close(() => resolve());
    server.closeAllConnections();
  });
}
