/**
 * The errors of the command line itself. This is also the only place that maps the errors of all
 * other packages to exit codes. Each message says what was expected, what was found, and what to
 * do. No message contains a passphrase or key material.
 */

import { ConsoleError } from '@quorumsign/console';
import { StoreContentError } from '@quorumsign/cosigner';
import { DaemonError } from '@quorumsign/daemon';
import { FrostError } from '@quorumsign/frost';
import { BackupError, describeHomeError, HomeError, type HomeErrorDetail } from '@quorumsign/home';
import { KeystoreError } from '@quorumsign/keystore';
import { PkiError } from '@quorumsign/pki';
import { PrivvalError } from '@quorumsign/privval/signer';
import { type Format, NewerFormatError } from '@quorumsign/runtime';
import { MarkRecordError, SignBytesError } from '@quorumsign/sign-state';
import { StoreError } from '@quorumsign/store';
import { EXIT_FAILED, EXIT_LOCKED, EXIT_SAFETY, EXIT_UNREACHABLE, EXIT_USAGE, type ExitCode } from './exit-code.js';

export type CliErrorDetail =
  /** Commands meet the same problems with files of their own. */
  | HomeErrorDetail
  /** Node's debugger was already open before anything secret was read. */
  | { readonly code: 'DEBUGGER_OPEN'; readonly url: string }
  /** `config check` or `certs check` found errors, and has already printed them. */
  | { readonly code: 'CHECK_FAILED'; readonly errors: number };

export class CliError extends Error {
  override readonly name = 'CliError';
  readonly detail: CliErrorDetail;

  constructor(detail: CliErrorDetail, options?: ErrorOptions) {
    super(describe(detail), options);
    this.detail = detail;
  }
}

/** An error about what the operator typed. */
export function usageError(problem: string): CliError {
  return new CliError({ code: 'USAGE', problem });
}

function describe(detail: CliErrorDetail): string {
  switch (detail.code) {
    case 'DEBUGGER_OPEN':
      return (
        `DEBUGGER_OPEN: others could read this process through Node's debugger at ${detail.url}, which SIGUSR1 opens; nothing ` +
        'secret was read yet. Start again, with the command `quorumsign` instead of node and a file'
      );
    case 'CHECK_FAILED':
      return `CHECK_FAILED: ${detail.errors} error${detail.errors === 1 ? '' : 's'} found; see above what to do about each`;
    default:
      return describeHomeError(detail);
  }
}

/** An error as data. Its code is the most exact one that it has, such as `UNCONFIRMED`. */
export function refusalOf(error: unknown): { readonly code: string; readonly message: string } {
  if (!(error instanceof Error)) return { code: 'FAILED', message: String(error) };
  const { detail } = error as { readonly detail?: { readonly code?: string; readonly reason?: string } };
  return { code: (detail?.code === 'REFUSED' && detail.reason) || (detail?.code ?? 'FAILED'), message: error.message };
}

/** The exit code for any error that ends a command. */
export function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof CliError || error instanceof HomeError || error instanceof DaemonError)
    return cliExitCode(error.detail.code);
  if (error instanceof NewerFormatError) return newerExitCode(error.format);
  if (error instanceof StoreError) {
    if (error.detail.code === 'STORE_LOCKED') return EXIT_LOCKED;
    if (error.detail.code === 'STORE_PLATFORM') return EXIT_USAGE;
    return ['STORE_EXISTS', 'STORE_PLACE'].includes(error.detail.code) ? EXIT_USAGE : EXIT_SAFETY;
  }
  if (error instanceof ConsoleError) {
    switch (error.detail.code) {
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
  // The process that uses the port may be gone at the next start.
  if (error instanceof PrivvalError && error.code === 'LISTEN_FAILED') return EXIT_FAILED;
  // Key files, certificates and addresses are part of the configuration. Another start would fail
  // in the same way.
  const configuration = [BackupError, KeystoreError, PkiError, FrostError, PrivvalError].some(
    (each) => error instanceof each,
  );
  if (configuration) return EXIT_USAGE;
  // The cosigner must not sign with the content of this store.
  const content = [StoreContentError, MarkRecordError, SignBytesError].some((each) => error instanceof each);
  return content ? EXIT_SAFETY : EXIT_FAILED;
}

/** The code is the same as for other data in that place that cannot be used. */
function newerExitCode(format: Format): ExitCode {
  if (format === 'admin') return EXIT_FAILED;
  return ['storeRecord', 'mark', 'reset', 'pause', 'logSnapshot'].includes(format) ? EXIT_SAFETY : EXIT_USAGE;
}

function cliExitCode(code: CliErrorDetail['code']): ExitCode {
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
