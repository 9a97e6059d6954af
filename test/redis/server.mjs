// A real Redis or Valkey server for tests, from conda-forge. It listens on loopback.

import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { freePorts, root } from '../support/cluster.mjs';
import { fromConda, installOnce } from '../support/programs.mjs';

const VERSIONS = { redis: '8.8.0', valkey: '9.1.0' };

/** @param {string} product @returns its folder, or the reason why it could not be installed */
export function install(product) {
  const version = VERSIONS[product];
  return installOnce(`${product}-${version}`, (made) => fromConda(made, `${product}-server=${version}`));
}

/** The user of docs/monitoring.md#redis, as arguments of a server. */
export function userOfTheManual(password) {
  const page = readFileSync(join(root, 'docs/monitoring.md'), 'utf8');
  const [, rules] = /^ *ACL SETUSER (.*)$/m.exec(page);
  return ['--user', ...rules.replace('PASSWORD', password).split(' ')];
}

export class RedisServer {
  /** `args`: further settings, as `redis-server` takes them; PORT stands for its port. */
  static async start(args = [], { product = 'redis', file = undefined } = {}) {
    const [port] = await freePorts(1);
    const server = new RedisServer(port, args, product, file);
    server.run();
    return server;
  }

  constructor(port, args, product, file) {
    this.port = port;
    this.program = join(install(product).folder, 'bin', `${product}-server`);
    this.directory = mkdtempSync(join(tmpdir(), 'quorumsign-redis-'));
    // A configuration file must come first.
    const first = file === undefined ? [] : [file];
    const listen = args.includes('--port') ? [] : ['--port', 'PORT'];
    this.args = [...first, ...listen, '--bind', '127.0.0.1', '--dir', this.directory, '--save', '', ...args];
  }

  /** `more`: settings of this run only. */
  run(more = []) {
    const args = [...this.args, ...more].map((each) => each.replace('PORT', String(this.port)));
    this.child = spawn(this.program, args, { stdio: 'ignore' });
  }

  /** A connection of the test itself. */
  client(options = {}) {
    const client = new Redis({
      host: '127.0.0.1',
      port: this.port,
      protocol: 2,
      maxRetriesPerRequest: null,
      retryStrategy: () => 100,
      ...options,
    });
    client.on('error', () => {}); // Commands wait until the server is there.
    return client;
  }

  async kill() {
    const gone = new Promise((resolve) => this.child.once('exit', resolve));
    this.child.kill('SIGKILL');
    await gone;
  }

  async stop() {
    if (this.child.exitCode === null && this.child.signalCode === null) await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
