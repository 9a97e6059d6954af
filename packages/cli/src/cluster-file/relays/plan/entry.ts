/** What the entries under `relays` mean, and the rules between them and the rest of cluster.yaml. */

import { peerAddress, peerListenOf } from '@quorumsign/home';
import { type RelayConfig, relayConfigSchema } from '@quorumsign/relay/config';
import type { Relay, WrittenRelay } from '../schema.js';
import { FIRST_PORT, hostOf, portOf, withPorts } from './ports.js';

/** Stands for an identity that an earlier step of the plan will make. No step with it is ever taken. */
export const FUTURE_ID = '0'.repeat(40);

interface Rest {
  readonly chainIds: readonly string[];
  /** Of cosigners, also those that leave. */
  readonly names: readonly string[];
  readonly removed: readonly string[];
  /** What the cosigners dial without a relay. */
  readonly nodes: readonly string[];
}

/** The part of relay.yaml that does not depend on the members. */
export function servedBy({ chains, http }: Relay): Pick<RelayConfig, 'chains' | 'http'> {
  return {
    chains: chains.map(({ chainId, address, listen = peerListenOf(address), node }) => ({ chainId, listen, node })),
    http,
  };
}

export function portsOf({ chains, http }: RelayConfig): number[] {
  return [...chains.map(({ listen }) => listen), ...(http === undefined ? [] : [http])].map(portOf);
}

/** @returns each problem with its path below `relays` */
export function* entryProblems(relays: readonly WrittenRelay[], rest: Rest): Generator<[PropertyKey[], string]> {
  const addresses = new Set<string>();
  for (const [at, written] of relays.entries()) {
    const { name, ssh, chains: listed = rest.chainIds.map((chainId) => ({ chainId, address: undefined })) } = written;
    const earlier = relays.slice(0, at);
    if (rest.names.includes(name) || earlier.some((each) => each.name === name))
      yield [[at, 'name'], 'a cosigner or another relay has this name'];
    if (rest.removed.includes(name)) yield [[at], `${name} is also removed. Take one of the two out`];
    if (earlier.some((each) => each.ssh === ssh))
      yield [[at, 'ssh'], 'a machine has one relay. List all its chains in one entry'];
    if (listed.some(({ address }) => !address) && !peerAddress.safeParse(`${hostOf(written)}:${FIRST_PORT}`).success) {
      yield [[at, 'host'], 'give the name or IP address at which the cosigners dial this machine, without a port'];
      continue;
    }
    const entry = withPorts({ ...written, chains: listed }, rest.nodes);
    for (const [index, { chainId, address }] of entry.chains.entries()) {
      const path = [at, 'chains', index];
      if (!rest.chainIds.includes(chainId)) yield [[...path, 'chainId'], 'the file has no such chain'];
      if (addresses.has(address) || rest.nodes.includes(`tcp://${address}`))
        yield [[...path, 'address'], 'a node or another relay has this address. Give the relay a port of its own'];
      addresses.add(address);
    }
    // The schema has already reported such an address.
    if (listed.some(({ address }) => address && !peerAddress.safeParse(address).success)) continue;
    const trial = { ...servedBy(entry), threshold: 1, cosigners: [{ name: 'any', id: FUTURE_ID }] };
    for (const { path, message } of relayConfigSchema.safeParse(trial).error?.issues ?? [])
      yield [[at, ...path], message];
  }
}
