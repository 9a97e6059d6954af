/**
 * A change of epoch, as an operator authorises it. It says which epoch ends, with its members,
 * threshold and key share sets, and which members and threshold the next one has. It also says who
 * deals.
 *
 * The SHA-256 of its encoding is its id. The first 8 bytes of the id name the epoch that it begins.
 * So two changes from one epoch never begin the same epoch.
 */

import { parseHostPort } from '@quorumsign/base';
import type { GroupPublic, ResharingPlan } from '@quorumsign/frost';
import { equalBytes } from '@quorumsign/sign-state';
import { MEMBERS_MAX } from 'raft-ts';
import { EpochChange, type EpochMember, type ResharedChain } from '../../gen/cosigner/cosigner.js';
import { CHAIN_RECORDS_MAX, CHANGE_BYTES_MAX, KEYS_MAX } from '../../signing/capacity.js';
import type { Epoch } from '../../signing/epoch.js';
import type { CoreMember, KeyShareSet } from '../../signing/types.js';

/** Length of an epoch's name. The name of the first epoch is empty. */
export const EPOCH_NAME_BYTES = 8;
const POINT_BYTES = 32;
const NONCE_BYTES = 16;
/** Members of both epochs together. A cosigner is connected with those of two changes at a time. */
const PARTIES_MAX = 32;
/** Names and addresses go to the operator's screen, to folders and to the transport. */
const NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;
/** Length of a holder with its attestation and a commitment. */
const HOLDER_BYTES = 128;
/** Length of what one closing says of a member, and of the marks of a chain under all its reset numbers, at most. */
const MEMBER_BYTES_MAX = 256;
const MARKS_BYTES_MAX = 1280;
/** Room for signatures in a closing: so much for each of so many keys. More keys share it. */
const RESULTS_BYTES_MAX = 2816;
const KEYS_WITH_ROOM = 32;
/** Room for the chains that a change does not pass on, in a closing of the usual length. */
const OTHERS_BYTES = 16 * 96;
/** Length of a chain's record, without a floor or a second signer. */
const RECORD_BYTES = 80;

/** A change with its id. */
export interface NamedChange {
  readonly change: EpochChange;
  /** SHA-256, hexadecimal. */
  readonly id: string;
  readonly idBytes: Uint8Array;
}

/** A change never changes, and a large one takes milliseconds to encode. Each frame may ask for its id. */
const NAMED = new WeakMap<EpochChange, NamedChange>();

export function nameChange(change: EpochChange, sha256: (bytes: Uint8Array) => Uint8Array): NamedChange {
  const known = NAMED.get(change);
  if (known !== undefined) return known;
  const idBytes = new Uint8Array(sha256(EpochChange.encode(change).finish()));
  const named = { change, id: idBytes.toHex(), idBytes };
  NAMED.set(change, named);
  return named;
}

/** SHA-256 of the encoding, in hexadecimal. */
export function changeId(change: EpochChange, sha256: (bytes: Uint8Array) => Uint8Array): string {
  return nameChange(change, sha256).id;
}

/** The epoch that a change begins. */
export function epochOf(change: EpochChange, id: string): Epoch {
  return { number: change.epoch, name: id.slice(0, 2 * EPOCH_NAME_BYTES) };
}

/** How the key of one chain is dealt again. */
export function resharingPlan(change: EpochChange, chain: ResharedChain): ResharingPlan {
  const identifiers = change.fromMembers.map(({ identifier }) => identifier);
  return {
    group: groupOf(chain, identifiers),
    dealers: dealersOf(change).map(({ identifier }) => identifier),
    identifiers: change.members.map(({ identifier }) => identifier),
    threshold: change.threshold,
  };
}

/** Everybody who takes part: the members of both epochs. */
export function partiesOf({ members, fromMembers }: EpochChange): EpochMember[] {
  const isMember = ({ name }: EpochMember) => members.some((member) => member.name === name);
  return [...members, ...fromMembers.filter((member) => !isMember(member))];
}

/** Ascending by identifier. */
export function dealersOf({ fromMembers, dealers }: EpochChange): EpochMember[] {
  return fromMembers.filter(({ name }) => dealers.includes(name));
}

/**
 * Whether a member of the old epoch comes back with a new store. Its old store, and so its share of
 * the old epoch, are lost.
 */
export function isRenewed({ members, fromMembers }: EpochChange, name: string): boolean {
  const [before, after] = [fromMembers, members].map((list) => list.find((member) => member.name === name));
  return before !== undefined && after !== undefined && before.identifier !== after.identifier;
}

/** How long the content of one closing can be. */
export function closingBytesMax(change: Pick<EpochChange, 'fromMembers' | 'chains'>): number {
  const others = Math.max(0, CHAIN_RECORDS_MAX - change.chains.length);
  return closingBytesUsual(change) + MARKS_BYTES_MAX * others + RECORD_BYTES * CHAIN_RECORDS_MAX;
}

