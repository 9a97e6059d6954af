// Stands in for ssh and kubectl, and opens no connection. As on a real machine, the command gets no
// signal from this side: it sees only its pipes. `DESK/resume` gets the process ids of both ends.
// If there is a named pipe `DESK/gate`, the login waits until that is closed.

import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

const [desk, tool, ...args] = process.argv.slice(2);
const [program, ...rest] = tool === 'ssh' ? ['sh', '-c', `exec ${args.at(-1)}`] : args.slice(args.indexOf('--') + 1);
if (existsSync(`${desk}/gate`)) readFileSync(`${desk}/gate`);
const child = spawn(program, rest, { detached: true });
process.stdin.pipe(child.stdin).on('error', () => {});
child.stdout.pipe(process.stdout);
child.stderr.pipe(process.stderr);
child.stdout.on('data', (text) => {
  if (text.includes('this waits')) appendFileSync(`${desk}/resume`, `${process.pid} ${child.pid}\n`);
});
child.on('close', (code) => {
  if (tool === 'kubectl' && code !== 0) process.stderr.write(`command terminated with exit code ${code}\n`);
  process.exitCode = code ?? 255;
  process.stdin.destroy();
});
