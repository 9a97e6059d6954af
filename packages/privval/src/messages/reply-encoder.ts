/**
 * Encodes a {@link NodeReply} as a privval `Message`, in a form that every family of nodes reads.
 *
 * A public key is sent in the fields of all families at once. The reply to a vote repeats the vote
 * without its extensions. Nodes before v0.40 refuse a reply over 10240 bytes, and no node reads an
 * extension back.
 *
 * The timestamp is always there. Without it a node reads year 1, and its own vote fails
 * verification. Block ids and part set headers are written even when empty, as nodes do.
 */

import { Problem } from '@quorumsign/base';
import type { BlockId } from '@quorumsign/sign-state';
import { Message, type RemoteSignerError, type BlockID as WireBlockId } from '../gen/privval/privval.js';
import type { NodeReply, RefusableKind } from './node-message.js';

/**
 * Largest protobuf that nodes before v0.40 read from a signer (CometBFT `maxRemoteSignerMsgSize`).
 */
export const REPLY_BYTES_MAX = 10_240;
/** Longest reason sent to a node, in characters. Each has at most 3 bytes in UTF-8. */
export const REFUSAL_CHARACTERS_MAX = 1_000;

const EMPTY = new Uint8Array(0);
type Sum = NonNullable<Message['sum']>;

/**
 * Encodes one reply.
 *
 * @returns the protobuf `Message` without length prefix, at most {@link REPLY_BYTES_MAX} bytes
 * @throws Problem `REPLY_TOO_LARGE`. That would be a bug, because a request that would lead to
 *   it is refused earlier
 */
export function encodeReply(reply: NodeReply): Uint8Array {
  const bytes = Message.encode({ sum: toSum(reply) }).finish();
  if (bytes.length > REPLY_BYTES_MAX) {
    throw new Problem('REPLY_TOO_LARGE', `a reply of ${bytes.length} bytes, nodes read at most ${REPLY_BYTES_MAX}`);
  }
  return bytes;
}

function toSum(reply: NodeReply): Sum | undefined {
  switch (reply.kind) {
    case 'pub-key':
      return {
        $case: 'pubKeyResponse',
        pubKeyResponse: {
          pubKey: { ed25519: reply.publicKey },
          error: undefined,
          pubKeyBytes: reply.publicKey,
          pubKeyType: 'ed25519',
        },
      };
    case 'signed-vote':
      return signedVote(reply);
    case 'signed-proposal':
      return signedProposal(reply);
    case 'signed-bytes':
      return { $case: 'signBytesResponse', signBytesResponse: { signature: reply.signature, error: undefined } };
    case 'ping':
      return { $case: 'pingResponse', pingResponse: {} };
    case 'refused':
      return refusal(reply.request, { code: 0, description: reply.message.slice(0, REFUSAL_CHARACTERS_MAX) });
    case 'empty':
      return undefined;
  }
}

function signedVote(reply: Extract<NodeReply, { kind: 'signed-vote' }>): Sum {
  const { vote, timestamp, signature, extensionSignature, secondExtensionSignature } = reply;
  return {
    $case: 'signedVoteResponse',
    signedVoteResponse: {
      vote: {
        type: vote.type === 1 ? 1 : 2,
        height: vote.height,
        round: vote.round,
        blockId: toWireBlockId(vote.blockId),
        timestamp,
        validatorAddress: vote.validatorAddress,
        validatorIndex: vote.validatorIndex,
        signature,
        extension: EMPTY,
        extensionSignature: extensionSignature ?? EMPTY,
        nonRpExtension: EMPTY,
        nonRpExtensionSignature: secondExtensionSignature ?? EMPTY,
      },
      error: undefined,
    },
  };
}

function signedProposal(reply: Extract<NodeReply, { kind: 'signed-proposal' }>): Sum {
  const { proposal, timestamp, signature } = reply;
  return {
    $case: 'signedProposalResponse',
    signedProposalResponse: {
      proposal: {
        type: 32,
        height: proposal.height,
        round: proposal.round,
        polRound: proposal.polRound,
        blockId: toWireBlockId(proposal.blockId),
        timestamp,
        signature,
      },
      error: undefined,
    },
  };
}

/** The reply has only the error field. Nodes of every family only look whether it is there. */
function refusal(request: RefusableKind, error: RemoteSignerError): Sum {
  switch (request) {
    case 'pub-key':
      return {
        $case: 'pubKeyResponse',
        pubKeyResponse: { pubKey: undefined, error, pubKeyBytes: EMPTY, pubKeyType: '' },
      };
    case 'sign-vote':
      return { $case: 'signedVoteResponse', signedVoteResponse: { vote: undefined, error } };
    case 'sign-proposal':
      return { $case: 'signedProposalResponse', signedProposalResponse: { proposal: undefined, error } };
    case 'sign-bytes':
      return { $case: 'signBytesResponse', signBytesResponse: { signature: EMPTY, error } };
  }
}

function toWireBlockId(blockId: BlockId | undefined): WireBlockId {
  return {
    hash: blockId?.hash ?? EMPTY,
    partSetHeader: { total: blockId?.partSetTotal ?? 0, hash: blockId?.partSetHash ?? EMPTY },
  };
}
