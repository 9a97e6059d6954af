/**
 * The expensive curve operations of libsodium, in its native build. They give the same
 * results as the WebAssembly build, in a fraction of the time.
 *
 * Operands pass through one block outside of the JavaScript heap, which is wiped after each call.
 * If native code got a small array itself, V8 would move that array and leave a copy behind.
 */

/** The functions of `sodium-native` that are used here. Those without a result throw on failure. */
interface Binding {
  crypto_core_ed25519_is_valid_point(point: Uint8Array): boolean;
  crypto_core_ed25519_add(out: Uint8Array, a: Uint8Array, b: Uint8Array): void;
  crypto_scalarmult_ed25519_noclamp(out: Uint8Array, scalar: Uint8Array, point: Uint8Array): void;
  crypto_scalarmult_ed25519_base_noclamp(out: Uint8Array, scalar: Uint8Array): void;
}

/** A constant, because the package has no types that the compiler could look for. */
const PACKAGE = 'sodium-native';
const SLOT_BYTES = 32;

/** libsodium has refused a point or a scalar. */
export class OperandsError extends Error {
  constructor(options?: ErrorOptions) {
    super('expected operands of prime order and not zero, found others', options);
  }
}

/** Each method is described at the method of the same name in `sodium.ts`. */
export class NativeCurve {
  readonly #binding: Binding;
  readonly #block = new Uint8Array(new ArrayBuffer(3 * SLOT_BYTES));
  readonly #left = this.#block.subarray(0, SLOT_BYTES);
  readonly #right = this.#block.subarray(SLOT_BYTES, 2 * SLOT_BYTES);
  readonly #out = this.#block.subarray(2 * SLOT_BYTES);

  constructor(binding: Binding) {
    this.#binding = binding;
  }

  /** @returns undefined if the package has no build that loads on this machine */
  static load(): Promise<NativeCurve | undefined> {
    return import(PACKAGE).then(
      (loaded: { default: Binding }) => new NativeCurve(loaded.default),
      () => undefined,
    );
  }

  isValidPoint(point: Uint8Array): boolean {
    return point.length === SLOT_BYTES && this.#binding.crypto_core_ed25519_is_valid_point(point);
  }

  addPoints(a: Uint8Array, b: Uint8Array): Uint8Array {
    return this.#two(a, b, this.#binding.crypto_core_ed25519_add);
  }

  multiplyBase(scalar: Uint8Array): Uint8Array {
    return this.#two(scalar, scalar, this.#binding.crypto_scalarmult_ed25519_base_noclamp);
  }

  multiplyPoint(scalar: Uint8Array, point: Uint8Array): Uint8Array {
    return this.#two(scalar, point, this.#binding.crypto_scalarmult_ed25519_noclamp);
  }

  #two(a: Uint8Array, b: Uint8Array, operation: (out: Uint8Array, a: Uint8Array, b: Uint8Array) => void): Uint8Array {
    try {
      this.#left.set(a);
      this.#right.set(b);
      operation(this.#out, this.#left, this.#right);
      return this.#out.slice();
    } catch (cause) {
      throw new OperandsError({ cause });
    } finally {
      this.#block.fill(0);
    }
  }
}
