/**
 * The machine's end of the channel. Neither ssh nor kubectl ends a command when its caller is gone, and a dead
 * connection can look open for hours. So a request begins only when the caller answers a ping about it, and one
 * that arrives late never runs. It is cancelled when the answers end.
 */

import type { Readable } from 'node:stream';
import {
  fromOperatorSchema,
  HELLO,
  outlastsCaller,
  parseJson,
  parseRequest,
  type Reply,
  type Request,
  readLines,
} from './messages.js';

const PING_MS = 1000;
/** Pings are counted in place of time, so that a process which is busy itself does not cancel. */
const UNANSWERED_MAX = 5;
/** The caller starts another process if it needs one after that. */
const SILENT_SECONDS_MAX = 15 * 60;
const UNKNOWN = 'This request is of another release. Use one release here and on your computer';

export interface ServeDeps {
  readonly input: Readable;
  write(text: string): void;
  every(intervalMs: number, callback: () => void): unknown;
  /** Never rejects. @param givenMs - when the operator gave the command, by this machine's clock */
  perform(request: Request, say: (text: string) => void, givenMs: number): Promise<Reply>;
  /** Ends the process at once. That closes the admin socket, so the cosigner drops what it was asked. */
  exit(): void;
}

interface Call {
  readonly request: Request;
  /** Before the first ping, and so before the caller has read the age. A delay can only make the command look older. */
  readonly receivedMs: number;
  hasBegun: boolean;
  unanswered: number;
}

/** Serves for the rest of the process. */
export function serve({ input, write, every, perform, exit }: ServeDeps): void {
  const calls = new Map<number, Call>();
  let isCallerGone = false;
  let silentSeconds = 0;
  const send = (message: object): void => write(`${JSON.stringify(message)}\n`);
  const loseCaller = (): void => {
    isCallerGone = true;
    const running = [...calls.values()].filter(({ hasBegun }) => hasBegun);
    if (running.length === 0 || !running.every(({ request }) => outlastsCaller(request))) exit();
  };
  const receive = (id: number, given: unknown): void => {
    const request = parseRequest(given);
    if (request !== undefined) calls.set(id, { request, receivedMs: Date.now(), hasBegun: false, unanswered: 1 });
    send({ id, reply: request ? undefined : { code: 2, text: '', refusal: { code: 'USAGE', message: UNKNOWN } } });
  };
  const begin = async (id: number, call: Call, ageMs = 0): Promise<void> => {
    call.hasBegun = true;
    send({ id, reply: await perform(call.request, (says) => send({ id, says }), call.receivedMs - ageMs) });
    calls.delete(id);
    if (isCallerGone) loseCaller();
  };
  const onLine = (line: string): void => {
    const message = parseJson(fromOperatorSchema, line);
    if (message === undefined || isCallerGone) return;
    silentSeconds = 0;
    const call = calls.get(message.id);
    if (message.request !== undefined) receive(message.id, message.request);
    else if (call !== undefined) {
      call.unanswered = 0;
      if (!call.hasBegun) void begin(message.id, call, message.ageMs);
    }
  };
  readLines(input.on('end', loseCaller).on('error', loseCaller), onLine, exit);
  every(PING_MS, () => {
    if (++silentSeconds > SILENT_SECONDS_MAX) exit();
    for (const [id, call] of calls) {
      if (call.hasBegun && outlastsCaller(call.request)) continue;
      if (call.unanswered++ < UNANSWERED_MAX) send({ id });
      else loseCaller();
    }
  });
  write(`${HELLO}\n`);
}
