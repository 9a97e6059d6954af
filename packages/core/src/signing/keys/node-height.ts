/**
 * For which height a node asks when it asks for the public key. The request has none. A node sends
 * it at its start and after every commit, and votes only while it has a key of the validator set. So
 * a node that was told the wrong key asks for no signature any more, and must still be told the
 * right one later.
 */

import { maxHeight } from '@quorumsign/sign-state';

/** A starting node of CometBFT asks for the key up to this often, without a commit between. */
export const REQUESTS_AT_START = 4;
/**
 * Requests for the key count as this many blocks at most. A node that restarts again and again
 * would otherwise get the next key long before its height.
 */
export const COUNTED_MAX = 10;

/** What one node has asked this cosigner. */
export interface NodeTrail {
  /** Of its last vote or proposal here, signed or not; undefined: it has asked for none. */
  readonly height: bigint | undefined;
  /** Whether the connection of that request is still open. A gRPC call leaves none. */
  readonly isConnected: boolean;
  /** Its requests for the key since, including the one that is answered now. */
  readonly keyRequests: number;
}

export interface ChainTops {
  /** The cluster's highest signed height, or its floor; 0: none. */
  readonly signed: bigint;
  /** The newest block of a live endpoint. */
  readonly tip: bigint | undefined;
}

export function nextHeight({ height, isConnected, keyRequests }: NodeTrail, { signed, tip }: ChainTops): bigint {
  if (height !== undefined && isConnected && keyRequests <= 1) return height + 1n;
  // The node has started, has come from another cosigner, or has let a height pass without a vote.
  const last = height ?? signed;
  if (tip !== undefined) return maxHeight(last, signed, tip) + 1n;
  // Without an endpoint, only its own requests show that the chain goes on without the validator.
  const commits = Math.min(keyRequests - (isConnected ? 1 : REQUESTS_AT_START), COUNTED_MAX);
  return maxHeight(last, signed, last + BigInt(commits)) + 1n;
}
