/**
 * Tells the others how far this cosigner is, and passes on why the old epoch ends and who has
 * closed it. It reports only state that is on disk. It sends lost messages again.
 */

import type { Ceremony, Closing, EpochEnd } from '../../gen/cosigner/cosigner.js';
import { partiesOf } from '../planning/epoch-change.js';
import { isParty } from './authorisation.js';
import type { CeremonyDeps } from './ceremony-deps.js';
import { aboutChange } from './ceremony-frames.js';
import type { CeremonyContext } from './ceremony-state.js';
import { endMessages } from './end-messages.js';
import type { Receiver } from './receiver.js';

/** Time after which these are sent again if the peer does not report them. */
const AGAIN_MS = 1000;

interface Sent {
  /** Agreements and closings together. */
  readonly count: number;
  readonly closings: number;
  readonly atMs: number;
}

export class Reporter {
  readonly #deps: CeremonyDeps;
  readonly #context: CeremonyContext;
  readonly #receiver: Receiver | undefined;
  /** How many agreements and closings a peer was sent on the current connection, and when. */
  readonly #sent = new Map<string, Sent>();
  readonly #startedMs: number;

  constructor(deps: CeremonyDeps, context: CeremonyContext, receiver: Receiver | undefined) {
    this.#deps = deps;
    this.#context = context;
    this.#receiver = receiver;
    this.#startedMs = deps.monotonicMs();
  }

  disconnected(peer: string): void {
    this.#sent.delete(peer);
  }

  tellAll(): void {
    for (const { name } of partiesOf(this.#context.named.change)) if (name !== this.#deps.name) this.tell(name);
  }

  tell(peer: string): void {
    const { named, agreements, closings, holders, isBegun, record } = this.#context;
    const position = this.#deps.position();
    if (position === undefined || !isParty(named, peer) || !this.#deps.isConnected(peer)) return;
    const send = (fields: Partial<Ceremony>) => this.#deps.send(peer, aboutChange(named.idBytes, fields));
    const received = [...(this.#receiver?.received ?? [])];
    const holds = this.#receiver?.statement;
    const takesPart = record().authorised || isBegun();
    const known = { agreements: agreements.size, closings: closings.size };
    send({ state: { position, takesPart, received, holds, begun: isBegun(), ...known, over: false, complete: false } });
    const { proof } = holders;
    if (proof === undefined || !(this.#lacksSome(peer) || this.#isStuck(peer))) return;
    // The end has every key's commitments. A peer that follows this change needs it only once.
    const hasEnd = this.#justSent(peer) !== undefined && this.#context.peers.of(peer)?.takesPart === true;
    const news = this.#closingsFor(peer);
    this.#sent.set(peer, {
      count: agreements.size + closings.size,
      closings: closings.size,
      atMs: this.#deps.monotonicMs(),
    });
    const end: EpochEnd | undefined = hasEnd ? undefined : { change: named.change, holders: proof };
    const messages = endMessages(named.idBytes, { end, agreements: agreements.all, closings: news });
    for (const message of messages) this.#deps.send(peer, message);
  }

  /** Whether a peer that takes part has been sent all that it needs to leave this epoch, a moment ago. */
  hasJustTold(peer: string, epochName: string): boolean {
    const { named, closings, peers } = this.#context;
    if (peers.of(peer)?.takesPart !== true || epochName !== named.change.from.toHex()) return false;
    return closings.size >= named.change.fromThreshold && this.#justSent(peer)?.closings === closings.size;
  }

  #justSent(peer: string): Sent | undefined {
    const sent = this.#sent.get(peer);
    return sent !== undefined && this.#deps.monotonicMs() - sent.atMs < AGAIN_MS ? sent : undefined;
  }

  /** With many chains a closing is large, and all votes wait. So one is repeated only after a pause. */
  #closingsFor(peer: string): Closing[] {
    const { named, closings } = this.#context;
    const sent = this.#justSent(peer);
    if (sent === undefined) return [...closings.all];
    const member = named.change.fromMembers.find(({ name }) => name === peer);
    const its = member && closings.of(member.identifier);
    return closings.all.slice(sent.closings).filter((each) => each !== its);
  }

  /**
   * Whether a peer still has too few after a pause. It reports only how many it has. They may be as
   * many as this cosigner has, but those of other members. And a liar's closing may be of no use.
   */
  #isStuck(peer: string): boolean {
    const { named, agreements, closings, peers } = this.#context;
    const { fromThreshold } = named.change;
    const state = peers.of(peer);
    if (state === undefined || state.begun) return false;
    const isLeaving = !named.change.members.some(({ name }) => name === peer);
    if (isLeaving && state.closings >= fromThreshold) return false;
    const canHelp = closings.size > 0 || (agreements.size > 0 && state.agreements < fromThreshold);
    return canHelp && this.#deps.monotonicMs() - (this.#sent.get(peer)?.atMs ?? this.#startedMs) >= AGAIN_MS;
  }

  #lacksSome(peer: string): boolean {
    const { agreements, closings, peers } = this.#context;
    const state = peers.of(peer);
    const sent = this.#justSent(peer);
    const lacks = agreements.size > (state?.agreements ?? 0) || closings.size > (state?.closings ?? 0);
    return lacks && (sent === undefined || sent.count < agreements.size + closings.size);
  }
}
