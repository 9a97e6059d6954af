/**
 * A cluster of real cosigner processes on loopback, in a temporary directory. It is made and run
 * with the command, as an operator would do it. The demo uses it, and so do the tests with real
 * processes.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { isProblem, Problem } from '@quorumsign/base';
import type { StatusJson } from '@quorumsign/daemon/status';
import { freePorts } from './free-ports.js';
import { patiently, sleep } from './patience.js';

/** Time limit of a status request. A busy machine needs longer for an answer too. */
const STATUS_MS_MAX = 5000;
/** A cosigner hands over and ends within two seconds. */
const STOP_MS_MAX = 5000;
/** Lines of each log that are shown when a wait has failed. */
const LINES_SHOWN = 8;

export interface LocalClusterOptions {
  readonly names: readonly string[];
  /** How `quorumsign` is run: a program and its first arguments. */
  readonly command: readonly string[];
  /** The whole environment of the processes; default that of this one. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Ends every wait. */
  readonly signal?: AbortSignal;
}

/** `ended` is the exit code or the signal, once there is one. */
export type CosignerProcess = ChildProcess & { ended: string | undefined };

export class LocalCluster {
  readonly directory = mkdtempSync(join(tmpdir(), 'quorumsign-cluster-'));
  /** What `cluster create` has written. */
  readonly out = join(this.directory, 'cluster');
  names: string[];
  readonly httpPorts = new Map<string, number>();
  /** The cosigners that run. */
  readonly processes = new Map<string, CosignerProcess>();
  readonly program: string;
  readonly firstArgs: readonly string[];
  /** Called with a message when a wait takes long. */
  tell: (text: string) => void = () => {};
  /** Whether a wait has failed. */
  hasFailed = false;
  readonly #options: LocalClusterOptions;
  #creating: ChildProcess | undefined;

  /** Makes the directory. {@link stop} or {@link destroy} removes it. */
  constructor(options: LocalClusterOptions) {
    this.#options = options;
    this.names = [...options.names];
    [this.program = '', ...this.firstArgs] = options.command;
  }

  /** The directory may be in memory, where `cluster create` makes no key. @returns the flags that give it one */
  worthlessKey(): string[] {
    const file = join(this.directory, 'demo.key');
    writeFileSync(file, randomBytes(32).toString('base64'), { mode: 0o600 });
    return ['--key', file, '--never-signed'];
  }

  /** Runs `cluster create` with free ports. @param flags - all but the cosigners and `--out` */
  async createHomes(flags: readonly string[]): Promise<void> {
    const args = [...this.firstArgs, 'cluster', 'create', '--out', this.out];
    const ports = await freePorts(this.names.length * 2);
    for (const name of this.names) {
      const [peer, http = 0] = ports.splice(0, 2);
      args.push('--cosigner', `${name}=127.0.0.1:${peer}`, '--http', `${name}=127.0.0.1:${http}`);
      this.httpPorts.set(name, http);
    }
    const env = this.#options.environment;
    const child = spawn(this.program, [...args, ...flags], { env, stdio: ['ignore', 'ignore', 'pipe'] });
    this.#creating = child;
    const [[code, signal], stderr] = await Promise.all([once(child, 'close'), text(child.stderr)]);
    if (code !== 0) throw new Error(`cluster create failed (${code ?? signal}): ${stderr.trimEnd()}`);
  }

  home(name: string): string {
    return join(this.out, name);
  }

  /** Its log so far, for a message when something went wrong. */
  log(name: string): string {
    return existsSync(this.#logFile(name)) ? readFileSync(this.#logFile(name), 'utf8') : '';
  }

  #logFile(name: string): string {
    return join(this.directory, `${name}.log`);
  }

  /** The program and the arguments that run a cosigner. */
  startCommand(name: string): string[] {
    return [this.program, ...this.firstArgs, 'start', '--home', this.home(name), '--yes'];
  }

