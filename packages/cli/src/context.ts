/**
 * Everything that a command may use from the outside. Tests can pass a smaller version. Only
 * `system-context.ts` reads the environment, the clock, the terminal and the signals of the
 * process.
 *
 * Programs that call `run` make a context of their own. So a new member must be optional.
 */

import type { Readable } from 'node:stream';
import type { Cosigner, CosignerConfig, CosignerDeps } from '@quorumsign/daemon/cosigner';
import type { Act } from '@quorumsign/home/history';

export interface CommandContext {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The folder that `~` means; undefined if the system does not know it. */
  readonly userDirectory: string | undefined;
  /** For answers. */
  readonly stdout: TextSink;
  /** For logs, warnings and errors. */
  readonly stderr: TextSink;
  /** For a cosigner's log, in place of `stderr`. `write` never waits, and returns false if it drops the line. */
  readonly log?: { write(text: string): boolean } | undefined;
  now(): Date;
  /** When the operator gave the command, ms since 1970. A `resume` ends no later pause. */
  readonly givenMs?: number | undefined;
  /** What the machines are to record of this command. */
  readonly act?: Act | undefined;
  randomBytes(length: number): Uint8Array;
  /** Reads a secret without showing it; undefined if there is no terminal. */
  readonly promptSecret: ((question: string) => Promise<string>) | undefined;
  /** Reads a line; undefined if there is no terminal. */
  readonly prompt?: ((question: string) => Promise<string>) | undefined;
  /** Calls `callback` at every interval, until the returned function is called. */
  every(intervalMs: number, callback: () => void): () => void;
  /** Resolves at the first SIGTERM or SIGINT. A second one ends the process at once. */
  stopRequested(): Promise<string>;
  /** Calls `callback` at SIGTERM or SIGINT. After the returned function, these act as before. */
  readonly onStop?: ((callback: () => void) => () => void) | undefined;
  /** Calls `callback` at every SIGHUP, until the returned function is called. */
  onHangup(callback: () => void): () => void;
  /** For `cluster serve`: the standard input, and a way to end the process at once. */
  caller?(): { readonly input: Readable; cancel(): void };
  createCosigner(config: CosignerConfig, deps: CosignerDeps): Promise<Cosigner>;
  /** @throws Problem if others could read the memory of this process */
  assertUnexposed(): void;
  /** For a process that makes little garbage. */
  keepHeapSmall?(): void;
  /** Requires TLS 1.3 in the whole process, even if the options of a library would accept less. */
  requireTls13(): void;
  /** From now on the process ends with this code, also after an uncaught error or a second signal. */
  keepExitCode?(code: number): void;
  /**
   * log2 of scrypt's cost for new shares. Undefined: the keystore's default. Only tests set this,
   * and there is no flag.
   */
  readonly shareWorkFactor: number | undefined;
}

export interface TextSink {
  /** Whether this is a terminal, where width, colours and redrawing make sense. */
  readonly isTerminal: boolean;
  write(text: string): void;
  /** The same for text that must not get lost. Rejects if it was not written. */
  writeAndWait?(text: string): Promise<void>;
}

/** The flags that every command has, with their final values. */
export interface GlobalOptions {
  /**
   * The home of the cosigner. Reading this property throws Problem `USAGE` if no home was given
   * and the system knows no default. Some commands need no home.
   */
  readonly home: string;
  readonly output: 'text' | 'json';
  readonly place?: Place;
  readonly yes: boolean;
  /** The request has come over the channel. Its operator is on another computer, and was asked there. */
  readonly isRemote?: true;
  readonly offlinePassphraseFile?: string | undefined;
  /** Undefined: use the value from quorumsign.yaml. */
  readonly logLevel?: string | undefined;
  readonly logFormat?: string | undefined;
}

/** What the command line has named. */
export type Place = { readonly file: string } | { readonly home: string } | undefined;

/** Prints the warnings of an operation. */
export function warnOn({ stderr }: Pick<CommandContext, 'stderr'>): (text: string) => void {
  return (text) => stderr.write(`!! ${withoutControls(text)}\n`);
}

/**
 * Replaces control characters. Text from a file or from another party must not control the
 * terminal.
 */
export function withoutControls(text: string): string {
  return text.replace(/[^\P{C}\n\t]/gu, '?');
}
