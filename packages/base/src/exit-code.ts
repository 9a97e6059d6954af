/** The exit codes. Unit files and scripts rely on them, so they never change. */

export const EXIT_OK = 0;
/** The command failed while running. The reason is on standard error. */
export const EXIT_FAILED = 1;
/** The usage or the configuration is wrong, or something would be overwritten. */
export const EXIT_USAGE = 2;
/** Refused or stopped for safety. */
export const EXIT_SAFETY = 3;
/** The running cosigner cannot be reached. */
export const EXIT_UNREACHABLE = 4;
/** Another process is using this home. */
export const EXIT_LOCKED = 5;

export type ExitCode = 0 | 1 | 2 | 3 | 4 | 5;
