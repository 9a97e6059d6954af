/**
 * Answers one request of a node. It knows nothing of connections (protocol notes, section 3).
 *
 * Public key and ping are answered from memory, whatever state the cluster is in. A
 * node that gets no key does not start.
 *
 * A request that can never be signed is refused in the reply. A node takes that as final and goes
 * on. All other requests go to the backend.
 *
 * `gave-up` means that there is no answer at all, because the request may still be signed
 * elsewhere. The caller ends the connection, and the node asks again.
 */

import { encodeCelestiaRawBytes } from '@quorumsign/sign-state';
import type { NodeProposal, NodeReply, NodeRequest, NodeVote, RelayNote } from '../messages/node-message.js';
import { encodeReply } from '../messages/reply-encoder.js';
import { decodeRequest } from '../messages/request-decoder.js';
import { brokenContract } from '../problems.js';
import type { RawSignOutcome, RawSignRequest, SignerBackend, SignOutcome, SignRequest } from '../signer-backend.js';
import { checkProposal, checkVote, type SignExtensions, voteKind } from './sign-checks.js';

const SIGNATURE_BYTES = 64;
/** So much of a chain id that a peer sends is shown. */
const CHAIN_SHOWN = 64;

export interface RequestContext {
  /** The one chain whose requests are answered on this connection. */
  readonly chainId: string;
  readonly backend: SignerBackend;
  readonly signExtensions: SignExtensions;
  /**
   * The meaning of field 9 of a message: CometBFT 1.0's SignBytes (the default) or Celestia's
   * SignRawBytes. It is configured, never guessed.
   */
  readonly rawMessages?: 'sign-bytes' | 'celestia';
  /** Whether CometBFT 2.0's second vote extension is signed. Default false. */
  readonly secondExtension?: boolean;
  /** Hears the pings of a relay. */
  readonly onRelayNote?: (note: RelayNote) => void;
}

/** The node asks for this chain, and not for the one that the connection is for. */
interface Elsewhere {
  readonly otherChain?: string | undefined;
}

export type HandledRequest =
  | ({ readonly kind: 'reply'; readonly reply: NodeReply } & Elsewhere)
  | { readonly kind: 'gave-up'; readonly reason: string };

export type HandledMessage =
  | ({
      readonly kind: 'reply' /** `Message` without length prefix, at most 10240 bytes. */;
      readonly bytes: Uint8Array;
    } & Elsewhere)
  | { readonly kind: 'gave-up'; readonly reason: string };

/**
 * Answers one encoded request.
 *
 * @param bytes - a privval `Message` without its length prefix
 * @param signal - aborts when the node has gone
 * @throws Problem `MESSAGE_MALFORMED` for bytes that are not a message;
 *   `BACKEND_OUTCOME_INVALID`, `REPLY_TOO_LARGE` for bugs of this signer. In each case the caller
 *   must end the connection, because it may be out of step
 */
export async function handleMessage(
  bytes: Uint8Array,
  context: RequestContext,
  signal: AbortSignal,
): Promise<HandledMessage> {
  const handled = await handleRequest(decodeRequest(bytes), context, signal);
  if (handled.kind !== 'reply') return handled;
  return { kind: 'reply', bytes: encodeReply(handled.reply), otherChain: handled.otherChain };
}

/** Answers one decoded request. Errors are as for {@link handleMessage}. */
export async function handleRequest(
  request: NodeRequest,
  context: RequestContext,
  signal: AbortSignal,
): Promise<HandledRequest> {
  switch (request.kind) {
    case 'ping':
      if (request.relay !== undefined) context.onRelayNote?.(request.relay);
      return { kind: 'reply', reply: { kind: 'ping' } };
    case 'pub-key':
      return answerPublicKey(request.chainId, context);
    case 'sign-vote':
      return signVote(request, context, signal);
    case 'sign-proposal':
      return signProposal(request, context, signal);
    case 'sign-bytes':
      return signBytes(request, context, signal);
    case 'unknown':
      context.backend.unanswerable?.('this signer does not know the message', 'unknown');
      return { kind: 'reply', reply: { kind: 'empty' } };
  }
}

async function answerPublicKey(chainId: string, context: RequestContext): Promise<HandledRequest> {
  const { backend } = context;
  if (chainId !== context.chainId) return refuseChain('pub-key', chainId, context, 'public-key');
  const publicKey = (await backend.publicKeyForNode?.(chainId)) ?? backend.publicKey(chainId);
  if (publicKey !== undefined) return { kind: 'reply', reply: { kind: 'pub-key', publicKey } };
  return refuseChain('pub-key', chainId, context, 'public-key');
}

async function signVote(
  request: { chainId: string; vote: NodeVote; skipExtensionSigning: boolean },
  context: RequestContext,
  signal: AbortSignal,
): Promise<HandledRequest> {
  const { vote, chainId, skipExtensionSigning } = request;
  if (chainId !== context.chainId) return refuseChain('sign-vote', chainId, context, voteKind(vote));
  const { signExtensions, secondExtension = false } = context;
  const checked = checkVote(vote, { chainId, signExtensions, skipExtensionSigning, secondExtension });
  if (checked.kind === 'refused')
    return cannotSign('sign-vote', checked.message, context, checked.part ?? voteKind(vote));
  const { signRequest } = checked;
  const wantsSecond = secondExtension && signRequest.extensionSignBytes !== undefined;
  const second = { chainId, kind: 'second-extension', bytes: vote.nonRpExtension } as const;
  const [outcome, secondOutcome] = await Promise.all([
    requestSignature({ validatorAddress: vote.validatorAddress, ...signRequest }, context, signal),
    wantsSecond ? requestRawSignature(second, context, signal) : undefined,
  ]);
  // A node wants all its signatures or none.
  for (const each of [outcome, secondOutcome]) {
    if (each?.kind === 'denied') return refuse('sign-vote', each.message);
    if (each?.kind === 'gave-up') return each;
  }
  if (outcome.kind !== 'signed') throw new Error('impossible: an outcome of a fourth kind');
  const { timestamp, signature, extensionSignature } = outcome;
  const secondExtensionSignature = secondOutcome?.kind === 'signed' ? secondOutcome.signature : undefined;
  const signed = { timestamp, signature, extensionSignature, secondExtensionSignature };
  return { kind: 'reply', reply: { kind: 'signed-vote', vote, ...signed } };
}

