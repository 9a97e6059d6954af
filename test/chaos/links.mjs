// The network between the cosigners, as TCP proxies on loopback: one for each cosigner and each
// other that it dials. They delay what passes, lose packets, hold everything back in one or both
// directions, and reset connections.
//
// TCP sends a lost packet again. So a loss is a pause, and what is held back arrives when the way
// is free again, as after a partition.

import { connect, createServer } from 'node:net';
import { freePorts } from '../support/cluster.mjs';

/** Time until TCP sends a lost packet again. */
const RETRANSMIT_MS = 200;

export class Links {
  /** Way of a packet in one direction, ms. */
  delayMs = 0;
  /** How many packets are lost, 0 to 1. */
  loss = 0;
  #random;
  #servers = [];
  #sockets = new Set();
  /** `FROM>TO`: nothing gets through. */
  #held = new Set();
  #released = new Set();

  /** Puts a proxy on every way between the cosigners of a cluster that does not run yet. */
  static async between(cluster, random) {
    const links = new Links(random);
    const { names } = cluster;
    const ports = await freePorts(names.length * (names.length - 1));
    for (const from of names) {
      const addresses = [];
      for (const to of names.filter((name) => name !== from)) {
        const port = ports.pop();
        await links.#listen({ from, to, port, target: cluster.peerPort(to) });
        addresses.push(`${to}: "127.0.0.1:${port}"`);
      }
      cluster.configure(/$/, `peers: { ${addresses.join(', ')} }\n`, [from]);
    }
    return links;
  }

  constructor(random) {
    this.#random = random;
  }

  /** Nothing gets from one to the other. */
  hold(from, to) {
    this.#held.add(`${from}>${to}`);
  }

  /** Everything gets through again. */
  release() {
    this.#held.clear();
    this.loss = 0;
    for (const resolve of this.#released) resolve();
    this.#released.clear();
  }

  reset() {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  async stop() {
    this.release();
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(this.#servers.map((server) => new Promise((resolve) => server.close(resolve))));
  }

  async #listen({ from, to, port, target }) {
    const server = createServer((near) => {
      const far = connect({ port: target, host: '127.0.0.1' });
      this.#pass(near, far, `${from}>${to}`);
      this.#pass(far, near, `${to}>${from}`);
    });
    this.#servers.push(server);
    await new Promise((resolve) => server.listen({ port, host: '127.0.0.1' }, () => resolve(undefined)));
  }

  /** What comes out of one socket goes into the other, in order. The end of the stream does too. */
  #pass(source, target, way) {
    this.#sockets.add(source);
    let last = Promise.resolve();
    const inOrder = (work) => {
      const arrivesMs = performance.now() + this.delayMs;
      last = last.then(async () => {
        if (this.loss > 0 && this.#random() < this.loss) await sleep(RETRANSMIT_MS);
        await sleep(arrivesMs - performance.now());
        while (this.#held.has(way)) await new Promise((resolve) => this.#released.add(resolve));
        work();
      });
    };
    source.setNoDelay(true);
    source.on('data', (chunk) => inOrder(() => target.write(chunk)));
    source.on('error', () => {}); // `close` follows.
    source.on('close', () => {
      this.#sockets.delete(source);
      inOrder(() => target.destroy());
    });
  }
}

function sleep(ms) {
  return ms > 0 ? new Promise((resolve) => setTimeout(resolve, ms)) : undefined;
}
