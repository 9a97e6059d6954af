/** Keeps connections to one URL open, also through an HTTP proxy. Its name is resolved by the address book, never on the thread pool. */

import { Agent, request } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import type { Problem } from '@quorumsign/base';
import { type DialDeps, type DialFailure, dial } from '@quorumsign/net/dial';
import { basicAuthorization, type Endpoint } from '@quorumsign/net/http';
import { rpcFailed } from '../trouble.js';
import { proxyRefuses } from './response.js';

const SOCKETS_MAX = 8;
const CONNECT_MS_MAX = 4000;
/** A refusal costs the other side nothing, and a node that restarts should be seen soon. */
const REFUSED_RETRY_MS = 1000;

interface Route {
  readonly url: URL;
  readonly proxy: URL | undefined;
}

export class DialAgent extends Agent {
  readonly #route: Route;
  /** The host that is dialled, which may be the proxy. */
  readonly host: string;
  /** The path and the headers of each request to the URL. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly #port: number;
  readonly #secureContext: SecureContext | undefined;
  readonly #deps: DialDeps;
  readonly #dials = new Set<() => void>();
  #address: string | undefined;
  #useless: string | undefined;

  constructor(endpoint: Omit<Endpoint, 'name'>, deps: DialDeps) {
    super({ keepAlive: true, maxSockets: SOCKETS_MAX });
    const { caPem } = endpoint;
    const url = new URL(endpoint.url);
    const proxy = endpoint.proxy === undefined ? undefined : new URL(endpoint.proxy);
    const dialled = proxy ?? url;
    const isSecure = url.protocol === 'https:';
    this.host = hostOf(dialled);
    this.#port = Number(dialled.port || (dialled.protocol === 'https:' ? 443 : 80));
    this.#route = { url, proxy };
    // A proxy forwards plain HTTP itself. Many allow a tunnel only to port 443.
    const isForwarded = proxy !== undefined && !isSecure;
    this.path = (isForwarded ? url.origin : '') + url.pathname + url.search;
    this.headers = {
      host: url.host,
      'user-agent': 'quorumsign',
      ...credentials('authorization', url),
      ...endpoint.headers,
      ...(isForwarded && credentials('proxy-authorization', proxy)),
    };
    // Cosigners require TLS 1.3 of each other. Many proxies before a node offer only 1.2.
    const tls = { minVersion: 'TLSv1.2', ...(caPem === undefined ? {} : { ca: caPem }) } as const;
    this.#secureContext = isSecure ? createSecureContext(tls) : undefined;
    this.#deps = deps;
  }

  /** Node calls this for each new connection. */
  override createConnection(_options: unknown, done?: (error: Error | null, socket: Socket) => void): undefined {
    const target = { host: this.host, port: this.#port, timeoutMs: CONNECT_MS_MAX, startAfter: this.#useless };
    // Node reads no socket beside an error, though its types demand one.
    const answer = done as (error: Error | null, socket?: Socket) => void;
    const cancel = dial({ ...target, socket: { noDelay: true } }, this.#deps, {
      connected: (socket, address) => {
        this.#dials.delete(cancel);
        this.#address = address;
        this.#secured(socket).then((ready) => answer(null, ready), answer);
      },
      failed: (failure) => {
        this.#dials.delete(cancel);
        answer(unreachable(failure, this.#route.proxy === undefined ? 'it' : 'its proxy'));
      },
    });
    this.#dials.add(cancel);
    return undefined;
  }

  /** The next connection tries the other addresses of the name first. */
  avoidLastAddress(): void {
    this.#useless = this.#address;
  }

  override destroy(): void {
    for (const cancel of this.#dials) cancel();
    this.#dials.clear();
    super.destroy();
  }

  async #tunnel(socket: Socket, proxy: URL): Promise<void> {
    const cancel = (): void => void socket.destroy();
    this.#dials.add(cancel);
    try {
      await openTunnel(socket, proxy, this.#route.url);
    } catch (error) {
      cancel();
      throw error;
    } finally {
      this.#dials.delete(cancel);
    }
  }

  async #secured(socket: Socket): Promise<Socket> {
    const secureContext = this.#secureContext;
    if (secureContext === undefined) return socket;
    if (this.#route.proxy !== undefined) await this.#tunnel(socket, this.#route.proxy);
    const host = hostOf(this.#route.url);
    const name = isIP(host) === 0 ? { servername: host } : {};
    const secure = connect({ socket, secureContext, host, rejectUnauthorized: true, ...name });
    // Its request may have timed out during the dial. Then nobody else listens for a failed handshake.
    return secure.on('error', () => secure.destroy());
  }
}

function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, '');
}

function unreachable({ reason, refused }: DialFailure, who: string): Problem {
  return rpcFailed('down', `${who} cannot be reached: ${reason}`, refused ? REFUSED_RETRY_MS : undefined);
}

function credentials(header: string, url: URL): Record<string, string> {
  return url.username === '' && url.password === '' ? {} : { [header]: basicAuthorization(url) };
}

/** RFC 9110, section 9.3.6. It resolves when the socket leads to the host of `url`. */
function openTunnel(socket: Socket, proxy: URL, url: URL): Promise<void> {
  const host = `${url.hostname}:${url.port || 443}`;
  const headers = { host, ...credentials('proxy-authorization', proxy) };
  return new Promise((resolve, reject) => {
    const sent = request({ createConnection: () => socket, method: 'CONNECT', path: host, headers });
    const timer = setTimeout(() => sent.destroy(), CONNECT_MS_MAX);
    sent.on('close', () => clearTimeout(timer)).on('error', reject);
    sent.on('connect', ({ statusCode = 0 }) => (statusCode === 200 ? resolve() : reject(proxyRefuses(statusCode))));
    sent.end();
  });
}
