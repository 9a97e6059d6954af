// Sends a short history to each kind of Redis: one server, behind a Sentinel, and a Redis Cluster.
// Each wants TLS, a client certificate and the user of the manual.

import { doesNotMatch, equal, ok } from 'node:assert/strict';
import { createServer } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { until } from '../support/until.mjs';
import { Lab } from './lab.mjs';
import { PASSWORD } from './server.mjs';

const SEND_MS_MAX = 30_000;
const MEMORY_BYTES_MAX = 100e6;

/** @param {Lab} lab @param {RegExp} words - of the problem that the feed must name */
async function refused(lab, settings, words) {
  const feed = await lab.feed(settings);
  await feed.until(`a problem like ${words}`, () => words.test(feed.thread.problem ?? ''), SEND_MS_MAX);
  await feed.close();
}

/** @param {Lab} lab */
async function works(lab, settings, server, admin = server.admin) {
  const feed = await lab.feed(settings);
  await feed.untilAllIn(admin);
  await feed.checkSigned();
  await feed.close();
  await lab.checkNothingDenied(server);
}

/** A database that does not exist must not be taken for database 0. @param {Lab} lab */
async function worksInDatabase0Only(lab, settings, port, server) {
  const url = `rediss://localhost:${port}`;
  await refused(lab, { ...lab.pem, ...settings, urls: [`${url}/99`] }, /database 99 cannot be used/);
  equal(await server.admin.dbsize(), 0);
  await works(lab, { ...lab.pem, ...settings, urls: [url] }, server);
}

/**
 * Listens in place of a server that wants TLS.
 *
 * @param {Lab} lab
 * @param {(port: number) => Promise<object>} settingsFor - leads a feed to that port
 * @returns the server name of the first connection, or false
 */
async function nameSent(lab, settingsFor) {
  const names = [];
  const server = createTlsServer({ cert: lab.pem.certificate, key: lab.pem.key }, (socket) => {
    names.push(socket.servername);
    socket.destroy();
  });
  const feed = await lab.feed({ ...lab.pem, ...(await settingsFor(await lab.listen(server))) });
  await until('a connection with TLS', () => names.length > 0);
  await feed.close();
  return names[0];
}

/** @type {Record<string, (lab: Lab) => Promise<void>>} */
const MODES = {
  async 'with TLS and a client certificate'(lab) {
    const server = await lab.server({ tls: true });
    const urls = [`rediss://localhost:${server.port}`];
    await refused(lab, { urls, ...lab.pem, ca: undefined }, /self.signed/);
    await refused(lab, { urls, ca: lab.pem.ca }, /check certificateFile and keyFile/);
    await works(lab, { urls, ...lab.pem }, server);
  },
  async 'with a database that is not 0, or that does not exist'(lab) {
    const server = await lab.server();
    const url = `redis://127.0.0.1:${server.port}`;
    await refused(lab, { urls: [`${url}/99`] }, /database 99 cannot be used/);
    await refused(lab, { urls: [`${url}/3`], password: `not ${PASSWORD}` }, /WRONGPASS/);
    doesNotMatch(await server.admin.info('keyspace'), /db\d/);
    await works(lab, { urls: [`${url}/3`] }, server, server.client({ db: 3 }));
    equal(await server.admin.dbsize(), 0);
  },
  async 'behind a Sentinel'(lab) {
    const master = await lab.server({ tls: true });
    const { port } = await lab.sentinel(master.port, { tls: true });
    await worksInDatabase0Only(lab, lab.bySentinel, port, master);
  },
  async 'as a Redis Cluster'(lab) {
    const [node] = await lab.cluster(1, 0, { tls: true });
    await worksInDatabase0Only(lab, { cluster: true }, node.port, node);
  },
  async 'gets its name in TLS, but never an address'(lab) {
    const [node] = await lab.cluster(1, 0, { tls: true });
    for (const host of ['localhost', '127.0.0.1']) {
      const ways = {
        'one server': async (port) => ({ urls: [`rediss://${host}:${port}`] }),
        'a Sentinel': async (port) => ({ urls: [`rediss://${host}:${port}`], ...lab.bySentinel }),
        'a Cluster node of the URL': async (port) => ({ urls: [`rediss://${host}:${port}`], cluster: true }),
        'the master that a Sentinel names': async (port) => {
          const sentinel = await lab.sentinel(port, { tls: true, host, dialsWithTls: false });
          return { urls: [`rediss://localhost:${sentinel.port}`], ...lab.bySentinel };
        },
        'a node that the Cluster names': async (port) => {
          const type = host === 'localhost' ? 'hostname' : 'ip';
          await node.admin.config('SET', 'cluster-announce-tls-port', port, 'cluster-preferred-endpoint-type', type);
          return { urls: [`rediss://127.0.0.1:${node.port}`], cluster: true };
        },
      };
      for (const [way, settingsFor] of Object.entries(ways))
        equal(await nameSent(lab, settingsFor), host === 'localhost' && host, `${way} at ${host} got a wrong name`);
    }
  },
};

/** What a hostile server, or somebody on the way to it, may send. */
const HOSTILE = {
  'answers to no question': (socket) => socket.write('$-1\r\n'.repeat(20)),
  'an endless answer': (socket) => {
    socket.write('$500000000\r\n');
    const send = () => {
      while (!socket.destroyed && socket.write(Buffer.alloc(65536, 'x')));
    };
    socket.on('drain', send);
    send();
  },
};

/** The feed must name the fault, while this process goes on with little memory. @param {Lab} lab */
async function survives(lab, send) {
  const port = await lab.listen(createServer((socket) => socket.on('data', () => send(socket))));
  const before = process.memoryUsage().rss;
  const { thread } = await lab.feed({ urls: [`redis://127.0.0.1:${port}`] });
  await until('the fault to be named', () => thread.problem !== undefined, SEND_MS_MAX);
  ok(process.memoryUsage().rss - before < MEMORY_BYTES_MAX, 'it takes too much memory');
}

/** @param {string} product */
export async function checkModes(product) {
  // Each mostly waits, so they run at once.
  await Promise.all(Object.entries(MODES).map(([what, check]) => Lab.run(product, what, check)));
}

export async function checkHostileServers() {
  for (const [what, send] of Object.entries(HOSTILE))
    await Lab.run('redis', `that sends ${what} does no harm`, (lab) => survives(lab, send));
}
