/** What this package needs from the outside. The context of a command has all of it. */

import type { Config } from './config/schema.js';

export interface HomeContext {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** For warnings and progress. */
  readonly stderr: { write(text: string): void };
  now(): Date;
  randomBytes(length: number): Uint8Array;
  /** Reads a secret without showing it; undefined if there is no terminal. */
  readonly promptSecret: ((question: string) => Promise<string>) | undefined;
  /** Calls `callback` when the process is told to stop, until the returned function is called. */
  readonly onStop?: ((callback: () => void) => () => void) | undefined;
  /** log2 of scrypt's cost for new shares. Undefined: the keystore's default. */
  readonly shareWorkFactor: number | undefined;
}

/** A home, with the configuration that the caller has read from it. */
export interface ConfiguredHome {
  readonly home: string;
  readonly config: Config;
}

/** Takes a warning at once, because a question or a failure may come before the operation returns. */
export type Warn = (text: string) => void;
