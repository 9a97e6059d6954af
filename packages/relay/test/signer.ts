/** Requests as a node writes them, and replies as an honest cluster gives them. */

import { sign } from 'node:crypto';
import { checkProposal, checkVote, type NodeReply, type NodeRequest } from '@quorumsign/privval';
import { encodeCelestiaRawBytes } from '@quorumsign/sign-state';
import { exportPublicKey, importSecretKey } from '../../privval/src/secret-connection/raw-keys.js';
import { pubKeyRequest, signVoteRequest, type TestVote } from '../../privval/src/test-node/node-messages.js';
import { importKey } from '../src/shell/served-chain.js';

export const CHAIN = 'test-chain';
export const BLOCK = { hash: Buffer.alloc(32, 1), partSetTotal: 1, partSetHash: Buffer.alloc(32, 2) };
export const [KEY, NEXT_KEY] = [keyOf(1), keyOf(2)];
export const KEY_REQUEST = pubKeyRequest(CHAIN);

function keyOf(fill: number) {
  const secret = importSecretKey('ed25519', Buffer.alloc(32, fill));
  return { ...importKey(exportPublicKey(secret)), sign: (bytes: Uint8Array) => sign(null, bytes, secret) };
}

export function voteAt(height: number, more: Partial<TestVote> = {}): TestVote {
  const timestamp = { seconds: 1_700_000_000n, nanos: 5 };
  return { type: 'precommit', height: BigInt(height), round: 0, blockId: BLOCK, timestamp, ...more };
}

export function voteRequest(height = 1, more: Partial<TestVote> = {}, key = KEY): Uint8Array {
  return signVoteRequest(voteAt(height, more), {
    chainId: CHAIN,
    validatorAddress: key.address,
    skipExtensionSigning: false,
  });
}

export function honestReply(request: NodeRequest, key = KEY): NodeReply {
  switch (request.kind) {
    case 'pub-key':
      return { kind: 'pub-key', publicKey: key.bytes };
    case 'sign-vote': {
      const { vote } = request;
      const checked = checkVote(vote, { ...request, signExtensions: 'when-wanted', secondExtension: true });
      if (checked.kind === 'refused') throw new Error(checked.message);
      const { signBytes, extensionSignBytes } = checked.signRequest;
      return {
        kind: 'signed-vote',
        vote,
        timestamp: vote.timestamp,
        signature: key.sign(signBytes),
        extensionSignature: extensionSignBytes && key.sign(extensionSignBytes),
        secondExtensionSignature: vote.nonRpExtension.length > 0 ? key.sign(vote.nonRpExtension) : undefined,
      };
    }
    case 'sign-proposal': {
      const { proposal } = request;
      const checked = checkProposal(proposal, request);
      if (checked.kind === 'refused') throw new Error(checked.message);
      return {
        kind: 'signed-proposal',
        proposal,
        timestamp: proposal.timestamp,
        signature: key.sign(checked.signRequest.signBytes),
      };
    }
    case 'sign-bytes': {
      const bytes = request.uniqueId === '' ? request.value : encodeCelestiaRawBytes({ ...request, chainId: CHAIN });
      return { kind: 'signed-bytes', signature: key.sign(bytes) };
    }
    default:
      return { kind: 'ping' };
  }
}
