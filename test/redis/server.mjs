// A real Redis or Valkey server for tests, from conda-forge. It listens on loopback, until the end of the test.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { freePorts, root } from '../support/cluster.mjs';
import { fromConda, installOnce } from '../support/programs.mjs';
import { onEnd, temporaryDirectory } from '../support/suite.mjs';

const VERSIONS = { redis: '8.8.0', valkey: '9.1.0' };
export const PASSWORD = 'a-password-of-this-test';
const [, rules] = /^ *ACL SETUSER (.*)$/m.exec(readFileSync(join(root, 'docs/monitoring.md'), 'utf8'));
/** The user of docs/monitoring.md#redis, as arguments of a server. */
export const USER_OF_THE_MANUAL = ['--user', ...rules.replace('PASSWORD', PASSWORD).split(' ')];

/** @param {string} product @returns its folder, or the reason why it could not be installed */
export function install(product) {
  const version = VERSIONS[product];
  return installOnce(`${product}-${version}`, (made) => fromConda(made, `${product}-server=${version}`));
}

export class RedisServer {
  /** `args`: settings, as `redis-server` takes them. A configuration file must be the first. */
  static async start(args, { product = 'redis', tls = false } = {}) {
    const [port] = await freePorts(1);
    const listen = [...(tls ? ['--port', '0', '--tls-port'] : ['--port']), `${port}`, '--bind', '127.0.0.1'];
    const server = new RedisServer(product, port, [
      ...args,
      ...listen,
      '--dir',
      temporaryDirectory('redis'),
      '--save',
      '',
    ]);
    server.run();
    onEnd(() => server.kill());
    return server;
  }

  constructor(product, port, args) {
    Object.assign(this, { port, args, program: join(install(product).folder, 'bin', `${product}-server`) });
  }

  run(args = this.args) {
    this.child = spawn(this.program, args, { stdio: 'ignore' });
  }

  /** A connection of the test itself. */
  client(options) {
    const patient = { maxRetriesPerRequest: null, retryStrategy: () => 100 };
    const client = new Redis({ host: '127.0.0.1', port: this.port, protocol: 2, ...patient, ...options });
    client.on('error', () => {}); // Commands wait until the server is there.
    onEnd(() => client.disconnect());
    return client;
  }

  async kill() {
    if (this.child.kill('SIGKILL')) await once(this.child, 'exit');
  }
}
