/**
 * Plans the keys of new chains. A key is split only while no member has a share of it, and all have
 * said so. Once one has, the others take only the shares of that same dealing.
 */

import type { Wanted } from '../file/schema.js';
import { isFromHorcrux, shardOf, shardProblems } from './horcrux.js';
import { awaitedOfAll, hasWholeQuorum } from './quorum.js';
import { isSameEpoch } from './refusals.js';
import type { Draft, Epoch, Seen, Step } from './types.js';
import { isPlanned } from './types.js';

export function keyProblems(wanted: Wanted, epoch: Epoch, chainIds: readonly string[]): string[] {
  return chainIds.flatMap((chainId) => {
    if (wanted.addresses.has(chainId)) return [];
    if (isFromHorcrux(wanted, chainId)) return shardProblems(wanted, epoch, chainId);
    const file = wanted.chains.find((each) => each.chainId === chainId)?.keyFile;
    return `The cluster has no key of ${chainId}. ${file === undefined ? 'Give its keyFile, or key: generate' : `${file} is missing`}`;
  });
}

export function dealText(wanted: Wanted, chainIds: readonly string[]): string[] {
  return chainIds.map((chainId) =>
    isFromHorcrux(wanted, chainId)
      ? `take over Horcrux's shards of ${chainId} (${shardOf(wanted, chainId)?.address}), which begins in standby`
      : `split the key of ${chainId} (${wanted.addresses.get(chainId)}), which begins in standby`,
  );
}

export function acceptShares(name: string): Step {
  return { kind: 'accept', name, text: 'take its new key shares' };
}

/** The keys of a delivery that another member has accepted. Nobody can make these shares again. */
export function owedKeys({ delivery }: Seen, members: readonly Seen[]): string[] {
  const taken = members.flatMap((each) => [...each.keys, ...(each.delivery?.isAccepted ? each.delivery.keys : [])]);
  const keys = delivery?.keys ?? [];
  return keys.every(({ dealing }) => taken.some((key) => key.dealing === dealing))
    ? keys.map(({ keyId }) => keyId)
    : [];
}

/** Finishes a dealing that some members have accepted. No change of epoch can begin before that. */
export function planDelivered({ seen, steps, refusals }: Draft, epoch: Epoch): void {
  const members = seen.filter((each) => isSameEpoch(each.epoch, epoch));
  const inUse = members.flatMap(({ keys }) => keys);
  for (const machine of members) {
    const { name, keys } = machine;
    const mixed = keys.find((own) =>
      inUse.some((key) => key.keyId === own.keyId && key.address === own.address && key.dealing !== own.dealing),
    );
    if (mixed !== undefined)
      refusals.push(
        `The key shares of ${mixed.keyId} do not fit together. Compare the homes' shares/ with their backups`,
      );
    if (owedKeys(machine, members).length > 0) steps.push(acceptShares(name));
  }
}

/** The ids of the keys that a home has when the steps so far are done. */
export function keysThen(draft: Draft, { name, keys, delivery }: Seen): string[] {
  const accepted = isPlanned(draft, name, 'accept') ? (delivery?.keys ?? []) : [];
  return [...keys, ...accepted].map(({ keyId }) => keyId);
}

/** @returns the chains of which a machine has a key share when these steps are done */
export function planKeys(draft: Draft, epoch: Epoch, isWhole: boolean): (machine: Seen) => string[] {
  const { wanted, seen, steps, refusals, later } = draft;
  const inUse = seen.filter((each) => isSameEpoch(each.epoch, epoch)).flatMap(({ keys }) => keys);
  const keysOf = (machine: Seen): string[] =>
    isSameEpoch(machine.epoch, epoch) ? keysThen(draft, machine) : inUse.map(({ keyId }) => keyId);
  const chainIds: string[] = [];
  for (const { chainId, key, keyOf } of wanted.chains) {
    if (key || keyOf) continue;
    if (inUse.every(({ keyId }) => keyId !== chainId)) {
      chainIds.push(chainId);
      continue;
    }
    const remedy = hasWholeQuorum(seen)
      ? ', or stop it and empty its home'
      : '. Keep every home: too few others show all keys. Without a backup, see docs/problems.md#what-cluster-apply-says';
    for (const { name } of seen.filter((each) => !keysOf(each).includes(chainId)))
      later.push(`${name} has no key share of ${chainId}. Copy it from its backup${remedy}`);
  }
  if (chainIds.length === 0) return keysOf;
  if (!isWhole) {
    later.push(`The key of ${chainIds.join(', ')} is split when one run reaches every cosigner`);
    return keysOf;
  }
  refusals.push(...keyProblems(wanted, epoch, chainIds));
  const names = seen.map(({ name }) => name);
  const behind = seen.find((each) => !isSameEpoch(each.epoch, epoch));
  const waitsFor = awaitedOfAll(draft, names) ?? (behind && `${behind.name} to reach epoch ${epoch.number}`);
  steps.push({ kind: 'deal', name: '', text: dealText(wanted, chainIds).join('\n'), epoch, chainIds, waitsFor });
  return (machine) => [...keysOf(machine), ...chainIds];
}

/** `keys generate` also finishes a key that only some cosigners use. */
export function planGenerated(draft: Draft): void {
  const { wanted, seen, steps, later } = draft;
  const names = wanted.cosigners.map(({ name }) => name);
  const members = seen.filter(({ epoch }) => epoch !== undefined);
  const isOpen = later.length > 0 || draft.absent.length > 0;
  for (const { chainId, key } of wanted.chains) {
    const isMade = members.length > 0 && members.every(({ keys }) => keys.some(({ keyId }) => keyId === chainId));
    if (key !== 'generate' || isMade) continue;
    const text = `make a new key for ${chainId}, together with the others`;
    if (isOpen) later.push(`When every cosigner lists ${chainId}, run quorumsign keys generate for it on one`);
    else steps.push({ kind: 'generate', name: names[0] ?? '', text, chainId, waitsFor: awaitedOfAll(draft, names) });
  }
}

/**
 * Finds a keyFile that has another key than the cluster. After a move or a rotation, that is a node's
 * dummy key or an old one. But it may be the validator's only real key, which the operator is about
 * to destroy. It holds back no step either way.
 */
export function planOtherKeys({ wanted, seen, later, notes, otherKeys }: Draft): void {
  for (const { chainId, keyFile } of wanted.chains) {
    const given = wanted.addresses.get(chainId);
    const own = seen.flatMap(({ keys }) => keys).find(({ keyId, address }) => keyId === chainId && address !== given);
    if (given === undefined || own === undefined) continue;
    otherKeys.push(chainId);
    (isInService(seen, chainId) ? notes : later).push(
      `The cluster has the key ${own.address} for ${chainId}. ${keyFile} is another key, and is not used: ${given}. ` +
        'If your validator has that address, KEEP THE FILE, and follow docs/move-in.md#the-wrong-key-was-split. ' +
        "If it is an old key or a node's dummy key, take the line keyFile out",
    );
  }
}

/** The operator has resumed the chain, and no endpoint misses the cluster's key in the active set. */
function isInService(seen: readonly Seen[], chainId: string): boolean {
  const views = seen.flatMap(({ status }) => status?.chains.find((each) => each.chainId === chainId) ?? []);
  return views.some(({ pause }) => !pause) && views.every(({ onChain }) => onChain?.active !== false);
}
