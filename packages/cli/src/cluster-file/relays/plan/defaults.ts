/** Fills in what the file leaves out of each relay: its chains, and their ports. */

import type { Wanted } from '../../file/schema.js';
import type { Relay, WrittenRelay } from '../schema.js';
import { type NodeEntry, pinOf, relayOf } from './nodes.js';
import { hostOf, type PortsInUse, portOf, withPorts } from './ports.js';
import type { Situation } from './types.js';

export function withDefaults(given: Situation<WrittenRelay>): Situation {
  const { wanted, observed, relays } = given;
  const filled = (entry: WrittenRelay): Relay => {
    const inUse = portsInUse(given, entry);
    const chains =
      entry.chains ??
      wanted.chains.flatMap(({ chainId }) =>
        inUse.some((each) => each.chainId === chainId) || mayBeOn(entry, nodesInFile(wanted, chainId))
          ? { chainId }
          : [],
      );
    const nodes = wanted.chains.flatMap(({ chainId }) => nodesInFile(wanted, chainId));
    const dialled = nodes.flatMap(({ address }) => address ?? []);
    return withPorts({ ...entry, chains }, dialled, inUse);
  };
  return {
    wanted: { ...wanted, relays: wanted.relays?.map(filled) },
    observed,
    relays: { ...relays, seen: relays.seen.map((relay) => ({ ...relay, entry: filled(relay.entry) })) },
  };
}

/** The cosigners' pins stand in for a relay whose machine is away, or is new. */
function portsInUse({ wanted, observed, relays }: Situation<WrittenRelay>, { name }: WrittenRelay): PortsInUse[] {
  const served = relays.seen.find(({ entry }) => entry.name === name)?.config?.chains ?? [];
  const pinned = observed.seen
    .flatMap(({ settings }) => settings?.chains ?? [])
    .flatMap(({ chainId, nodes = [] }) =>
      nodes.flatMap((node) =>
        pinOf(node) && relayOf(wanted, node) === name ? { chainId, port: portOf(node.address ?? '') } : [],
      ),
    );
  return [...served.map(({ chainId, listen, node }) => ({ chainId, port: portOf(listen), node })), ...pinned];
}

function nodesInFile({ chains, cosigners }: Wanted, id: string): NodeEntry[] {
  const entries = [chains.find(({ chainId }) => chainId === id), ...cosigners.map((each) => each.chains?.[id])];
  return entries.flatMap((each) => each?.nodes ?? []);
}

/** A relay reaches only a node on its own machine, and only over tcp. */
function mayBeOn(entry: WrittenRelay, nodes: readonly NodeEntry[]): boolean {
  return nodes.length === 0 || nodes.some(({ address }) => address?.startsWith(`tcp://${hostOf(entry)}:`));
}
