/**
 * What this package asks of the cosigner. It is the same for every transport.
 *
 * This package parses the node's message. It refuses in its reply what can never be signed. For
 * everything else it encodes the canonical sign bytes with `sign-state`, and calls the backend. The
 * backend answers once. This package turns the outcome into the reply that the node expects.
 */

import type { RawBytesKind } from '@quorumsign/sign-state';

/** A vote or proposal to sign. */
export interface SignRequest {
  readonly chainId: string;
  /** Delimited canonical sign bytes of the vote or proposal. */
  readonly signBytes: Uint8Array;
  /**
   * Delimited canonical vote extension. It is present if the request is a non-nil precommit whose
   * extension is wanted, and only then.
   */
  readonly extensionSignBytes: Uint8Array | undefined;
  /** As a vote names it: up to 20 bytes. It is not signed. A proposal has none. */
  readonly validatorAddress?: Uint8Array | undefined;
}

/** Nanosecond timestamp as in the sign bytes. */
export interface SignedTimestamp {
  readonly seconds: bigint;
  readonly nanos: number;
}

/**
 * `denied` is final for the node: it never asks again. `gave-up` means that the node gets no
 * answer, and the connection is closed.
 */
export type SignOutcome =
  | {
      readonly kind: 'signed';
      /** 64 bytes. */
      readonly signature: Uint8Array;
      /**
       * The timestamp that was signed. It differs from the request's if an earlier signature is
       * sent again.
       */
      readonly timestamp: SignedTimestamp;
      readonly extensionSignature: Uint8Array | undefined;
    }
  | { readonly kind: 'denied' /** For the node's log: reason and last height/round/step. */; readonly message: string }
  | { readonly kind: 'gave-up'; readonly reason: string };

/**
 * Bytes that have no height, round and step. Exactly `bytes` is signed. See `sign-state`,
 * `raw-bytes.ts`.
 */
export interface RawSignRequest {
  readonly chainId: string;
  readonly kind: RawBytesKind;
  readonly bytes: Uint8Array;
}

export type RawSignOutcome =
  | { readonly kind: 'signed' /** 64 bytes. */; readonly signature: Uint8Array }
  | Exclude<SignOutcome, { kind: 'signed' }>;

export interface SignerBackend {
  /** The 32-byte Ed25519 public key of a chain, from memory. Undefined for an unknown chain. */
  publicKey(chainId: string): Uint8Array | undefined;
  /**
   * Answers a node's request for the key in place of `publicKey`, if the key depends on where that
   * node is. It may wait for a fraction of a second. Never rejects.
   */
  publicKeyForNode?(chainId: string): Promise<Uint8Array | undefined>;
  /**
   * Asks for a signature. `signal` aborts when the node has gone. The request is then withdrawn,
   * and the result is ignored. Never rejects.
   */
  sign(request: SignRequest, signal: AbortSignal): Promise<SignOutcome>;
  /**
   * Like `sign`, for raw bytes. The backend applies the chain's policy, so callers need not know
   * it. Never rejects.
   */
  signRaw(request: RawSignRequest, signal: AbortSignal): Promise<RawSignOutcome>;
  /**
   * Hears of a request that nobody could sign, such as one for another chain, with the reason. The
   * node only shows it in its own log.
   *
   * @param kind - `proposal`, `prevote`, `precommit`, `extension`, `second-extension`, `raw-bytes`,
   *   `public-key` or `unknown`
   */
  unanswerable?(reason: string, kind?: string): void;
}
