// A cluster of real cosigner processes on loopback. It is made and controlled with the command, as
// an operator would do it.

import { spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import {
  chownSync,
  closeSync,
  cpSync,
  existsSync,
  mkdtempSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { NothingMoves, patiently, sleep } from './patience.mjs';

export { sleep };

export const root = fileURLToPath(new URL('../..', import.meta.url));
export const program = join(root, 'packages', 'cli', 'bin', 'quorumsign.js');
/** For a test build of the program. Its first line has the same. */
export const NODE_FLAGS = ['--max-semi-space-size=4', '--single-threaded-gc', '--max-old-space-size=256'];
/** Time limit of a status request. A busy machine needs longer for an answer too. */
const STATUS_MS_MAX = 5000;
/** Lines of each log that are shown when a wait has failed. */
const LINES_SHOWN = 8;

/** What `cluster create` writes for `limits.heightJump`. */
export const HEIGHT_JUMP = 100;
/** The highest `limits.heightJump`. */
export const HEIGHT_JUMP_MAX = 1_000_000;

/**
 * Below the ports that Linux (32768 and up) and other systems give to outgoing connections. So
 * nothing takes a free port before its user starts.
 */
const PORT_MIN = 10_240;
const PORT_MAX = 32_767;
/**
 * Where the next search begins. Each process begins at another port, and uses no port twice until
 * it has tried all.
 */
let nextPort = randomInt(PORT_MIN, PORT_MAX + 1);

/** Finds free ports. It holds them open together, so that no two are the same. */
export async function freePorts(count) {
  const servers = [];
  for (let tries = PORT_MAX - PORT_MIN; servers.length < count && tries > 0; tries--) {
    const server = await listening(nextPort);
    nextPort = nextPort === PORT_MAX ? PORT_MIN : nextPort + 1;
    if (server !== undefined) servers.push(server);
  }
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  if (ports.length < count) throw new Error(`expected ${count} free ports, found ${ports.length}`);
  return ports;
}

/** A server on a port; undefined if the port is taken. */
function listening(port) {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

export class Cluster {
  /**
   * `nodes`: addresses that all cosigners dial. `nodesOf`: addresses by cosigner name. `floor`:
   * undefined for a key that never signed. `more`: further flags of `cluster create`. `heightJump`:
   * see `docs/reference/configuration.md`. Most scripts ask for many more heights a second than a
   * chain makes, so the default is the highest value. A script at a real chain's pace passes
   * `HEIGHT_JUMP`. `command`: how the program is run, default this checkout's. `owner`: number of
   * the user that `command` runs it as, if that is another one. `keyFlags`: all flags about the
   * key, its floor and the lock of its shares, instead of `floor` and shares in the clear.
   */
  static async create({
    chainId,
    names = ['alpha', 'beta', 'gamma'],
    threshold = 2,
    nodes = [],
    nodesOf = {},
    keyFile = undefined,
    floor = undefined,
    keyFlags = [...(floor === undefined ? ['--never-signed'] : ['--floor', String(floor)]), '--plaintext-shares'],
    heightJump = HEIGHT_JUMP_MAX,
    more = [],
    command = [program],
    owner = undefined,
  }) {
    const directory = mkdtempSync(join(tmpdir(), 'quorumsign-cluster-'));
    if (owner !== undefined) chownSync(directory, owner, owner);
    const ports = await freePorts(names.length * 2);
    const args = ['cluster', 'create', '--chain-id', chainId, '--threshold', String(threshold), ...keyFlags];
    for (const [at, name] of names.entries()) {
      args.push(
        '--cosigner',
        `${name}=127.0.0.1:${ports[at]}`,
        '--http',
        `${name}=127.0.0.1:${ports[names.length + at]}`,
      );
      for (const address of nodesOf[name] ?? []) args.push('--node', `${name}=${address}`);
    }
    for (const address of nodes) args.push('--node', address);
    if (keyFile !== undefined) args.push('--key', keyFile);
    args.push(...more);
    const out = join(directory, 'cluster');
    const [file, ...first] = command;
    const made = spawnSync(file, [...first, ...args, '--out', out], { encoding: 'utf8' });
    if (made.status !== 0) throw new Error(`cluster create failed (${made.status}): ${made.stderr}`);
    for (const name of names) {
      const file = join(out, name, 'quorumsign.yaml');
      const config = readFileSync(file, 'utf8');
      const limit = `heightJump: ${HEIGHT_JUMP},`;
      if (!config.includes(limit)) throw new Error(`expected "${limit}" in ${file}`);
      writeFileSync(file, config.replace(limit, `heightJump: ${heightJump},`));
    }
    return new Cluster(directory, out, names, ports.slice(names.length), command);
  }

  constructor(directory, out, names, httpPorts, command) {
    this.directory = directory;
    this.out = out;
    this.names = names;
    this.httpPorts = new Map(names.map((name, at) => [name, httpPorts[at]]));
    this.processes = new Map();
    this.program = command[0];
    this.firstArgs = command.slice(1);
    /** By cosigner: another program for `start`, with its first arguments. */
    this.programs = new Map();
    /** Further flags of `start`. */
    this.startFlags = [];
    /** Whether cosigners write a trace of their Raft when they are started. */
    this.isTraced = false;
    /** Called with a message when a wait takes long. */
    this.tell = (_message) => {};
    /** Whether a wait has failed. The logs are then kept. */
    this.hasFailed = false;
  }

  /** The Raft traces of all cosigners, in the order of the machine's clock. */
  raftTrace() {
    const lines = this.names.flatMap((name) =>
      readFileSync(join(this.directory, `${name}.trace`), 'utf8')
        .trimEnd()
        .split('\n')
        .map((line) => ({ line, at: BigInt(/^\{"at":"(\d+)"/.exec(line)[1]) })),
    );
    // The sort is stable, so the lines of one process keep their order.
    return lines.sort((a, b) => (a.at < b.at ? -1 : Number(a.at > b.at))).map(({ line }) => line);
  }

  home(name) {
    return join(this.out, name);
  }

  /** Its log so far, for a message when something went wrong. */
  log(name) {
    return existsSync(this.#logFile(name)) ? readFileSync(this.#logFile(name), 'utf8') : '';
  }

  #logFile(name) {
    return join(this.directory, `${name}.log`);
  }

  start(name) {
    const log = openSync(this.#logFile(name), 'a');
    const trace = this.isTraced ? ['--raft-trace', join(this.directory, `${name}.trace`)] : [];
    // Starts the file itself, as an operator's shell does. Its first line sets the limits of the
    // heap.
    const [program, ...first] = this.programs.get(name) ?? [this.program, ...this.firstArgs];
    const args = [...first, 'start', '--home', this.home(name), '--yes', ...trace, ...this.startFlags];
    const child = Object.assign(spawn(program, args, { stdio: ['ignore', 'ignore', log] }), { ended: undefined });
    closeSync(log);
    child.once('exit', (code, signal) => {
      if (this.processes.get(name) === child) this.processes.delete(name);
      child.ended = `${code ?? signal}`;
    });
    this.processes.set(name, child);
    return child;
  }

  async startAll() {
    for (const name of this.names) this.start(name);
    await this.untilReady(...this.names);
  }

  /** Waits until these cosigners take requests. Fails at once if one of them ends. */
  async untilReady(...names) {
    let away = names;
    const started = names.map((name) => [name, this.processes.get(name)]);
    await this.until(
      async () => {
        const ended = started.find(([, child]) => child?.ended !== undefined);
        if (ended !== undefined) this.#fail(`expected ${ended[0]} to be ready, it ended with ${ended[1].ended}`);
        const ready = await Promise.all(names.map(async (name) => (await this.status(name))?.ready === true));
        away = names.filter((_name, at) => !ready[at]);
        return away.length === 0;
      },
      () => `${away.join(', ')} to be ready`,
    );
  }

  /** Sends SIGKILL, and waits until the process is gone. */
  async kill(name) {
    const child = this.processes.get(name);
    if (child === undefined) return;
    const gone = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGKILL');
    await gone;
  }

  /**
   * Makes a key for one more chain, copies its shares into the homes, and adds it to each
   * quorumsign.yaml. `keyFile`: splits this key instead, which has never signed.
   */
  async addChain(chainId, addresses, keyFile = undefined) {
    const out = join(this.directory, `shares-${chainId}`);
    const [first] = this.names;
    const make = keyFile === undefined ? ['generate'] : ['split', '--key', keyFile, '--never-signed'];
    await this.must(first, 'keys', ...make, '--chain-id', chainId, '--plaintext-shares', '--out', out);
    const nodes = addresses.map((address) => `      - { address: "${address}" }\n`).join('');
    const entry = `  - chainId: ${chainId}\n    limits: { heightJump: ${HEIGHT_JUMP_MAX} }\n    nodes:\n${nodes}`;
    for (const name of this.names) {
      cpSync(join(out, name, 'shares'), join(this.home(name), 'shares'), { recursive: true });
      const file = join(this.home(name), 'quorumsign.yaml');
      writeFileSync(file, readFileSync(file, 'utf8').replace(/^(keys|raft):/m, `${entry}\n$1:`));
    }
  }

  /** A home that was made elsewhere joins this cluster's homes. The cosigner is not started. */
  adopt(name, home) {
    renameSync(home, this.home(name));
    const config = readFileSync(join(this.home(name), 'quorumsign.yaml'), 'utf8');
    this.names = [...this.names.filter((each) => each !== name), name];
    this.httpPorts.set(name, Number(/^http: .*:(\d+)"/m.exec(config)[1]));
  }

  /** The machine of a cosigner is gone, with everything on it. */
  async lose(name) {
    await this.kill(name);
    rmSync(this.home(name), { recursive: true });
    this.names = this.names.filter((each) => each !== name);
  }

  /**
   * What a cosigner says of itself, or undefined while it does not answer.
   *
   * @returns {Promise<import('@quorumsign/console').StatusJson>}
   */
  async status(name) {
    try {
      const answer = await fetch(`http://127.0.0.1:${this.httpPorts.get(name)}/status`, {
        signal: AbortSignal.timeout(STATUS_MS_MAX),
      });
      return answer.ok ? JSON.parse(await answer.text()) : undefined;
    } catch {
      return undefined;
    }
  }

  async leader() {
    for (const name of this.processes.keys()) {
      if ((await this.status(name))?.role === 'leader') return name;
    }
    return undefined;
  }

  /** Waits for a leader. Returns its name. */
  async untilLeader() {
    let leader;
    await this.until(async () => {
      leader = await this.leader();
      return leader !== undefined;
    }, 'a leader');
    return leader;
  }

  /**
   * Waits for a condition as long as the logs grow.
   *
   * @param what - description for messages, or a function that returns it
   */
  async until(condition, what, pauseMs = 50) {
    const words = typeof what === 'function' ? what : () => what;
    const progress = () =>
      this.names.map((name) => statSync(this.#logFile(name), { throwIfNoEntry: false })?.size).join();
    try {
      await patiently(condition, { what: words, progress, tell: (text) => this.tell(text), pauseMs });
    } catch (error) {
      if (error instanceof NothingMoves && !this.hasFailed) this.#fail(error.message);
      throw error;
    }
  }

  /** Throws a message, with the ends of the logs as its cause. */
  #fail(problem) {
    this.hasFailed = true;
    const ends = this.names.map(
      (name) => `--- ${name}\n${this.log(name).trimEnd().split('\n').slice(-LINES_SHOWN).join('\n')}`,
    );
    throw new NothingMoves(`${problem}. The logs are ${join(this.directory, '*.log')}`, { cause: ends.join('\n') });
  }

  /** `quorumsign ARGS` on a home: exit code, output. */
  run(name, ...args) {
    return spawnSync(this.program, [...this.firstArgs, ...args, '--home', this.home(name)], { encoding: 'utf8' });
  }

  /**
   * The same, but the caller's nodes go on answering meanwhile. A command that is slow to start
   * must not look like a slow signer.
   */
  runBeside(name, ...args) {
    return new Promise((resolve, reject) => {
      const child = spawn(this.program, [...this.firstArgs, ...args, '--home', this.home(name)], {
        stdio: ['ignore', 'pipe', 'pipe'],
      });
      let stdout = '';
      child.stdout.on('data', (bytes) => {
        stdout += bytes;
      });
      let stderr = '';
      child.stderr.on('data', (bytes) => {
        stderr += bytes;
      });
      child.once('error', reject).once('close', (status) => resolve({ status, stdout, stderr }));
    });
  }

  /** The same, for a command that must succeed. Returns its output. */
  async must(name, ...args) {
    const { status, stdout, stderr } = await this.runBeside(name, ...args);
    if (status !== 0) throw new Error(`${name}: quorumsign ${args.join(' ')} ended with ${status}: ${stderr}`);
    return stdout;
  }

  /**
   * Sends SIGTERM to all, and SIGKILL to those that have not ended in time. Then removes the files,
   * unless `keep` is set or a wait has failed.
   */
  async stop({ keep = this.hasFailed } = {}) {
    const children = [...this.processes.values()];
    for (const child of children) child.kill('SIGTERM');
    const endMs = performance.now() + 5000;
    while (this.processes.size > 0 && performance.now() < endMs) await sleep(20);
    for (const child of this.processes.values()) child.kill('SIGKILL');
    if (keep) console.log(`kept: ${this.directory}`);
    else rmSync(this.directory, { recursive: true, force: true });
  }
}
