/** How an error ends a command. */

import { EXIT_FAILED, EXIT_SAFETY, EXIT_USAGE, type ExitCode, Problem } from '@quorumsign/base';

/** The libraries that import nothing have errors of their own. They are known by name, so that none is loaded for it. */
const EXIT_CODES_OF_LIBRARIES: Readonly<Record<string, ExitCode>> = {
  // A key share is wrong. Another start would fail in the same way.
  FrostError: EXIT_USAGE,
  // A mark in the store cannot be read.
  SignStateError: EXIT_SAFETY,
};

export function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof Problem) return error.exitCode;
  return (error instanceof Error ? EXIT_CODES_OF_LIBRARIES[error.name] : undefined) ?? EXIT_FAILED;
}

/** An error as data. Its code is the most exact one that it has, such as `UNCONFIRMED`. */
export function refusalOf(error: unknown): { readonly code: string; readonly message: string } {
  if (!(error instanceof Error)) return { code: 'FAILED', message: String(error) };
  return { code: error instanceof Problem ? (error.facts.reason ?? error.code) : 'FAILED', message: error.message };
}

/** How `config check`, `certs check` or the like ends, after an answer that names this many errors. */
export function checkFailed(errors: number): Problem | undefined {
  return errors === 0 ? undefined : new Problem('CHECK_FAILED', `${errors} error${errors === 1 ? '' : 's'} found`);
}
