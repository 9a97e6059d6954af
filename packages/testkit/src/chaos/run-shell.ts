import { spawn } from 'node:child_process';

/**
 * Runs a command of the operator. It gets a process group and a pipe of its own. So neither Ctrl-C
 * nor a closed terminal ends it halfway.
 *
 * @throws Error if it fails, or does not end in time
 */
export function runShell(line: string, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn('/bin/sh', ['-c', line], { stdio: ['ignore', 'ignore', 'pipe'], detached: true });
    child.stderr.on('data', (bytes) => process.stderr.write(bytes));
    const timer = setTimeout(() => {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
      reject(new Error(`${line}: took longer than --wait. It may still take effect on another machine: look there`));
    }, timeoutMs);
    child.once('error', reject).once('exit', (code, signal) => {
      clearTimeout(timer);
      if (code === 0) resolve();
      else reject(new Error(`${line}: ended with ${code ?? signal}`));
    });
  });
}
