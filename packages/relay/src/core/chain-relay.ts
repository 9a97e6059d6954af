/**
 * Decides everything for one chain: it answers the node from what the cosigners reply, and says
 * when the node is dialled and when it is left. It has no socket, and its clock is a parameter.
 */

import type { Clock, LogLevel } from '@quorumsign/base';
import { decodeRequest, type NodeReply } from '@quorumsign/privval';
import { Cosigners, type NodeState } from './cosigners.js';
import { Link, type Wire } from './link.js';
import { Patience, Poll, type PollDeps, type Question } from './poll.js';
import { SignatureCheck, type SignRequest, stepOf } from './signature-check.js';
import { type PublicKey, type Sent, ValidatorKey } from './validator-key.js';

/** About as often as a node pings. No vote waits for a ping to fail. */
export const PING_MS = 3000;
/** A node would wait no longer either. */
export const SILENT_MS = 5000;
/** A chain without a signature for so long has no vote to lose. */
const IDLE_MS = 15_000;
const CHAIN_SHOWN = 64;

/** Undefined: there is no answer. The caller closes the connection, and the node asks again. */
export type Answer = (reply: NodeReply | undefined) => void;

export interface Answered {
  readonly step: string;
  readonly outcome: 'signed' | 'refused' | 'unanswered';
  readonly ms: number;
  /** How many links have got the request. */
  readonly asked: number;
}

export interface ChainRelayDeps extends Pick<PollDeps, 'witnesses'> {
  readonly clock: Clock;
  /** `start` and `stop` may be repeated. `giveUp` disconnects, and dials again behind any other signer. */
  readonly node: { start(): void; stop(): void; giveUp(reason: string, level: 'info'): void };
  importKey(bytes: Uint8Array): PublicKey;
  say(level: LogLevel, fields: Readonly<Record<string, string | number>>, message: string): void;
  answered(request: Answered): void;
  rejected(name: string): void;
}

export class ChainRelay {
  readonly cosigners: Cosigners;
  readonly key: ValidatorKey;
  readonly #chainId: string;
  readonly #deps: ChainRelayDeps;
  readonly #check: SignatureCheck;
  readonly #patience = new Patience();
  readonly #met = new Set<string>();
  #node: NodeState = 'waiting';
  #poll: Poll | undefined;
  #linkEndedAtMs = Number.NEGATIVE_INFINITY;
  #signedAtMs = Number.NEGATIVE_INFINITY;
  #committedAtMs: number | undefined;
  #cancelTick: () => void;
  #cancelLeave: (() => void) | undefined;

  constructor(chainId: string, deps: ChainRelayDeps) {
    this.#chainId = chainId;
    this.#deps = deps;
    this.cosigners = new Cosigners(deps.clock);
    this.key = new ValidatorKey(chainId, deps.importKey);
    this.#check = new SignatureCheck(chainId, () => this.#canConfirm());
    this.#cancelTick = deps.clock.setTimer(PING_MS, () => this.#tick());
    this.#findKey();
  }

  get node(): NodeState {
    return this.#node;
  }

  /** Where the node is in its block. A number is the time since its commit. */
  get phase(): 'idle' | 'voting' | number {
    const nowMs = this.#deps.clock.nowMs();
    if (this.#node !== 'serving' || nowMs - this.#signedAtMs > IDLE_MS) return 'idle';
    return this.#committedAtMs === undefined ? 'voting' : nowMs - this.#committedAtMs;
  }

  /** A cosigner has proved its identity. Its older connection may be one that a power cut has left open. */
  admit(name: string, wire: Wire): Link {
    const older = this.cosigners.links.find((each) => each.name === name);
    if (older !== undefined) this.drop(older, 'it has connected again');
    const link = new Link(name, wire, this.#deps.clock);
    this.cosigners.add(link);
    // Two kinds of line, or the throttled log would end with the loss.
    this.#deps.say('info', { peer: name }, this.#met.has(name) ? 'a cosigner is back' : 'a cosigner has connected');
    this.#met.add(name);
    if (this.key.current !== undefined) this.#deps.node.start();
    this.#linksChanged();
    return link;
  }

  receive(link: Link, reply: NodeReply): void {
    if (!this.cosigners.links.includes(link)) return;
    if (link.receive(reply)) this.#linksChanged();
    else this.drop(link, 'it has sent a reply that nobody asked for');
  }

  /** Ends a link, or learns that it has ended. */
  drop(link: Link, reason: string): void {
    if (!this.cosigners.links.includes(link)) return;
    const { clock, node, say, witnesses } = this.#deps;
    link.wire.close();
    this.#linkEndedAtMs = clock.nowMs();
    const holders = this.cosigners.remove(link);
    if (holders === 0) say('warn', { peer: link.name, reason }, 'lost a cosigner');
    else if (holders >= witnesses() || this.cosigners.links.length === 0) {
      this.#cancelLeave?.();
      // The refusal reaches the node first.
      this.#cancelLeave = clock.setTimer(0, () => node.giveUp('the cluster stands by or is paused', 'info'));
    }
    this.#linksChanged();
  }

  /** A request ends with the node's connection, and is not answered. */
  nodeChanged(state: NodeState): void {
    if (this.#node === 'serving' && state !== 'serving') {
      this.#poll?.cancel();
      this.key.voted(undefined);
      this.#check.nodeLeft();
    }
    this.#node = state;
    this.cosigners.tell(state, false);
  }

  /** Takes the node's next request, after the last one was answered. @throws Problem `MESSAGE_MALFORMED` */
  request(message: Uint8Array, answer: Answer): void {
    const request = decodeRequest(message);
    if (request.kind === 'ping') answer({ kind: 'ping' });
    else if (request.kind === 'unknown') answer({ kind: 'empty' });
    else if ('chainId' in request && request.chainId !== this.#chainId) {
      // Each cosigner would say the same, and then stay away for ten seconds.
      const found = JSON.stringify(request.chainId.slice(0, CHAIN_SHOWN));
      const reason = `this relay answers for chain ${JSON.stringify(this.#chainId)}, the request is for ${found}`;
      this.#deps.say('error', { reason }, 'the node is of another chain: correct relay.yaml');
      answer({ kind: 'refused', request: request.kind, message: reason });
    } else if (request.kind === 'pub-key') this.#askKey(answer);
    else this.#askSignature(request, { message, to: new Set() }, answer);
  }

  stop(): void {
    this.#poll?.cancel();
    this.#cancelTick();
    this.#cancelLeave?.();
    for (const link of this.cosigners.links) {
      this.cosigners.remove(link);
      link.wire.close();
    }
    this.#deps.node.stop();
  }

  /** A starting node asks for the key only once. So it is dialled only when the answer is here. */
  #findKey(): void {
    this.#askKey((reply) => {
      if (reply !== undefined) return this.#deps.node.start();
      const fields = { connected: this.cosigners.links.length, needed: this.#deps.witnesses() };
      this.#deps.say('warn', fields, 'the node is not dialled until enough cosigners name the same public key');
      this.#findKey();
    });
  }

