/**
 * The default ports of a relay. Each chain gets a pair: the cosigners dial the upper port, and the node listens on
 * the lower. A node's config.toml and a firewall name them, so a chain keeps the pair that the machines have for it.
 */

import type { Relay, WrittenRelay } from '../schema.js';

export const FIRST_PORT = 26_670;

/** What a machine has for a chain. A cosigner knows only the port that it dials. */
export interface PortsInUse {
  readonly chainId: string;
  readonly port: number;
  readonly node?: string;
}

export function portOf(address: string): number {
  return Number(address.split(':').at(-1));
}

/** As it stands in an address, so one of IPv6 has brackets. */
export function hostOf({ host, ssh }: Pick<WrittenRelay, 'host' | 'ssh'>): string {
  const bare = host ?? ssh.replace(/^ssh:\/\/(.*?)(?::\d+)?\/?$/, '$1').replace(/^.*@/, '');
  return /^[^[]*:.*:/.test(bare) ? `[${bare}]` : bare;
}

/**
 * @param nodes - what the cosigners dial without a relay
 * @param inUse - the first entry of a chain counts. The ports of a chain that leaves are not free yet
 */
export function withPorts(entry: WrittenRelay, nodes: readonly string[], inUse: readonly PortsInUse[] = []): Relay {
  const [host, written] = [hostOf(entry), entry.chains ?? []];
  const nodeAt = (port: number): string => `tcp://127.0.0.1:${port - 1}`;
  const named = written.flatMap(({ address, listen = address, node = listen && nodeAt(portOf(address ?? listen)) }) =>
    [address, listen, node].flatMap((each) => each ?? []),
  );
  const others = nodes.filter((each) => each.startsWith(`tcp://${host}:`)).concat(entry.http ?? []);
  const taken = new Set([
    ...[...named, ...others].map(portOf),
    ...inUse.flatMap(({ port, node = nodeAt(port) }) => [port, portOf(node)]),
  ]);
  const takePair = (ownNode = ''): number => {
    let port = FIRST_PORT;
    while (taken.has(port) || (taken.has(port - 1) && portOf(ownNode) !== port - 1)) port += 2;
    taken.add(port);
    return port;
  };
  const chains = written.map(({ address, node, ...chain }) => {
    const [given, used] = [address ?? chain.listen, inUse.find(({ chainId }) => chainId === chain.chainId)];
    const port = given === undefined ? (used?.port ?? takePair(node)) : portOf(given);
    return { ...chain, address: address ?? `${host}:${port}`, node: node ?? used?.node ?? nodeAt(port) };
  });
  return { ...entry, chains };
}
