/** The operator's end of the channel: ssh or kubectl, with the one process that serves this run on a machine. */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import {
  fromMachineSchema,
  HELLO,
  LINE_CHARACTERS_MAX,
  outlastsCaller,
  parseJson,
  type Reply,
  type Request,
  readLines,
} from '../../channel/messages.js';
import { NO_ANSWER, type Outcome } from './run-here.js';
import { MARK } from './shell.js';

/** Twice the time that ssh has to connect. A machine that hears nothing cancels after 6 s. */
export const SILENCE_MS_MAX = 20_000;
const STDERR_CHARACTERS_MAX = 4096;

export interface CallOptions {
  readonly timeoutMs: number;
  /** When the operator gave the command, ms since 1970. Default: at this call. */
  readonly givenMs?: number | undefined;
  /** Ends the channel. */
  readonly signal?: AbortSignal | undefined;
  /** Gets warnings and progress as they come. */
  readonly onSays?: ((text: string) => void) | undefined;
}

/** The channel has ended before the reply. */
export interface Cut extends Outcome {
  /**
   * How far the request has come. Unless it has `begun`, it never will. `held back`: the process came only
   * after its input was closed, as behind a gateway that first reads all input.
   */
  readonly stage: 'not sent' | 'held back' | 'sent' | 'begun';
  /** This side has ended it: after a timeout, or a signal. */
  readonly isGivenUp?: boolean;
}

export interface Channel {
  /** Never rejects. */
  call(request: Request, options: CallOptions): Promise<Reply | Cut>;
  close(): void;
}

interface Call extends CallOptions {
  readonly request: Request;
  readonly givenMs: number;
  stage: Cut['stage'];
  saidCharacters: number;
  silence?: NodeJS.Timeout;
  settle(end: Reply | Cut): void;
}

export class ProcessChannel implements Channel {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #calls = new Map<number, Call>();
  #lastId = 0;
  #isGreeted = false;
  #ended: Omit<Cut, 'stage'> | undefined;

  /** @param judge - tells the carrier's own errors from those of the machine */
  constructor([program = '', ...args]: readonly string[], judge: (outcome: Outcome) => Outcome = (each) => each) {
    const child = spawn(program, args);
    this.#child = child;
    let stderr = '';
    child.stderr.on('data', (chunk: Buffer) => {
      stderr = (stderr + String(chunk)).slice(-STDERR_CHARACTERS_MAX);
    });
    child.on('error', (error) => this.#giveUp(`${program} cannot be run on this computer (${error.message})`));
    child.on('close', (code) => this.#end(judge({ code: code || NO_ANSWER, stdout: '', stderr })));
    child.stdin.on('error', () => {});
    readLines(
      child.stdout,
      (line) => this.#hear(line),
      () => this.#giveUp('its answer is too long'),
    );
    // Only the timers of a call keep this process alive. Its end closes the channel.
    child.unref();
    for (const stream of child.stdio) if (stream instanceof Socket) stream.unref();
  }

  call(request: Request, options: CallOptions): Promise<Reply | Cut> {
    const { timeoutMs, signal, givenMs = Date.now() } = options;
    const interrupt = (): void => this.#giveUp('interrupted');
    if (signal?.aborted) interrupt();
    return new Promise((resolve) => {
      if (this.#ended !== undefined) return resolve({ ...this.#ended, stage: 'not sent' });
      const id = ++this.#lastId;
      const timer = setTimeout(() => this.#giveUp(`no answer within ${timeoutMs / 1000} s`), timeoutMs);
      const settle = (end: Reply | Cut): void => {
        for (const each of [timer, call.silence]) clearTimeout(each);
        signal?.removeEventListener('abort', interrupt);
        this.#calls.delete(id);
        resolve(end);
      };
      const call: Call = { ...options, request, givenMs, stage: 'not sent', saidCharacters: 0, settle };
      this.#calls.set(id, call);
      signal?.addEventListener('abort', interrupt);
      if (this.#isGreeted) this.#offer(id, call);
      else call.silence = setTimeout(() => this.#child.stdin.end(), SILENCE_MS_MAX);
    });
  }

  close(): void {
    this.#giveUp('closed');
  }

  #offer(id: number, call: Call): void {
    if (this.#child.stdin.writableEnded) call.stage = 'held back';
    else this.#send(call, 'sent', { id, request: call.request });
  }

  #send(call: Call, stage: Cut['stage'], message: object): void {
    call.stage = stage;
    this.#child.stdin.write(`${JSON.stringify(message)}\n`);
    clearTimeout(call.silence);
    if (outlastsCaller(call.request)) return;
    call.silence = setTimeout(() => this.#giveUp(`no answer within ${SILENCE_MS_MAX / 1000} s`), SILENCE_MS_MAX);
  }

  #hear(line: string): void {
    if (!this.#isGreeted) {
      // The login has begun with its input open. However slowly the program starts, it can then be cancelled.
      if (line.endsWith(MARK)) for (const { silence } of this.#calls.values()) clearTimeout(silence);
      // A login may print anything before.
      this.#isGreeted = line === HELLO;
      if (this.#isGreeted) for (const [id, call] of this.#calls) this.#offer(id, call);
      return;
    }
    const { id = 0, says, reply } = parseJson(fromMachineSchema, line) ?? {};
    const call = this.#calls.get(id);
    if (call === undefined) return;
    call.saidCharacters += reply === undefined ? line.length : 0;
    if (call.saidCharacters > LINE_CHARACTERS_MAX) this.#giveUp('its answer is too long');
    else if (reply !== undefined) call.settle(reply);
    else if (says !== undefined) call.onSays?.(says);
    else this.#send(call, 'begun', { id, ageMs: Math.max(0, Date.now() - call.givenMs) });
  }

  #giveUp(stderr: string): void {
    this.#child.kill('SIGKILL');
    for (const stream of this.#child.stdio) stream?.destroy();
    this.#end({ code: NO_ANSWER, stdout: '', stderr, isGivenUp: true });
  }

  #end(outcome: Omit<Cut, 'stage'>): void {
    this.#ended ??= outcome;
    for (const { settle, stage } of this.#calls.values()) settle({ ...this.#ended, stage });
  }
}
