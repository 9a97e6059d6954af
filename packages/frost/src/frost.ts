/**
 * The operations of FROST(Ed25519, SHA-512) on one loaded arithmetic. The cosigner and the
 * ceremonies use them.
 */

import { loadArithmetic } from './arithmetic.js';
import { type DealOptions, deal, randomSecret, secretFromHalf, secretFromSeed } from './dealer.js';
import { FrostError } from './errors.js';
import { checkGroup, checkShare, type GroupPublic, verificationShareOf } from './group.js';
import { type KeyGenerator, keyGenerator } from './key-generation.js';
import {
  generateNonces,
  type NonceCommitment,
  type NoncePair,
  parseCommitment,
  type RandomBytes,
} from './nonce-pair.js';
import { groupOfPoints, type PointsOptions, pointOf } from './points.js';
import { checkResharingDeal, combineResharing, dealResharing } from './resharing.js';
import type { ResharingDeal, ResharingPlan } from './resharing-plan.js';
import { assertScalar, isZero } from './scalar.js';
import { attest, verifyAttestation } from './schnorr-proof.js';
import { openSession, type SessionCommitment, type SigningSession } from './session.js';
import { SigningShare } from './signing-share.js';

export interface Frost {
  /** Clamped scalar of an Ed25519 seed, modulo the order; 32 bytes. */
  secretFromSeed(seed: Uint8Array): Uint8Array;
  /** The same for the first half of an expanded key, 32 bytes. */
  secretFromHalf(half: Uint8Array): Uint8Array;
  randomSecret(random: RandomBytes): Uint8Array;
  deal(options: DealOptions): { group: GroupPublic; shares: SigningShare[] };
  /** @throws FrostError `SCALAR_MALFORMED` */
  importShare(share: { identifier: number; epoch: number; bytes: Uint8Array }): SigningShare;
  checkGroup(group: GroupPublic): void;
  checkShare(share: SigningShare, group: GroupPublic): void;
  generateNonces(share: SigningShare, random: RandomBytes): NoncePair;
  parseCommitment(bytes: Uint8Array, identifier: number): NonceCommitment;
  openSession(group: GroupPublic, commitments: readonly SessionCommitment[]): SigningSession;
  /**
   * Attests a statement as the holder of a share. It is no signature of the group.
   *
   * @param statement - at most some hundred bytes; a digest of anything longer
   * @returns 64 bytes: a point, then a scalar, little-endian
   */
  attest(share: SigningShare, statement: Uint8Array): Uint8Array;
  /** Checks an attestation against the verification share of its holder. Never throws. */
  verifyAttestation(verificationShare: Uint8Array, statement: Uint8Array, attestation: Uint8Array): boolean;
  /**
   * Computes the verification share of a holder from a group's commitments.
   *
   * @returns a point, 32 bytes
   * @throws FrostError `POINT_MALFORMED`, `GROUP_INVALID` without commitments
   */
  verificationShareOf(commitments: readonly Uint8Array[], identifier: number): Uint8Array;
  /**
   * Computes what a dealer gives each holder of the new key share set. The same share, plan and
   * context give the same deals. So they can be sent again after a restart, and nothing has to be
   * stored.
   *
   * @param context - names this ceremony and no other, and also who each new holder is (the keys by
   *   which the holders are known). With the same context, a second holder with the same identifier
   *   would get what the first one got
   * @returns deals by new holder. The sub-shares are secret: the caller encrypts and wipes them
   * @throws FrostError `SIGNER_SET_INVALID`, `GROUP_INVALID` or `POINT_MALFORMED` for an invalid
   *   plan; `DEAL_INVALID` if the share's holder is not a dealer of the plan; `SHARE_FOREIGN`
   */
  dealResharing(plan: ResharingPlan, share: SigningShare, context: Uint8Array): ReadonlyMap<number, ResharingDeal>;
  /**
   * Checks what a dealer of the plan gave to a new holder. The caller has checked the plan's group
   * before (`checkGroup`).
   *
   * @throws FrostError `DEAL_INVALID` names the dealer; `SIGNER_SET_INVALID`, `GROUP_INVALID` or
   *   `POINT_MALFORMED` for an invalid plan
   */
  checkResharingDeal(plan: ResharingPlan, dealer: number, holder: number, deal: ResharingDeal): void;
  /**
   * Computes the new group and the holder's new share, from one deal of every dealer of the plan.
   * Checks each deal again, and the result. The caller must find out that all new holders have the
   * same group, before any of them uses it.
   *
   * @throws FrostError as `checkResharingDeal`. Also `SCALAR_MALFORMED` if the new share is zero,
   *   and `POINT_MALFORMED` if another holder's new share or a coefficient is zero. Then each deal
   *   is valid, but a dealer chose its own after it had seen the others
   */
  combineResharing(
    plan: ResharingPlan,
    holder: number,
    deals: ReadonlyMap<number, ResharingDeal>,
  ): { group: GroupPublic; share: SigningShare };
}

/** Operations on shares that another program dealt. A cosigner that runs does not need them. */
export interface ForeignShares {
  /** The point of a share, 32 bytes. It is public: the verification share of its holder. */
  pointOf(share: SigningShare): Uint8Array;
  /**
   * Computes the public part of a group from the points of all its shares.
   *
   * @throws FrostError `GROUP_INVALID` if they do not belong together, or belong to another
   *   threshold or key; `SHARE_FOREIGN` or `POINT_MALFORMED` if one of them is to blame
   */
  groupOfPoints(options: PointsOptions): GroupPublic;
}

/**
 * Loads the arithmetic and returns the operations.
 *
 * @throws Error if libsodium fails its self-test
 */
export async function loadFrost(): Promise<Frost & ForeignShares & KeyGenerator> {
  const arithmetic = await loadArithmetic();
  const { sodium } = arithmetic;
  return {
    ...keyGenerator(sodium),
    secretFromSeed: (seed) => secretFromSeed(sodium, seed),
    secretFromHalf: (half) => secretFromHalf(sodium, half),
    randomSecret: (random) => randomSecret(sodium, random),
    deal: (options) => deal(sodium, options),
    importShare: ({ identifier, epoch, bytes }) => {
      assertScalar(bytes, 'signing share', identifier);
      if (isZero(bytes))
        throw new FrostError({ code: 'SCALAR_MALFORMED', what: 'signing share (zero)', culprit: identifier });
      return new SigningShare(identifier, epoch, bytes.slice());
    },
    pointOf: (share) => pointOf(sodium, share),
    groupOfPoints: (options) => groupOfPoints(sodium, options),
    checkGroup: (group) => checkGroup(sodium, group),
    checkShare: (share, group) => checkShare(sodium, share, group),
    generateNonces: (share, random) => generateNonces(sodium, share, random),
    parseCommitment: (bytes, identifier) => parseCommitment(sodium, bytes, identifier),
    openSession: (group, commitments) => openSession(arithmetic, group, commitments),
    attest: (share, statement) => attest(sodium, share, statement),
    verifyAttestation: (verificationShare, statement, attestation) =>
      verifyAttestation(sodium, verificationShare, statement, attestation),
    verificationShareOf: (commitments, identifier) => verificationShareOf(sodium, commitments, identifier),
    dealResharing: (plan, share, context) => dealResharing(sodium, plan, share, context),
    checkResharingDeal: (plan, dealer, holder, deal) => checkResharingDeal(sodium, { plan, dealer, holder }, deal),
    combineResharing: (plan, holder, deals) => combineResharing(sodium, plan, holder, deals),
  };
}
