/**
 * Judges a cosigner's reply to a request for a signature. The node gets its own vote back, with
 * nothing of the reply but the timestamp and the signatures.
 */

import { checkProposal, checkVote, type NodeReply, type NodeRequest } from '@quorumsign/privval';
import { encodeCelestiaRawBytes, equalBytes } from '@quorumsign/sign-state';
import type { Verdict } from './poll.js';
import type { PublicKey } from './validator-key.js';

export type SignRequest = Extract<NodeRequest, { kind: `sign-${string}` }>;
type Request<Kind> = Extract<NodeRequest, { kind: Kind }>;
type Reply<Kind> = Extract<NodeReply, { kind: Kind }>;

const FORGED = { kind: 'wrong', problem: 'its signature does not verify' } as const;
const REFUSAL = { kind: 'claim', claim: 'refused', isFallback: true } as const;
const MISSING = 'an extension signature is missing';
const EXTENSIONS_MAX = 2;
const REASON_SHOWN = 200;

export class SignatureCheck {
  readonly #chainId: string;
  /**
   * How many extension signatures the cluster gives a precommit: none with `extensions: never`, and two
   * for CometBFT 2.0. A request with an empty extension does not show whether the node needs them.
   */
  #extensions = 1;
  /** Until then, one cosigner's reply with fewer than all proves nothing. */
  #isConfirmed = false;
  readonly #canConfirm: () => boolean;

  /** @param canConfirm - false if too few cosigners are there. To insist would then cost an older node every block */
  constructor(chainId: string, canConfirm: () => boolean) {
    this.#chainId = chainId;
    this.#canConfirm = canConfirm;
  }

  /** It may come back as CometBFT 2.0. */
  nodeLeft(): void {
    this.#isConfirmed = false;
  }

  judge(request: SignRequest, reply: NodeReply, key: PublicKey): Verdict {
    if (reply.kind === 'refused' && reply.request === request.kind)
      return {
        ...REFUSAL,
        reply,
        problem: `it refused what another has signed: ${reply.message.slice(0, REASON_SHOWN)}`,
      };
    if (request.kind === 'sign-vote' && reply.kind === 'signed-vote') return this.#vote(request, reply, key);
    if (request.kind === 'sign-proposal' && reply.kind === 'signed-proposal') return judgeProposal(request, reply, key);
    if (request.kind === 'sign-bytes' && reply.kind === 'signed-bytes') return this.#rawBytes(request, reply, key);
    return { kind: 'wrong', problem: 'it answered another kind of request' };
  }

  /** The node has got this answer. */
  passed(request: SignRequest, answer: NodeReply): void {
    if (request.kind !== 'sign-vote' || answer.kind !== 'signed-vote' || !isExtended(request)) return;
    this.#extensions = extensionsOf(answer);
    this.#isConfirmed ||= this.#canConfirm();
  }

  #vote(request: Request<'sign-vote'>, found: Reply<'signed-vote'>, key: PublicKey): Verdict {
    const { vote, chainId, skipExtensionSigning } = request;
    const { timestamp, signature, extensionSignature, secondExtensionSignature } = found;
    // The cluster may have signed this vote for another sentry, with that one's timestamp.
    const checked = checkVote(
      { ...vote, timestamp },
      { chainId, skipExtensionSigning, signExtensions: 'when-wanted', secondExtension: true },
    );
    if (checked.kind === 'refused') return FORGED;
    const { signBytes, extensionSignBytes } = checked.signRequest;
    const count = extensionsOf(found);
    // Both would make the node panic.
    if (count > 0 && !(extensionSignBytes && extensionSignature))
      return { kind: 'wrong', problem: 'it has an extension signature that was not asked for' };
    if (extensionSignBytes && count < (vote.nonRpExtension.length > 0 ? 2 : Math.min(1, vote.extension.length)))
      return { kind: 'wrong', problem: MISSING };
    const reply = { ...found, vote };
    if (!key.verifies(signBytes, signature)) {
      if (equalBytes(key.address, vote.validatorAddress)) return FORGED;
      // A relay that starts in the last block before a rotation never learns the key that the node has.
      const claim = [timestamp.seconds, timestamp.nanos, signature, extensionSignature, secondExtensionSignature];
      return { ...FORGED, kind: 'claim', claim: claim.map(wordOf).join(' '), reply };
    }
    if (extensionSignBytes === undefined) return { kind: 'good', reply };
    if (extensionSignature && !key.verifies(extensionSignBytes, extensionSignature)) return FORGED;
    if (secondExtensionSignature && !key.verifies(vote.nonRpExtension, secondExtensionSignature)) return FORGED;
    const expected = this.#isConfirmed || !this.#canConfirm() ? this.#extensions : EXTENSIONS_MAX;
    if (count < expected) return { kind: 'claim', claim: `${count} extensions`, reply, problem: MISSING };
    return { kind: 'good', reply };
  }

  /** Only Celestia's request has more than one field. */
  #rawBytes(
    { value, rawBytes, uniqueId }: Request<'sign-bytes'>,
    reply: Reply<'signed-bytes'>,
    key: PublicKey,
  ): Verdict {
    const isCelestia = rawBytes.length > 0 || uniqueId !== '';
    const bytes = isCelestia ? encodeCelestiaRawBytes({ chainId: this.#chainId, rawBytes, uniqueId }) : value;
    return key.verifies(bytes, reply.signature) ? { kind: 'good', reply } : FORGED;
  }
}

function judgeProposal(
  { proposal, chainId }: Request<'sign-proposal'>,
  found: Reply<'signed-proposal'>,
  key: PublicKey,
): Verdict {
  const { timestamp, signature } = found;
  const checked = checkProposal({ ...proposal, timestamp }, { chainId });
  if (checked.kind === 'refused' || !key.verifies(checked.signRequest.signBytes, signature)) return FORGED;
  const reply = { ...found, proposal };
  if (timestamp.seconds === proposal.timestamp.seconds && timestamp.nanos === proposal.timestamp.nanos)
    return { kind: 'good', reply };
  // A node keeps its own timestamp in a proposal. So this is worth no more to it than a refusal.
  return { ...REFUSAL, reply, problem: 'it signed the proposal with another timestamp' };
}

function isExtended({ vote, skipExtensionSigning }: Request<'sign-vote'>): boolean {
  return stepOfVote(vote.type) === 'precommit' && vote.blockId !== undefined && !skipExtensionSigning;
}

function extensionsOf({ extensionSignature, secondExtensionSignature }: Reply<'signed-vote'>): number {
  return Number(extensionSignature !== undefined) + Number(secondExtensionSignature !== undefined);
}

function wordOf(part: Uint8Array | bigint | number | undefined): string {
  return part instanceof Uint8Array ? part.join() : String(part);
}

export function stepOf(request: SignRequest): string {
  if (request.kind === 'sign-vote') return stepOfVote(request.vote.type);
  return request.kind === 'sign-proposal' ? 'proposal' : 'raw';
}

function stepOfVote(type: number): string {
  return type === 1 ? 'prevote' : 'precommit';
}
