/** Why a cosigner must stop, and the exit code for it (`docs/commands.md#exit-codes`). */
export interface FatalReason {
  /** 1: failed while running. 3: stopped for safety. */
  readonly exitCode: 1 | 3;
  readonly reason: string;
}
