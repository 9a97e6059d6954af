/** Commitments as they go between cosigners: in batches for one signer set. */

import type { NonceCommitment as CommitmentPoints } from '@quorumsign/frost';
import type { NonceBatch, NonceCommitment } from '../../gen/cosigner/cosigner.js';
import { isFrostErrorByPeer } from '../errors.js';
import type { CoreDeps, CoreMember, CoreOptions } from '../types.js';

/** Pairs made for one request. */
export const NONCES_PER_BATCH_MAX = 4;

/** Whether t members are named, each once and in ascending order. */
export function isSignerSet(signerSet: readonly number[], { members, threshold }: CoreOptions): boolean {
  const known = signerSet.every((each) => members.some((member) => member.identifier === each));
  const ascending = signerSet.every((each, at) => at === 0 || each > (signerSet[at - 1] ?? 0));
  return known && ascending && signerSet.length === threshold;
}

/** The commitments that a member may publish in a batch: its own, for a set that it is in. */
export function publishedBy({ signerSet, commitments }: NonceBatch, member: number): NonceCommitment[] {
  if (!signerSet.includes(member)) return [];
  return commitments
    .slice(0, NONCES_PER_BATCH_MAX)
    .filter(({ identifier, commitment }) => identifier === member && commitment.length === 64);
}

/** Decodes and checks the points of a commitment. @returns undefined if the peer sent bad points */
export function checkPoints(
  { identifier, commitment }: NonceCommitment,
  from: CoreMember,
  { frost, emit }: CoreDeps,
): CommitmentPoints | undefined {
  try {
    return frost.parseCommitment(commitment, identifier);
  } catch (error) {
    if (!isFrostErrorByPeer(error)) throw error;
    emit({ kind: 'event', event: { kind: 'bad-frame', peer: from.name, reason: error.message } });
    return undefined;
  }
}