  #askKey(answer: Answer): void {
    const { lateMs } = this.#patience;
    this.#start({
      ...this.key.question(this.cosigners.first(lateMs)),
      lateMs,
      done: (reply) => {
        if (reply?.kind === 'pub-key' && this.key.take(reply.publicKey)) {
          const publicKey = Buffer.from(reply.publicKey).toString('base64');
          this.#deps.say('info', { publicKey }, "the cosigners have confirmed the validator's key");
        }
        this.#committedAtMs = this.#deps.clock.nowMs();
        answer(reply);
      },
    });
  }

  #askSignature(request: SignRequest, sent: Sent, answer: Answer): void {
    const { clock } = this.#deps;
    const key = this.key.current;
    if (key === undefined) throw new Error('impossible: the node was dialled before the key was known');
    const sinceMs = clock.nowMs();
    const first = this.cosigners.first(this.#patience.lateMs);
    let nodeMs: number | undefined;
    this.#committedAtMs = undefined;
    this.#start({
      first,
      lateMs: this.#patience.nextMs(),
      send: (link, take) => {
        sent.to.add(link);
        link.ask(sent.message, (reply) => {
          take(reply);
          if (link === first && nodeMs !== undefined)
            this.#patience.learn({ firstMs: clock.nowMs() - sinceMs, nodeMs });
        });
      },
      judge: (reply) => this.#check.judge(request, reply, key),
      done: (reply, prover) => {
        const ms = clock.nowMs() - sinceMs;
        const isSigned = reply !== undefined && reply.kind !== 'refused';
        if (isSigned) {
          nodeMs = ms;
          this.#signedAtMs = clock.nowMs();
          this.#check.passed(request, reply);
        }
        if (prover !== undefined) this.cosigners.signedBy(prover);
        if (request.kind === 'sign-vote') this.key.voted(isSigned ? sent : undefined);
        answer(reply);
        const outcome = isSigned ? 'signed' : reply === undefined ? 'unanswered' : 'refused';
        this.#deps.answered({ step: stepOf(request), outcome, ms, asked: sent.to.size });
      },
    });
  }

  #start(question: Question): void {
    const { clock, witnesses } = this.#deps;
    this.#poll = new Poll(question, {
      clock,
      witnesses,
      links: () => this.cosigners.links,
      rejected: (peer, reason) => {
        this.cosigners.demote(peer);
        this.#deps.rejected(peer);
        this.#deps.say('warn', { peer, reason }, "a cosigner's reply was not passed on");
      },
    });
    this.#poll.start();
  }

  /** A Byzantine leader can make the others give up and hang up. They are back soon, so they still count. */
  #canConfirm(): boolean {
    const { clock, witnesses } = this.#deps;
    return this.cosigners.links.length >= witnesses() || clock.nowMs() - this.#linkEndedAtMs < PING_MS;
  }

  #linksChanged(): void {
    this.cosigners.tell(this.#node, false);
    this.#poll?.linksChanged();
  }

  #tick(): void {
    const { clock, node, say } = this.#deps;
    this.#cancelTick = clock.setTimer(PING_MS, () => this.#tick());
    for (const link of this.cosigners.links)
      if (link.owesMs >= SILENT_MS) this.drop(link, `no reply for ${SILENT_MS} ms`);
    this.cosigners.tell(this.#node, true);
    const isAlone = this.cosigners.links.length === 0 && clock.nowMs() - this.#linkEndedAtMs >= PING_MS;
    if (!isAlone || this.#node === 'waiting') return;
    say('error', {}, 'no cosigner is connected, so the node is left to any other signer');
    node.stop();
  }
}

/** A stop this soon after a commit leaves the next relay most of the pause between two blocks. */
const FRESH_MS = 50;

/** Whether a relay with these chains can stop now at the least cost. */
export function isBetweenBlocks(chains: readonly Pick<ChainRelay, 'phase'>[]): boolean {
  const live = chains.map(({ phase }) => phase).filter((phase) => phase !== 'idle');
  return live.length === 0 || (!live.includes('voting') && live.some((ms) => ms !== 'voting' && ms <= FRESH_MS));
}
