/**
 * Round two (RFC 9591 sections 5.2 and 5.3): one signer set, one list of commitments, one message.
 *
 * A session is opened without a message. R, the binding factors and the challenge are derived from
 * the full message, never from what a peer says about it. Each signer does this for itself. The
 * aggregate is not verified here. The caller verifies it natively, and asks for the culprits if
 * that fails.
 */

import type { Arithmetic } from './arithmetic.js';
import { FrostError } from './errors.js';
import type { GroupPublic } from './group.js';
import { h1, h2, h4, h5 } from './hash.js';
import { OperandsError } from './native-curve.js';
import type { NonceCommitment, NoncePair } from './nonce-pair.js';
import { assertScalar, equal, isCanonicalScalar, isZero, scalarOf } from './scalar.js';
import type { SigningShare } from './signing-share.js';
import type { Sodium } from './sodium.js';

export interface SessionCommitment {
  readonly identifier: number;
  readonly commitment: NonceCommitment;
}

/** A signer set and its commitments; no message yet. */
export interface SigningSession {
  /** Ascending. */
  readonly identifiers: readonly number[];
  bind(message: Uint8Array): BoundSession;
}

/** A session with its message. */
export interface BoundSession {
  /** The bytes that its shares sign. Do not change them. */
  readonly message: Uint8Array;
  /** R, 32 bytes. */
  readonly commitmentR: Uint8Array;
  /**
   * This holder's signature share, 32 bytes. The nonces count as used before anything is computed.
   *
   * @throws FrostError `SHARE_FOREIGN`, `NONCE_FOREIGN`, `NONCE_USED`, `SIGNER_SET_INVALID`;
   *   `POINT_MALFORMED` names the signer of a commitment that was not checked before
   */
  signShare(share: SigningShare, nonces: NoncePair): Uint8Array;
  /**
   * @throws FrostError `SHARE_INVALID`, `SCALAR_MALFORMED` or `POINT_MALFORMED`, naming the signer;
   *   `SIGNER_SET_INVALID`
   */
  verifyShare(identifier: number, signatureShare: Uint8Array): void;
  /** R || z, 64 bytes, not verified. @throws FrostError `SIGNER_SET_INVALID`, `SCALAR_MALFORMED` */
  aggregate(shares: ReadonlyMap<number, Uint8Array>): Uint8Array;
  /** Signers whose share does not verify. */
  culprits(shares: ReadonlyMap<number, Uint8Array>): number[];
}

/** @throws FrostError `SIGNER_SET_INVALID` */
export function openSession(
  arithmetic: Arithmetic,
  group: GroupPublic,
  list: readonly SessionCommitment[],
): SigningSession {
  const commitments = [...list].sort((a, b) => a.identifier - b.identifier);
  const identifiers = commitments.map((each) => each.identifier);
  if (commitments.length < group.threshold)
    throw invalid(`expected at least ${group.threshold} signers, found ${commitments.length}`);
  if (new Set(identifiers).size !== identifiers.length) throw invalid('expected each signer once');
  const stranger = identifiers.find((identifier) => !group.identifiers.includes(identifier));
  if (stranger !== undefined) throw invalid(`signer ${stranger} is not in the group`);
  const encoded = commitments.flatMap(({ identifier, commitment }) => [
    scalarOf(identifier),
    commitment.hiding,
    commitment.binding,
  ]);
  const digest = h5(arithmetic.sodium, ...encoded);
  return {
    identifiers,
    bind: (message) => new Bound({ arithmetic, group, commitments, identifiers, digest }, message),
  };
}

interface Context {
  readonly arithmetic: Arithmetic;
  readonly group: GroupPublic;
  readonly commitments: readonly SessionCommitment[];
  readonly identifiers: readonly number[];
  readonly digest: Uint8Array;
}

class Bound implements BoundSession {
  readonly #context: Context;
  readonly message: Uint8Array;
  readonly #signers = new Map<number, BoundCommitment>();
  #commitmentR: Uint8Array | undefined;
  #challenge: Uint8Array | undefined;

  constructor(context: Context, message: Uint8Array) {
    const { arithmetic, group, commitments, digest } = context;
    const { sodium } = arithmetic;
    this.#context = context;
    this.message = message;
    const messageDigest = h4(sodium, message);
    for (const { identifier, commitment } of commitments) {
      const factor = h1(sodium, group.groupKey, messageDigest, digest, scalarOf(identifier));
      this.#signers.set(identifier, { identifier, commitment, factor });
    }
  }

  get commitmentR(): Uint8Array {
    this.#commitmentR ??= this.#sumOfCommitments(undefined);
    return this.#commitmentR;
  }

