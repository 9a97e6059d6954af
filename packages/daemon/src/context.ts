/** What the running process needs from the outside. The context of a command has all of it. */

import type { HomeContext } from '@quorumsign/home';
import type { CosignerConfig } from './cosigner/config.js';
import type { Cosigner, CosignerDeps } from './cosigner/cosigner-interface.js';

export interface DaemonContext extends HomeContext {
  /** For a cosigner's log, in place of `stderr`. `write` never waits, and returns false if it drops the line. */
  readonly log?: { write(text: string): boolean } | undefined;
  /** Calls `callback` at every interval, until the returned function is called. */
  every(intervalMs: number, callback: () => void): () => void;
  /** Resolves at the first SIGTERM or SIGINT. */
  stopRequested(): Promise<string>;
  /** Calls `callback` at every SIGHUP, until the returned function is called. */
  onHangup(callback: () => void): () => void;
  createCosigner(config: CosignerConfig, deps: CosignerDeps): Promise<Cosigner>;
  /** From now on the process ends with this code, also after an uncaught error or a second signal. */
  keepExitCode?(code: number): void;
  /** Requires TLS 1.3 in the whole process. */
  requireTls13(): void;
}
