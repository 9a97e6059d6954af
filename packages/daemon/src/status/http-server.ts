/**
 * Health, readiness, metrics and status over HTTP. There is no authentication: the server is meant
 * for the machine itself or a monitoring network.
 *
 * It is read-only. It shows public keys and heights, but nothing secret. All changes go through the
 * admin socket.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { messageOf } from '@quorumsign/base';
import {
  createBoundedServer,
  formatListenAddress,
  listen,
  parseListenAddress,
  type RunningServer,
  stopServer,
} from '@quorumsign/net/http';
import type { Answered } from './cluster-view.js';
import type { Metrics } from './metrics.js';
import { renderStatusPage, SCRIPT_HASH } from './status-page.js';
import type { StatusJson } from './status-schema.js';

export interface HttpServerOptions {
  /** `HOST:PORT`; port 0 takes a free one. */
  readonly listen: string;
  readonly status: () => StatusJson;
  /** What the other cosigners say of themselves. */
  readonly others: () => Promise<readonly Answered[]>;
  readonly metrics: Metrics;
}

/** What one request is answered from. */
interface Sources extends Pick<HttpServerOptions, 'others' | 'metrics'> {
  readonly status: () => Promise<StatusJson>;
}

interface Answer {
  readonly status: number;
  readonly type: string;
  readonly body: string;
}

const TEXT = 'text/plain; charset=utf-8';
const JSON_TYPE = 'application/json; charset=utf-8';
const HEADERS = {
  'cache-control': 'no-store',
  'content-security-policy': `default-src 'none'; style-src 'unsafe-inline'; script-src ${SCRIPT_HASH}; connect-src 'self'; frame-ancestors 'none'`,
  'x-content-type-options': 'nosniff',
};

/**
 * Starts listening.
 *
 * @throws Problem `ADDRESS_INVALID`, `LISTEN_FAILED`
 */
export async function createHttpServer(options: HttpServerOptions): Promise<RunningServer> {
  const address = parseListenAddress(options.listen);
  const turns = new Turns();
  const server = createBoundedServer((request, response) => {
    const status = (): Promise<StatusJson> => turns.take(response).then(() => options.status());
    void respond({ ...options, status }, request, response);
  });
  // Without a host it takes `::`, or 0.0.0.0 on a system without IPv6.
  await listen(server, { host: address.host === '::' ? undefined : address.host, port: address.port }, options.listen);
  const bound = server.address();
  const port = typeof bound === 'object' && bound !== null ? bound.port : address.port;
  return { address: formatListenAddress({ host: address.host, port }), stop: () => stopServer(server) };
}

async function respond(options: Sources, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const answer = await answerTo(options, request).catch(
    (error: unknown): Answer => ({
      status: 500,
      type: TEXT,
      body: `${messageOf(error)}\n`,
    }),
  );
  response.writeHead(answer.status, { ...HEADERS, 'content-type': answer.type });
  response.end(request.method === 'HEAD' ? undefined : answer.body);
}

async function answerTo(options: Sources, request: IncomingMessage): Promise<Answer> {
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    return { status: 405, type: TEXT, body: 'only GET is answered here; commands go through the admin socket\n' };
  }
  const [path, ...query] = (request.url ?? '/').split('?');
  switch (path) {
    case '/healthz':
      return { status: 200, type: TEXT, body: 'ok\n' };
    case '/readyz': {
      const { ready, unready } = await options.status();
      return { status: ready ? 200 : 503, type: TEXT, body: `${unready ?? 'ready'}\n` };
    }
    case '/metrics':
      return {
        status: 200,
        type: options.metrics.contentType,
        body: await options.metrics.render(await options.status()),
      };
    case '/status': {
      const others = new URLSearchParams(query.join('?')).has('others') ? await options.others() : undefined;
      const body = `${JSON.stringify({ ...(await options.status()), others })}\n`;
      return { status: 200, type: JSON_TYPE, body };
    }
    case '/': {
      // First, because the status has a verdict on their answers.
      const others = await options.others();
      const chainId = new URLSearchParams(query.join('?')).get('chain') ?? undefined;
      return {
        status: 200,
        type: 'text/html; charset=utf-8',
        body: renderStatusPage(await options.status(), others, chainId),
      };
    }
    default:
      return { status: 404, type: TEXT, body: 'expected /healthz, /readyz, /metrics, /status or /\n' };
  }
}

/**
 * A status is built on the thread that signs, and anybody who reaches the port can ask for many at once. So
 * only one request goes on in each turn of the event loop, and votes and heartbeats come in between.
 */
class Turns {
  /** In the order of arrival. */
  readonly #waiting = new Set<() => void>();
  #isTaken = false;

  /** Never ends if the client goes away before its turn. So no more wait than there are connections. */
  take(response: ServerResponse): Promise<void> {
    return new Promise((resolve) => {
      if (response.destroyed) return;
      this.#waiting.add(resolve);
      response.once('close', () => this.#waiting.delete(resolve));
      if (!this.#isTaken) this.#next();
    });
  }

  #next(): void {
    const [first] = this.#waiting;
    this.#isTaken = first !== undefined;
    if (first === undefined) return;
    this.#waiting.delete(first);
    // The first of these may run before Node has read any socket again.
    setImmediate(() => setImmediate(() => this.#next()));
    first();
  }
}
