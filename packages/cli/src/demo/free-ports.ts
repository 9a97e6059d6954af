/** Finds ports on loopback for processes that start later. */

import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';

/**
 * Below the ports that Linux (32768 and up) and other systems give to outgoing connections. So
 * nothing takes a free port before its user starts. Above those that Kubernetes binds.
 */
const PORT_MIN = 10_300;
const PORT_MAX = 32_767;
/**
 * Where the next search begins. Each process begins at another port, and uses no port twice until
 * it has tried all.
 */
let nextPort = randomInt(PORT_MIN, PORT_MAX + 1);

/** Finds free ports. It holds them open together, so that no two are the same. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = new Map<number, Server>();
  for (let tries = PORT_MAX - PORT_MIN; servers.size < count && tries > 0; tries--) {
    const port = nextPort;
    nextPort = port === PORT_MAX ? PORT_MIN : port + 1;
    const server = await listening(port);
    if (server !== undefined) servers.set(port, server);
  }
  await Promise.all([...servers.values()].map((server) => new Promise((resolve) => server.close(resolve))));
  if (servers.size < count) throw new Error(`127.0.0.1 has only ${servers.size} free ports, and ${count} are needed`);
  return [...servers.keys()];
}

/** A server on a port; undefined if the port is taken. */
function listening(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
