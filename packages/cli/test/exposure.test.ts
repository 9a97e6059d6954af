import { type ChildProcess, type ChildProcessByStdio, spawn } from 'node:child_process';
import { mkdtemp, readdir, readFile, readlink, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { exitCodeOf } from '../src/errors.js';
import { assertUnexposed } from '../src/exposure.js';
import { run } from '../src/program.js';
import { testContext } from './context.js';
import { freePort } from './ports.js';
import { PROGRAM, runProgram } from './program.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-exposure-'));
afterAll(() => rm(folder, { recursive: true }));

/** The program that the launcher starts. */
const BUILT = fileURLToPath(new URL('../dist/linked/bin.cjs', import.meta.url));
/** The bit of SIGUSR1 in the masks of proc(5). */
const SIGUSR1_BIT = 1n << 9n;
/** Starts the launcher in a process that got SIGUSR1 before, and whose debugger is open. */
const LATE_LAUNCHER = `
  import { url } from 'node:inspector';
  process.kill(process.pid, 'SIGUSR1');
  const endMs = Date.now() + 60_000;
  while (url() === undefined && Date.now() < endMs);
  await import(${JSON.stringify(PROGRAM)});
`;
const TCP_LISTEN = '0A';

describe('settings that let others read the memory of this process', () => {
  const unexposed = { execArgv: [], environment: {}, debuggerUrl: undefined };

  it.each([
    '--inspect',
    '--inspect=0.0.0.0:9229',
    '--inspect-brk',
    '--inspect-wait',
    '--heapsnapshot-signal=SIGUSR2',
    '--heapsnapshot_signal=SIGUSR2',
    '--heapsnapshot-near-heap-limit=3',
    '--heap-prof',
    '--cpu-prof',
    '--report-on-signal',
    '--report-on-fatalerror',
    '--tls-keylog=keys',
    '--abort-on-uncaught-exception',
    '--require=spy.cjs',
    '-r',
    '--import=spy.mjs',
    '--config-file=spy.json',
    '--experimental-package-map=spy.json',
    '--snapshot-blob=spy.blob',
  ])('%s is refused on the command line and in NODE_OPTIONS', (option) => {
    const name = option.split('=')[0]?.replaceAll('_', '-') ?? '';
    const settings = [
      { ...unexposed, execArgv: ['--single-threaded-gc', option] },
      { ...unexposed, environment: { NODE_OPTIONS: `--no-warnings ${option}` } },
      { ...unexposed, environment: { NODE_OPTIONS: `"${option}"` } },
      { ...unexposed, environment: { NODE_OPTIONS: `${option.slice(0, 2)}"${option.slice(2)}"` } },
    ];
    for (const each of settings) expect(() => assertUnexposed(each)).toThrow(new RegExp(`${name} in .* is refused`));
  });

  it('NODE_DEBUG is refused, because it prints what is read', () => {
    expect(() => assertUnexposed({ ...unexposed, environment: { NODE_DEBUG: 'stream' } })).toThrow(/unset it/);
  });

  it('options that expose nothing are accepted', () => {
    const NODE_OPTIONS = '--max-old-space-size=256 --title="my --inspect signer" --dns-result-order=ipv4first';
    assertUnexposed({ ...unexposed, execArgv: ['--inspect-port=0'], environment: { NODE_OPTIONS } });
  });

  it('an open debugger ends a command with exit code 1, because the next start will probably work', () => {
    const look = () => assertUnexposed({ ...unexposed, debuggerUrl: 'ws://127.0.0.1:9229/1' });
    expect(look).toThrow(/^DEBUGGER_OPEN: /);
    try {
      look();
    } catch (error) {
      expect(exitCodeOf(error)).toBe(1);
    }
  });
});

describe('the program', () => {
  it('ends with 2 and says which option it refuses', async () => {
    const { code, err } = await runProgram(['version'], { environment: { NODE_OPTIONS: '--report-on-signal' } });
    expect({ code, err }).toEqual({
      code: 2,
      err: expect.stringMatching(/--report-on-signal in NODE_OPTIONS is refused/),
    });
  });
});

