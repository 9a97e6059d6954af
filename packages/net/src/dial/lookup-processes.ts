/**
 * Runs the system's resolver in a child process. It is `getaddrinfo`, so `/etc/hosts`, search domains
 * and `nsswitch.conf` apply.
 *
 * `getaddrinfo` blocks a thread until the name servers answer or time out, and cannot be cancelled.
 * In this process it would share four threads with the disk syncs of signatures, and `process.exit`
 * would wait for it. A child process has threads to spare, and can be killed.
 *
 * The child starts at the first lookup. It gets no secret, and ends when this process ends. If it
 * cannot start, lookups run in this process.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { ADDRCONFIG } from 'node:dns';
import { lookup } from 'node:dns/promises';
import type { Clock, Logger } from '@quorumsign/base';

/**
 * Resolves with all addresses of a name, the preferred one first. Rejects with an error whose
 * `code` is `ENOTFOUND` if the name does not exist. Any other code means that there is no answer.
 */
export type Lookup = (host: string) => Promise<readonly string[]>;

/** As `net.connect` does, this leaves out IPv6 on a machine that has no IPv6 address. */
const LOOKUP_OPTIONS = { all: true, hints: ADDRCONFIG } as const;

/**
 * Looks up in this process. Node.js runs only two such lookups at a time, and cannot cancel them.
 * So two names without an answer delay all other names, and the exit of the process.
 * `LookupProcesses` has neither problem.
 */
export const threadPoolLookup: Lookup = async (host) =>
  (await lookup(host, LOOKUP_OPTIONS)).map(({ address }) => address);

/** One child runs this many lookups at a time. More lookups start another child. */
export const LOOKUPS_PER_PROCESS = 32;
/** Longer than glibc tries with three dead name servers. After that the resolver itself hangs. */
export const LOOKUP_MS_MAX = 120_000;
/** After a child could not start, the next one is tried after this time. */
export const START_AGAIN_MS = 60_000;

/** What the resolver or Node.js itself reads. Other variables may hold secrets. */
const VARIABLES = ['RES_OPTIONS', 'LOCALDOMAIN', 'HOSTALIASES', 'RESOLV_HOST_CONF', 'LD_LIBRARY_PATH', 'SystemRoot'];

/**
 * SIGUSR1 would open Node's debugger to every user of the machine. The child kills itself, because an
 * exit would wait for its lookups.
 */
const NODE_FLAGS = ['--title=quorumsign-dns', '--disable-sigusr1', '--v8-pool-size=1'];
const PROGRAM = `
const end = () => process.kill(process.pid, 'SIGKILL');
const send = (message) => process.send(message, (error) => error && end());
process.on('disconnect', end);
for (const signal of ['SIGUSR1', 'SIGUSR2', 'SIGHUP']) process.on(signal, () => {});
process.on('message', ({ id, host, options }) =>
  Promise.resolve().then(() => require('node:dns/promises').lookup(host, options)).then(
    (found) => send({ id, addresses: found.map(({ address }) => address) }),
    ({ code }) => send({ id, code }),
  ),
);
send({ ready: true });
`;

interface Reply {
  readonly ready?: true;
  readonly id?: number;
  readonly addresses?: readonly string[];
  readonly code?: string;
}

export interface LookupProcessDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The environment of this process. The child gets only what a resolver reads. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Default: the Node.js that runs this process. */
  readonly program?: string;
}

interface Child {
  readonly process: ChildProcess;
  readonly waiting: Map<number, (reply: Reply | 'not-started') => void>;
  isReady: boolean;
}

export class LookupProcesses {
  readonly #deps: LookupProcessDeps;
  readonly #children = new Set<Child>();
  #nextId = 0;
  #startFailedMs = Number.NEGATIVE_INFINITY;
  #closed = false;

  constructor(deps: LookupProcessDeps) {
    this.#deps = deps;
  }

  readonly lookup: Lookup = async (host) => {
    const reply = this.#closed ? { code: 'ECANCELED' } : await this.#ask(host);
    if (reply === 'not-started') return await threadPoolLookup(host);
    if (reply.addresses !== undefined) return reply.addresses;
    throw Object.assign(new Error(`getaddrinfo ${reply.code} ${host}`), { code: reply.code });
  };

  /** The ids of the running children. */
  get pids(): number[] {
    return [...this.#children].flatMap(({ process: { pid } }) => pid ?? []);
  }

  /** Kills the children. Running and later lookups fail with `ECANCELED`. */
  close(): void {
    this.#closed = true;
    for (const child of this.#children) this.#end(child, { code: 'ECANCELED' });
  }

  async #ask(host: string): Promise<Reply | 'not-started'> {
    const child = [...this.#children].find(({ waiting }) => waiting.size < LOOKUPS_PER_PROCESS) ?? this.#start();
    if (child === undefined) return 'not-started';
    const id = this.#nextId++;
    const cancel = this.#deps.clock.setTimer(LOOKUP_MS_MAX, () => this.#end(child, { code: 'ETIMEDOUT' }));
    const reply = await new Promise<Reply | 'not-started'>((resolve) => {
      child.waiting.set(id, resolve);
      // If this cannot be sent, the child has gone, and its `exit` or `error` answers.
      if (child.process.connected) child.process.send({ id, host, options: LOOKUP_OPTIONS }, () => {});
    });
    cancel();
    return reply;
  }

  #start(): Child | undefined {
    const { clock, environment, program = process.execPath } = this.#deps;
    if (clock.nowMs() - this.#startFailedMs < START_AGAIN_MS) return undefined;
    const env = {
      ...Object.fromEntries(VARIABLES.map((name) => [name, environment[name]])),
      // libuv gives half of its threads to lookups.
      UV_THREADPOOL_SIZE: String(2 * LOOKUPS_PER_PROCESS),
      MALLOC_ARENA_MAX: '2',
    };
    let started: ChildProcess;
    try {
      started = spawn(program, [...NODE_FLAGS, '-e', PROGRAM], { env, stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
    } catch (error) {
      this.#startFailed(String(error));
      return undefined;
    }
    const child: Child = { process: started, waiting: new Map(), isReady: false };
    this.#children.add(child);
    started.on('message', (reply: Reply) => {
      child.isReady = true;
      if (reply.id === undefined) return;
      child.waiting.get(reply.id)?.(reply);
      child.waiting.delete(reply.id);
    });
    started.on('error', (error) => this.#lost(child, error.message));
    started.on('exit', (code, signal) => this.#lost(child, `it ended with ${signal ?? code}`));
    // An idle child must not keep this process alive. The timer of a running lookup does.
    started.unref();
    started.channel?.unref();
    return child;
  }

  #lost(child: Child, reason: string): void {
    if (!this.#children.has(child)) return;
    if (!child.isReady) this.#startFailed(reason);
    this.#end(child, child.isReady ? { code: 'ECANCELED' } : 'not-started');
  }

  #startFailed(reason: string): void {
    this.#startFailedMs = this.#deps.clock.nowMs();
    this.#deps.logger.warn({ reason }, 'cannot start the process for DNS lookups, so slow names may delay other names');
  }

  #end(child: Child, reply: Reply | 'not-started'): void {
    this.#children.delete(child);
    // A child that never started has no id, and there is nothing to kill.
    if (child.process.pid !== undefined) child.process.kill('SIGKILL');
    for (const resolve of child.waiting.values()) resolve(reply);
    child.waiting.clear();
  }
}
