// A network namespace and a disk for each cosigner. The nodes have a disk too, in the row's own namespace.
// Nothing here needs to be undone: see `first-process.sh`.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** The name of the nodes' host. */
export const NODES = 'nodes';
/** No fault of a link touches this port. */
export const STATUS_PORT = 7080;
const SLOW_WRITE_MS = 700;
const DISK_BYTES = 2 ** 31;

/** @param {string[]} command */
export const execute = (...command) => promisify(execFile)(command[0], command.slice(1));

export class Hosts {
  #tools;
  #all;
  #router;
  #disks = new Map();

  /** @param {string[]} names @param {string} tools - the directory of the compiled `disk.c` and `router.c` */
  constructor(names, tools) {
    this.names = names;
    this.#all = [...names, NODES];
    this.#tools = tools;
  }

  /** @param {boolean} canBeSlow - such disks cost each write several process switches, so only some rows have them */
  async start(canBeSlow) {
    this.#router = await this.#startTool('router', this.#all.length, STATUS_PORT);
    await Promise.all([
      ...this.#all.map((name) => this.#connect(name)),
      ...this.#all.map((name) => this.#mount(name, canBeSlow)),
    ]);
  }

  /** In the range for benchmarks (RFC 2544). No route leads out of the row. */
  address(name) {
    return `198.18.0.${this.#number(name)}`;
  }

  disk(name) {
    return join(tmpdir(), `${name}.disk`);
  }

  /** The words before a command that run it on a host, in the same process. */
  on(name) {
    return name === NODES ? [] : ['nsenter', `--net=${this.#namespace(name)}`];
  }

  /** Sets one direction of a link. `delayMs` is at most 255. */
  setLink(from, to, { delayMs = 0, lossPercent = 0 }) {
    this.#router.stdin.write(Uint8Array.of(this.#number(from), this.#number(to), delayMs, lossPercent));
  }

  setSlow(name, isSlow) {
    this.#disks.get(name).kill(isSlow ? 'SIGUSR1' : 'SIGUSR2');
  }

  async setFrozen(name, isFrozen) {
    const disk = this.disk(name);
    await execute('flock', `${disk}.lock`, 'fsfreeze', isFrozen ? '--freeze' : '--unfreeze', disk);
  }

  #number(name) {
    return this.#all.indexOf(name) + 1;
  }

  #namespace(name) {
    return join(tmpdir(), `${name}.net`);
  }

  async #connect(name) {
    const device = `host${this.#number(name)}`;
    if (name !== NODES) {
      writeFileSync(this.#namespace(name), '');
      await execute('unshare', `--net=${this.#namespace(name)}`, 'ip', 'link', 'set', 'lo', 'up');
      await execute('ip', 'link', 'set', device, 'netns', this.#namespace(name));
    }
    await execute(...this.on(name), 'ip', 'address', 'add', `${this.address(name)}/24`, 'dev', device);
    await execute(...this.on(name), 'ip', 'link', 'set', device, 'up');
  }

  async #mount(name, canBeSlow) {
    const image = join(tmpdir(), `${name}.image`);
    writeFileSync(image, '');
    mkdirSync(this.disk(name));
    if (canBeSlow) this.#disks.set(name, await this.#startTool('disk', image, SLOW_WRITE_MS));
    else truncateSync(image, DISK_BYTES);
    await execute('mkfs.ext4', '-q', '-N', '1024', '-O', '^has_journal,^resize_inode', '-E', 'nodiscard', image);
    await execute('mount', '-t', 'ext4', '-o', 'loop,noinit_itable', image, this.disk(name));
  }

  async #startTool(tool, ...args) {
    // The tools stand for hardware, which does not wait for a CPU.
    const child = spawn('nice', ['-n', '-15', join(this.#tools, tool), ...args.map(String)], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    child.once('exit', (code, signal) => {
      throw new Error(`the ${tool} has ended with ${code ?? signal}`);
    });
    await once(child.stdout, 'data');
    return child;
  }
}
