/**
 * Which new members have their shares of the next epoch on disk. Each attests it with its new
 * share, so anybody can pass it on.
 *
 * `holdersNeeded` such statements about one key share set are a proof. Every old member that closes
 * the old epoch has seen one. So a liar that closes too early makes nobody follow. The proof also
 * shows that the dealers have passed the key on: an attacker cannot invent shares for so many,
 * unless it has the key.
 */

import type { Problem } from '@quorumsign/base';
import { isProblem } from '@quorumsign/base';
import type { Frost } from '@quorumsign/frost';
import { equalBytes } from '@quorumsign/sign-state';
import type { EpochEnd, Holders } from '../../gen/cosigner/cosigner.js';
import { concat, NOTHING } from '../../signing/bytes.js';
import { badInput, isFrostErrorByPeer, readFromPeer } from '../../signing/errors.js';
import type { KeyShareSet } from '../../signing/types.js';
import { holdersNeeded } from '../ceremony/ceremony-rules.js';
import { type NamedChange, nameChange, problemAfter, problemOf } from '../planning/epoch-change.js';

export interface HolderDeps {
  readonly frost: Frost;
  sha256(bytes: Uint8Array): Uint8Array;
}

/** A member states that it holds this key share set. */
export function makeHolders(
  { change, idBytes }: NamedChange,
  member: number,
  shareSet: KeyShareSet,
  { frost, sha256 }: HolderDeps,
): Holders {
  // A chain may have been added to the epoch since.
  const passedOn = shareSet.chains.filter(({ chainId }) => change.chains.some((each) => each.chainId === chainId));
  const digest = digestOf({ ...shareSet, chains: passedOn }, sha256);
  const first = passedOn.find(({ chainId }) => chainId === change.chains[0]?.chainId);
  if (first === undefined) throw new Error(`expected shares of ${change.chains[0]?.chainId}, found none`);
  const attestation = frost.attest(first.share, sha256(concat(idBytes, digest)));
  return { digest, commitments: [...first.group.commitments], members: [{ member, attestation }] };
}

export class KnownHolders {
  readonly #named: NamedChange;
  readonly #deps: HolderDeps;
  /** By member: the key share set that it holds, and its own statement. */
  readonly #statements = new Map<number, { readonly shareSet: string; readonly holders: Holders }>();
  #proof: Holders | undefined;

  /** @param restored - a proof that this cosigner has verified before */
  constructor(named: NamedChange, deps: HolderDeps, restored: Holders | undefined) {
    this.#named = named;
    this.#deps = deps;
    this.#proof = restored;
  }

  /** Enough new members hold these shares. There is never a proof for others. */
  get proof(): Holders | undefined {
    return this.#proof;
  }

  /**
   * A member states that it holds its shares. Only its first statement counts, because a member
   * makes its shares once.
   *
   * @throws Problem `HOLDERS_REFUSED`
   */
  hear(member: number, holders: Holders): void {
    if (this.#statements.has(member)) return;
    if (holders.members.length !== 1 || holders.members[0]?.member !== member)
      throw refused('expected the statement of its sender alone, found another');
    this.#verify(holders);
    this.#statements.set(member, { shareSet: nameOf(holders), holders });
    this.#prove(nameOf(holders));
  }

  /** Somebody passes a proof on. @throws Problem `HOLDERS_REFUSED` */
  learn(proof: Holders): void {
    if (this.#proof !== undefined) return;
    const needed = holdersNeeded(this.#named.change);
    const found = new Set(proof.members.map(({ member }) => member)).size;
    if (found < needed || found !== proof.members.length)
      throw refused(`expected ${needed} different members, found ${found}`);
    this.#verify(proof);
    this.#proof = proof;
  }

  /** How many of these members hold shares of one key share set. */
  countOf(members: readonly number[]): number {
    const counts = new Map<string, number>();
    for (const member of members) {
      const shareSet = this.#statements.get(member)?.shareSet;
      if (shareSet !== undefined) counts.set(shareSet, (counts.get(shareSet) ?? 0) + 1);
    }
    return Math.max(0, ...counts.values());
  }

  #prove(shareSet: string): void {
    const same = [...this.#statements.values()].filter((each) => each.shareSet === shareSet);
    const [first] = same;
    if (this.#proof !== undefined || first === undefined || same.length < holdersNeeded(this.#named.change)) return;
    this.#proof = { ...first.holders, members: same.flatMap(({ holders }) => holders.members) };
  }

  #verify({ digest, commitments, members }: Holders): void {
    const { change, idBytes } = this.#named;
    const { frost, sha256 } = this.#deps;
    const groupKey = change.chains[0]?.commitments[0] ?? NOTHING;
    if (commitments.length !== change.threshold || !equalBytes(commitments[0] ?? NOTHING, groupKey))
      throw refused('expected shares of the same key with the new threshold, found others');
    const statement = sha256(concat(idBytes, digest));
    for (const { member, attestation } of members) {
      if (change.members.every(({ identifier }) => identifier !== member)) throw refused(`no new member is ${member}`);
      const key = readFromPeer('HOLDERS_REFUSED', isFrostErrorByPeer, () =>
        frost.verificationShareOf(commitments, member),
      );
      if (!frost.verifyAttestation(key, statement, attestation))
        throw refused(`expected member ${member} to have attested it, found another attestation`);
    }
  }
}

/** SHA-256 of what is public of a key share set. */
export function digestOf({ epoch, chains }: KeyShareSet, sha256: HolderDeps['sha256']): Uint8Array {
  const text = (value: string) => new TextEncoder().encode(value);
  const sorted = [...chains].sort((a, b) => (a.chainId < b.chainId ? -1 : 1));
  const parts = sorted.flatMap(({ chainId, group }) => [text(`${chainId.length} ${chainId}`), ...group.commitments]);
  return sha256(concat(text(epoch.name), ...parts));
}

/** Two members hold the same shares only if they state the same commitments, too. */
function nameOf({ digest, commitments }: Holders): string {
  return [digest, ...commitments].map((bytes) => bytes.toHex()).join(' ');
}

function refused(problem: string): Problem {
  return badInput('HOLDERS_REFUSED', problem);
}

/**
 * The end of an epoch is the change that follows on it, with such a proof. It proves itself to every member, whoever
 * forwards it. So no operator has to authorise it there: t members have passed the key on already.
 *
 * @returns the change; undefined if it does not follow on the epoch of this key share set
 * @throws Problem `HOLDERS_REFUSED` for a false proof
 */
export function readEnd(
  { change, holders }: EpochEnd,
  shareSet: KeyShareSet | undefined,
  deps: HolderDeps,
): NamedChange | undefined {
  if (change === undefined || holders === undefined || shareSet === undefined) return undefined;
  if (problemOf(change) !== undefined || problemAfter(change, shareSet) !== undefined) return undefined;
  const named = nameChange(change, deps.sha256);
  new KnownHolders(named, deps, undefined).learn(holders);
  return named;
}

/** Whether the epoch of this key share set can end so. */
export function isEndOf(shareSet: KeyShareSet | undefined, end: EpochEnd, deps: HolderDeps): boolean {
  try {
    return readEnd(end, shareSet, deps) !== undefined;
  } catch (error) {
    if (isProblem(error, 'peer-input')) return false;
    throw error;
  }
}
