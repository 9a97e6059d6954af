/**
 * All commands of a run share one ssh login for each machine. A firewall may allow only a few logins, and
 * a hardware token needs a touch for each.
 */

import { spawn } from 'node:child_process';
import { mkdtemp } from 'node:fs/promises';
import { Socket } from 'node:net';
import { runHere } from './run-here.js';

const CONFIG_MS_MAX = 10_000;
/** The open login is as good as the key. Its input closes when this process ends, also after SIGKILL. */
const LOG_OUT = 'read -r _; ssh -F none -S "$1/login" -O exit unused; rm -rf "$1"';

/**
 * @param line - of the first ssh command. With -G, ssh only prints its settings for it
 * @returns further options for ssh; none if the operator's own settings share connections
 */
export async function shareLogin([ssh = '', ...args]: readonly string[]): Promise<string[]> {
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
