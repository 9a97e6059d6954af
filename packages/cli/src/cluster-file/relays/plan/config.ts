/** The relay.yaml that the file and the members mean, and what a new one changes. */

import type { RelayConfig } from '@quorumsign/relay/config';
import { leavers } from '../../file/schema.js';
import { isSame } from '../../plan/settings.js';
import { portsOf, servedBy } from './entry.js';
import { portOf } from './ports.js';
import type { SeenRelay, Situation } from './types.js';

/** A cosigner that has not answered keeps its entry, and a leaver stays while any machine has it as a member. */
export function configNow({ wanted, observed, relays }: Situation, { entry, config }: SeenRelay): RelayConfig {
  // No cosigner could say that the file is old, and the run has no lease.
  if (config !== undefined && observed.seen.length === 0) return config;
  const epochs = observed.seen.flatMap(({ epoch }) => epoch ?? []);
  const members = [...wanted.cosigners, ...epochs.flatMap((epoch) => epoch.members)].map(({ name }) => name);
  const hasLeft = (name: string): boolean =>
    !members.includes(name) && epochs.length >= (leavers(wanted).includes(name) ? 1 : wanted.threshold);
  const kept = (config?.cosigners ?? []).filter(({ name }) => !relays.cosignerIds.has(name) && !hasLeft(name));
  const isInEffect = epochs.length > 0 && epochs.every(({ threshold }) => threshold === wanted.threshold);
  return {
    threshold: config === undefined || isInEffect ? wanted.threshold : config.threshold,
    cosigners: [...kept, ...[...relays.cosignerIds].map(([name, id]) => ({ name, id }))],
    ...servedBy(entry),
  };
}

/** @returns nothing if only the order differs */
export function changeText(before: RelayConfig | undefined, after: RelayConfig): string {
  const { cosigners = [], chains = [], threshold, http } = before ?? { ...after, cosigners: [], chains: [] };
  const only = <T>(these: readonly T[], others: readonly T[]): T[] =>
    these.filter((one) => !others.some((other) => isSame(one, other)));
  const admitted = only(after.cosigners, cosigners).map(({ name }) => name);
  const dropped = only(cosigners, after.cosigners).map(({ name }) => name);
  const lines = Object.entries({
    admit: only(admitted, dropped),
    'admit the new identity of': admitted.filter((name) => dropped.includes(name)),
    drop: only(dropped, admitted),
    // These ids come from the relay's machine.
    'STOP SERVING': chains.flatMap(({ chainId }) =>
      after.chains.some((each) => each.chainId === chainId) ? [] : JSON.stringify(chainId),
    ),
    change: [...(threshold === after.threshold ? [] : ['threshold']), ...(http === after.http ? [] : ['http'])],
  }).flatMap(([verb, list]) => (list.length === 0 ? [] : `${verb} ${list.sort().join(', ')}`));
  const served = only(after.chains, chains).map(
    ({ chainId, listen, node }) => `serve ${chainId} at ${listen}, for the node at ${node}`,
  );
  const left = chains.flatMap(({ chainId, node }) =>
    after.chains.some((each) => each.chainId === chainId && each.node !== node)
      ? `STOP SERVING the node at ${JSON.stringify(node)}: it has NO SIGNER until it restarts with the new address`
      : [],
  );
  return [...lines, ...left, ...served].join('\n');
}

/** A reload opens the new listeners before it closes the old ones, so it cannot hand a port from one to another. */
export function needsRestart(before: RelayConfig, after: RelayConfig): boolean {
  const opened = [
    ...after.chains.flatMap(({ listen }) => (before.chains.some((each) => each.listen === listen) ? [] : listen)),
    ...(after.http === undefined || after.http === before.http ? [] : [after.http]),
  ];
  return opened.some((address) => portsOf(before).includes(portOf(address)));
}
