/**
 * The client of the admin socket, used by the commands. It sends one request and reads one JSON
 * answer of at most `ANSWER_BYTES_MAX`.
 */

import { request as httpRequest, type IncomingMessage } from 'node:http';
import { isProblem, Problem } from '@quorumsign/base';
import { checkAdminVersion, GIVEN_HEADER, VERSION_HEADER } from './admin-version.js';
import { reasonOf } from './socket-errors.js';

export interface AdminRequest {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** The request fails after this much silence. Default 5,000. */
  readonly timeoutMs?: number;
  /** When the operator gave the command, ms since 1970. Default: now. */
  readonly givenMs?: number | undefined;
}

export interface AdminAnswer {
  /** HTTP status: 200, 400, 404, 409, 500. */
  readonly status: number;
  readonly body: unknown;
}

const TIMEOUT_MS_DEFAULT = 5_000;
/** A cosigner that is silent for so long hangs, however long the command itself may take. */
const AWAKE_MS_MAX = 30_000;
/** `members show` has the change under way, and a proposal of each party. */
export const ANSWER_BYTES_MAX: number = 32 * 1024 * 1024;

/**
 * Asks the running cosigner.
 *
 * @throws Problem `ADMIN_UNREACHABLE`, `ADMIN_SILENT`, `ADMIN_ANSWER`, `NEWER_RELEASE`
 */
export async function adminRequest(socketPath: string, options: AdminRequest): Promise<AdminAnswer> {
  const given = { [GIVEN_HEADER]: `${options.givenMs ?? Date.now()}` };
  if (options.method === 'POST') await assertAwake(socketPath, options);
  const response = await send(socketPath, options, given);
  const newer = checkAdminVersion(response, { sender: `the cosigner at ${socketPath}`, receiver: 'this command' });
  if (newer !== undefined) {
    response.destroy();
    throw newer;
  }
  const text = await readText(socketPath, response);
  try {
    const body: unknown = JSON.parse(text);
    return { status: response.statusCode ?? 0, body };
  } catch (cause) {
    throw new Problem(
      'ADMIN_ANSWER',
      `this command cannot read the answer at ${socketPath} (something other than JSON)`,
      { cause },
    );
  }
}

/**
 * A command would wait in the socket of a hung cosigner, which would carry it out on waking, long after it has failed.
 * Any answer will do. `Expect: 100-continue` would not: a refusal closes the socket while the body is on its way.
 */
async function assertAwake(socketPath: string, { timeoutMs = TIMEOUT_MS_DEFAULT }: AdminRequest): Promise<void> {
  const question = { method: 'GET', path: '/', timeoutMs: Math.min(timeoutMs, AWAKE_MS_MAX) } as const;
  const response = await send(socketPath, question).catch((cause: unknown) => {
    if (!isProblem(cause, 'ADMIN_SILENT')) throw cause;
    throw new Problem('ADMIN_SILENT', `${cause.text}, so the command was not sent`, { cause });
  });
  response.destroy();
}

async function send(
  socketPath: string,
  options: AdminRequest,
  headers: Record<string, string> = {},
): Promise<IncomingMessage> {
  const { method, path, body, timeoutMs = TIMEOUT_MS_DEFAULT } = options;
  return await new Promise((resolve, reject) => {
    let connected = false;
    const request = httpRequest({
      socketPath,
      method,
      path,
      timeout: timeoutMs,
      agent: false,
      headers: { host: 'admin', ...VERSION_HEADER, ...headers },
    });
    request.once('socket', (socket) => socket.once('connect', () => (connected = true)));
    request.once('response', resolve);
    request.once('timeout', () => request.destroy(new Error(`silence for ${timeoutMs} ms`)));
    request.on('error', (cause) => reject(connected ? silent(socketPath, cause) : unreachable(socketPath, cause)));
    request.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

async function readText(socketPath: string, response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of response) {
      if (!Buffer.isBuffer(chunk)) continue;
      bytes += chunk.length;
      if (bytes > ANSWER_BYTES_MAX) throw new Error(`more than ${ANSWER_BYTES_MAX} bytes`);
      chunks.push(chunk);
    }
  } catch (cause) {
    throw silent(socketPath, cause);
  }
  return Buffer.concat(chunks).toString('utf8');
}

function silent(socketPath: string, cause: unknown): Problem {
  return new Problem('ADMIN_SILENT', `the cosigner at ${socketPath} does not answer: ${reasonOf(cause)}`, { cause });
}

/** The cosigner may be running as another user. Then the advice must not be to start it again. */
export function unreachable(socketPath: string, cause: NodeJS.ErrnoException): Problem {
  const next =
    cause.code === 'EACCES'
      ? 'run this command as the user that the cosigner runs as'
      : 'start it and wait until it logs "started", or give its home with --home DIR';
  return new Problem(
    'ADMIN_UNREACHABLE',
    `cannot reach a running cosigner at ${socketPath}: ${reasonOf(cause)}; ${next}`,
    { cause },
  );
}