async function signBytes(
  request: Extract<NodeRequest, { kind: 'sign-bytes' }>,
  context: RequestContext,
  signal: AbortSignal,
): Promise<HandledRequest> {
  const { chainId } = context;
  const checked = rawRequestOf(request, context);
  if (typeof checked === 'string') return cannotSign('sign-bytes', checked, context, 'raw-bytes');
  const outcome = await requestRawSignature({ chainId, ...checked }, context, signal);
  if (outcome.kind === 'denied') return refuse('sign-bytes', outcome.message);
  if (outcome.kind === 'gave-up') return outcome;
  return { kind: 'reply', reply: { kind: 'signed-bytes', signature: outcome.signature } };
}

/** @returns the bytes to sign, or why they cannot be signed */
function rawRequestOf(
  { value, rawBytes, uniqueId }: Extract<NodeRequest, { kind: 'sign-bytes' }>,
  context: RequestContext,
): Pick<RawSignRequest, 'kind' | 'bytes'> | string {
  if (context.rawMessages !== 'celestia') return { kind: 'sign-bytes', bytes: value };
  const chainId = new TextDecoder().decode(value);
  if (chainId !== context.chainId) return wrongChain(chainId, context);
  return { kind: 'celestia', bytes: encodeCelestiaRawBytes({ chainId, rawBytes, uniqueId }) };
}

async function requestRawSignature(
  request: RawSignRequest,
  context: RequestContext,
  signal: AbortSignal,
): Promise<RawSignOutcome> {
  let outcome: RawSignOutcome;
  try {
    outcome = await context.backend.signRaw(request, signal);
  } catch (cause) {
    throw brokenContract('signRaw() rejected', { cause });
  }
  if (outcome.kind === 'signed' && outcome.signature.length !== SIGNATURE_BYTES)
    throw brokenContract(`a signature of ${outcome.signature.length} bytes`);
  return outcome;
}

async function signProposal(
  request: { chainId: string; proposal: NodeProposal },
  context: RequestContext,
  signal: AbortSignal,
): Promise<HandledRequest> {
  const { proposal, chainId } = request;
  if (chainId !== context.chainId) return refuseChain('sign-proposal', chainId, context, 'proposal');
  const checked = checkProposal(proposal, { chainId });
  if (checked.kind === 'refused') return cannotSign('sign-proposal', checked.message, context, 'proposal');
  const outcome = await requestSignature(checked.signRequest, context, signal);
  if (outcome.kind === 'denied') return refuse('sign-proposal', outcome.message);
  if (outcome.kind === 'gave-up') return outcome;
  const { timestamp, signature } = outcome;
  return { kind: 'reply', reply: { kind: 'signed-proposal', proposal, timestamp, signature } };
}

async function requestSignature(
  request: SignRequest,
  context: RequestContext,
  signal: AbortSignal,
): Promise<SignOutcome> {
  let outcome: SignOutcome;
  try {
    outcome = await context.backend.sign(request, signal);
  } catch (cause) {
    throw brokenContract('sign() rejected', { cause });
  }
  if (outcome.kind === 'signed') assertFits(outcome, request);
  return outcome;
}

/**
 * A node panics if there is one extension signature too many or too few. Such a reply must never be
 * sent.
 */
function assertFits(outcome: Extract<SignOutcome, { kind: 'signed' }>, request: SignRequest): void {
  const { signature, extensionSignature } = outcome;
  const isWanted = request.extensionSignBytes !== undefined;
  if (signature.length !== SIGNATURE_BYTES) throw brokenContract(`a signature of ${signature.length} bytes`);
  if (extensionSignature === undefined) {
    if (isWanted) throw brokenContract('no extension signature');
    return;
  }
  if (!isWanted) throw brokenContract('an extension signature that was not asked for');
  if (extensionSignature.length !== SIGNATURE_BYTES)
    throw brokenContract(`an extension signature of ${extensionSignature.length} bytes`);
}

type SignRequestKind = 'sign-vote' | 'sign-proposal' | 'sign-bytes';

/** The request itself is wrong, so the backend is not asked. */
function cannotSign(
  request: SignRequestKind,
  message: string,
  { backend }: RequestContext,
  kind: string,
): HandledRequest {
  backend.unanswerable?.(message, kind);
  return refuse(request, message);
}

function refuseChain(
  request: SignRequestKind | 'pub-key',
  found: string,
  context: RequestContext,
  kind: string,
): HandledRequest {
  const message = wrongChain(found, context);
  context.backend.unanswerable?.(message, kind);
  const otherChain = found === context.chainId ? undefined : found.slice(0, CHAIN_SHOWN);
  return { kind: 'reply', reply: { kind: 'refused', request, message }, otherChain };
}

function refuse(request: SignRequestKind, message: string): HandledRequest {
  return { kind: 'reply', reply: { kind: 'refused', request, message } };
}

function wrongChain(found: string, context: RequestContext): string {
  // The text is cut, because it comes from the peer and the reply has a limit.
  return `this signer answers for chain ${JSON.stringify(context.chainId)}, the request is for ${JSON.stringify(found.slice(0, CHAIN_SHOWN))}`;
}
