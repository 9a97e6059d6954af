/** What refuses a file, and what only leaves one relay as it is. */

import { relayConfigSchema, witnessesOf } from '@quorumsign/relay/config';
import { isOlder, OLDEST_RELEASE, releaseOf } from '../../file/schema.js';
import { installProblems, SYSTEMD_MIN } from '../../plan/fitness.js';
import { isLinked } from '../../plan/quorum.js';
import { isSame } from '../../plan/settings.js';
import type { Seen, Step } from '../../plan/types.js';
import { configNow } from './config.js';
import { servedBy } from './entry.js';
import { type NodeEntry, pinOf, relayOf } from './nodes.js';
import type { SeenRelay, Situation } from './types.js';

export function nodesOf({ settings }: Pick<Seen, 'settings'>, chainId?: string): NodeEntry[] {
  return (settings?.chains ?? []).flatMap((each) => ((chainId ?? each.chainId) === each.chainId && each.nodes) || []);
}

export function* fileProblems({ wanted, observed: { seen } }: Situation): Generator<string> {
  const { relays = [], remove } = wanted;
  const known = [...relays.map(({ name }) => name), ...(remove?.relays ?? [])];
  for (const { chainId, nodes: shared } of wanted.chains) {
    const pinned = seen.flatMap((machine) => nodesOf(machine, chainId)).map((node) => relayOf(wanted, node));
    const serving = relays.filter(({ chains }) => chains.some((each) => each.chainId === chainId));
    const links = seen.flatMap(({ status }) => status?.chains.find((each) => each.chainId === chainId)?.nodes ?? []);
    const isUnused = links.some(({ relay }) => relay === 'node-away') && !links.some(({ relay }) => relay === 'asked');
    const hasDirect = wanted.cosigners.some(({ chains }) => (chains?.[chainId]?.nodes ?? shared)?.length);
    for (const machine of seen) {
      const given = machine.entry.chains?.[chainId]?.nodes ?? shared ?? [];
      const isSigned = !machine.held.includes(chainId) && machine.entry.kubectl === undefined;
      for (const node of nodesOf(machine, chainId)) {
        const name = relayOf(wanted, node);
        if (given.some(({ address, relay }) => address === node.address || (relay && relay === name))) continue;
        if (name !== undefined && !known.includes(name))
          yield `The cluster has the relay ${name}, and the file does not. Is the file old? Add it, or name it in remove.relays`;
        // A chain without nodes is silent on purpose, so no alert would follow.
        else if (name !== undefined && serving.length === 0 && !hasDirect && isSigned)
          yield `Without the relay ${name}, ${chainId} has no node. Is the file old? Give the chain a node, or pause it first`;
        const isInUse = isUnused && links.some(({ address, connected }) => connected && address === node.address);
        const added = serving.find((each) => isInUse || !pinned.includes(each.name));
        if (name === undefined && node.address !== undefined && added !== undefined && isSigned)
          yield `The node ${JSON.stringify(node.address)} would have no signer until it uses the relay ${added.name}. Keep it in the nodes of ${chainId} until then`;
      }
    }
  }
}

export function* machineProblems(situation: Situation, relay: SeenRelay): Generator<string> {
  const { entry, probe, id, config, running, linked } = relay;
  const { name } = entry;
  const release = releaseOf(situation.wanted, entry);
  for (const other of situation.relays.seen.filter((each) => each !== relay))
    if (other.probe.id === probe.id || (id !== undefined && other.id === id))
      yield `${name} has the machine or the identity of ${other.entry.name}. Give each relay its own`;
  if (release === undefined ? id === undefined : isOlder(release.version, OLDEST_RELEASE))
    yield `${name} needs release ${OLDEST_RELEASE} or newer. Set release in the file, or in its entry`;
  const newer = [running, linked].find((each) => isOlder(release?.version ?? '', each));
  if (newer !== undefined) yield `${name} has ${newer}, and the file names ${release?.version}. Correct release`;
  if (probe.fitness && running === '' && probe.fitness.systemd < SYSTEMD_MIN)
    yield `${name} needs systemd ${SYSTEMD_MIN} or newer, and runs ${probe.fitness.systemd || 'none'}`;
  if (probe.fitness && release && !probe.has.release) yield* installProblems(name, probe.fitness, release);
  if (entry.chains.length === 0)
    return yield `${name} has no chain, because the file names other nodes for each. Correct its host, or list its chains`;
  const next = configNow(situation, relay);
  const moves = next.chains.some(({ chainId, listen }) =>
    config?.chains.some((each) => each.chainId === chainId && each.listen !== listen),
  );
  if (moves && running !== '' && situation.observed.seen.length < next.threshold)
    yield `${name} moves to its new address in a run that reaches ${next.threshold} cosigners. The others would lose it`;
  else if (running !== '' && situation.observed.seen.length < next.threshold && (relay.isStale || id === undefined))
    yield `${name} gets its new identity in a run that reaches ${next.threshold} cosigners. The others would lose it`;
  else if (!isSame(next.chains, servedBy(entry).chains))
    yield `${name} has other chains or nodes than the file. They change in a run that reaches a cosigner too`;
  if (isOfAnotherCluster(situation, relay))
    yield `${name} admits none of these cosigners, so it may serve another cluster. Correct its entry, or remove its relay.yaml`;
  else if (config !== undefined || next.cosigners.length >= next.threshold)
    for (const { message } of relayConfigSchema.safeParse(next).error?.issues ?? [])
      yield `The settings of ${name} would not be valid: ${message}`;
}

function isOfAnotherCluster({ observed: { seen }, relays }: Situation, { id, config }: SeenRelay): boolean {
  if (config === undefined || seen.length === 0) return false;
  const ids = [...relays.cosignerIds.values()];
  const isPinned = id !== undefined && seen.some((machine) => nodesOf(machine).some((node) => pinOf(node)?.id === id));
  return !isPinned && !config.cosigners.some((each) => ids.includes(each.id));
}

/**
 * A relay that this run cannot update admits no newcomer, so each member that leaves is one less that it
 * knows. The cosigners' own links show who is known. A dead member serves no relay anyway, so its
 * replacement is never refused.
 *
 * @param updated - the relays that get their steps in this run
 */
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
  const living = remove.filter((name) => seen.some(({ status }) => isLinked(status, name))).join(', ');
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
