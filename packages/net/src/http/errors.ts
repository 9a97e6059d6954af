/**
 * Errors of listening addresses and the admin socket. Each
 * message says what was expected, what was found and what to do. The caller reports
 * `ADMIN_UNREACHABLE` and `ADMIN_SILENT` as "cannot reach the running cosigner".
 */

export type ConsoleErrorDetail =
  /** Not `HOST:PORT`. */
  | { readonly code: 'ADDRESS_INVALID'; readonly address: string }
  /** The process cannot listen on the address or the socket path. */
  | { readonly code: 'LISTEN_FAILED'; readonly address: string; readonly reason: string }
  /** No process listens on the admin socket, or this user may not open it. */
  | { readonly code: 'ADMIN_UNREACHABLE'; readonly socketPath: string; readonly reason: string }
  /** A process listens, but its answer did not come in time or broke off. */
  | { readonly code: 'ADMIN_SILENT'; readonly socketPath: string; readonly reason: string }
  /** This version does not understand the answer. */
  | { readonly code: 'ADMIN_ANSWER'; readonly socketPath: string; readonly reason: string };

export class ConsoleError extends Error {
  override readonly name = 'ConsoleError';
  readonly detail: ConsoleErrorDetail;

  constructor(detail: ConsoleErrorDetail, options?: ErrorOptions) {
    super(`${detail.code}: ${describe(detail)}`, options);
    this.detail = detail;
  }
}

function describe(detail: ConsoleErrorDetail): string {
  switch (detail.code) {
    case 'ADDRESS_INVALID':
      return `expected HOST:PORT (an IPv6 address in brackets), found ${JSON.stringify(detail.address)}`;
    case 'LISTEN_FAILED':
      return `cannot listen on ${detail.address}: ${detail.reason}; free that address or configure another`;
    case 'ADMIN_UNREACHABLE':
      return `cannot reach a running cosigner at ${detail.socketPath}: ${detail.reason}; ${unreachableRemedy(detail.reason)}`;
    case 'ADMIN_SILENT':
      return `the cosigner at ${detail.socketPath} does not answer: ${detail.reason}; look at its log, and restart it if it hangs`;
    case 'ADMIN_ANSWER':
      return `this command cannot read the answer at ${detail.socketPath} (${detail.reason}); use the same version for command and cosigner`;
  }
}

/** The cosigner may be running as another user. Then the advice must not be to start it again. */
function unreachableRemedy(reason: string): string {
  if (reason === reasonOfCode('EACCES')) return 'run this command as the user that the cosigner runs as';
  return 'start it and wait until it logs "started", or give its home with --home DIR';
}

/** Translates the errno of a system error into words that an operator can search for. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const code = 'code' in error ? String(error.code) : '';
  return reasonOfCode(code) ?? (code === '' ? error.message : code);
}

function reasonOfCode(code: string): string | undefined {
  switch (code) {
    case 'EADDRINUSE':
      return 'another process listening there (EADDRINUSE)';
    case 'EACCES':
      return 'no permission (EACCES)';
    case 'EADDRNOTAVAIL':
      return 'no such address on this machine (EADDRNOTAVAIL)';
    case 'ENOENT':
      return 'nothing there (ENOENT)';
    case 'ECONNREFUSED':
      return 'a socket that nobody listens on (ECONNREFUSED)';
    default:
      return undefined;
  }
}
