/** The node's side of the messages, as far as a relay needs it. No message here has its length prefix. */

import { Message, type RemoteSignerError } from '../gen/privval/privval.js';
import type { NodeReply, RefusableKind, RelayNote } from './node-message.js';
import { decodeChecked, toProposal, toVote } from './request-decoder.js';

const EMPTY = new Uint8Array(0);

export function encodeKeyRequest(chainId: string): Uint8Array {
  return Message.encode({ sum: { $case: 'pubKeyRequest', pubKeyRequest: { chainId } } }).finish();
}

/** A signer that knows no relay takes it for a plain ping. */
export function encodeRelayPing(relay: RelayNote): Uint8Array {
  return Message.encode({ sum: { $case: 'pingRequest', pingRequest: { relay } } }).finish();
}

/**
 * Decodes a signer's reply. It checks no signature and no length.
 *
 * @throws Problem `MESSAGE_MALFORMED`
 */
export function decodeReply(bytes: Uint8Array): NodeReply {
  const { sum } = decodeChecked(bytes);
  switch (sum?.$case) {
    case 'pubKeyResponse': {
      const { error, pubKey, pubKeyBytes } = sum.pubKeyResponse;
      return error ? refusal('pub-key', error) : { kind: 'pub-key', publicKey: pubKey?.ed25519 ?? pubKeyBytes };
    }
    case 'signedVoteResponse': {
      const { error, vote: found } = sum.signedVoteResponse;
      if (error) return refusal('sign-vote', error);
      const vote = toVote(found);
      return {
        kind: 'signed-vote',
        vote,
        timestamp: vote.timestamp,
        signature: found?.signature ?? EMPTY,
        extensionSignature: unlessEmpty(found?.extensionSignature),
        secondExtensionSignature: unlessEmpty(found?.nonRpExtensionSignature),
      };
    }
    case 'signedProposalResponse': {
      const { error, proposal: found } = sum.signedProposalResponse;
      if (error) return refusal('sign-proposal', error);
      const proposal = toProposal(found);
      return { kind: 'signed-proposal', proposal, timestamp: proposal.timestamp, signature: found?.signature ?? EMPTY };
    }
    case 'signBytesResponse': {
      const { error, signature } = sum.signBytesResponse;
      return error ? refusal('sign-bytes', error) : { kind: 'signed-bytes', signature };
    }
    case 'pingResponse':
      return { kind: 'ping' };
    default:
      return { kind: 'empty' };
  }
}

function refusal(request: RefusableKind, { description }: RemoteSignerError): NodeReply {
  return { kind: 'refused', request, message: description };
}

function unlessEmpty(bytes: Uint8Array | undefined): Uint8Array | undefined {
  return bytes?.length === 0 ? undefined : bytes;
}
