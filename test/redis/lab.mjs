// The servers and feeds of one check. Feeds log in as the user of docs/monitoring.md#redis.

import { deepEqual } from 'node:assert/strict';
import { once } from 'node:events';
import { Lab as Certificates } from '../certs/lab.mjs';
import { freePorts } from '../support/cluster.mjs';
import { secretFile } from '../support/cosigner-steps.mjs';
import { onEnd, pass, test } from '../support/suite.mjs';
import { until } from '../support/until.mjs';
import { Feed } from './feed.mjs';
import { PASSWORD, RedisServer, USER_OF_THE_MANUAL } from './server.mjs';

export const MASTER = 'the-master';
const SENTINEL_PASSWORD = 'a-password-of-the-sentinels';
const SLOTS = 16384;
/** A server that is silent for this time is replaced. */
const DOWN_MS = 3000;

export class Lab {
  bySentinel = { sentinel: MASTER, sentinelPassword: SENTINEL_PASSWORD };
  login = { username: 'quorumsign', password: PASSWORD, name: 'test', cluster: false };

  /** @param {string} product @param {(lab: Lab) => Promise<string | void>} body - throws if it fails */
  static run(product, what, body) {
    return test(`${product} ${what}`, async () => pass((await body(new Lab(product))) || what));
  }

  constructor(product) {
    this.product = product;
    const made = new Certificates();
    made.selfSigned('redis', 'Ed25519', '-addext subjectAltName=IP:127.0.0.1,DNS:localhost');
    /** One certificate is the CA, the server's and the client's. */
    this.pem = { ca: made.read('redis.pem'), certificate: made.read('redis.pem'), key: made.read('redis-key.pem') };
    const [cert, key] = [made.path('redis.pem'), made.path('redis-key.pem')];
    // A server asks for a client certificate by default.
    this.tlsArgs = ['--tls-cert-file', cert, '--tls-key-file', key, '--tls-ca-cert-file', cert];
  }

  /** @returns a server. Its `admin` is the test's own connection, with all rights */
  async #start(args, { tls, password = undefined }) {
    const server = await RedisServer.start([...args, ...(tls ? this.tlsArgs : [])], { product: this.product, tls });
    const { ca, certificate: cert, key } = this.pem;
    server.admin = server.client({ password, tls: tls ? { ca, cert, key } : undefined, commandTimeout: 30_000 });
    await server.admin.ping();
    return server;
  }

  server({ tls = false, args = [] } = {}) {
    return this.#start([...args, '--repl-diskless-sync-delay', '0', ...USER_OF_THE_MANUAL], { tls });
  }

  async replicaOf(master) {
    const replica = await this.server({ args: ['--replicaof', '127.0.0.1', String(master.port)] });
    await this.untilInfo(replica, 'master_link_status:up');
    return replica;
  }

  /** A Sentinel that decides alone. */
  sentinel(port, { tls = false, host = '127.0.0.1', dialsWithTls = tls } = {}) {
    const lines = [
      `requirepass ${SENTINEL_PASSWORD}`,
      'sentinel resolve-hostnames yes',
      `sentinel announce-hostnames ${host === '127.0.0.1' ? 'no' : 'yes'}`,
      `sentinel monitor ${MASTER} ${host} ${port} 1`,
      `sentinel down-after-milliseconds ${MASTER} ${DOWN_MS}`,
      `sentinel failover-timeout ${MASTER} 10000`,
      `tls-replication ${dialsWithTls ? 'yes' : 'no'}`,
    ];
    return this.#start([secretFile(`${lines.join('\n')}\n`), '--sentinel'], { tls, password: SENTINEL_PASSWORD });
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
    const first = nodes[0].admin;
    await first.call('CLUSTER', 'ADDSLOTSRANGE', masters - 1, SLOTS - 1);
    for (let at = 1; at < nodes.length; at++) {
      if (at < masters) await nodes[at].admin.call('CLUSTER', 'ADDSLOTS', at - 1);
      await first.call('CLUSTER', 'MEET', '127.0.0.1', nodes[at].port, buses[at]);
    }
    const whole = new RegExp(`cluster_state:ok.*cluster_known_nodes:${nodes.length}\\b`, 's');
    for (const node of nodes) await until('a whole Cluster', async () => whole.test(await node.admin.cluster('INFO')));
    for (const replica of nodes.slice(masters)) {
      await replica.admin.call('CLUSTER', 'REPLICATE', await first.call('CLUSTER', 'MYID'));
      await this.untilInfo(replica, 'master_link_status:up');
      for (const node of nodes)
        await until('the replica to be known', async () => /slave/.test(await node.admin.cluster('NODES')));
    }
    return nodes;
  }

  untilInfo(server, line) {
    return until(line, async () => (await server.admin.info('replication')).includes(line), 90_000);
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

  feed(settings) {
    return Feed.start({ ...this.login, ...settings });
  }

  /** The client hides some refusals. The server lists all. */
  async checkNothingDenied(server) {
    const denied = (await server.admin.acl('LOG')).filter((entry) => !entry.includes('auth'));
    deepEqual(denied, [], `the ACL of the manual lacks something: ${denied[0]}`);
  }
}
