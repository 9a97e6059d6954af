/**
 * Makes the ioredis client for one server, for the master that Sentinels name, or for a Redis
 * Cluster. By default the library stays with a server that was demoted or that hangs, and sends no
 * server name in TLS. `test/redis` shows the effect of the options here on real servers.
 */

import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { type HostPort, splitAddress } from '@quorumsign/base';
import { Cluster, Redis, type RedisOptions, SentinelConnector } from 'ioredis';
import type { RedisSettings } from './settings.js';

/** So long for a connection, and for each answer. */
const ANSWER_MS_MAX = 5000;
/**
 * So long for a Sentinel or a Cluster node to say where the master is. Then the next one is asked,
 * while the command still waits.
 */
const WAY_MS_MAX = 2000;
const RETRY_MS_MAX = 5000;
const PORT = 6379;
const SENTINEL_PORT = 26379;

/** Begins to connect. @param watch - gets each connection to a Sentinel */
export function createClient(settings: RedisSettings, watch: (sentinel: Redis) => void): Redis | Cluster {
  const { urls, sentinel, cluster, username, password, sentinelPassword, ca, certificate, key } = settings;
  const places = urls.map((text): HostPort => {
    const { hostname, port } = new URL(text);
    return {
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port || (sentinel === undefined ? PORT : SENTINEL_PORT)),
    };
  });
  const tls = isTls(urls) ? { ca, cert: certificate, key } : undefined;
  const withTls = (place: HostPort) => ({ ...place, tls: tls && { ...tls, ...serverNameOf(place) } });
  const options = {
    username,
    password,
    db: databaseOf(settings),
    connectionName: settings.name,
    protocol: 2 as const,
    // It would need one more permission in the ACL.
    disableClientInfo: true,
    connectTimeout: ANSWER_MS_MAX,
    commandTimeout: ANSWER_MS_MAX,
    // A command that times out leaves its socket open. This closes it.
    socketTimeout: ANSWER_MS_MAX,
    // A new connection asks DNS, the proxy or the Sentinels again.
    reconnectOnError: isFromReplica,
    // The feed itself knows what has to be sent again.
    autoResendUnfulfilledCommands: false,
    maxRetriesPerRequest: 0,
  };
  if (cluster)
    return new Cluster(places.map(withTls), {
      redisOptions: options,
      clusterRetryStrategy: retryAfter,
      commandTimeoutIncludesOfflineQueue: true,
      slotsRefreshTimeout: WAY_MS_MAX,
      // Certificates have names, not addresses.
      dnsLookup: (address, found) => found(null, address),
      // What this returns becomes the options of the node.
      natMap: (address) => withTls(splitAddress(address)),
    });
  if (sentinel === undefined) return new Redis({ ...options, ...places.map(withTls)[0], retryStrategy: retryAfter });
  return new Redis({
    ...options,
    retryStrategy: retryAfter,
    name: sentinel,
    sentinels: places,
    sentinelPassword,
    sentinelCommandTimeout: WAY_MS_MAX,
    // A master that only the Sentinels cannot reach goes on taking writes. They say when it is replaced.
    failoverDetector: true,
    sentinelReconnectStrategy: retryAfter,
    Connector: connectorWith((place) => withTls(place).tls, watch),
    tls,
    enableTLSForSentinelMode: tls !== undefined,
    // What this returns for the master goes to `tls.connect`.
    natMap: (address) => ({ ...splitAddress(address), ...serverNameOf(splitAddress(address)) }),
  });
}

export function databaseOf({ urls: [first] }: RedisSettings): number {
  return first === undefined ? 0 : Number(new URL(first).pathname.slice(1));
}

/** In the error of a script or a transaction, the word may stand in the middle. */
export function isFromReplica({ message }: Error): boolean {
  return /\b(READONLY|MASTERDOWN)\b/.test(message);
}

function isTls([first]: readonly string[]): boolean {
  return first !== undefined && new URL(first).protocol === 'rediss:';
}

/** RFC 6066, section 3: no IP address, and no dot at the end. */
function serverNameOf({ host }: HostPort): { readonly servername?: string } {
  return isIP(host) === 0 ? { servername: host.replace(/\.$/, '') } : {};
}

/**
 * The library has one `sentinelTLS` for all Sentinels, but each has its own name. So this wraps the
 * private method that connects to one.
 */
function connectorWith(
  tlsOf: (place: HostPort) => ConnectionOptions | undefined,
  watch: (sentinel: Redis) => void,
): NonNullable<RedisOptions['Connector']> {
  const connect: unknown = Reflect.get(SentinelConnector.prototype, 'connectToSentinel');
  if (typeof connect !== 'function') throw new Error('this version of ioredis connects to Sentinels in another way');
  class Connector extends SentinelConnector {}
  Reflect.set(
    Connector.prototype,
    'connectToSentinel',
    function (this: Connector, place: HostPort, more?: RedisOptions) {
      const sentinel: Redis = Reflect.apply(connect, this, [place, { ...more, tls: tlsOf(place) }]);
      watch(sentinel);
      return sentinel;
    },
  );
  // The library declares the argument as unknown, and passes its options.
  return Connector as NonNullable<RedisOptions['Connector']>;
}

function retryAfter(attempts: number): number {
  return Math.min(100 * 2 ** Math.min(attempts, 10), RETRY_MS_MAX);
}
