/** An RPC endpoint, and what may be shown of its URL. Providers put tokens anywhere behind the port. */

import { unescape as percentDecode } from 'node:querystring';

/** An endpoint, with its files already read. */
export interface Endpoint {
  /** May hold secrets. It is never shown. */
  readonly url: string;
  /** For logs, status and metrics. It has no secret, and is unique within its chain. */
  readonly name: string;
  /** Replaces the system's CAs. */
  readonly caPem: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  /** The URL of an HTTP proxy. It may hold a password, and is never shown. */
  readonly proxy?: string | undefined;
}

/** Scheme, host and port. The second URL with the same ones gets `#2`, and so on. */
export function endpointNames(urls: readonly string[]): string[] {
  const origins = urls.map((url) => new URL(url).origin);
  return origins.map((origin, index) => {
    const earlier = origins.slice(0, index).filter((each) => each === origin).length;
    return earlier === 0 ? origin : `${origin}#${earlier + 1}`;
  });
}

/**
 * The header `Authorization` for the URL's user (RFC 7617).
 *
 * @param password - default: the URL's
 */
export function basicAuthorization(url: URL, password: string = percentDecode(url.password)): string {
  return `Basic ${Buffer.from(`${percentDecode(url.username)}:${password}`).toString('base64')}`;
}
