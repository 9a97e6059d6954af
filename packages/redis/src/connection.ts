/** Reaches Redis: one server, the master that Sentinels name, or a Redis Cluster. */

import { Cluster, Redis } from 'ioredis';

/** So long for a connection, and for each answer. */
const ANSWER_MS_MAX = 5000;
const RETRY_MS_MAX = 5000;
const PORT = 6379;
const SENTINEL_PORT = 26379;
/** Every answer that is asked for is much smaller. */
const ANSWER_BYTES_MAX = 1_000_000;

export interface RedisSettings {
  /**
   * `redis://HOST:PORT/DATABASE`, or `rediss://` with TLS. Several with `sentinel` or `cluster`.
   */
  readonly urls: readonly string[];
  /** What the Sentinels at `urls` call the master. */
  readonly sentinel: string | undefined;
  readonly cluster: boolean;
  readonly username: string | undefined;
  readonly password: string | undefined;
  readonly sentinelPassword: string | undefined;
  /** Certificates of the authorities, PEM; undefined: those that Node knows. */
  readonly ca: string | undefined;
  /** The connection has it in Redis' `CLIENT LIST`. */
  readonly name: string;
}

export interface RedisClient {
  /** Runs one command. */
  run<Answer>(command: (commands: Redis | Cluster) => Promise<Answer>): Promise<Answer>;
  /** Why a command failed. The error of the connection says more than the one of the command. */
  reason(error: unknown): string;
  /** Does not wait for answers. */
  close(): void;
}

/**
 * Begins to connect, in the background, again and again.
 *
 * A server that is hostile can make the library throw where nobody catches it. So call this in a
 * thread of its own.
 */
export function connectRedis(settings: RedisSettings): RedisClient {
  let problem: string | undefined;
  let received = 0;
  const client = createClient(settings);
  const limit = (server: Redis) =>
    server.on('connect', () =>
      server.stream.on('data', (bytes: Buffer) => {
        received += bytes.length;
        if (received > ANSWER_BYTES_MAX) server.stream.destroy(new Error('it sends more than was asked for'));
      }),
    );
  if (client instanceof Cluster) client.on('+node', limit);
  else limit(client);
  client.on('ready', () => {
    problem = undefined;
  });
  client.on('close', () => {
    problem ??= 'the connection was closed';
  });
  client.on('error', (error: Error) => {
    problem = describe(error);
  });
  return {
    run: (command) => {
      received = 0;
      return command(client);
    },
    reason: (error) => problem ?? describe(error),
    close: () => client.disconnect(),
  };
}

function createClient({ urls, sentinel, cluster, ca, name, ...settings }: RedisSettings): Redis | Cluster {
  const defaultPort = sentinel === undefined ? PORT : SENTINEL_PORT;
  const places = urls.map((text) => {
    const { hostname, port } = new URL(text);
    return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || defaultPort) };
  });
  const [first] = urls.map((text) => new URL(text));
  const tls = first?.protocol === 'rediss:' ? { ca } : undefined;
  const { username, password, sentinelPassword } = settings;
  const options = {
    username,
    password,
    tls,
    connectionName: name,
    protocol: 2 as const,
    connectTimeout: ANSWER_MS_MAX,
    commandTimeout: ANSWER_MS_MAX,
    // The feed itself knows what has to be sent again.
    autoResendUnfulfilledCommands: false,
    maxRetriesPerRequest: 0,
    retryStrategy: retryAfter,
  };
  if (cluster)
    return new Cluster(places, {
      redisOptions: options,
      clusterRetryStrategy: retryAfter,
      commandTimeoutIncludesOfflineQueue: true,
      // Certificates have names, not addresses.
      dnsLookup: (address, found) => found(null, address),
    });
  const db = Number(first?.pathname.slice(1) || 0);
  if (sentinel === undefined) return new Redis({ ...options, ...places[0], db });
  const tlsOptions = tls === undefined ? {} : { sentinelTLS: tls, enableTLSForSentinelMode: true };
  return new Redis({ ...options, ...tlsOptions, db, name: sentinel, sentinels: places, sentinelPassword });
}

function retryAfter(attempts: number): number {
  return Math.min(100 * 2 ** Math.min(attempts, 10), RETRY_MS_MAX);
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // Of several addresses of a name, and of several servers, each has an error of its own.
  const { lastNodeError } = error as { lastNodeError?: Error };
  const [first] = error instanceof AggregateError ? error.errors : [lastNodeError];
  const cause: Error & { readonly code?: string } = first instanceof Error ? first : error;
  return cause.code === 'ETIMEDOUT' ? `${cause.message}; does this port speak TLS, as the URL says?` : cause.message;
}
