/** System errors of sockets, in words that an operator can search for. */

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