  start(name: string): CosignerProcess {
    const log = openSync(this.#logFile(name), 'a');
    const [program = '', ...args] = this.startCommand(name);
    const spawned = spawn(program, args, { env: this.#options.environment, stdio: ['ignore', 'ignore', log] });
    const child: CosignerProcess = Object.assign(spawned, { ended: undefined });
    closeSync(log);
    child.once('exit', (code, signal) => {
      if (this.processes.get(name) === child) this.processes.delete(name);
      child.ended = `${code ?? signal}`;
    });
    this.processes.set(name, child);
    return child;
  }

  async startAll(): Promise<void> {
    for (const name of this.names) this.start(name);
    await this.untilReady(...this.names);
  }

  /** Waits until these cosigners take requests. Fails at once if one of them ends. */
  async untilReady(...names: string[]): Promise<void> {
    let away = names;
    const started = names.map((name) => ({ name, child: this.processes.get(name) }));
    await this.until(
      async () => {
        const gone = started.find(({ child }) => child?.ended !== undefined);
        if (gone !== undefined) this.#fail(`${gone.name} ended with ${gone.child?.ended} before it was ready`);
        const ready = await Promise.all(names.map(async (name) => (await this.status(name))?.ready === true));
        away = names.filter((_name, at) => !ready[at]);
        return away.length === 0;
      },
      () => `${away.join(', ')} to be ready`,
    );
  }

  /** Sends SIGKILL, and waits until the process is gone. */
  async kill(name: string): Promise<void> {
    const child = this.processes.get(name);
    if (child === undefined) return;
    const gone = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGKILL');
    await gone;
  }

  /** What a cosigner says of itself, or undefined while it does not answer. */
  async status(name: string): Promise<StatusJson | undefined> {
    try {
      const answer = await fetch(`http://127.0.0.1:${this.httpPorts.get(name)}/status`, {
        signal: AbortSignal.timeout(STATUS_MS_MAX),
      });
      return answer.ok ? JSON.parse(await answer.text()) : undefined;
    } catch {
      return undefined;
    }
  }

  async leader(): Promise<string | undefined> {
    for (const name of this.processes.keys()) {
      if ((await this.status(name))?.role === 'leader') return name;
    }
    return undefined;
  }

  /** Waits for a leader. Returns its name. */
  async untilLeader(): Promise<string> {
    let leader = '';
    await this.until(async () => {
      leader = (await this.leader()) ?? '';
      return leader !== '';
    }, 'a leader');
    return leader;
  }

  /**
   * Waits for a condition as long as the logs grow.
   *
   * @param what - description for messages, or a function that returns it
   * @throws Problem `WAIT_FAILED`, with the ends of the logs as its cause
   */
  async until(condition: () => unknown, what: string | (() => string), pauseMs = 50): Promise<void> {
    const words = typeof what === 'function' ? what : () => what;
    const progress = () =>
      this.names.map((name) => statSync(this.#logFile(name), { throwIfNoEntry: false })?.size).join();
    const holds = () => {
      this.#options.signal?.throwIfAborted();
      return condition();
    };
    try {
      await patiently(holds, { what: words, progress, tell: (text) => this.tell(text), pauseMs });
    } catch (error) {
      if (isProblem(error, 'WAIT_FAILED') && !this.hasFailed) this.#fail(error.text);
      throw error;
    }
  }

  #fail(problem: string): never {
    this.hasFailed = true;
    const ends = this.names.map(
      (name) => `--- ${name}\n${this.log(name).trimEnd().split('\n').slice(-LINES_SHOWN).join('\n')}`,
    );
    throw new Problem('WAIT_FAILED', problem, { cause: ends.join('\n') });
  }

  /** Sends SIGTERM to all, and waits a while for them to end. Then it does {@link destroy}. */
  async stop({ keep = false } = {}): Promise<void> {
    for (const child of this.processes.values()) child.kill('SIGTERM');
    const endMs = performance.now() + STOP_MS_MAX;
    while (this.processes.size > 0 && performance.now() < endMs) await sleep(20);
    this.destroy({ keep });
  }

  /** Kills every process, and removes the files unless `keep` is set. It does not wait. */
  destroy({ keep = false } = {}): void {
    this.#creating?.kill('SIGKILL');
    for (const child of this.processes.values()) child.kill('SIGKILL');
    // A killed process may still finish the creation of a file.
    if (!keep) rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}
