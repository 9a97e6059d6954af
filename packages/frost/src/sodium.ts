/**
 * libsodium's curve and hash operations through its raw pointers, on memory of our own.
 *
 * The usual wrappers leave copies of their secret inputs in the WebAssembly heap. Here every
 * operand is copied into one fixed block, and every operation on secrets wipes the block before it
 * returns. Only checks of points, which are public, leave their inputs there. The
 * view of the heap is looked up at each use, because it is replaced when the memory grows.
 *
 * Operations on points go to the native build, where there is one (`native-curve.ts`).
 */

import sodium from 'libsodium-wrappers-sumo';
import { type NativeCurve, OperandsError } from './native-curve.js';

/**
 * The functions of the WebAssembly module that are used here. The package's types do not have them.
 */
interface RawSodium {
  readonly HEAPU8: Uint8Array;
  _malloc(size: number): number;
  _free(pointer: number): void;
  _crypto_core_ed25519_is_valid_point(point: number): number;
  _crypto_core_ed25519_add(out: number, a: number, b: number): number;
  _crypto_core_ed25519_scalar_mul(out: number, a: number, b: number): void;
  _crypto_core_ed25519_scalar_add(out: number, a: number, b: number): void;
  _crypto_core_ed25519_scalar_sub(out: number, a: number, b: number): void;
  _crypto_core_ed25519_scalar_invert(out: number, a: number): number;
  _crypto_core_ed25519_scalar_reduce(out: number, a: number): void;
  _crypto_scalarmult_ed25519_noclamp(out: number, scalar: number, point: number): number;
  _crypto_scalarmult_ed25519_base_noclamp(out: number, scalar: number): number;
  _crypto_hash_sha512(out: number, message: number, lengthLow: number, lengthHigh: number): number;
}

const SLOT_BYTES = 64;
const MESSAGE_BYTES = 16 * 1024;

export class Sodium {
  readonly #raw: RawSodium;
  readonly #native: NativeCurve | undefined;
  /** Three slots of 64 bytes (two inputs, one output), then room for a message. */
  readonly #block: number;

  private constructor(raw: RawSodium, native: NativeCurve | undefined) {
    this.#native = native;
    this.#raw = raw;
    this.#block = raw._malloc(3 * SLOT_BYTES + MESSAGE_BYTES);
    if (this.#block === 0) throw new Error('expected memory from libsodium, found none');
  }

  /** Waits for the WebAssembly module. */
  static async load(native?: NativeCurve): Promise<Sodium> {
    await sodium.ready;
    // The module's own exports are not in the package's types.
    return new Sodium((sodium as unknown as { libsodium: RawSodium }).libsodium, native);
  }

  /** Whether the point is canonical, on the curve, of prime order and not the identity. */
  isValidPoint(point: Uint8Array): boolean {
    if (this.#native !== undefined) return this.#native.isValidPoint(point);
    if (point.length !== 32) return false;
    this.#put(0, point);
    return this.#raw._crypto_core_ed25519_is_valid_point(this.#block) === 1;
  }

  /** @throws Error for points not on the curve; callers have checked theirs before */
  addPoints(a: Uint8Array, b: Uint8Array): Uint8Array {
    if (this.#native !== undefined) return this.#native.addPoints(a, b);
    return this.#two(a, b, (out, left, right) => this.#raw._crypto_core_ed25519_add(out, left, right));
  }

  addScalars(a: Uint8Array, b: Uint8Array): Uint8Array {
    return this.#two(a, b, (out, left, right) => void this.#raw._crypto_core_ed25519_scalar_add(out, left, right));
  }

  subtractScalars(a: Uint8Array, b: Uint8Array): Uint8Array {
    return this.#two(a, b, (out, left, right) => void this.#raw._crypto_core_ed25519_scalar_sub(out, left, right));
  }

  multiplyScalars(a: Uint8Array, b: Uint8Array): Uint8Array {
    return this.#two(a, b, (out, left, right) => void this.#raw._crypto_core_ed25519_scalar_mul(out, left, right));
  }

  /** @throws Error for zero */
  invertScalar(a: Uint8Array): Uint8Array {
    return this.#two(a, a, (out, left) => this.#raw._crypto_core_ed25519_scalar_invert(out, left));
  }

  /** Reduces 64 bytes, little-endian, modulo the group order. */
  reduce(wide: Uint8Array): Uint8Array {
    return this.#two(wide, wide, (out, left) => void this.#raw._crypto_core_ed25519_scalar_reduce(out, left));
  }

  /** scalar × base point, in constant time. @throws Error for zero */
  multiplyBase(scalar: Uint8Array): Uint8Array {
    if (this.#native !== undefined) return this.#native.multiplyBase(scalar);
    return this.#two(scalar, scalar, (out, left) => this.#raw._crypto_scalarmult_ed25519_base_noclamp(out, left));
  }

  /** scalar × point, in constant time. @throws Error for a zero scalar or a point of small order */
  multiplyPoint(scalar: Uint8Array, point: Uint8Array): Uint8Array {
    if (this.#native !== undefined) return this.#native.multiplyPoint(scalar, point);
    return this.#two(scalar, point, (out, left, right) =>
      this.#raw._crypto_scalarmult_ed25519_noclamp(out, left, right),
    );
  }

  /** SHA-512 of the parts, one after the other; 64 bytes. */
  sha512(...parts: readonly Uint8Array[]): Uint8Array {
    const length = parts.reduce((sum, part) => sum + part.length, 0);
    const large = length > MESSAGE_BYTES;
    const message = large ? this.#raw._malloc(length) : this.#block + 3 * SLOT_BYTES;
    if (message === 0) throw new Error(`expected ${length} bytes of memory from libsodium, found none`);
    let at = message;
    for (const part of parts) {
      this.#raw.HEAPU8.set(part, at);
      at += part.length;
    }
    try {
      const out = this.#block + 2 * SLOT_BYTES;
      this.#raw._crypto_hash_sha512(out, message, length, 0);
      return this.#raw.HEAPU8.slice(out, out + SLOT_BYTES);
    } finally {
      this.#wipe();
      this.#raw.HEAPU8.fill(0, message, message + length);
      if (large) this.#raw._free(message);
    }
  }

  #two(
    a: Uint8Array,
    b: Uint8Array,
    operation: (out: number, left: number, right: number) => number | undefined,
  ): Uint8Array {
    this.#put(0, a);
    this.#put(1, b);
    const out = this.#block + 2 * SLOT_BYTES;
    const failed = operation(out, this.#block, this.#block + SLOT_BYTES) ?? 0;
    const result = this.#raw.HEAPU8.slice(out, out + 32);
    this.#wipe();
    if (failed !== 0) throw new OperandsError();
    return result;
  }

  #put(slot: number, bytes: Uint8Array): void {
    if (bytes.length > SLOT_BYTES) throw new Error(`impossible: an operand of ${bytes.length} bytes`);
    this.#raw.HEAPU8.set(bytes, this.#block + slot * SLOT_BYTES);
  }

  #wipe(): void {
    this.#raw.HEAPU8.fill(0, this.#block, this.#block + 3 * SLOT_BYTES);
  }
}
