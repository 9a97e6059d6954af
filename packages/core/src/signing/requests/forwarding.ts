/**
 * Forwards a node's request from a follower to the leader, and brings the answer back.
 *
 * The follower keeps the request and its deadline. It believes the leader only as far as it can
 * check the answer. A refusal counts if it contains the signature that rules the request out, or if
 * the follower finds the reason itself. Any other refusal is no answer. The follower then keeps the
 * request and asks again. After several such answers it stands for election. A leader that gives up
 * sends nothing, and the follower keeps the request for the next leader.
 */

import { type ParsedSignBytes, SignStateError } from '@quorumsign/sign-state';
import type { ForwardReply, ForwardRequest } from '../../gen/cosigner/cosigner.js';
import { NOTHING } from '../bytes.js';
import type { LeaderPolicy } from '../cluster/leader-policy.js';
import { withKey } from '../keys/chain-keys.js';
import type { ReplicatedState } from '../replication/replicated-state.js';
import type { Connection, CoreChain, CoreDeps, HeldRequest, IncomingRequest, Outcome } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import type { Requests } from './requests.js';
import { withTimestamp } from './with-timestamp.js';

const EMPTY: Omit<ForwardReply, 'id'> = {
  signature: NOTHING,
  seconds: 0n,
  nanos: 0,
  extensionSignature: NOTHING,
  denied: '',
  notLeader: false,
  proof: undefined,
};

/**
 * A leader that has handed over says so to every request, until the follower hears of the new term. So such
 * answers within this time count as one. It is a little shorter than the pause before a request is forwarded again.
 */
const NOT_LEADER_MS = 40;

export interface ForwardingDeps {
  readonly deps: CoreDeps;
  readonly outbox: Outbox;
  readonly requests: Requests;
  readonly state: ReplicatedState;
  readonly policy: Pick<LeaderPolicy, 'uselessAnswer'>;
  chain(chainId: string): CoreChain | undefined;
  isConnection(connection: Connection): boolean;
  isLeader(): boolean;
  /** This cosigner's reset number of a chain. */
  resetNumber(chainId: string): number;
  /** Identifiers of the members that this cosigner is connected with, and its own. */
  reached(): number[];
  accept(asked: Omit<IncomingRequest, 'id'>): void;
  /** A signature came back. */
  signed(): void;
}

export class Forwarding {
  readonly #deps: ForwardingDeps;
  #notLeaderMs: number = Number.NEGATIVE_INFINITY;

  constructor(deps: ForwardingDeps) {
    this.#deps = deps;
  }

  forward(request: HeldRequest, to: Connection): void {
    const leftMs = Math.max(1, Math.ceil(request.deadlineMs - this.#deps.deps.monotonicMs()));
    this.#deps.outbox.urgentFrame(to.peer).forwardRequests.push({
      id: BigInt(request.id),
      chainId: request.message.chainId,
      signBytes: request.message.bytes,
      extensionSignBytes: request.extension?.bytes ?? NOTHING,
      wantsExtension: request.extension !== undefined,
      deadlineMs: leftMs,
      node: request.node ?? '',
      reached: this.#deps.reached(),
      life: this.#deps.state.resetNumberOf(request.message),
      key: request.key,
    });
  }

  /** The node is gone. Tells the leader that this follower no longer needs the answer. */
  withdraw({ id, forwardedTo }: HeldRequest): void {
    const to = forwardedTo?.connection;
    if (to !== undefined && this.#deps.isConnection(to)) {
      this.#deps.outbox.urgentFrame(to.peer).forwardWithdrawn.push(BigInt(id));
    }
  }

  /** On the leader: a follower forwards a request. */
  asked(from: Connection, { id, ...asked }: ForwardRequest): void {
    // A vote of another reset number of the chain must not be signed under this one.
    if ((asked.life ?? 0) !== this.#deps.resetNumber(asked.chainId)) return;
    if (!this.#deps.isLeader()) {
      this.#deps.outbox.urgentFrame(from.peer).forwardReplies.push({ id, ...EMPTY, notLeader: true });
      return;
    }
    for (const held of this.#deps.requests.ofChain(asked.chainId)) if (isOf(held, from, id)) return;
    const reachesAll = this.#deps.reached().every((identifier) => asked.reached.includes(identifier));
    const origin = { forwardId: id, reachesAll, ...from };
    this.#deps.accept({
      signBytes: asked.signBytes,
      extensionSignBytes: asked.wantsExtension ? asked.extensionSignBytes : undefined,
      holdMs: asked.deadlineMs,
      node: asked.node === '' ? undefined : asked.node,
      key: asked.key,
      origin,
      answer: (outcome) => this.#answer(origin, outcome),
    });
  }

