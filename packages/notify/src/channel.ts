/**
 * One receiver, which this cosigner shares with the others. They take turns without a leader.
 *
 * A cosigner with a message claims the turn if nobody has it, and sends at its next look. By then it
 * has heard of any claim of the same moment, and the lower name wins. A failure gives the turn away.
 */

import { FORMATS } from './formats/formats.js';
import { type Due, Incidents, keyOf, type Moment, type Origin } from './incidents.js';
import type { Message, Receiver } from './message.js';
import type { ReceiverReport } from './report.js';
import { type Outcome, Sender, type SenderDeps } from './sender.js';

/** A message waits this long for the turn of another cosigner. After that, twice is better than never. */
const PATIENCE_MS = 45_000;
const BEAT_MS = 60_000;
/** The operator may fix a refusal at the service, and no file changes then. */
const REFUSED_MS = 3_600_000;
/** The tests of all cosigners may come at once, and meet a limit. */
const TEST_WAIT_MS_MAX = 5000;

type Heard = ReceiverReport & { readonly name: string };

export class Channel {
  readonly id: string;
  readonly receiver: Receiver;
  readonly sender: Sender;
  readonly #origin: Origin;
  readonly #deps: SenderDeps;
  readonly #incidents: Incidents;
  readonly #refusedMs = new Map<string, number>();
  #hasClaimed = false;
  #waiting: { readonly name: string; readonly sinceMs: number } | undefined;
  #beatMs: number | undefined;

  /** @param before - the channel that this one replaces */
  constructor(receiver: Receiver, origin: Origin, deps: SenderDeps, before?: Channel) {
    this.id = keyOf(origin.cluster, receiver.service, receiver.secret, receiver.chat);
    this.receiver = receiver;
    this.sender = new Sender(receiver, deps);
    this.#origin = origin;
    this.#deps = deps;
    this.#incidents = before?.id === this.id ? before.#incidents : new Incidents(origin);
  }

  report(): ReceiverReport {
    const beatAgeMs = this.#beatMs === undefined ? undefined : this.#deps.clock.nowMs() - this.#beatMs;
    return {
      id: this.id,
      hasTurn: this.#hasClaimed || this.sender.holdsOthers,
      beatAgeMs,
      ...this.#incidents.report(),
    };
  }

  /** Sends at most one message. */
  async announce(moment: Moment, others: readonly Heard[]): Promise<void> {
    const { clock, logger } = this.#deps;
    for (const [name, atMs] of this.#refusedMs) if (moment.nowMs - atMs >= REFUSED_MS) this.#refusedMs.delete(name);
    const due = this.#incidents.look(moment, others).find((each) => !this.#refusedMs.has(nameOf(each)));
    if (!this.#takesTurn(due && nameOf(due), others) || due === undefined) return;
    const { result } = await this.#send(due.message);
    if (result === 'refused') this.#refusedMs.set(nameOf(due), clock.nowMs());
    if (result !== 'delivered') return;
    this.#incidents.record(due.incident, clock.nowMs());
    logger.info({ receiver: this.receiver.service, code: due.message.code, state: due.message.state }, 'notified');
  }

  /** Calls the URL, unless a cosigner has just done so. */
  async beat(canSign: boolean, others: readonly Heard[]): Promise<void> {
    const isDue = canSign && [this.report(), ...others].every(({ beatAgeMs = BEAT_MS }) => beatAgeMs >= BEAT_MS);
    if (!this.#takesTurn(isDue ? 'heartbeat' : undefined, others)) return;
    const { result } = await this.sender.send({ url: this.receiver.secret });
    if (result === 'delivered') this.#beatMs = this.#deps.clock.nowMs();
  }

  async test(): Promise<Outcome> {
    const message: Message = {
      ...{ key: keyOf(this.#origin.cluster, 'test'), state: 'test', severity: 'critical', wakes: true },
      ...this.#origin,
      ...{ code: 'test', chainIds: [], cause: 'This is a test of quorumsign notify, and needs no action' },
    };
    let outcome = await this.#send(message);
    if (outcome.result === 'limited' && this.sender.waitMs <= TEST_WAIT_MS_MAX) {
      await new Promise<void>((resolve) => this.#deps.clock.setTimer(this.sender.waitMs, resolve));
      outcome = await this.#send(message);
    }
    if (outcome.result === 'delivered') this.#refusedMs.clear();
    return outcome;
  }

  /** @param name - of what is due. @returns whether to send it now */
  #takesTurn(name: string | undefined, others: readonly Heard[]): boolean {
    const nowMs = this.#deps.clock.nowMs();
    const [hadClaimed, waiting] = [this.#hasClaimed, this.#waiting];
    this.#hasClaimed = false;
    this.#waiting = undefined;
    if (name === undefined || !this.sender.isFree) return false;
    const rivals = others.filter(({ hasTurn }) => hasTurn);
    if (hadClaimed && rivals.every((rival) => rival.name > this.#origin.cosigner)) return true;
    const sinceMs = waiting?.name === name ? waiting.sinceMs : nowMs;
    if (nowMs - sinceMs >= PATIENCE_MS) return true;
    this.#hasClaimed = rivals.length === 0;
    this.#waiting = { name, sinceMs };
    return false;
  }

  #send(message: Message): Promise<Outcome> {
    return this.sender.send(FORMATS[this.receiver.service](message, this.receiver));
  }
}

function nameOf({ message }: Due): string {
  return `${message.key} ${message.state}`;
}
