/**
 * Decodes the bytes of a privval `Message` into a {@link NodeRequest}. One code path serves every
 * family of nodes.
 *
 * `wire-shape.ts` checks the structure first. Then the generated decoder reads the message, and
 * drops unknown fields. Byte strings of the result are views of the input.
 */

import type { BlockId, Timestamp } from '@quorumsign/sign-state';
import {
  Message,
  type BlockID as WireBlockId,
  type Proposal as WireProposal,
  type Timestamp as WireTimestamp,
  type Vote as WireVote,
} from '../gen/privval/privval.js';
import { malformedMessage } from '../problems.js';
import { type NodeProposal, type NodeRequest, type NodeVote, RELAY_NOTES } from './node-message.js';
import { assertMessageShape } from './wire-shape.js';

/** Go's zero time, 0001-01-01T00:00:00Z. A node that leaves a timestamp out means this time. */
const YEAR_ONE_SECONDS = -62135596800n;
const EMPTY = new Uint8Array(0);

/**
 * Decodes one request.
 *
 * @param bytes - the protobuf `Message`, without its length prefix
 * @throws Problem `MESSAGE_MALFORMED`
 */
export function decodeRequest(bytes: Uint8Array): NodeRequest {
  const sum = decodeChecked(bytes).sum;
  switch (sum?.$case) {
    case 'pubKeyRequest':
      return { kind: 'pub-key', chainId: sum.pubKeyRequest.chainId };
    case 'signVoteRequest': {
      const { vote, chainId, skipExtensionSigning } = sum.signVoteRequest;
      return { kind: 'sign-vote', chainId, vote: toVote(vote), skipExtensionSigning };
    }
    case 'signProposalRequest': {
      const { proposal, chainId } = sum.signProposalRequest;
      return { kind: 'sign-proposal', chainId, proposal: toProposal(proposal) };
    }
    case 'pingRequest': {
      const relay = RELAY_NOTES.find((note) => note === sum.pingRequest.relay);
      return relay === undefined ? { kind: 'ping' } : { kind: 'ping', relay };
    }
    case 'signBytesRequest': {
      const { value, rawBytes, uniqueId } = sum.signBytesRequest;
      return { kind: 'sign-bytes', value, rawBytes, uniqueId };
    }
    default:
      return { kind: 'unknown' };
  }
}

/** @throws Problem `MESSAGE_MALFORMED` */
export function decodeChecked(bytes: Uint8Array): Message {
  assertMessageShape(bytes);
  try {
    return Message.decode(bytes);
  } catch (cause) {
    throw malformedMessage(0, 'a value out of range', { cause });
  }
}

export function toVote(vote: WireVote | undefined): NodeVote {
  return {
    type: vote?.type ?? 0,
    height: vote?.height ?? 0n,
    round: vote?.round ?? 0,
    blockId: toBlockId(vote?.blockId),
    timestamp: toTimestamp(vote?.timestamp),
    validatorAddress: vote?.validatorAddress ?? EMPTY,
    validatorIndex: vote?.validatorIndex ?? 0,
    extension: vote?.extension ?? EMPTY,
    nonRpExtension: vote?.nonRpExtension ?? EMPTY,
  };
}

export function toProposal(proposal: WireProposal | undefined): NodeProposal {
  return {
    type: proposal?.type ?? 0,
    height: proposal?.height ?? 0n,
    round: proposal?.round ?? 0,
    polRound: proposal?.polRound ?? 0,
    blockId: toBlockId(proposal?.blockId),
    timestamp: toTimestamp(proposal?.timestamp),
  };
}

/**
 * If all three parts are empty, the block id is nil. If any one is not, it is a real block id
 * (canonical forms, section 4.4).
 */
function toBlockId(blockId: WireBlockId | undefined): BlockId | undefined {
  const hash = blockId?.hash ?? EMPTY;
  const partSetTotal = blockId?.partSetHeader?.total ?? 0;
  const partSetHash = blockId?.partSetHeader?.hash ?? EMPTY;
  if (hash.length === 0 && partSetTotal === 0 && partSetHash.length === 0) return undefined;
  return { hash, partSetTotal, partSetHash };
}

function toTimestamp(timestamp: WireTimestamp | undefined): Timestamp {
  return timestamp === undefined
    ? { seconds: YEAR_ONE_SECONDS, nanos: 0 }
    : { seconds: timestamp.seconds, nanos: timestamp.nanos };
}
