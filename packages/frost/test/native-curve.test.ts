import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { loadArithmetic } from '../src/arithmetic.js';
import { NativeCurve } from '../src/native-curve.js';
import { Sodium } from '../src/sodium.js';
import { random } from './native.js';

const { Point } = ed25519;
const native = await NativeCurve.load();
const [fast, portable] = [await Sodium.load(native), await Sodium.load()];
const bytes = fc.uint8Array({ minLength: 32, maxLength: 32 });
const torsion = ED25519_TORSION_SUBGROUP.map((hex) => Point.fromHex(hex));

function outcomeOf(compute: () => unknown): unknown {
  try {
    return compute();
  } catch (error) {
    return String(error);
  }
}

describe('the native build of libsodium', () => {
  it('loads on this machine', () => {
    expect(native).toBeDefined();
  });

  it('gives the results and the errors of the WebAssembly build', async () => {
    const scalar = fc.oneof(bytes, fc.constant(new Uint8Array(32)));
    const point = fc.oneof(
      bytes,
      bytes.map((seed) => ed25519.getPublicKey(seed)),
      fc.constantFrom(...torsion.map((each) => each.toBytes())),
    );
    await fc.assert(
      fc.property(scalar, point, point, (s, p, q) => {
        const outcomes = (sodium: Sodium) =>
          [
            () => sodium.isValidPoint(p),
            () => sodium.isValidPoint(p.subarray(1)),
            () => sodium.addPoints(p, q),
            () => sodium.multiplyBase(s),
            () => sodium.multiplyPoint(s, p),
          ].map(outcomeOf);
        expect(outcomes(fast)).toEqual(outcomes(portable));
      }),
    );
  });

  it('refuses every point with a part of small order, as the WebAssembly build does', () => {
    const point = Point.fromBytes(ed25519.getPublicKey(random(32)));
    for (const small of torsion) {
      for (const sodium of [fast, portable])
        expect(sodium.isValidPoint(point.add(small).toBytes())).toBe(small.equals(Point.ZERO));
    }
  });

  it.each([false, true])('leaves no secret in its memory (the operation fails: %s)', (fails) => {
    let memory: Uint8Array = new Uint8Array();
    const operation = (_out: Uint8Array, scalar: Uint8Array) => {
      memory = new Uint8Array(scalar.buffer);
      if (fails) throw new Error('status: -1');
    };
    const curve = new NativeCurve({
      crypto_core_ed25519_is_valid_point: () => true,
      crypto_core_ed25519_add: operation,
      crypto_scalarmult_ed25519_noclamp: operation,
      crypto_scalarmult_ed25519_base_noclamp: operation,
    });
    outcomeOf(() => curve.multiplyBase(random(32)));
    expect(memory).toEqual(new Uint8Array(96));
  });

  it('is not needed: without it the arithmetic loads and passes its self-test', async () => {
    vi.doMock('sodium-native', () => {
      throw new Error('no build for this machine');
    });
    expect((await loadArithmetic()).native).toBeUndefined();
    vi.doUnmock('sodium-native');
  });
});
