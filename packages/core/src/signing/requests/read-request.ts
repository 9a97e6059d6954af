/**
 * Reads a node's request strictly. A request that cannot be signed is refused here, with a reason
 * for the node.
 */

import { assertExtensionOf, type ParsedSignBytes, SignStateError } from '@quorumsign/sign-state';
import type { HeldRequest, IncomingRequest } from '../types.js';

export interface Reading {
  /** Strict, as `parseSignBytes`. */
  parse(signBytes: Uint8Array): ParsedSignBytes;
  sha256(bytes: Uint8Array): Uint8Array;
  readonly nowMs: number;
  /** The longest that a request is held. */
  readonly holdMsMax: number;
}

/** @returns the request, or the reason to refuse it */
export function readRequest(
  asked: IncomingRequest,
  { parse, sha256, nowMs, holdMsMax }: Reading,
): HeldRequest | SignStateError {
  const { id, node, key, origin, answer, extensionSignBytes: bytes } = asked;
  try {
    const message = parse(asked.signBytes);
    if (bytes !== undefined) assertExtensionOf(message, bytes);
    const extension = bytes && { bytes, hash: sha256(bytes).toHex() };
    const deadlineMs = nowMs + Math.min(asked.holdMs, holdMsMax);
    return { id, node, key, message, extension, arrivedMs: nowMs, deadlineMs, origin, answer, forwardedTo: undefined };
  } catch (error) {
    // A denial is final for a node. So a bug in this cosigner must never become a denial.
    if (error instanceof SignStateError) return error;
    throw error;
  }
}
