// The servers and feeds of one check. Feeds log in as the user of docs/monitoring.md#redis.

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../support/cluster.mjs';
import { onEnd, pass, temporaryDirectory, test } from '../support/suite.mjs';
import { until } from '../support/until.mjs';
import { Feed } from './feed.mjs';
import { RedisServer, userOfTheManual } from './server.mjs';

export const PASSWORD = 'a-password-of-this-test';
export const MASTER = 'the-master';
const SENTINEL_PASSWORD = 'a-password-of-the-sentinels';
const SLOTS = 16384;
/** A server that is silent for this time is replaced. */
const DOWN_MS = 3000;

export class Lab {
  folder = temporaryDirectory('redis-lab');
  bySentinel = { sentinel: MASTER, sentinelPassword: SENTINEL_PASSWORD };
  login = { username: 'quorumsign', password: PASSWORD, name: 'test', cluster: false };
  #optionsOf = new Map();
  #admins = new Map();

  /** @param {string} product @param {(lab: Lab) => Promise<string | void>} body - throws if it fails */
  static run(product, what, body) {
    return test(`${product} ${what}`, async () => pass((await body(new Lab(product))) || what));
  }

  constructor(product) {
    this.product = product;
    const [key, cert] = ['key.pem', 'cert.pem'].map((name) => join(this.folder, name));
    const name = ['-subj', '/CN=redis', '-addext', 'subjectAltName=IP:127.0.0.1,DNS:localhost'];
    execFileSync('openssl', ['req', '-x509', '-newkey', 'ed25519', '-nodes', '-keyout', key, '-out', cert, ...name], {
      stdio: 'ignore',
    });
    const certificate = readFileSync(cert, 'utf8');
    /** One certificate is the CA, the server's and the client's. */
    this.pem = { ca: certificate, certificate, key: readFileSync(key, 'utf8') };
    // A server asks for a client certificate by default.
    const files = ['--tls-cert-file', cert, '--tls-key-file', key, '--tls-ca-cert-file', cert];
    this.tlsArgs = ['--port', '0', '--tls-port', 'PORT', ...files];
  }

  async #start(args, { tls, file = undefined, password = undefined }) {
    const server = await RedisServer.start([...args, ...(tls ? this.tlsArgs : [])], { product: this.product, file });
    onEnd(() => server.stop());
    const { ca, certificate: cert, key } = this.pem;
    this.#optionsOf.set(server, { password, tls: tls ? { ca, cert, key } : undefined, commandTimeout: 30_000 });
    await this.admin(server).ping();
    return server;
  }

  server({ tls = false, args = [] } = {}) {
    return this.#start([...args, '--repl-diskless-sync-delay', '0', ...userOfTheManual(PASSWORD)], { tls });
  }

  async replicaOf(master) {
    const replica = await this.server({ args: ['--replicaof', '127.0.0.1', String(master.port)] });
    await this.untilInfo(replica, 'master_link_status:up');
    return replica;
  }

  /** A Sentinel that decides alone. */
  sentinel(port, { tls = false, host = '127.0.0.1', dialsWithTls = tls } = {}) {
    const file = join(mkdtempSync(join(this.folder, 'sentinel-')), 'sentinel.conf');
    const lines = [
      `requirepass ${SENTINEL_PASSWORD}`,
      'sentinel resolve-hostnames yes',
      `sentinel announce-hostnames ${host === '127.0.0.1' ? 'no' : 'yes'}`,
      `sentinel monitor ${MASTER} ${host} ${port} 1`,
      `sentinel down-after-milliseconds ${MASTER} ${DOWN_MS}`,
      `sentinel failover-timeout ${MASTER} 10000`,
      `tls-replication ${dialsWithTls ? 'yes' : 'no'}`,
    ];
    writeFileSync(file, `${lines.join('\n')}\n`);
    return this.#start(['--sentinel'], { tls, file, password: SENTINEL_PASSWORD });
  }

  /** @returns the masters, then the replicas of the first. That one has all slots but a few */
  async cluster(masters, replicas, { tls = false } = {}) {
    const buses = await freePorts(masters + replicas);
    const nodes = [];
    for (const bus of buses) {
      const args = [
        ...['--cluster-enabled', 'yes', '--cluster-port', String(bus), '--cluster-node-timeout', String(DOWN_MS)],
        ...['--cluster-announce-ip', '127.0.0.1', '--cluster-announce-hostname', 'localhost'],
        ...(tls ? ['--tls-cluster', 'yes'] : []),
      ];
      nodes.push(await this.server({ tls, args }));
    }
    const first = this.admin(nodes[0]);
    await first.call('CLUSTER', 'ADDSLOTSRANGE', masters - 1, SLOTS - 1);
    for (let at = 1; at < nodes.length; at++) {
      if (at < masters) await this.admin(nodes[at]).call('CLUSTER', 'ADDSLOTS', at - 1);
      await first.call('CLUSTER', 'MEET', '127.0.0.1', nodes[at].port, buses[at]);
    }
    const whole = new RegExp(`cluster_state:ok.*cluster_known_nodes:${nodes.length}\\b`, 's');
    for (const node of nodes)
      await until('a whole Cluster', async () => whole.test(await this.admin(node).cluster('INFO')));
    for (const replica of nodes.slice(masters)) {
      await this.admin(replica).call('CLUSTER', 'REPLICATE', await first.call('CLUSTER', 'MYID'));
      await this.untilInfo(replica, 'master_link_status:up');
      for (const node of nodes)
        await until('the replica to be known', async () => /slave/.test(await this.admin(node).cluster('NODES')));
    }
    return nodes;
  }

  /** The test's own connection, with all rights. */
  admin(server, db = 0) {
    const key = `${server.port}/${db}`;
    if (!this.#admins.has(key)) {
      const client = server.client({ ...this.#optionsOf.get(server), db });
      this.#admins.set(key, client);
      onEnd(() => client.disconnect());
    }
    return this.#admins.get(key);
  }

  untilInfo(server, line) {
    return until(line, async () => (await this.admin(server).info('replication')).includes(line), 90_000);
  }

  /** @param {import('node:net').Server} server @returns its port */
  async listen(server) {
    const sockets = [];
    server.on('connection', (socket) => sockets.push(socket.on('error', () => {})));
    const [port] = await freePorts(1);
    await once(server.listen(port, '127.0.0.1'), 'listening');
    onEnd(() => {
      server.close();
      for (const socket of sockets) socket.destroy();
    });
    return port;
  }

  async feed(settings) {
    const feed = await Feed.start(this, { ...this.login, ...settings });
    onEnd(() => feed.close());
    return feed;
  }

  /** The client hides some refusals. The server lists all. */
  async checkNothingDenied(server) {
    const denied = (await this.admin(server).acl('LOG')).filter((entry) => !entry.includes('auth'));
    if (denied.length > 0) throw new Error(`the ACL of the manual lacks something: ${denied[0].slice(0, 8).join(' ')}`);
  }
}
