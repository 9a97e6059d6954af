/**
 * The two arithmetics that this package uses: libsodium for secrets and hashes, and our own module
 * of points (`edwards.ts`) for public data.
 */

import { Edwards } from './edwards.js';
import { assertAgreement } from './edwards-self-test.js';
import { LagrangeCoefficients } from './lagrange.js';
import { NativeCurve } from './native-curve.js';
import { Sodium } from './sodium.js';

export interface Arithmetic {
  readonly sodium: Sodium;
  readonly edwards: Edwards;
  /** Undefined where libsodium has no native build. */
  readonly native: NativeCurve | undefined;
  readonly coefficients: LagrangeCoefficients;
}

/**
 * Loads both and compares them.
 *
 * @param base64 - another build of the module of points; tests pass a broken one
 * @throws Error if they disagree
 */
export async function loadArithmetic(base64?: string): Promise<Arithmetic> {
  const native = await NativeCurve.load();
  const [sodium, edwards] = await Promise.all([Sodium.load(native), Edwards.load(base64)]);
  assertAgreement(edwards, sodium);
  return { sodium, edwards, native, coefficients: new LagrangeCoefficients(sodium) };
}