  /** On the leader: a follower no longer needs the answer. */
  withdrawn(from: Connection, id: bigint): void {
    for (const held of this.#deps.requests.all()) if (isOf(held, from, id)) this.#deps.requests.remove(held.id);
  }

  /** On the follower: the leader has answered. */
  answered(from: Connection, reply: ForwardReply): void {
    const { requests, deps, state } = this.#deps;
    const request = requests.get(Number(reply.id));
    if (request?.forwardedTo?.connection.connectionId !== from.connectionId) return;
    if (reply.notLeader || reply.denied !== '') {
      if (reply.proof !== undefined) state.addUnverified(reply.proof);
      if (reply.denied !== '' && requests.denyHere(request)) return;
      // The next look at the request forwards it again, perhaps to another leader.
      request.forwardedTo = undefined;
      if (reply.notLeader) {
        if (deps.monotonicMs() - this.#notLeaderMs < NOT_LEADER_MS) return;
        this.#notLeaderMs = deps.monotonicMs();
      }
      this.#deps.policy.uselessAnswer(from.peer, request.message.chainId);
      return;
    }
    const { signature, extensionSignature } = reply;
    const signed = claimedMessage(request, reply);
    if (signed === undefined || !this.#isSignatureFor(request, signed, reply)) {
      deps.emit({
        kind: 'event',
        event: { kind: 'bad-frame', peer: from.peer, reason: 'a forwarded signature does not verify' },
      });
      request.forwardedTo = undefined;
      this.#deps.policy.uselessAnswer(from.peer, request.message.chainId);
      return;
    }
    this.#deps.signed();
    const extension = request.extension === undefined ? undefined : extensionSignature;
    // Two sessions make two signatures of one message. All nodes of this cosigner get the one that came first.
    if (state.isPossible(signed)) {
      state.addOwn(signed, signature, request.extension?.hash ?? '', extension ?? NOTHING);
      requests.advanceHeight(signed);
    }
    // Without effect, unless the state has not kept the signature.
    requests.settle(request, { kind: 'signed', signature, timestamp: signed.timestamp, extensionSignature: extension });
  }

  #answer(origin: NonNullable<HeldRequest['origin']>, outcome: Outcome): void {
    if (outcome.kind === 'gave-up' || !this.#deps.isConnection(origin)) return;
    const reply =
      outcome.kind === 'denied'
        ? { ...EMPTY, denied: outcome.message, proof: outcome.proof }
        : {
            ...EMPTY,
            signature: outcome.signature,
            seconds: outcome.timestamp.seconds,
            nanos: outcome.timestamp.nanos,
            extensionSignature: outcome.extensionSignature ?? NOTHING,
          };
    const { outbox } = this.#deps;
    const mayWait = outcome.kind === 'signed' && origin.hasSignature === true;
    const frame = mayWait ? outbox.frame(origin.peer) : outbox.urgentFrame(origin.peer);
    frame.forwardReplies.push({ id: origin.forwardId, ...reply });
  }

  #isSignatureFor(
    { extension, key: wanted }: HeldRequest,
    message: ParsedSignBytes,
    { signature, extensionSignature }: ForwardReply,
  ): boolean {
    const { verify } = this.#deps.deps;
    const chain = this.#deps.chain(message.chainId);
    const key = chain && withKey(chain, wanted, message.height)?.group.groupKey;
    if (key === undefined || !verify(key, message.bytes, signature)) return false;
    return extension === undefined || verify(key, extension.bytes, extensionSignature);
  }
}

function isOf({ origin }: HeldRequest, from: Connection, id: bigint): boolean {
  return origin?.peer === from.peer && origin.forwardId === id;
}

function claimedMessage({ message }: HeldRequest, { seconds, nanos }: ForwardReply): ParsedSignBytes | undefined {
  try {
    return withTimestamp(message, { seconds, nanos });
  } catch (error) {
    if (error instanceof SignStateError) return undefined; // A timestamp that no message can have: the leader lies.
    throw error;
  }
}