  signShare(share: SigningShare, nonces: NoncePair): Uint8Array {
    const { arithmetic, group, identifiers } = this.#context;
    const { sodium, coefficients } = arithmetic;
    return nonces.use((hiding, binding) => {
      const culprit = share.identifier;
      const signer = this.#signers.get(culprit);
      if (share.epoch !== group.epoch) {
        throw new FrostError({
          code: 'SHARE_FOREIGN',
          problem: `expected epoch ${group.epoch}, found ${share.epoch}`,
          culprit,
        });
      }
      if (signer === undefined) throw invalid(`signer ${culprit} is not in the signer set`);
      const { commitment, factor } = signer;
      const own = nonces.commitment;
      if (!equal(commitment.hiding, own.hiding) || !equal(commitment.binding, own.binding)) {
        throw new FrostError({ code: 'NONCE_FOREIGN', culprit });
      }
      const boundNonce = sodium.multiplyScalars(binding, factor);
      const nonceSum = sodium.addScalars(hiding, boundNonce);
      // The signer's own term of R, as (d + rho e) B. This is the same point as D + rho E, and
      // cheaper.
      this.#commitmentR ??= this.#sumOfCommitments({ identifier: culprit, term: sodium.multiplyBase(nonceSum) });
      const coefficient = coefficients.of(identifiers, culprit);
      const weight = sodium.multiplyScalars(coefficient, this.#challengeOf(this.#commitmentR));
      const weighted = share.reveal((secret) => sodium.multiplyScalars(weight, secret));
      const signatureShare = sodium.addScalars(nonceSum, weighted);
      for (const secret of [boundNonce, weighted, nonceSum]) secret.fill(0);
      return signatureShare;
    });
  }

  /** R, the sum of D_i + rho_i E_i. One of these terms may be known already. */
  #sumOfCommitments(known: { readonly identifier: number; readonly term: Uint8Array } | undefined): Uint8Array {
    const { sodium } = this.#context.arithmetic;
    return [...this.#signers.values()]
      .map((signer) => (signer.identifier === known?.identifier ? known.term : termOf(sodium, signer)))
      .reduce((sum, term) => sodium.addPoints(sum, term));
  }

  #challengeOf(commitmentR: Uint8Array): Uint8Array {
    const { arithmetic, group } = this.#context;
    this.#challenge ??= h2(arithmetic.sodium, commitmentR, group.groupKey, this.message);
    return this.#challenge;
  }

  verifyShare(identifier: number, signatureShare: Uint8Array): void {
    const { arithmetic, group, identifiers } = this.#context;
    const { sodium, coefficients } = arithmetic;
    const signer = this.#signers.get(identifier);
    const verificationShare = group.verificationShares.get(identifier);
    if (signer === undefined || verificationShare === undefined)
      throw invalid(`signer ${identifier} is not in the signer set`);
    assertScalar(signatureShare, 'signature share', identifier);
    const coefficient = coefficients.of(identifiers, identifier);
    const weight = sodium.multiplyScalars(coefficient, this.#challengeOf(this.commitmentR));
    const valid =
      !isZero(signatureShare) &&
      satisfiesShareEquation(sodium, signer, { verificationShare, weight, share: signatureShare });
    if (!valid) throw new FrostError({ code: 'SHARE_INVALID', culprit: identifier });
  }

  aggregate(shares: ReadonlyMap<number, Uint8Array>): Uint8Array {
    const { arithmetic, identifiers } = this.#context;
    if (shares.size !== identifiers.length)
      throw invalid(`expected ${identifiers.length} shares, found ${shares.size}`);
    let sum: Uint8Array = new Uint8Array(32);
    for (const identifier of identifiers) {
      const share = shares.get(identifier);
      if (share === undefined) throw invalid(`expected a share of signer ${identifier}, found none`);
      assertScalar(share, 'signature share', identifier);
      sum = arithmetic.sodium.addScalars(sum, share);
    }
    const signature = new Uint8Array(64);
    signature.set(this.commitmentR);
    signature.set(sum, 32);
    return signature;
  }

  culprits(shares: ReadonlyMap<number, Uint8Array>): number[] {
    return [...shares.keys()].filter((identifier) => {
      const share = shares.get(identifier) ?? new Uint8Array();
      if (!isCanonicalScalar(share)) return true;
      try {
        this.verifyShare(identifier, share);
        return false;
      } catch (error) {
        if (error instanceof FrostError) return true;
        throw error;
      }
    });
  }
}

function invalid(problem: string): FrostError {
  return new FrostError({ code: 'SIGNER_SET_INVALID', problem });
}

// The two equations between points in a session (RFC 9591 sections 4.5 and 5.4). All of it is
// public.
//
// If a commitment is not a point, the error names its sender.

/** A signer's commitment with its binding factor. */
interface BoundCommitment {
  readonly identifier: number;
  readonly commitment: NonceCommitment;
  readonly factor: Uint8Array;
}

/**
 * A signer's term of R: D + rho E.
 *
 * @throws FrostError `POINT_MALFORMED` names the signer
 */
function termOf(sodium: Sodium, { identifier, commitment, factor }: BoundCommitment): Uint8Array {
  const bound = naming('binding commitment', identifier, () => sodium.multiplyPoint(factor, commitment.binding));
  return naming('hiding commitment', identifier, () => sodium.addPoints(commitment.hiding, bound));
}

/**
 * Whether z B = D + rho E + w Y.
 *
 * @param weight - w, the challenge times the signer's Lagrange coefficient
 * @param share - z, not zero
 * @throws FrostError `POINT_MALFORMED` names the signer
 */
function satisfiesShareEquation(
  sodium: Sodium,
  signer: BoundCommitment,
  { verificationShare, weight, share }: Record<'verificationShare' | 'weight' | 'share', Uint8Array>,
): boolean {
  const weighted = naming('verification share', signer.identifier, () =>
    sodium.multiplyPoint(weight, verificationShare),
  );
  return equal(sodium.multiplyBase(share), sodium.addPoints(termOf(sodium, signer), weighted));
}

/** Turns libsodium's refusal of an operand into an error that names the signer. */
function naming(what: string, culprit: number, compute: () => Uint8Array): Uint8Array {
  try {
    return compute();
  } catch (error) {
    if (!(error instanceof OperandsError)) throw error;
    throw new FrostError({ code: 'POINT_MALFORMED', what, culprit }, { cause: error });
  }
}
