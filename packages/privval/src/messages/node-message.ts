/**
 * The requests of a node and the replies to it, as domain values. There are no optional parts. An
 * absent part has the value that a node means by it.
 *
 * An absent timestamp is year 1 (Go's zero time), an absent block id is nil, and an absent vote is
 * an empty one. All other values are as the node sent them. `sign-checks.ts` checks whether they
 * can be signed.
 */

import type { BlockId, Timestamp } from '@quorumsign/sign-state';

/**
 * A vote as received. Integers are in the range of their protobuf type. Nothing else is checked
 * yet.
 */
export interface NodeVote {
  /** 1 prevote, 2 precommit. Anything else is refused. */
  readonly type: number;
  readonly height: bigint;
  readonly round: number;
  /** Undefined for nil. */
  readonly blockId: BlockId | undefined;
  readonly timestamp: Timestamp;
  readonly validatorAddress: Uint8Array;
  readonly validatorIndex: number;
  readonly extension: Uint8Array;
  /** CometBFT v2.0 only. */
  readonly nonRpExtension: Uint8Array;
}

/** A proposal as received. */
export interface NodeProposal {
  /** 32. Anything else is refused. */
  readonly type: number;
  readonly height: bigint;
  readonly round: number;
  /** -1 for none. */
  readonly polRound: number;
  readonly blockId: BlockId | undefined;
  readonly timestamp: Timestamp;
}

/**
 * What a relay says in each ping.
 *
 * - `asked`: the node uses the relay, and the relay asks this cosigner first.
 * - `spare`: the same, but it asks another cosigner first.
 * - `other-signer`: the node has not taken the relay's connection.
 * - `node-away`: the relay cannot reach the node.
 * - `waiting`: too few cosigners have told it the key, so it does not dial the node.
 */
export const RELAY_NOTES = ['asked', 'spare', 'other-signer', 'node-away', 'waiting'] as const;
export type RelayNote = (typeof RELAY_NOTES)[number];

export type NodeRequest =
  | { readonly kind: 'pub-key'; readonly chainId: string }
  | {
      readonly kind: 'sign-vote';
      readonly chainId: string;
      readonly vote: NodeVote;
      readonly skipExtensionSigning: boolean;
    }
  | { readonly kind: 'sign-proposal'; readonly chainId: string; readonly proposal: NodeProposal }
  | {
      readonly kind: 'sign-bytes';
      /** CometBFT v1.0: the bytes to sign. Celestia: the chain id, in UTF-8. */
      readonly value: Uint8Array;
      /** Celestia only. */
      readonly rawBytes: Uint8Array;
      readonly uniqueId: string;
    }
  | { readonly kind: 'ping'; readonly relay?: RelayNote }
  /** An empty message, a message from a later version, or one that only signers send. */
  | { readonly kind: 'unknown' };

/** Requests that are answered with an error of their own type. */
export type RefusableKind = 'pub-key' | 'sign-vote' | 'sign-proposal' | 'sign-bytes';

export type NodeReply =
  | { readonly kind: 'pub-key' /** 32 bytes, Ed25519. */; readonly publicKey: Uint8Array }
  | {
      readonly kind: 'signed-vote';
      readonly vote: NodeVote;
      readonly timestamp: Timestamp;
      readonly signature: Uint8Array;
      readonly extensionSignature: Uint8Array | undefined;
      /** v2.0 only. */
      readonly secondExtensionSignature: Uint8Array | undefined;
    }
  | {
      readonly kind: 'signed-proposal';
      readonly proposal: NodeProposal;
      readonly timestamp: Timestamp;
      readonly signature: Uint8Array;
    }
  | { readonly kind: 'signed-bytes'; readonly signature: Uint8Array }
  | { readonly kind: 'ping' }
  | { readonly kind: 'refused'; readonly request: RefusableKind; readonly message: string }
  /** The reference signer's answer to an unknown message. */
  | { readonly kind: 'empty' };
