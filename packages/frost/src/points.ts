/**
 * The public part of a group whose shares another program dealt (Shamir). Of each share only its
 * point is known. The commitments to the polynomial are interpolated from t points. Then every
 * other point must lie on that polynomial too, and its value at 0 must be the group key.
 */

import { FrostError } from './errors.js';
import { assertIdentifiers, evaluate, type GroupPublic, IDENTITY } from './group.js';
import { equal, scalarOf } from './scalar.js';
import type { SigningShare } from './signing-share.js';
import type { Sodium } from './sodium.js';

export interface PointsOptions {
  readonly epoch: number;
  readonly threshold: number;
  /** Ed25519 public key, 32 bytes. */
  readonly groupKey: Uint8Array;
  /** The point of each share by its identifier, 32 bytes each. */
  readonly points: ReadonlyMap<number, Uint8Array>;
}

/** See `Frost.pointOf`. */
export function pointOf(sodium: Sodium, share: SigningShare): Uint8Array {
  return share.reveal((secret) => sodium.multiplyBase(secret));
}

/** See `Frost.groupOfPoints`. */
export function groupOfPoints(sodium: Sodium, options: PointsOptions): GroupPublic {
  const { epoch, threshold, groupKey, points } = options;
  const identifiers = [...points.keys()].sort((a, b) => a - b);
  assertIdentifiers(identifiers, threshold);
  if (!sodium.isValidPoint(groupKey))
    throw new FrostError({ code: 'POINT_MALFORMED', what: 'group key', culprit: undefined });
  for (const [culprit, point] of points)
    if (!sodium.isValidPoint(point)) throw new FrostError({ code: 'POINT_MALFORMED', what: 'share', culprit });
  const commitments = commitmentsOf(sodium, options, identifiers);
  if (commitments === undefined) throw misfit(sodium, options, identifiers);
  if (equal(commitments.at(-1) ?? IDENTITY, IDENTITY)) {
    const problem = `expected shares of threshold ${threshold}, found those of a lower one`;
    throw new FrostError({ code: 'GROUP_INVALID', problem });
  }
  const verificationShares = new Map([...points].sort(([a], [b]) => a - b));
  return { epoch, threshold, identifiers, groupKey, commitments, verificationShares };
}

/**
 * The error for points that do not fit together. It names the share if the others fit without it.
 */
function misfit(sodium: Sodium, options: PointsOptions, identifiers: readonly number[]): FrostError {
  const { threshold } = options;
  const fitsWithout = (culprit: number) =>
    commitmentsOf(
      sodium,
      options,
      identifiers.filter((each) => each !== culprit),
    ) !== undefined;
  // Any t − 1 points and the key are on some polynomial. So with t points nobody can be named.
  const [culprit, ...more] = identifiers.length > threshold ? identifiers.filter(fitsWithout) : [];
  if (culprit === undefined || more.length > 0) {
    const problem = `expected shares and a group key on one polynomial of threshold ${threshold}, found others`;
    return new FrostError({ code: 'GROUP_INVALID', problem });
  }
  const problem = 'it does not lie on the polynomial of the others';
  return new FrostError({ code: 'SHARE_FOREIGN', problem, culprit });
}

/** @returns undefined if the group key and the points of `identifiers` are not on one polynomial */
function commitmentsOf(
  sodium: Sodium,
  { threshold, groupKey, points }: PointsOptions,
  identifiers: readonly number[],
): Uint8Array[] | undefined {
  const point = (identifier: number) => points.get(identifier) ?? IDENTITY;
  const set = identifiers.slice(0, threshold);
  const weights = set.map((identifier) => basisPolynomial(sodium, set, identifier));
  const commitments = set.map((_, power) =>
    set.reduce<Uint8Array>(
      (sum, identifier, at) =>
        sodium.addPoints(sum, sodium.multiplyPoint(weights[at]?.[power] ?? IDENTITY, point(identifier))),
      IDENTITY,
    ),
  );
  const fits =
    equal(commitments[0] ?? IDENTITY, groupKey) &&
    identifiers.slice(threshold).every((each) => equal(evaluate(sodium, commitments, each), point(each)));
  return fits ? commitments : undefined;
}

/**
 * Coefficients of the polynomial that is 1 at `identifier` and 0 at the others of `set`, lowest
 * first. None is zero: each is a sum of products of positive numbers, up to its sign.
 */
function basisPolynomial(sodium: Sodium, set: readonly number[], identifier: number): Uint8Array[] {
  const zero = scalarOf(0);
  let numerator = [scalarOf(1)];
  let denominator = scalarOf(1);
  for (const other of set) {
    if (other === identifier) continue;
    const times = numerator.map((coefficient) => sodium.multiplyScalars(coefficient, scalarOf(other)));
    numerator = [zero, ...numerator].map((shifted, power) => sodium.subtractScalars(shifted, times[power] ?? zero));
    denominator = sodium.multiplyScalars(denominator, sodium.subtractScalars(scalarOf(identifier), scalarOf(other)));
  }
  const inverse = sodium.invertScalar(denominator);
  return numerator.map((coefficient) => sodium.multiplyScalars(coefficient, inverse));
}
