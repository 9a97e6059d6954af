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
import { isProblem, messageOf } from '@quorumsign/base';
import {
  checkAdminVersion,
  createBoundedServer,
  GIVEN_HEADER,
  listen,
  type RunningServer,
  stopServer,
  VERSION_HEADER,
} from '@quorumsign/net/http';
import { z } from 'zod';
import type { StatusJson } from '../status/status-schema.js';

/**
 * Gets the request's JSON, and resolves with the answer's. Rejects with the problem.
 *
 * @param gone - aborts when the caller has hung up
 * @param givenMs - when the operator gave the command
 */
export type Route = (body: unknown, gone: AbortSignal, givenMs: number) => Promise<unknown>;

export interface AdminServerOptions {
  /** `openHome` has checked its length, because the system would cut a long path silently. */
  readonly socketPath: string;
  /** For `GET /status`. */
  readonly status: () => StatusJson;
  /** For `POST`, by path. */
  readonly routes?: Readonly<Record<string, Route>>;
}

/** The longest request body. The change of epoch of the largest cluster fits, in base64. */
export const BODY_BYTES_MAX: number = 1024 * 1024;

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

/**
 * Starts listening. The socket file has mode 0600 from its first moment.
 *
 * @throws Problem `LISTEN_FAILED`
 */
export async function createAdminServer(options: AdminServerOptions): Promise<RunningServer> {
  const { socketPath } = options;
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
  if (method === 'GET' && url === '/status') return { status: 200, body: options.status() };
  const route = method === 'POST' && url !== undefined ? options.routes?.[url] : undefined;
  if (route === undefined) return { status: 404, body: { error: `there is no route ${method} ${url}` } };
  try {
    const given = Number(request.headers[GIVEN_HEADER]);
    return { status: 200, body: await route(await readBody(request), gone, Number.isNaN(given) ? Date.now() : given) };
  } catch (error) {
    if (error instanceof z.ZodError) return { status: 400, body: { error: z.prettifyError(error) } };
    if (!isProblem(error, 'REFUSED')) return { status: 409, body: { error: messageOf(error) } };
    // A reload that is refused for some chains has applied the rest.
    return { status: 409, body: { error: error.text, code: error.facts.reason, changes: error.facts.changes } };
  }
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
