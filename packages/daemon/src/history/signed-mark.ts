/** Turns a signature from a place that others can write to into a mark. They can hide one, but not make one. */

import { createVerifier } from '@quorumsign/home';
import { type MarkRecord, tryParseSignBytes } from '@quorumsign/sign-state';

export interface Claimed {
  readonly signBytes: Uint8Array;
  readonly signature: Uint8Array;
}

const verify = createVerifier();

/**
 * @param key - the validator's public key, 32 bytes
 * @returns undefined if this key has not signed it, or not as a vote or proposal of this chain
 */
export function signedMark(
  { signBytes, signature }: Claimed,
  { chainId, key }: { readonly chainId: string; readonly key: Uint8Array },
  now: Date,
): MarkRecord | undefined {
  const message = tryParseSignBytes(signBytes);
  if (message?.chainId !== chainId || !verify(key, signBytes, signature)) return undefined;
  const { height, round, step } = message;
  return { chainId, height, round, step, signBytes: message, timeMs: now.getTime() };
}

/** @param entry - of a history, with base64 in both fields */
export function claimedBy(entry: { readonly bytes: string; readonly signature: string }): Claimed {
  return { signBytes: Buffer.from(entry.bytes, 'base64'), signature: Buffer.from(entry.signature, 'base64') };
}
