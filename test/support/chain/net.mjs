// A chain of real nodes on loopback, of any release. It has four validators. The first one has two
// nodes (sentries), the others have one each.
//
// The key file of the first validator stays in its home, so that `cluster create` can read it. No
// node signs with it, because a node with a remote signer ignores the file. In the control there is
// no signer, and both sentries sign with a copy of the key.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  copyFileSync,
  existsSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, sleep } from '../cluster.mjs';
import { appSocket, startApp } from './app.mjs';
import { configure, nodeSettings, signerSettings } from './settings.mjs';

const NODES = 5;
/** Both nodes of validator 0. */
export const SENTRIES = [0, 4];
const REQUEST_MS_MAX = 3000;
const COMMAND_MS_MAX = 30_000;
const STOP_MS_MAX = 4000;
const LOG_BYTES_MAX = 256 * 1024 * 1024;

export class Net {
  /** Processes that `end` has told to stop. */
  #ending = new Set();

  /**
   * `dashed`: config.toml has the keys of Tendermint 0.35. `appProgram`: a process for each node
   * instead of the built-in kvstore. `genesis`: changes the genesis before any node starts.
   * `commit`: timeout_commit.
   */
  static create({ program, dashed = false, appProgram = undefined, commit = '300ms', genesis = undefined, ports }) {
    const directory = mkdtempSync(join(tmpdir(), 'quorumsign-interop-'));
    const net = new Net(program, appProgram, directory, ports);
    run(program, 'testnet', '--v', '4', '--n', '1', '--o', join(directory, 'net'), '--node-dir-prefix', 'node');
    // 0.35 also writes its log to standard output. In every release the id is the last line.
    const ids = net.nodes.map((at) => run(program, 'show-node-id', '--home', net.home(at)).trim().split('\n').pop());
    for (const at of net.nodes) {
      const peers = net.nodes.filter((other) => other !== at).map((other) => `${ids[other]}@127.0.0.1:${ports[other]}`);
      const app = appProgram === undefined ? 'kvstore' : `unix://${appSocket(directory, at)}`;
      net.configure(at, nodeSettings({ dashed, app, commit, rpc: ports[NODES + at], p2p: ports[at], peers }));
      if (genesis !== undefined) net.#changeGenesis(at, genesis);
    }
    return net;
  }

  /** As many free ports as `create` needs. */
  static freePorts() {
    return freePorts(NODES * 3);
  }

  constructor(program, appProgram, directory, ports) {
    this.program = program;
    this.appProgram = appProgram;
    this.directory = directory;
    this.ports = ports;
    this.nodes = Array.from({ length: NODES }, (_, at) => at);
    this.processes = new Map();
    /** Nodes and applications that ended by themselves: there must be none. */
    this.ended = [];
  }

  home(at) {
    return join(this.directory, 'net', `node${at}`);
  }

  get keyFile() {
    return join(this.home(0), 'config', 'priv_validator_key.json');
  }

  /** Of the key in `keyFile`. */
  get address() {
    return JSON.parse(readFileSync(this.keyFile, 'utf8')).address;
  }

  get chainId() {
    return this.#genesis(0).chain_id;
  }

