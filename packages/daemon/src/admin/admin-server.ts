/**
 * The admin socket: HTTP over a unix socket in the cosigner's home, with mode 0600. A user who may
 * open that file may command the cosigner. There is no other authentication.
 *
 * A killed process leaves its socket file behind. The caller removes that file before it calls
 * `createAdminServer`, and only while it holds the store's lock. Only then is it certain that no
 * process listens on the socket.
 */

import { chmod } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { messageOf } from '@quorumsign/base';
import {
  ConsoleError,
  checkAdminVersion,
  createBoundedServer,
  GIVEN_HEADER,
  listen,
  type RunningServer,
  stopServer,
  VERSION_HEADER,
} from '@quorumsign/net/http';
import { type ConsoleStatus, renderStatus } from '../status/status.js';

export interface AdminServerOptions {
  readonly socketPath: string;
  readonly status: () => ConsoleStatus;
  /** @returns undefined when the transfer has begun, else why it has not */
  readonly transferLeadership: (to?: string) => string | undefined;
  /**
   * Reads the configuration again. Resolves with the changes, in words. Rejects with the problem.
   */
  readonly reload: () => Promise<readonly string[]>;
  /**
   * Accepts that a chain is at this height, whatever its pace was. Resolves when that is on disk.
   * Rejects with the problem.
   */
  readonly allowJump: (chainId: string, height: bigint) => Promise<void>;
  /**
   * Further commands, by path. Each gets the request's JSON, and resolves with the answer's.
   * Rejects with the problem. `gone` aborts when the caller has hung up. `givenMs` is when it began to ask.
   */
  readonly commands?: Readonly<
    Record<string, (body: unknown, gone: AbortSignal, givenMs?: number) => Promise<unknown>>
  >;
}

/** Longest request body. */
/** The change of epoch of the largest cluster fits, in base64. */
export const BODY_BYTES_MAX: number = 1024 * 1024;
/** `sun_path` of Linux has 108 bytes, with its final zero. A longer path would be cut silently. */
const SOCKET_PATH_BYTES_MAX = 107;

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

/**
 * Starts listening. The socket file has mode 0600 from its first moment.
 *
 * @throws ConsoleError `LISTEN_FAILED`
 */
export async function createAdminServer(options: AdminServerOptions): Promise<RunningServer> {
  const { socketPath } = options;
  if (Buffer.byteLength(socketPath) > SOCKET_PATH_BYTES_MAX) {
    const reason = `a path longer than ${SOCKET_PATH_BYTES_MAX} bytes (use a shorter --home)`;
    throw new ConsoleError({ code: 'LISTEN_FAILED', address: socketPath, reason });
  }
  const server = createBoundedServer((request, response) => {
    void respond(options, request, response);
  });
  // `listen()` creates the socket file synchronously. So the narrow mask applies to exactly that
  // file.
  const mask = process.umask(0o177);
  let listening: Promise<void>;
  try {
    listening = listen(server, { path: socketPath }, socketPath);
  } finally {
    process.umask(mask);
  }
  await listening;
  await chmod(socketPath, 0o600);
  return { address: socketPath, stop: () => stopServer(server) };
}

async function respond(options: AdminServerOptions, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  const answer = await answerTo(options, request, gone.signal).catch(
    (error: unknown): Answer => ({
      status: 500,
      body: { error: messageOf(error) },
    }),
  );
  response.writeHead(answer.status, {
    'content-type': 'application/json; charset=utf-8',
    connection: 'close',
    ...VERSION_HEADER,
  });
  response.end(`${JSON.stringify(answer.body)}\n`);
}

async function answerTo(options: AdminServerOptions, request: IncomingMessage, gone: AbortSignal): Promise<Answer> {
  const { method, url } = request;
  const newer = checkAdminVersion(request, { sender: 'this command', receiver: 'the running cosigner' });
  if (newer !== undefined) return { status: 400, body: { error: newer.message } };
  if (method === 'GET' && url === '/status') return { status: 200, body: renderStatus(options.status()) };
  if (method === 'POST' && url === '/leader/transfer') {
    const body = await readBody(request);
    const to = body === undefined ? undefined : parseTransfer(body);
    if (to === undefined) return { status: 400, body: { error: 'expected {} or {"to": NAME}' } };
    const refusal = to.to === undefined ? options.transferLeadership() : options.transferLeadership(to.to);
    return refusal === undefined ? { status: 200, body: { begun: true } } : { status: 409, body: { error: refusal } };
  }
  if (method === 'POST' && url === '/config/reload') {
    try {
      return { status: 200, body: { changes: await options.reload() } };
    } catch (error) {
      // A reload that is refused for some chains has applied the rest.
      const applied = error instanceof Error && 'changes' in error ? { changes: error.changes } : {};
      return { status: 409, body: { error: messageOf(error), ...applied } };
    }
  }
  if (method === 'POST' && url === '/state/allow-jump') {
    const jump = parseJump(await readBody(request));
    if (jump === undefined) return { status: 400, body: { error: 'expected {"chainId": ID, "height": "HEIGHT"}' } };
    try {
      await options.allowJump(jump.chainId, jump.height);
      return { status: 200, body: { allowed: true } };
    } catch (error) {
      return { status: 409, body: { error: messageOf(error) } };
    }
  }
  const command = method === 'POST' && url !== undefined ? options.commands?.[url] : undefined;
  if (command !== undefined) {
    try {
      const given = Number(request.headers[GIVEN_HEADER]);
      const givenMs = Number.isNaN(given) ? Date.now() : given;
      return { status: 200, body: await command(await readBody(request), gone, givenMs) };
    } catch (error) {
      const coded = error instanceof Error && 'code' in error ? { code: String(error.code) } : {};
      return { status: 409, body: { error: messageOf(error), ...coded } };
    }
  }
  const known = 'GET /status, POST /leader/transfer, POST /config/reload or POST /state/allow-jump';
  return { status: 404, body: { error: `expected ${known}` } };
}

/** @returns undefined for a body that is too long or broken */
async function readBody(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request) {
    if (!Buffer.isBuffer(chunk)) return undefined;
    bytes += chunk.length;
    if (bytes > BODY_BYTES_MAX) return undefined;
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString('utf8');
  if (text === '') return {};
  try {
    const parsed: unknown = JSON.parse(text);
    return parsed;
  } catch {
    return undefined; // not JSON: the answer is 400, which says what was expected
  }
}

function parseTransfer(body: unknown): { readonly to?: string } | undefined {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) return undefined;
  const keys = Object.keys(body);
  if (keys.length === 0) return {};
  if (keys.length !== 1 || !('to' in body) || typeof body.to !== 'string') return undefined;
  return { to: body.to };
}

function parseJump(body: unknown): { readonly chainId: string; readonly height: bigint } | undefined {
  if (typeof body !== 'object' || body === null || !('chainId' in body) || !('height' in body)) return undefined;
  const { chainId, height } = body;
  if (typeof chainId !== 'string' || typeof height !== 'string' || !/^[0-9]{1,19}$/.test(height)) return undefined;
  return { chainId, height: BigInt(height) };
}
