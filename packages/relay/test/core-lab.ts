/** The core with three scripted cosigners, under a clock that the test moves. */

import { decodeRequest, type NodeReply, type NodeRequest } from '@quorumsign/privval';
import { ManualClock } from '../../privval/test/fakes.js';
import { ChainRelay } from '../src/core/chain-relay.js';
import type { Link } from '../src/core/link.js';
import { importKey } from '../src/shell/served-chain.js';
import { CHAIN, honestReply, voteRequest } from './signer.js';

export class Scripted {
  delayMs = 5;
  /** Hangs up after a refusal, as during a standby or a pause. */
  holds = false;
  reply: (request: NodeRequest) => NodeReply = (request) => honestReply(request);
  votes = 0;
  note: string | undefined;
  link: Link | undefined;
  readonly #name: string;
  readonly #lab: Lab;

  constructor(name: string, lab: Lab) {
    this.#name = name;
    this.#lab = lab;
  }

  connect(): void {
    const { clock, relay } = this.#lab;
    let freeAtMs = 0;
    const send = (message: Uint8Array): void => {
      const request = decodeRequest(message);
      if (request.kind === 'sign-vote') this.votes++;
      if (request.kind === 'ping') this.note = request.relay;
      freeAtMs = Math.max(freeAtMs, clock.nowMs()) + (request.kind === 'ping' ? 0 : this.delayMs);
      clock.setTimer(freeAtMs - clock.nowMs(), () => {
        const reply = request.kind === 'ping' ? request : this.reply(request);
        relay.receive(link, reply);
        if (reply.kind === 'refused' && this.holds) relay.drop(link, 'reset');
      });
    };
    const close = (): void => {
      this.link = undefined;
    };
    const link = relay.admit(this.#name, { send, close });
    this.link = link;
  }

  hangUp(): void {
    if (this.link !== undefined) this.#lab.relay.drop(this.link, 'reset');
  }
}

export class Lab {
  readonly clock = new ManualClock();
  readonly rejected: string[] = [];
  /** How often the node was left to another signer. */
  left = 0;
  /** How long the node has waited for its last answer. */
  waitedMs = 0;
  readonly relay: ChainRelay = new ChainRelay(CHAIN, {
    clock: this.clock,
    importKey,
    witnesses: () => 2,
    node: {
      start: () => this.relay.nodeChanged('serving'),
      stop: () => this.relay.nodeChanged('waiting'),
      giveUp: () => this.left++,
    },
    say: () => {},
    answered: () => {},
    rejected: (name) => this.rejected.push(name),
  });
  readonly alpha: Scripted = new Scripted('alpha', this);
  readonly beta: Scripted = new Scripted('beta', this);
  readonly gamma: Scripted = new Scripted('gamma', this);
  readonly all = [this.alpha, this.beta, this.gamma];

  /** All are connected, and alpha is asked first. */
  static started(): Lab {
    const lab = new Lab();
    for (const each of lab.all) each.connect();
    lab.clock.advance(100);
    return lab;
  }

  /** It is past its first precommit, for which all are asked. */
  static serving(): Lab {
    const lab = Lab.started();
    lab.ask(voteRequest());
    lab.clock.advance(100);
    for (const each of lab.all) each.votes = 0;
    return lab;
  }

  get votes(): number[] {
    return this.all.map(({ votes }) => votes);
  }

  setAll(script: Partial<Pick<Scripted, 'delayMs' | 'holds' | 'reply'>>): void {
    for (const each of this.all) Object.assign(each, script);
  }

  /** Moves the clock until the answer comes. Undefined: the relay closes. */
  ask(message: Uint8Array): NodeReply | undefined {
    const answers: (NodeReply | undefined)[] = [];
    this.relay.request(message, (reply) => {
      if (answers.push(reply) > 1) throw new Error('a request was answered twice');
    });
    for (this.waitedMs = 0; answers.length === 0; this.waitedMs++) {
      if (this.waitedMs === 5000) throw new Error("the node's own timeout has come first");
      this.clock.advance(1);
    }
    return answers[0];
  }
}