/** A closing leaves out signatures to stay within this. Only the marks of very many removed chains take a closing beyond it. */
export function closingBytesUsual({ fromMembers, chains }: Pick<EpochChange, 'fromMembers' | 'chains'>): number {
  const ofChains = MARKS_BYTES_MAX * chains.length + RESULTS_BYTES_MAX * Math.min(chains.length, KEYS_WITH_ROOM);
  return MEMBER_BYTES_MAX * fromMembers.length + ofChains + OTHERS_BYTES;
}

/** Why a change is too large for the log, the frames or the store; undefined: it is not. */
export function problemOfSize(change: EpochChange): string | undefined {
  const { chains, members } = change;
  if (chains.length > KEYS_MAX)
    return `a change passes on at most ${KEYS_MAX} keys, and this one has ${chains.length}. Next keys count, and so do shares of chains that are not in quorumsign.yaml: move those out of shares/ on every cosigner, and restart them`;
  // The log entry that ends the epoch has the change and its holders.
  const bytes = EpochChange.encode(change).finish().length + HOLDER_BYTES * (members.length + 2);
  if (bytes <= CHANGE_BYTES_MAX) return undefined;
  return `expected a change of at most ${CHANGE_BYTES_MAX} bytes, found ${bytes}: its names or addresses are too long`;
}

/**
 * Checks a change in itself. Returns the problem, or undefined if there is none.
 *
 * How many liars each epoch tolerates does not matter here: `2t − n − 1` may be 0.
 */
export function problemOf(change: EpochChange): string | undefined {
  const { members, fromMembers, threshold, fromThreshold, dealers, chains, epoch, nonce } = change;
  for (const [list, limit] of [
    [fromMembers, fromThreshold],
    [members, threshold],
  ] as const) {
    const problem = problemOfMembers(list) ?? problemOfThreshold(limit, list.length);
    if (problem !== undefined) return problem;
  }
  // Otherwise the old epoch would close, and the log of the new one could not begin.
  if (members.length > MEMBERS_MAX)
    return `a cluster has at most ${MEMBERS_MAX} cosigners, and this one would have ${members.length}`;
  const parties = partiesOf(change).length;
  if (parties > PARTIES_MAX) return `expected at most ${PARTIES_MAX} cosigners in both epochs, found ${parties}`;
  if (epoch < 2) return `expected an epoch of 2 or more, found ${epoch}`;
  if (nonce.length !== NONCE_BYTES) return `expected a nonce of ${NONCE_BYTES} bytes, found ${nonce.length}`;
  const reused = members.find((member) => takesForeignIdentifier(member, fromMembers));
  if (reused !== undefined)
    return `${reused.name} needs a new identifier: another member or store had ${reused.identifier}`;
  if (new Set(dealers).size !== dealers.length || dealersOf(change).length !== dealers.length)
    return `expected each dealer once, and only members of the old epoch, found ${dealers.join(', ')}`;
  if (dealers.length < fromThreshold)
    return `passing the key on needs at least ${fromThreshold} dealers, and this change has ${dealers.length}`;
  const lost = dealers.find((name) => isRenewed(change, name));
  if (lost !== undefined) return `${lost} gets a new store, so it cannot be a dealer`;
  if (chains.length === 0) return 'expected at least one chain, found none';
  if (new Set(chains.map(({ chainId }) => chainId)).size !== chains.length) return 'expected each chain once';
  const tooLarge = problemOfSize(change);
  if (tooLarge !== undefined) return tooLarge;
  return chains
    .map((chain) => problemOfChain(chain, change))
    .find((problem): problem is string => problem !== undefined);
}

/** Why a change cannot follow on this cosigner's epoch; undefined: it can. */
export function problemAfter(change: EpochChange, shareSet: KeyShareSet): string | undefined {
  const { epoch, members, threshold, chains } = shareSet;
  const next = epoch.number + 1;
  if (change.epoch > next)
    return `this cosigner is still in epoch ${epoch.number}, and the change begins epoch ${change.epoch}: it was out of the change to epoch ${next}, and needs a new store`;
  if (change.from.length !== (epoch.name === '' ? 0 : EPOCH_NAME_BYTES) || change.from.toHex() !== epoch.name)
    return `this cosigner is in epoch ${epoch.number} (${epoch.name || 'the first'}), but the change starts from ${change.from.toHex() || 'the first'}`;
  if (change.epoch !== next) return `the next epoch is ${next}, but the change leads to epoch ${change.epoch}`;
  if (change.fromThreshold !== threshold)
    return `the threshold is ${threshold}, but the change starts from threshold ${change.fromThreshold}`;
  const same = (a: readonly CoreMember[], b: readonly CoreMember[]) =>
    a.length === b.length &&
    a.every(({ name, identifier }, at) => b[at]?.name === name && b[at].identifier === identifier);
  if (!same(change.fromMembers, members)) return 'the change starts from other members than those of the current epoch';
  const found = change.chains.map(({ chainId }) => chainId).sort();
  const expected = chains.map(({ chainId }) => chainId).sort();
  const problem = problemOfChains(expected, found);
  if (problem !== undefined) return problem;
  const passedOn = byChainId(change.chains);
  for (const { chainId, group } of chains) {
    const chain = passedOn.get(chainId);
    if (chain !== undefined && !isShareSetOf(chain, group, change))
      return `the change starts from another key share set of ${chainId} than this cosigner has`;
  }
  return undefined;
}