describe.runIf(process.platform === 'linux')('a signal', { timeout: 120_000 }, () => {
  it('opens no port of a running cosigner, from its first moment on, and does not end it', async () => {
    const [peer, http] = [await freePort(), await freePort()];
    const child = started(PROGRAM, ['start', '--home', await createHome(peer, http), '--yes']);
    await signalAtOnce(child);
    const lines = await untilStarted(child);
    const alive = async () => expect((await fetch(`http://127.0.0.1:${http}/healthz`)).status).toBe(200);
    for (let left = 2; left > 0; left--) {
      child.kill('SIGUSR1');
      await alive();
    }
    expect(await listeningPorts(child), lines.join('\n')).toEqual([peer, http].sort());
    child.kill('SIGUSR2');
    await alive();
    expect(Number(await readFile(`/proc/${child.pid}/coredump_filter`, 'utf8')), 'memory in core files').toBe(0);
  });

  it('opens no port if the program runs without its launcher', async () => {
    const [peer, http] = [await freePort(), await freePort()];
    const child = started(process.execPath, [BUILT, 'start', '--home', await createHome(peer, http)]);
    const lines = await untilStarted(child);
    child.kill('SIGUSR1');
    child.kill('SIGUSR2');
    expect((await fetch(`http://127.0.0.1:${http}/healthz`)).status).toBe(200);
    expect(await listeningPorts(child), lines.join('\n')).toEqual([peer, http].sort());
  });

  it('that comes before the launcher is ready ends a command before it reads a secret', async () => {
    const launcher = join(folder, 'late-launcher.mjs');
    await writeFile(launcher, LATE_LAUNCHER);
    const child = started(process.execPath, ['--inspect-port=0', launcher, 'version']);
    const exited = new Promise((resolve) => child.once('exit', resolve));
    const [code, out, err] = await Promise.all([exited, text(child.stdout), text(child.stderr)]);
    expect({ code, out }, err).toEqual({ code: 1, out: '' });
    expect(err).toMatch(/DEBUGGER_OPEN/);
  });
});

function started(command: string, args: readonly string[]): ChildProcessByStdio<null, Readable, Readable> {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

/** @returns the lines that the process has logged so far */
async function untilStarted(child: ChildProcessByStdio<null, Readable, Readable>): Promise<string[]> {
  const lines: string[] = [];
  for await (const line of createInterface({ input: child.stderr })) {
    lines.push(line);
    if (line.includes('"started"')) break;
  }
  return lines;
}

/** Sends SIGUSR1 as soon as Node handles it. Before that, the signal would end the process. */
async function signalAtOnce(child: ChildProcess): Promise<void> {
  for (let caught = 0n; (caught & SIGUSR1_BIT) === 0n;) {
    expect(child.exitCode).toBe(null);
    const status = await readFile(`/proc/${child.pid}/status`, 'utf8');
    caught = BigInt(`0x${/^SigCgt:\s*([0-9a-f]+)$/m.exec(status)?.[1]}`);
  }
  child.kill('SIGUSR1');
}

/**
 * The TCP ports on which a process listens. They are found by the inodes of its sockets (proc(5)).
 */
async function listeningPorts(child: ChildProcess): Promise<number[]> {
  const folder = `/proc/${child.pid}/fd`;
  const targets = await Promise.all((await readdir(folder)).map((fd) => readlink(join(folder, fd)).catch(() => '')));
  const tables = await Promise.all(['tcp', 'tcp6'].map((each) => readFile(`/proc/${child.pid}/net/${each}`, 'utf8')));
  const sockets = tables.flatMap((table) => table.split('\n').map((line) => line.trim().split(/\s+/)));
  return sockets
    .filter(([, , , state, , , , , , inode]) => state === TCP_LISTEN && targets.includes(`socket:[${inode}]`))
    .map(([, local = '']) => Number.parseInt(local.split(':')[1] ?? '', 16))
    .sort();
}

async function createHome(peer: number, http: number): Promise<string> {
  const out = join(folder, `cluster-${peer}`);
  const create = `cluster create --chain-id chain-1 --threshold 2 --plaintext-shares --never-signed --out ${out}`;
  const cosigners = [peer, 7071, 7072].flatMap((port, at) => ['--cosigner', `c${at}=127.0.0.1:${port}`]);
  const context = testContext(folder);
  const code = await run([...create.split(' '), ...cosigners, '--http', `c0=127.0.0.1:${http}`], context);
  expect(code, context.err).toBe(0);
  return join(out, 'c0');
}
