/**
 * A relay that this run cannot update admits no newcomer, so each member that leaves is one less that it
 * knows. The cosigners' own links show who is known. A dead member serves no relay anyway, so its
 * replacement is never refused.
 */

import { witnessesOf } from '@quorumsign/relay/config';
import type { Seen, Step } from '../../plan/types.js';
import { relayOf } from './nodes.js';
import { nodesOf } from './problems.js';
import type { SeenRelay, Situation } from './types.js';

/** @param updated - the relays that get their steps in this run */
export function* memberProblems(
  { wanted, observed: { seen } }: Situation,
  updated: readonly SeenRelay[],
  steps: readonly Step[],
): Generator<string> {
  const change = steps.find((step) => step.kind === 'approve')?.change;
  if (change === undefined) return;
  const { from, add, renew, remove, known } = change;
  // A change that is half approved has to end.
  if (known !== undefined && seen.some(({ underWay }) => underWay?.id === known.id)) return;
  const peers = seen.flatMap(({ status }) => status?.peers ?? []);
  const living = remove.filter((name) => peers.some((peer) => peer.name === name && peer.connected)).join(', ');
  if (living === '') return;
  const needed = witnessesOf({ members: from.members.length, threshold: from.threshold });
  const nodes = seen.flatMap((machine) => nodesOf(machine));
  for (const { name: relay } of wanted.relays ?? []) {
    const pins = nodes.flatMap((node) => (relayOf(wanted, node) === relay && node.address) || []);
    if (pins.length === 0 || updated.some(({ entry }) => entry.name === relay)) continue;
    const { length } = wanted.cosigners.filter(({ name }) => {
      const status = seen.find((each) => each.name === name)?.status;
      // With --only, each operator sees a part of the cluster, and must still be able to approve.
      return status === undefined ? ![...add, ...renew].includes(name) : hasReached(status, pins);
    });
    if (length < needed)
      yield `This run cannot update the relay ${relay}. Without ${living} it is known to admit ${length} of the members, and it needs ${needed} to start. Keep ${living} in the file until a run has updated the relay. If the relay is lost, take its entry out and name it in remove.relays. If ${living} must go now, stop it first`;
  }
}

/** Since its own start. */
function hasReached({ chains }: NonNullable<Seen['status']>, pins: readonly string[]): boolean {
  const links = chains.flatMap(({ nodes = [] }) => nodes).filter(({ address }) => pins.includes(address));
  return links.some(({ relay }) => relay !== undefined);
}
