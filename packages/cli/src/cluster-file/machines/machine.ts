/** Runs a program on a cosigner's machine: through the operator's own ssh, through kubectl, or here. */

import type { CosignerEntry, Wanted } from '../file/schema.js';
import { type Channel, ProcessChannel } from './channel.js';
import { NO_ANSWER, type Outcome, type RunOptions, runHere } from './run-here.js';
import { shareLogin } from './shared-login.js';

export { NO_ANSWER, type Outcome, type RunOptions };

export interface Machine {
  readonly name: string;
  /** Each element of `argv` arrives as one argument, whatever it contains. */
  run(argv: readonly string[], options: RunOptions): Promise<Outcome>;
  /** Starts a program that serves requests. */
  open(argv: readonly string[]): Promise<Channel>;
}

/** A login lasts as long as this process, so a recovery and the `apply` that finishes it share one. */
const logins = new Map<string, Promise<string[]>>();

export function connect(entry: CosignerEntry, wanted: Pick<Wanted, 'sshConfig'>): Machine {
  const lineOf = async (argv: readonly string[]): Promise<string[]> => {
    const line = commandLine(entry, wanted, argv);
    const login = JSON.stringify([entry.name, entry.ssh, wanted.sshConfig]);
    if (entry.ssh !== undefined && !logins.has(login)) logins.set(login, shareLogin(line));
    return line.toSpliced(1, 0, ...((await logins.get(login)) ?? []));
  };
  const judge = (outcome: Outcome): Outcome => {
    if (entry.kubectl === undefined || outcome.code === 0) return outcome;
    // kubectl ends with 1 for its own errors too. It prints this line only if the command has run.
    const stderr = outcome.stderr.replace(/^command terminated with exit code \d+\n/m, '');
    return { ...outcome, stderr, code: stderr === outcome.stderr ? NO_ANSWER : outcome.code };
  };
  return {
    name: entry.name,
    run: async (argv, options) => judge(await runHere(await lineOf(argv), options)),
    open: async (argv) => new ProcessChannel(await lineOf(argv), judge),
  };
}

export function commandLine(
  { name, ssh, kubectl, sudo }: CosignerEntry,
  { sshConfig }: Pick<Wanted, 'sshConfig'>,
  argv: readonly string[],
): string[] {
  if (kubectl !== undefined) {
    const context = kubectl.context === undefined ? [] : [`--context=${kubectl.context}`];
    return ['kubectl', ...context, '-n', kubectl.namespace, 'exec', '-i', `${name}-0`, '-c', 'cosigner', '--', ...argv];
  }
  const command = sudo ? ['sudo', '-n', '--', ...argv] : [...argv];
  if (ssh === undefined) return command;
  // With a forwarded agent, one compromised cosigner could log in to the others.
  const options = ['-a', '-x', '-T', '-o', 'BatchMode=yes', '-o', 'ConnectTimeout=10'];
  return [
    'ssh',
    ...(sshConfig === undefined ? [] : ['-F', sshConfig]),
    ...options,
    '--',
    ssh,
    command.map(quote).join(' '),
  ];
}

/** ssh hands one line to the login shell. Inside quotes, fish still reads a backslash, and tcsh a `!`. */
function quote(text: string): string {
  return `'${text.replace(/['\\!]/g, (mark) => `'\\${mark}'`)}'`;
}
