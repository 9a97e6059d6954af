/**
 * One receiver, which this cosigner shares with the others. They take turns without a leader.
 *
 * A cosigner with a message claims the turn if nobody has it, and sends at its next look. By then it
 * has heard of any claim of the same moment, and the lower name wins. A failure gives the turn away.
 */

import type { Receiver } from '@quorumsign/home';
import type { Message } from './formats.js';
import { type Due, Incidents, keyOf, type Moment, type Origin } from './incidents.js';
import type { ReceiverReport } from './report.js';
import { type Outcome, Sender, type SenderDeps } from './sender.js';

/** A message waits this long for the turn of another cosigner. After that, twice is better than never. */
const PATIENCE_MS = 45_000;
const BEAT_MS = 60_000;
/** A message that was refused, or may have arrived, rests. Each time it rests four times longer. */
const REST_MS_MIN = 60_000;
const REST_MS_MAX = 3_600_000;
/** The tests of all cosigners may come at once, and meet a limit. */
const TEST_WAIT_MS_MAX = 5000;
const TEST = { code: 'test', chainIds: [], cause: 'This is a test of quorumsign notify, and needs no action' };

type Heard = ReceiverReport & { readonly name: string };

export class Channel {
  readonly id: string;
  readonly receiver: Receiver;
  readonly sender: Sender;
  readonly #origin: Origin;
  readonly #deps: SenderDeps;
  readonly #incidents: Incidents;
  readonly #resting = new Map<string, { readonly forMs: number; readonly untilMs: number }>();
  readonly #madeMs: number;
  #hasClaimed = false;
  #waiting: { readonly name: string; readonly sinceMs: number } | undefined;
  #deliveredMs: number | undefined;

  /** @param before - the channel that this one replaces */
  constructor(receiver: Receiver, origin: Origin, deps: SenderDeps, before?: Channel) {
    this.id = keyOf(origin.cluster, receiver.service, receiver.secret, receiver.chat);
    this.receiver = receiver;
    this.sender = new Sender(receiver, deps);
    this.#origin = origin;
    this.#deps = deps;
    this.#madeMs = deps.clock.nowMs();
    this.#incidents = before?.id === this.id ? before.#incidents : new Incidents(origin);
  }

  report(): ReceiverReport {
    const deliveredAgeMs = this.#deliveredMs === undefined ? undefined : this.#deps.clock.nowMs() - this.#deliveredMs;
    return {
      id: this.id,
      hasTurn: this.#hasClaimed || this.sender.holdsOthers,
      deliveredAgeMs,
      ...this.#incidents.report(),
    };
  }

  /** Sends at most one message. */
  async announce(moment: Moment, others: readonly Heard[]): Promise<void> {
    const { clock, logger } = this.#deps;
    const all = this.#incidents.look(moment, others);
    for (const name of this.#resting.keys()) if (all.every((each) => nameOf(each) !== name)) this.#resting.delete(name);
    const due = all.find((each) => moment.nowMs >= (this.#resting.get(nameOf(each))?.untilMs ?? 0));
    if (!this.#takesTurn(due && nameOf(due), others) || due === undefined) return;
    const { result } = await this.sender.send(due.message);
    if (result === 'refused' || result === 'unanswered') {
      const forMs = Math.min(REST_MS_MAX, Math.max(REST_MS_MIN, 4 * (this.#resting.get(nameOf(due))?.forMs ?? 0)));
      this.#resting.set(nameOf(due), { forMs, untilMs: clock.nowMs() + forMs });
    }
    if (result !== 'delivered') return;
    this.#deliveredMs = clock.nowMs();
    this.#incidents.record(due.incident, clock.nowMs());
    logger.info({ receiver: this.receiver.service, code: due.message.code, state: due.message.state }, 'notified');
  }

  /** Calls the URL, unless a cosigner has just done so. A young process does not, because it may keep crashing. */
  async beat(canSign: boolean, others: readonly Heard[]): Promise<void> {
    const ages = [this.report(), ...others].flatMap(({ deliveredAgeMs }) => deliveredAgeMs ?? []);
    const isDue = canSign && Math.min(this.#deps.clock.nowMs() - this.#madeMs, ...ages) >= BEAT_MS;
    if (!this.#takesTurn(isDue ? 'heartbeat' : undefined, others)) return;
    const { result } = await this.sender.send(this.#testMessage());
    if (result === 'delivered') this.#deliveredMs = this.#deps.clock.nowMs();
  }

  test(): Promise<Outcome> {
    return this.sendNow(this.#testMessage());
  }

  /** For a message that no other cosigner sends, so it needs no turn. */
  async sendNow(message: Message): Promise<Outcome> {
    let outcome = await this.sender.send(message);
    if (outcome.result === 'limited' && this.sender.waitMs <= TEST_WAIT_MS_MAX) {
      await new Promise<void>((resolve) => this.#deps.clock.setTimer(this.sender.waitMs, resolve));
      outcome = await this.sender.send(message);
    }
    if (outcome.result === 'delivered') this.#resting.clear();
    return outcome;
  }

  /** PagerDuty would not ring while an earlier test with the same key is open. */
  #testMessage(): Message {
    const key = keyOf(this.#origin, 'test', this.#deps.clock.nowMs());
    return { ...TEST, ...this.#origin, key, reminders: 0, state: 'test', severity: 'critical', wakes: true };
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
}

function nameOf({ message }: Due): string {
  return `${message.key} ${message.reminders} ${message.state}`;
}
