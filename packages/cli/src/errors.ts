/** The only place that maps errors to exit codes. */

import type { Format, NewerFormatError, Problem, ProblemDetail } from '@quorumsign/base';
import type { StoreContentError } from '@quorumsign/core';
import type { FrostError } from '@quorumsign/frost';
import type { BackupError } from '@quorumsign/home';
import type { KeystoreError } from '@quorumsign/home/keystore';
import type { StoreError } from '@quorumsign/home/store';
import type { ConsoleError } from '@quorumsign/net/http';
import type { PkiError } from '@quorumsign/net/pki';
import type { PrivvalError } from '@quorumsign/privval';
import type { MarkRecordError, SignBytesError } from '@quorumsign/sign-state';
import { EXIT_FAILED, EXIT_LOCKED, EXIT_SAFETY, EXIT_UNREACHABLE, EXIT_USAGE, type ExitCode } from './exit-code.js';

/** An error as data. Its code is the most exact one that it has, such as `UNCONFIRMED`. */
export function refusalOf(error: unknown): { readonly code: string; readonly message: string } {
  if (!(error instanceof Error)) return { code: 'FAILED', message: String(error) };
  const { detail } = error as { readonly detail?: { readonly code?: string; readonly reason?: string } };
  return { code: (detail?.code === 'REFUSED' && detail.reason) || (detail?.code ?? 'FAILED'), message: error.message };
}

type KnownError =
  | Problem
  | NewerFormatError
  | StoreError
  | ConsoleError
  | PrivvalError
  | BackupError
  | KeystoreError
  | PkiError
  | FrostError
  | StoreContentError
  | MarkRecordError
  | SignBytesError;

/** The exit code for any error that ends a command. It knows each class by its name, so that no package is loaded for it. */
export function exitCodeOf(thrown: unknown): ExitCode {
  if (!(thrown instanceof Error)) return EXIT_FAILED;
  const error = thrown as KnownError;
  switch (error.name) {
    case 'Problem':
      return problemExitCode(error.detail.code);
    case 'NewerFormatError':
      return newerExitCode(error.format);
    case 'StoreError':
      if (error.detail.code === 'STORE_LOCKED') return EXIT_LOCKED;
      return ['STORE_PLATFORM', 'STORE_EXISTS', 'STORE_PLACE'].includes(error.detail.code) ? EXIT_USAGE : EXIT_SAFETY;
    case 'ConsoleError':
      return consoleExitCode(error.detail.code);
    case 'PrivvalError':
      // The process that uses the port may be gone at the next start.
      return error.code === 'LISTEN_FAILED' ? EXIT_FAILED : EXIT_USAGE;
    // Key files, certificates and addresses are part of the configuration. Another start would fail
    // in the same way.
    case 'BackupError':
    case 'KeystoreError':
    case 'PkiError':
    case 'FrostError':
      return EXIT_USAGE;
    // The cosigner must not sign with the content of this store.
    case 'StoreContentError':
    case 'MarkRecordError':
    case 'SignBytesError':
      return EXIT_SAFETY;
    default:
      return EXIT_FAILED;
  }
}

function consoleExitCode(code: ConsoleError['detail']['code']): ExitCode {
  switch (code) {
    case 'ADDRESS_INVALID':
      return EXIT_USAGE;
    case 'ADMIN_UNREACHABLE':
    case 'ADMIN_SILENT':
      return EXIT_UNREACHABLE;
    case 'LISTEN_FAILED':
    case 'ADMIN_ANSWER':
      return EXIT_FAILED;
  }
}

/** The code is the same as for other data in that place that cannot be used. */
function newerExitCode(format: Format): ExitCode {
  if (format === 'admin') return EXIT_FAILED;
  return ['storeRecord', 'mark', 'reset', 'pause', 'logSnapshot'].includes(format) ? EXIT_SAFETY : EXIT_USAGE;
}

function problemExitCode(code: ProblemDetail['code']): ExitCode {
  switch (code) {
    case 'FLOOR_MISSING':
    case 'CHAIN_FLOOR_MISSING':
    case 'REMOVED':
    case 'RETIRED':
      return EXIT_SAFETY;
    case 'REFUSED':
    // The supervisor starts the cosigner again, until the secret store is back.
    case 'PASSPHRASE_COMMAND':
    // A signal came too early. The next start will probably work.
    case 'DEBUGGER_OPEN':
      return EXIT_FAILED;
    default:
      return EXIT_USAGE;
  }
}
