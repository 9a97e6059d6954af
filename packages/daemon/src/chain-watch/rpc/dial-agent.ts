/** Keeps connections to one endpoint open. Its name is resolved by the address book, never on the thread pool. */

import { Agent } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { type DialDeps, type DialFailure, dial } from '@quorumsign/net/dial';
import { EndpointError } from '../problem.js';
import { openTunnel } from './proxy.js';

const SOCKETS_MAX = 8;
const CONNECT_MS_MAX = 4000;
/** A refusal costs the other side nothing, and a node that restarts should be seen soon. */
const REFUSED_RETRY_MS = 1000;

export interface Route {
  readonly url: URL;
  readonly caPem: string | undefined;
  readonly proxy: URL | undefined;
}

export class DialAgent extends Agent {
  readonly #route: Route;
  /** The host that is dialled, which may be the proxy. */
  readonly host: string;
  readonly #port: number;
  readonly #secureContext: SecureContext | undefined;
  readonly #deps: DialDeps;
  readonly #dials = new Set<() => void>();
  #address: string | undefined;
  #useless: string | undefined;

  constructor(route: Route, deps: DialDeps) {
    super({ keepAlive: true, maxSockets: SOCKETS_MAX });
    const { url, caPem, proxy } = route;
    const dialled = proxy ?? url;
    const isSecure = url.protocol === 'https:';
    this.host = hostOf(dialled);
    this.#port = Number(dialled.port || (dialled.protocol === 'https:' ? 443 : 80));
    this.#route = route;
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

function unreachable({ reason, refused }: DialFailure, who: string): EndpointError {
  return new EndpointError('down', `${who} cannot be reached: ${reason}`, refused ? REFUSED_RETRY_MS : undefined);
}
