// The demo's cluster of real cosigner processes, with what only tests need: other programs, more
// chains and members, and commands on a home.

import { spawn, spawnSync } from 'node:child_process';
import { chownSync, cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LocalCluster } from '../../packages/cli/dist/demo/local-cluster.js';
import './temporary-on-disk.mjs';

export { freePorts } from '../../packages/cli/dist/demo/free-ports.js';
export { sleep } from './patience.mjs';

export const root = fileURLToPath(new URL('../..', import.meta.url));
export const program = join(root, 'packages', 'cli', 'bin', 'quorumsign.js');
/** For a test build of the program. The launcher has the same. */
export const NODE_FLAGS = ['--max-semi-space-size=8', '--no-parallel-scavenge', '--max-old-space-size=256'];

/** What `cluster create` writes for `limits.heightJump`. */
export const HEIGHT_JUMP = 100;
/** The highest `limits.heightJump`. */
export const HEIGHT_JUMP_MAX = 1_000_000;

export class Cluster extends LocalCluster {
  /**
   * `nodes`: addresses that all cosigners dial. `nodesOf`: addresses by cosigner name. `floor`:
   * undefined for a key that never signed. `more`: further flags of `cluster create`. `heightJump`:
   * see `docs/settings.md`. Most scripts ask for many more heights a second than a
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
    const cluster = new Cluster({ names, command });
    if (owner !== undefined) chownSync(cluster.directory, owner, owner);
    const flags = ['--chain-id', chainId, '--threshold', String(threshold), ...keyFlags];
    for (const name of names) for (const address of nodesOf[name] ?? []) flags.push('--node', `${name}=${address}`);
    for (const address of nodes) flags.push('--node', address);
    if (keyFile !== undefined) flags.push('--key', keyFile);
    await cluster.createHomes([...flags, ...more]);
    cluster.configure(`heightJump: ${HEIGHT_JUMP},`, `heightJump: ${heightJump},`);
    return cluster;
  }

  /** By cosigner: another program for `start`, with its first arguments. */
  programs = new Map();
  /** Further flags of `start`. */
  startFlags = [];
  /** Whether cosigners write a trace of their Raft when they are started. */
  isTraced = false;

  /** @override */
  startCommand(name) {
    const trace = this.isTraced ? ['--raft-trace', join(this.directory, `${name}.trace`)] : [];
    const args = super.startCommand(name).slice(1 + this.firstArgs.length);
    return [...(this.programs.get(name) ?? [this.program, ...this.firstArgs]), ...args, ...trace, ...this.startFlags];
  }

  /** The text of a cosigner's quorumsign.yaml. @param {string} name */
  config(name) {
    return readFileSync(join(this.home(name), 'quorumsign.yaml'), 'utf8');
  }

  /** Where a cosigner listens for the others. @param {string} name */
  peerPort(name) {
    return Number(/^peer:.*?listen: "?127\.0\.0\.1:(\d+)/ms.exec(this.config(name))[1]);
  }

  /**
   * Replaces text in each quorumsign.yaml; the pattern `/$/` appends. A pattern that is not there throws, because the
   * test would otherwise go on without its setting.
   *
   * @param {string | RegExp} pattern @param {string | ((...found: string[]) => string)} replacement
   */
  configure(pattern, replacement, names = this.names) {
    for (const name of names) {
      const text = this.config(name);
      const isThere = typeof pattern === 'string' ? text.includes(pattern) : text.search(pattern) >= 0;
      if (!isThere) throw new Error(`expected ${pattern} in the quorumsign.yaml of ${name}`);
      writeFileSync(join(this.home(name), 'quorumsign.yaml'), text.replace(pattern, replacement));
    }
  }

  /** Commands and starts use this program from now on, as after an upgrade. @param {string} program */
  useProgram(program) {
    Object.assign(this, { program, firstArgs: [] });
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
    const entry = `  - chainId: ${chainId}\n    floor: "0"\n    limits: { heightJump: ${HEIGHT_JUMP_MAX} }\n    nodes:\n${nodes}`;
    for (const name of this.names)
      cpSync(join(out, name, 'shares'), join(this.home(name), 'shares'), { recursive: true });
    this.configure(/^(keys|raft):/m, `${entry}\n$1:`);
  }

  /** A home that was made elsewhere joins this cluster's homes. The cosigner is not started. */
  adopt(name, home) {
    renameSync(home, this.home(name));
    this.names = [...this.names.filter((each) => each !== name), name];
    this.httpPorts.set(name, Number(/^http: .*:(\d+)"/m.exec(this.config(name))[1]));
  }

  /** The machine of a cosigner is gone, with everything on it. */
  async lose(name) {
    await this.kill(name);
    rmSync(this.home(name), { recursive: true });
    this.names = this.names.filter((each) => each !== name);
  }

  /** @returns {Promise<() => Promise<number>>} says how many terms have begun since this call, within one epoch */
  async countElections() {
    const term = async () => {
      let status;
      await this.until(async () => {
        status = await this.status(await this.untilLeader());
        return status !== undefined;
      }, "the leader's status");
      return Number(status.term);
    };
    const first = await term();
    return async () => (await term()) - first;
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
   * Keeps the files if `keep` is set or a wait has failed.
   *
   * @override
   */
  async stop({ keep = this.hasFailed } = {}) {
    await super.stop({ keep });
    if (keep) console.log(`kept: ${this.directory}`);
  }
}