  #genesis(at) {
    return JSON.parse(readFileSync(join(this.home(at), 'config', 'genesis.json'), 'utf8'));
  }

  #changeGenesis(at, change) {
    const genesis = this.#genesis(at);
    change(genesis);
    writeFileSync(join(this.home(at), 'config', 'genesis.json'), JSON.stringify(genesis));
  }

  /** Where a sentry waits for its signer, by transport. */
  signerAddress(at, transport) {
    if (transport === 'unix') return `unix://${join(this.directory, `s${at}.sock`)}`;
    return `${transport}://127.0.0.1:${this.ports[2 * NODES + at]}`;
  }

  /** `noise://` as the signer dials it: with the node's own peer id. */
  noiseAddress(at) {
    const id = run(this.program, 'show-node-id', '--libp2p', '--home', this.home(at)).trim();
    return this.signerAddress(at, 'noise').replace('noise://', `noise://${id}@`);
  }

  setSigner(at, address, tls = undefined) {
    this.configure(at, signerSettings(address, tls));
  }

  /** Changes keys in a node's config.toml, from its next start on. */
  configure(at, settings) {
    configure(join(this.home(at), 'config', 'config.toml'), settings);
  }

  /** Sets `timeout_commit` of all nodes, from their next start on. */
  setCommit(commit) {
    for (const at of this.nodes) this.configure(at, { 'consensus.timeout_commit': commit });
  }

  /** The mistake that the control makes: the second sentry gets a copy of the key. */
  copyKey() {
    copyFileSync(this.keyFile, join(this.home(SENTRIES[1]), 'config', 'priv_validator_key.json'));
  }

  async start(nodes = this.nodes) {
    if (this.appProgram !== undefined) await Promise.all(nodes.map((at) => startApp(this, at)));
    for (const at of nodes) this.launch(`node${at}`, this.program, 'start', '--home', this.home(at));
  }

  /** For a full machine: with one thread, Go spends less time on looking for work. */
  startWithOneThread(nodes = this.nodes) {
    for (const at of nodes)
      this.launch(`node${at}`, 'env', 'GOMAXPROCS=1', this.program, 'start', '--home', this.home(at));
  }

  /** Starts a process that belongs to this chain: a node, or a signer of another maker. */
  launch(name, program, ...args) {
    const log = openSync(join(this.directory, `${name}.log`), 'a');
    const child = spawn(program, args, { cwd: this.directory, stdio: ['ignore', log, log] });
    closeSync(log);
    // A program that could not be started throws, and has no end to wait for.
    if (child.pid !== undefined) this.processes.set(name, child);
    child.once('exit', (code, signal) => {
      this.processes.delete(name);
      if (!this.#ending.has(child)) this.ended.push(`${name} ended with ${code ?? signal}`);
    });
  }

  /** Stops one process as a service manager does, and waits for its end. */
  async end(name) {
    const child = this.processes.get(name);
    if (child === undefined) throw new Error(`expected ${name} to run; ${this.ended.join(', ')}`);
    const gone = once(child, 'exit');
    this.#ending.add(child);
    child.kill('SIGTERM');
    using _late = setTimeout(() => child.kill('SIGKILL'), STOP_MS_MAX);
    await gone;
  }

  rpcUrl(at = 1) {
    return `http://127.0.0.1:${this.ports[NODES + at]}`;
  }

  async rpc(path, at = 1) {
    const answer = await fetch(`${this.rpcUrl(at)}/${path}`, { signal: AbortSignal.timeout(REQUEST_MS_MAX) });
    const { result, error } = JSON.parse(await answer.text());
    if (error !== undefined) throw new Error(`${path}: ${JSON.stringify(error)}`);
    return result;
  }

  async height(at = 1) {
    return Number((await this.rpc('status', at).catch(() => undefined))?.sync_info.latest_block_height ?? 0);
  }

  async untilHeight(height, withinMs) {
    const endMs = performance.now() + withinMs;
    while (performance.now() < endMs) {
      if ((await this.height()) >= height) return;
      if (this.ended.length > 0) throw new Error(`${this.ended.join(', ')}\n${this.#tails()}`);
      await sleep(100);
    }
    throw new Error(`expected height ${height} within ${withinMs} ms, found ${await this.height()}\n${this.#tails()}`);
  }

  log(at) {
    const file = join(this.directory, `node${at}.log`);
    if (!existsSync(file)) return ''; // It was not started yet.
    const text = readFileSync(file, 'utf8');
    if (text.length > LOG_BYTES_MAX) throw new Error(`node${at}: expected a log of at most ${LOG_BYTES_MAX} bytes`);
    return text;
  }

  #tails() {
    return [0, 1].map((at) => `--- node${at}\n${this.log(at).split('\n').slice(-12).join('\n')}`).join('\n');
  }

  /** Stops all processes. `keep`: leaves homes and logs for inspection. */
  async stop({ keep = false } = {}) {
    await Promise.all([...this.processes.keys()].map((name) => this.end(name)));
    if (keep) console.log(`kept: ${this.directory}`);
    else rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Runs a command of the node program. Returns its standard output. */
export function run(program, ...args) {
  const made = spawnSync(program, args, { encoding: 'utf8', timeout: COMMAND_MS_MAX });
  if (made.status !== 0) throw new Error(`${args[0]} failed: ${made.stderr || made.error?.message}`);
  return made.stdout;
}
