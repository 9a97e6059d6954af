/**
 * A relay among a cosigner's nodes: `{ address: tcp://ID@HOST:PORT, relay: NAME }`. The entry stays as it is
 * until the relay's own machine names its id, or `remove.relays` names the relay.
 */

import type { CosignerEntry, Described, Settings } from '../../file/schema.js';
import { hostOf, portOf } from './ports.js';

type Chain = Settings['chains'][number];
export type NodeEntry = NonNullable<Chain['nodes']>[number];

export function pinOf({ address = '' }: NodeEntry): { readonly id: string; readonly address: string } | undefined {
  const [, id, rest] = /^tcp:\/\/([0-9a-f]{40})@(.+)$/i.exec(address) ?? [];
  return id && rest ? { id: id.toLowerCase(), address: rest } : undefined;
}

/** An entry has no name if it was made by hand, by Helm, or for release 0.3.0. So the address counts first. */
export function relayOf({ relays = [] }: Described, node: NodeEntry): string | undefined {
  const { address: pinned } = pinOf(node) ?? {};
  if (pinned === undefined) return node.relay;
  const named = relays.find(({ chains }) => chains?.some(({ address }) => address === pinned));
  const defaulted = relays.filter(({ chains }) => !chains?.every(({ address }) => address));
  return (named ?? defaulted.find((each) => pinned === `${hostOf(each)}:${portOf(pinned)}`))?.name ?? node.relay;
}

/** @param chain - as the file has it for this cosigner. @param present - as the cosigner has it */
export function withRelays(
  wanted: Described,
  cosigner: CosignerEntry,
  chain: Chain,
  present: Chain | undefined,
): Chain {
  const { relays = [], relayIds, remove } = wanted;
  const stays = (node: NodeEntry): boolean => {
    const name = relayOf(wanted, node) ?? '';
    return !relayIds?.has(name) && !remove?.relays?.includes(name);
  };
  const given = (chain.nodes ?? []).filter(stays);
  const kept = (present?.nodes ?? []).filter((node) => {
    const name = relayOf(wanted, node);
    return (
      name && stays(node) && !given.some((each) => each.address === node.address || relayOf(wanted, each) === name)
    );
  });
  const pinned = relays.flatMap(({ name, chains }) => {
    const [id, served] = [relayIds?.get(name), chains?.find(({ chainId }) => chainId === chain.chainId)];
    // Helm's values keep no name.
    const relay = cosigner.kubectl === undefined ? name : undefined;
    return id && served ? { address: `tcp://${id}@${served.address}`, relay } : [];
  });
  // The order must not depend on which relays have answered.
  const added = [...kept, ...pinned].sort((a, b) => ((a.address ?? '') < (b.address ?? '') ? -1 : 1));
  return chain.nodes === undefined && added.length === 0 ? chain : { ...chain, nodes: [...given, ...added] };
}
