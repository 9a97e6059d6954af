/** Makes the change of epoch that an operator wants, from what the current epoch is. */

import type { EpochChange } from '../../gen/cosigner/cosigner.js';
import type { KeyShareSet } from '../../signing/types.js';
import { problemOfSize } from './epoch-change.js';

/** The change that an operator wants. All names are of cosigners. */
export interface WantedChange {
  readonly remove: readonly string[];
  readonly add: readonly { readonly name: string /** `host:port` */; readonly address: string }[];
  /** Members that have lost their disks. They come back with new stores. */
  readonly renew: readonly string[];
  /** Undefined: as it is. */
  readonly threshold: number | undefined;
}

/** The members of the next epoch, and the dealers. */
export interface NextMembers {
  readonly members: readonly string[];
  /** Of the members, those that get a new store. */
  readonly renewed: readonly string[];
  readonly threshold: number;
  readonly dealers: readonly string[];
}

/** The facts that the cosigner that plans a change knows of its epoch. */
export interface CurrentEpoch {
  readonly cluster: string;
  readonly shareSet: KeyShareSet;
  /** Members that can deal now, this cosigner among them. */
  readonly present: readonly string[];
  /** Members of earlier epochs. Their certificates may still be valid. */
  readonly former?: readonly string[];
  addressOf(name: string): string;
}

/**
 * @param nonce - 16 random bytes
 * @returns the change, or why there is none, for the operator
 */
export function planChange(
  current: CurrentEpoch,
  wanted: WantedChange,
  nonce: Uint8Array,
): EpochChange | { readonly problem: string } {
  const { shareSet, present } = current;
  if (shareSet.chains.length === 0)
    return { problem: 'there is no key to pass on yet; make one first: quorumsign keys generate --chain-id ID' };
  const names = shareSet.members.map(({ name }) => name);
  const problem = problemOfWanted(wanted, names);
  if (problem !== undefined) return { problem };
  const used = wanted.add.find(({ name }) => current.former?.includes(name));
  if (used !== undefined)
    return {
      problem: `a former member was called ${used.name}, so choose another name: anyone with the certificate of the old ${used.name} could take the new share`,
    };
  const isNew = new Map(wanted.add.map(({ name, address }) => [name, address]));
  const connected = wanted.renew.find((name) => present.includes(name));
  if (connected !== undefined)
    return {
      problem: `${connected} is still connected; stop it first, because --renew is for a cosigner that has lost its disk`,
    };
  const taken = wanted.add.find(({ address }) => names.some((name) => current.addressOf(name) === address));
  if (taken !== undefined)
    return {
      problem: `${taken.name} needs an address of its own: another cosigner has ${taken.address}`,
    };
  const members = [...names.filter((name) => !wanted.remove.includes(name)), ...isNew.keys()];
  const threshold = wanted.threshold ?? shareSet.threshold;
  if (threshold * 2 <= members.length || threshold > members.length)
    return {
      problem: `${members.length} cosigners need --threshold ${rangeOf(members.length)}, not ${threshold}`,
    };
  const candidates = names.filter((name) => present.includes(name) && !wanted.renew.includes(name));
  // A cosigner that stays deals first: its operator has to authorise the change in any case.
  const dealers = [
    ...candidates.filter((name) => members.includes(name)),
    ...candidates.filter((name) => !members.includes(name)),
  ].slice(0, shareSet.threshold);
  if (dealers.length < shareSet.threshold)
    return {
      problem: `passing the key on needs ${shareSet.threshold} cosigners with their stores, but there are only ${dealers.length} connected: ${dealers.join(', ') || 'none'}; if the others have lost their stores for good: quorumsign recover`,
    };
  const addressOf = (name: string) => isNew.get(name) ?? current.addressOf(name);
  const change = changeFrom({ ...current, addressOf }, { members, renewed: wanted.renew, threshold, dealers }, nonce);
  const tooLarge = problemOfSize(change);
  return tooLarge === undefined ? change : { problem: tooLarge };
}

/** A member that stays keeps its identifier. Everybody else gets a new one. */
export function changeFrom(
  { cluster, shareSet, addressOf }: Omit<CurrentEpoch, 'present'>,
  next: NextMembers,
  nonce: Uint8Array,
): EpochChange {
  const { epoch, threshold, chains } = shareSet;
  const identifiers = shareSet.members.map(({ identifier }) => identifier);
  let highest = Math.max(...identifiers);
  const identifierOf = (name: string): number => {
    const stays = next.renewed.includes(name) ? undefined : shareSet.members.find((member) => member.name === name);
    return stays?.identifier ?? ++highest;
  };
  const withAddress = ({ name, identifier }: { readonly name: string; readonly identifier: number }) => ({
    name,
    identifier,
    address: addressOf(name),
  });
  return {
    cluster,
    epoch: epoch.number + 1,
    from: Uint8Array.fromHex(epoch.name),
    fromThreshold: threshold,
    fromMembers: shareSet.members.map(withAddress),
    dealers: [...next.dealers],
    threshold: next.threshold,
    members: next.members
      .map((name) => withAddress({ name, identifier: identifierOf(name) }))
      .sort((a, b) => a.identifier - b.identifier),
    nonce,
    scheduled: false,
    chains: chains.map(({ chainId, group }) => ({
      chainId,
      epoch: group.epoch,
      commitments: [...group.commitments],
      verificationShares: identifiers.map((each) => group.verificationShares.get(each) ?? new Uint8Array()),
    })),
  };
}

function rangeOf(members: number): string {
  const least = Math.floor(members / 2) + 1;
  return least === members ? `${least}` : `from ${least} to ${members}`;
}

function problemOfWanted({ remove, add, renew }: WantedChange, names: readonly string[]): string | undefined {
  const stranger = [...remove, ...renew].find((name) => !names.includes(name));
  if (stranger !== undefined) return `${stranger} is not one of the cosigners (${names.join(', ')})`;
  const known = add.find(({ name }) => names.includes(name));
  if (known !== undefined)
    return `${known.name} is a cosigner already, and a new one needs a new name; if its disk is lost, use --renew ${known.name}`;
  const all = [...remove, ...renew, ...add.map(({ name }) => name)];
  const twice = all.find((name, at) => all.indexOf(name) !== at);
  if (twice !== undefined) return `${twice} is named twice; name each cosigner once`;
  return undefined;
}
