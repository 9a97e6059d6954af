/**
 * Answers one call of a node to `tendermint.privval.PrivValidatorAPI`, with the request handling of
 * the raw transports.
 */

import { status } from '@grpc/grpc-js';
import { isProblem } from '@quorumsign/base';
import { encodeDelimited } from '../messages/framing.js';
import { encodeReply } from '../messages/reply-encoder.js';
import { decodeRequest } from '../messages/request-decoder.js';
import { brokenContract } from '../problems.js';
import { handleRequest, type RequestContext } from '../requests/request-handler.js';
import type { SignerBackend } from '../signer-backend.js';

/**
 * The body of a call is the content of one field of the `Message` of the raw transports. So one
 * parser, one encoder and one set of strict checks serve both. The method decides which field.
 */
export const METHODS = {
  GetPubKey: { request: 1, response: 2 },
  SignVote: { request: 3, response: 4 },
  SignProposal: { request: 5, response: 6 },
} as const;
export type Method = keyof typeof METHODS;

/**
 * The body of a reply `Message`, as a view of its bytes.
 *
 * @throws Problem `BACKEND_OUTCOME_INVALID` for the reply of another method
 */
function unwrapReply(method: Method, message: Uint8Array): Uint8Array {
  if (message[0] !== ((METHODS[method].response << 3) | 2))
    throw brokenContract(`a reply that is not one of ${method}`);
  let at = 1;
  while ((message[at] ?? 0) >= 0x80) at++;
  return message.subarray(at + 1);
}

/**
 * Answers one call.
 *
 * @param body - PubKeyRequest, SignVoteRequest or SignProposalRequest
 * @param signal - aborts when the node no longer waits
 * @returns the response's bytes, at most 10240
 * @throws CallRefusal
 */
export async function answerCall(
  method: Method,
  body: Uint8Array,
  context: RequestContext,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const watched = watchDenials(context.backend);
  try {
    const request = decodeRequest(encodeDelimited(body, (METHODS[method].request << 3) | 2));
    const handled = await handleRequest(request, { ...context, backend: watched.backend }, signal);
    if (handled.kind === 'gave-up') throw unavailable(handled.reason);
    const { reply } = handled;
    if (reply.kind !== 'refused') return unwrapReply(method, encodeReply(reply));
    if (reply.request === 'pub-key') throw new CallRefusal(status.NOT_FOUND, reply.message);
    throw watched.denied() ? denied(reply.message) : invalid(reply.message);
  } catch (error) {
    if (!isProblem(error, 'node')) throw error;
    if (error.code === 'MESSAGE_MALFORMED') throw invalid(error.message, { cause: error });
    throw new CallRefusal(status.INTERNAL, error.message, { cause: error });
  }
}

/**
 * Notes whether the rule denied the request. In the reply, a denial looks the same as the refusal
 * of a request that nobody could sign.
 */
function watchDenials(backend: SignerBackend): { backend: SignerBackend; denied: () => boolean } {
  let denials = 0;
  const count = <Outcome extends { readonly kind: string }>(outcome: Outcome): Outcome => {
    if (outcome.kind === 'denied') denials++;
    return outcome;
  };
  return {
    backend: {
      publicKey: (chainId) => backend.publicKey(chainId),
      publicKeyForNode: async (chainId) => backend.publicKeyForNode?.(chainId),
      sign: async (request, signal) => count(await backend.sign(request, signal)),
      signRaw: async (request, signal) => count(await backend.signRaw(request, signal)),
      unanswerable: (reason, kind) => backend.unanswerable?.(reason, kind),
    },
    denied: () => denials > 0,
  };
}

// A call that gets no signature ends with a gRPC error status. A node does not look at the `error`
// of a reply (Tendermint 0.35, `privval/grpc/client.go`). It asks again after UNAVAILABLE and
// RESOURCE_EXHAUSTED. All other statuses are final.

/** Longest reason in a status, in characters. It travels in a header, percent-encoded by gRPC. */
const DETAILS_CHARACTERS_MAX = 1000;

export class CallRefusal extends Error {
  override readonly name = 'CallRefusal';
  readonly code: status;

  constructor(code: status, details: string, options?: ErrorOptions) {
    // One line without control characters, because it ends up in a node's log.
    super(details.slice(0, DETAILS_CHARACTERS_MAX).replace(/\p{C}+/gu, ' '), options);
    this.code = code;
  }
}

/** The rule against double signing denies the request. This is final. */
export function denied(details: string): CallRefusal {
  return new CallRefusal(status.FAILED_PRECONDITION, details);
}

/** Nobody could ever sign this request. This is final. */
export function invalid(details: string, options?: ErrorOptions): CallRefusal {
  return new CallRefusal(status.INVALID_ARGUMENT, details, options);
}

/** The request may still be signed, so the node asks again. */
export function unavailable(details: string): CallRefusal {
  return new CallRefusal(status.UNAVAILABLE, details);
}
