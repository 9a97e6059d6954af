/** The way through an HTTP proxy. It takes a connected socket, because names never go to the thread pool. */

import { request } from 'node:http';
import type { Socket } from 'node:net';
import { basicAuthorization } from '@quorumsign/net/http';
import { proxyRefuses } from './response.js';

const TUNNEL_MS_MAX = 4000;

export function proxyHeaders(proxy: URL): Record<string, string> {
  return proxy.username === '' && proxy.password === '' ? {} : { 'proxy-authorization': basicAuthorization(proxy) };
}

/** RFC 9110, section 9.3.6. It resolves when the socket leads to the host of `url`. */
export function openTunnel(socket: Socket, proxy: URL, url: URL): Promise<void> {
  const host = `${url.hostname}:${url.port || 443}`;
  const headers = { host, ...proxyHeaders(proxy) };
  return new Promise((resolve, reject) => {
    const sent = request({ createConnection: () => socket, method: 'CONNECT', path: host, headers });
    const timer = setTimeout(() => sent.destroy(), TUNNEL_MS_MAX);
    sent.on('close', () => clearTimeout(timer)).on('error', reject);
    sent.on('connect', ({ statusCode = 0 }) => (statusCode === 200 ? resolve() : reject(proxyRefuses(statusCode))));
    sent.end();
  });
}