/** Of several with one id, the first counts. */
export function byChainId<T extends { readonly chainId: string }>(chains: readonly T[]): Map<string, T> {
  const found = new Map<string, T>();
  for (const chain of chains) if (!found.has(chain.chainId)) found.set(chain.chainId, chain);
  return found;
}

/** Cosigners may not all have the same keys on their disks. */
export function problemOfChains(own: readonly string[], passedOn: readonly string[]): string | undefined {
  const [missing, left] = [passedOn.filter((id) => !own.includes(id)), own.filter((id) => !passedOn.includes(id))];
  const giveUp = 'To go on without that key, back up shares/ and move its files out of it';
  if (missing.length > 0)
    return (
      `this cosigner has no share of ${missing.join(', ')}, which the change passes on. If it has the files or a backup of them, put them into its shares/, ` +
      'add the chain to its quorumsign.yaml, run quorumsign config reload, and then apply the change again. If its share is lost, stop it, and make a change with --renew for it. ' +
      `${giveUp} on the other cosigners, take the chain out of their quorumsign.yaml, and restart them`
    );
  if (left.length > 0)
    return (
      `the change would leave a key behind: the cosigner that proposed the change has no share of ${left.join(', ')}, and this one has. ` +
      'If that cosigner has the files, add the chain to its quorumsign.yaml, run quorumsign config reload there, and then propose the change again. ' +
      `If its share is lost, stop it, and propose a change with --renew for it here. ${giveUp}, take the chain out of quorumsign.yaml, and restart this cosigner`
    );
  return undefined;
}

function groupOf(
  { epoch, commitments, verificationShares }: ResharedChain,
  identifiers: readonly number[],
): GroupPublic {
  return {
    epoch,
    threshold: commitments.length,
    identifiers,
    groupKey: commitments[0] ?? new Uint8Array(),
    commitments,
    verificationShares: new Map(identifiers.map((each, at) => [each, verificationShares[at] ?? new Uint8Array()])),
  };
}

function isShareSetOf(chain: ResharedChain, group: GroupPublic, { fromMembers }: EpochChange): boolean {
  const expected = [
    ...group.commitments,
    ...fromMembers.map(({ identifier }) => group.verificationShares.get(identifier)),
  ];
  const found = [...chain.commitments, ...chain.verificationShares];
  const isSame = (point: Uint8Array, at: number) => equalBytes(point, expected[at] ?? new Uint8Array());
  return chain.epoch === group.epoch && found.length === expected.length && found.every(isSame);
}

/**
 * A member that stays keeps its identifier. Everybody else gets one above all of the old epoch. So
 * an identifier stands for one store.
 */
function takesForeignIdentifier({ name, identifier }: EpochMember, fromMembers: readonly EpochMember[]): boolean {
  if (fromMembers.some((member) => member.name === name && member.identifier === identifier)) return false;
  return fromMembers.some((member) => identifier <= member.identifier);
}

function problemOfMembers(members: readonly EpochMember[]): string | undefined {
  if (members.length === 0) return 'a cluster needs at least one member';
  if (!members.every(({ name }) => NAME.test(name)))
    return 'a name must have 1 to 63 letters, digits, dots, dashes and underscores';
  const lost = members.find(({ address }) => !isMemberAddress(address));
  if (lost !== undefined) return `the address of ${lost.name} must be HOST:PORT`;
  if (new Set(members.map(({ name }) => name)).size !== members.length) return 'expected each member once';
  const isAscending = members.every(({ identifier }, at) => identifier > (members[at - 1]?.identifier ?? 0));
  return isAscending ? undefined : 'expected members with ascending identifiers';
}

/** All releases must judge a change alike, and none takes a port that begins with 0. */
export function isMemberAddress(address: string): boolean {
  const parsed = parseHostPort(address);
  return 'port' in parsed && parsed.port > 0 && address.endsWith(`:${parsed.port}`);
}

function problemOfThreshold(threshold: number, members: number): string | undefined {
  if (threshold * 2 > members && threshold <= members) return undefined;
  return `the threshold must be above half of ${members} members and at most all, not ${threshold}`;
}

function problemOfChain(chain: ResharedChain, { fromThreshold, fromMembers }: EpochChange): string | undefined {
  const { chainId, commitments, verificationShares, epoch } = chain;
  if (chainId === '') return 'expected a chain id, found none';
  const fits = commitments.length === fromThreshold && verificationShares.length === fromMembers.length && epoch >= 1;
  if (!fits) return `expected the key share set of ${chainId} among the members of the old epoch, found another`;
  const isSized = [...commitments, ...verificationShares].every(({ length }) => length === POINT_BYTES);
  return isSized ? undefined : `expected points of ${POINT_BYTES} bytes for ${chainId}, found others`;
}
