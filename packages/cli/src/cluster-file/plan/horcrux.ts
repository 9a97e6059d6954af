/**
 * Plans the chains that come from Horcrux. A shard is a key share with the shard's number, so the members must have
 * the numbers and the threshold that Horcrux has. Whether the shards fit together shows only when they are taken.
 */

import type { FoundShard, Wanted } from '../file/schema.js';
import type { Draft, Epoch } from './types.js';

/** The first one that a machine has. */
export function shardOf({ horcrux }: Wanted, chainId: string): FoundShard | undefined {
  return [...(horcrux?.values() ?? [])].flatMap(({ shards }) => shards).find((each) => each.chainId === chainId);
}

/** A key file is the whole key, so it needs no shard. */
export function isFromHorcrux({ chains, cosigners }: Wanted, chainId: string): boolean {
  const hasFile = chains.some((each) => each.chainId === chainId && each.keyFile !== undefined);
  return !hasFile && cosigners.some(({ horcrux }) => horcrux !== undefined);
}

/** The order of the cosigners gives a new cluster's members their numbers. */
export function inShardOrder(wanted: Wanted): Wanted {
  const numberOf = ({ name }: { name: string }): number =>
    wanted.horcrux?.get(name)?.shards.find(({ chainId }) => wanted.chains.some((each) => each.chainId === chainId))
      ?.identifier ?? 0;
  return { ...wanted, cosigners: wanted.cosigners.toSorted((a, b) => numberOf(a) - numberOf(b)) };
}

/** Why the members of this epoch cannot take over the shards of a chain. */
export function shardProblems(wanted: Wanted, { members }: Epoch, chainId: string): string[] {
  const { horcrux, threshold } = wanted;
  const unread = [...(horcrux ?? [])].flatMap(([name, { problem }]) => (problem ? `${name}: ${problem}` : []));
  if (unread.length > 0)
    return [...unread, `The cluster has no key of ${chainId}. Correct horcrux, or give its keyFile`];
  if (shardOf(wanted, chainId) === undefined)
    return [`Neither the cluster nor Horcrux has a key of ${chainId}. Check the id, or give its keyFile`];
  const holders: (FoundShard & { name: string })[] = [];
  const problems = members.flatMap(({ name }) => {
    const { home, shards = [] } = horcrux?.get(name) ?? {};
    if (home === undefined) return `Every cosigner needs a shard, but ${name} is away, or has no horcrux in its entry`;
    if (home.threshold !== threshold || home.cosigners !== members.length)
      return `The Horcrux on ${name} is ${home.threshold}-of-${home.cosigners}, and the file is ${threshold}-of-${members.length}. They must be alike until the cluster has all chains`;
    const own = shards.find((each) => each.chainId === chainId);
    const restore = `Put the right file back into ${home.keyDirectory}`;
    if (own === undefined) return `${name} has no shard of ${chainId}. ${restore}`;
    if (own.address === undefined || own.identifier === undefined)
      return `The shard of ${chainId} on ${name} is damaged, or not of an Ed25519 key. ${restore}`;
    const other = holders.find(({ address }) => address !== own.address);
    const twin = holders.find(({ identifier }) => identifier === own.identifier);
    holders.push({ ...own, name });
    if (other !== undefined)
      return `The shard of ${chainId} on ${name} is of the validator ${own.address}, but that on ${other.name} is of ${other.address}. Put the right file back`;
    return twin ? `${twin.name} and ${name} both have shard ${own.identifier} of ${chainId}. Give each its own` : [];
  });
  if (problems.length > 0) return problems;
  return members.flatMap(({ name, identifier }, at) =>
    holders[at]?.identifier === identifier
      ? []
      : `${name} has shard ${holders[at]?.identifier} of ${chainId}, and is member ${identifier} for every chain. Bring it shard ${identifier}, or give the chain's keyFile`,
  );
}

/** The operator stops Horcrux next, and all its chains with it. */
export function planLeftBehind({ wanted, steps, refusals, notes }: Draft): void {
  const known = [...wanted.chains.map(({ chainId }) => chainId), ...(wanted.remove?.chains ?? [])];
  const shards = [...(wanted.horcrux?.values() ?? [])].flatMap((each) => each.shards);
  const isMoving = steps.some((step) => step.kind === 'deal' && step.chainIds.some((id) => shardOf(wanted, id)));
  for (const { chainId } of shards.filter((each) => !known.includes(each.chainId)))
    (isMoving ? refusals : notes).push(
      `Horcrux has the chain ${JSON.stringify(chainId)}, and the file does not. WHEN HORCRUX STOPS, NOBODY SIGNS IT. Add the chain, or name it in remove.chains`,
    );
}
