/** Makes a command independent of the login that carries it: of its shell, its PATH, and what it prints. */

export const MARK = '--quorumsign-output--';
/** Without secure_path, sudo keeps the PATH of a user, which lacks runuser and useradd. */
const PRELUDE = `PATH=$PATH:/usr/sbin:/sbin; echo ${MARK}`;

/** The script becomes one line, because tcsh takes no line break inside quotes. */
export function inShell(name: string, script: string, args: readonly string[]): string[] {
  const line = script.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll("'", `'\\''`);
  return ['sh', '-ec', `${PRELUDE}; eval "$(printf %b '${line}')"`, name, ...args];
}

/** Leaves out what the login has printed before a command of {@link inShell} began. */
export function withoutGreeting(stdout: string): string {
  const at = stdout.indexOf(`${MARK}\n`);
  return at < 0 ? stdout : stdout.slice(at + MARK.length + 1);
}
