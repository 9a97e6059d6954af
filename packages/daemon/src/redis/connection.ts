/** Keeps a connection to Redis, and says why a command failed. */

import { Cluster, type Redis } from 'ioredis';
import { createClient, databaseOf, isFromReplica } from './client.js';
import type { RedisSettings } from './settings.js';

/** Every answer that is asked for is much smaller. */
const ANSWER_BYTES_MAX = 1_000_000;

type ServerError = Error & { readonly code?: string; readonly command?: { readonly name: string } };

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
  const limit = (server: Redis) =>
    server.on('connect', () =>
      server.stream.on('data', (bytes: Buffer) => {
        received += bytes.length;
        if (received > ANSWER_BYTES_MAX) server.stream.destroy(new Error('it sends more than was asked for'));
      }),
    );
  const watch = (server: Redis) =>
    limit(server).on('error', (error: ServerError) => {
      if (server.status !== 'connect') {
        problem = describe(error);
        return;
      }
      // After a failed SELECT the library would go on, in database 0.
      server.disconnect(true);
      // After a wrong password, SELECT fails too. That must not hide the cause.
      if (codeOf(error) === 'NOAUTH' && settings.password !== undefined) return;
      problem = describeAtLogin(error, server, databaseOf(settings));
    });
  const client = createClient(settings, limit);
  if (client instanceof Cluster)
    client.on('+node', watch).on('error', (error: Error) => {
      problem = describe(error);
    });
  else watch(client);
  client.on('ready', () => {
    problem = undefined;
  });
  client.on('close', () => {
    problem ??= 'the connection was closed';
  });
  return {
    run: async (command) => {
      received = 0;
      try {
        const answer = await command(client);
        problem = undefined;
        return answer;
      } catch (error) {
        // A master that hangs sends no MOVED, so the other nodes are asked who has its slots.
        if (client instanceof Cluster && client.status === 'ready') client.refreshSlotsCache();
        throw error;
      }
    },
    reason: (error) => problem ?? describe(error),
    close: () => client.disconnect(),
  };
}

/** In the protocol of Redis, the first word of an error is its code. */
function codeOf({ message }: Error): string | undefined {
  return message.split(' ', 1)[0];
}

/** For an error between the connection and its first command. */
function describeAtLogin(error: ServerError, server: Redis, database: number): string {
  if (error.command?.name === 'select' && codeOf(error) !== 'NOAUTH')
    return `database ${database} cannot be used (${error.message}); check the number at the end of the URL`;
  // In TLS 1.3 a server refuses a client after the handshake, and a reset can overtake its alert.
  if (server.options.tls !== undefined && (error.code === 'ECONNRESET' || error.code === 'EPIPE'))
    return `${error.message}; if it asks for a client certificate, check certificateFile and keyFile`;
  return describe(error);
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // Of several addresses of a name, and of several servers, each has an error of its own.
  const { lastNodeError } = error as { lastNodeError?: Error };
  const [first] = error instanceof AggregateError ? error.errors : [lastNodeError];
  const cause: Error & { readonly code?: string } = first instanceof Error ? first : error;
  if (cause.code === 'ETIMEDOUT') return `${cause.message}; does this port speak TLS, as the URL says?`;
  if (isFromReplica(cause)) return `this server is a replica, and the URL must lead to the master (${cause.message})`;
  // OpenSSL's own text is a line of codes and source files.
  const [, alert] = /alert (certificate \w+|unknown ca|\w+ certificate)/.exec(cause.message) ?? [];
  if (alert === undefined) return cause.message;
  return `it wants a valid client certificate by a CA that it trusts (TLS alert: ${alert}); check certificateFile and keyFile`;
}
