/** Computes the parameters of one run of a key generation. All members must get the same result. */

import type { KeyContribution } from '@quorumsign/frost';
import { KeyContext } from '../gen/cosigner/key-generation.js';
import { concat } from '../signing/bytes.js';
import type { KeyGenerationDeps, Member, Situation } from './types.js';

const LABEL = new TextEncoder().encode('quorumsign key generation 1');
export const NONCE_BYTES = 16;

export interface RunPlan {
  readonly chainId: string;
  readonly threshold: number;
  /** Number of the epoch. */
  readonly epoch: number;
  /** The members, in ascending order of their identifiers. */
  readonly members: readonly Member[];
  /**
   * Whether this run only finishes an earlier one. All members then have their shares already, and
   * none contributes.
   */
  readonly finishes: boolean;
  /**
   * A 64-byte hash that identifies the run. It is unique, because it includes random bytes from
   * every member.
   */
  readonly context: Uint8Array;
}

export function byIdentifier(members: readonly Member[]): Member[] {
  return [...members].sort((a, b) => a.identifier - b.identifier);
}

/** @param nonces - the random bytes of each member, in ascending order of the identifiers */
export function planRun(
  { cluster, epoch, threshold, members: all }: Situation,
  { chainId, nonces, finishes }: { chainId: string; nonces: readonly Uint8Array[]; finishes: boolean },
  sha512: KeyGenerationDeps['sha512'],
): RunPlan {
  const members = byIdentifier(all);
  const context = KeyContext.encode({
    cluster,
    epoch: epoch.number,
    epochName: epoch.name,
    chainId,
    threshold,
    members: members.map(({ name, identifier }, at) => ({ name, identifier, nonce: nonces[at] ?? new Uint8Array() })),
    finishes,
  }).finish();
  return { chainId, threshold, epoch: epoch.number, members, finishes, context: sha512(concat(LABEL, context)) };
}

/**
 * Returns the SHA-256 of the context and of each member's commitments and proof, in the order of
 * the members.
 */
export function transcriptOf(
  { members, context }: RunPlan,
  contributions: ReadonlyMap<number, KeyContribution>,
  sha256: KeyGenerationDeps['sha256'],
): Uint8Array {
  const publicValues = members.flatMap(({ identifier }) => {
    const { commitments = [], proof = new Uint8Array() } = contributions.get(identifier) ?? {};
    return [...commitments, proof];
  });
  return sha256(concat(context, ...publicValues));
}
