/** Runs a program on a cosigner's machine: through the operator's own ssh, through kubectl, or here. */

import { spawn } from 'node:child_process';
import { mkdtemp } from 'node:fs/promises';
import { Socket } from 'node:net';
import type { CosignerEntry, Wanted } from '../file/schema.js';
import { type Channel, ProcessChannel } from './channel.js';
import { NO_ANSWER, type Outcome, type RunOptions, runHere } from './run-here.js';

export { NO_ANSWER, type Outcome, type RunOptions };

export interface Machine {
  readonly name: string;
  /** Each element of `argv` arrives as one argument, whatever it contains. */
  run(argv: readonly string[], options: RunOptions): Promise<Outcome>;
  /** Starts a program that serves requests. */
  open(argv: readonly string[]): Promise<Channel>;
  /** Only for a pod: it and its StatefulSet as Kubernetes has them, in JSON. */
  readonly describe?: (() => Promise<Outcome>) | undefined;
}

const CONFIG_MS_MAX = 10_000;
const DESCRIBE_MS_MAX = 30_000;
/** The open login is as good as the key. Its input closes when this process ends, also after SIGKILL. */
const LOG_OUT = 'read -r _; ssh -F none -S "$1/login" -O exit unused; rm -rf "$1"';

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
  const { name, kubectl } = entry;
  const get = ['get', `pod/${name}-0`, `statefulset/${name}`, '--ignore-not-found', '-o', 'json'];
  return {
    name,
    describe: kubectl && (() => runHere([...kubectlOf(kubectl), ...get], { timeoutMs: DESCRIBE_MS_MAX })),
    run: async (argv, options) => judge(await runHere(await lineOf(argv), options)),
    open: async (argv) => new ProcessChannel(await lineOf(argv), judge),
  };
}

export function commandLine(
  { name, ssh, kubectl, sudo }: CosignerEntry,
  { sshConfig }: Pick<Wanted, 'sshConfig'>,
  argv: readonly string[],
): string[] {
  if (kubectl !== undefined) return [...kubectlOf(kubectl), 'exec', '-i', `${name}-0`, '-c', 'cosigner', '--', ...argv];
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

function kubectlOf({ context, namespace }: NonNullable<CosignerEntry['kubectl']>): string[] {
  return ['kubectl', ...(context === undefined ? [] : [`--context=${context}`]), '-n', namespace];
}

/** ssh hands one line to the login shell. Inside quotes, fish still reads a backslash, and tcsh a `!`. */
function quote(text: string): string {
  return `'${text.replace(/['\\!]/g, (mark) => `'\\${mark}'`)}'`;
}

/**
 * All commands of a run share one ssh login for each machine. A firewall may allow only a few logins, and
 * a hardware token needs a touch for each.
 *
 * @param line - of the first ssh command. With -G, ssh only prints its settings for it
 * @returns further options for ssh; none if the operator's own settings share connections
 */
async function shareLogin([ssh = '', ...args]: readonly string[]): Promise<string[]> {
  const { stdout } = await runHere([ssh, '-G', ...args], { timeoutMs: CONFIG_MS_MAX });
  if (!/^controlmaster false$/m.test(stdout) || /^controlpath /m.test(stdout)) return [];
  // TMPDIR may be too long for a socket. Without a directory, each command logs in by itself.
  const directory = await mkdtemp('/tmp/quorumsign-ssh-').catch(() => undefined);
  if (directory === undefined) return [];
  const guard = spawn('sh', ['-c', LOG_OUT, 'sh', directory], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  if (!(await new Promise((resolve) => guard.on('spawn', () => resolve(true)).on('error', () => resolve(false)))))
    return [];
  guard.unref();
  if (guard.stdin instanceof Socket) guard.stdin.unref();
  // A dead connection must end, so that the next command logs in anew.
  const options = [
    'ControlMaster=auto',
    `ControlPath=${directory}/login`,
    'ControlPersist=10m',
    'ServerAliveInterval=5',
  ];
  return options.flatMap((option) => ['-o', option]);
}
