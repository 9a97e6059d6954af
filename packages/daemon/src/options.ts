/** What `quorumsign start` is given. */

export interface DaemonOptions {
  readonly home: string;
  /** Of the program. */
  readonly version: string;
  /** Undefined: the value from quorumsign.yaml. */
  readonly logLevel: string | undefined;
  readonly logFormat: string | undefined;
  readonly passphraseFile: string | undefined;
  /** Files of the home that are mounted elsewhere. */
  readonly from: string | undefined;
  /** Run no cosigner, and wait. */
  readonly paused: boolean;
  readonly raftTrace: string | undefined;
}
