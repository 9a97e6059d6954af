/** All receivers of one cosigner. The caller gives it a look every few seconds, with fresh answers of the others. */

import type { Receiver, Service, Unusable } from '@quorumsign/home';
import type { ActEvent } from '@quorumsign/home/history';
import { CHECKS } from '../checks/table.js';
import { Channel } from './channel.js';
import type { Message } from './formats.js';
import { keyOf, type Origin } from './incidents.js';
import type { Report } from './report.js';
import type { SenderDeps } from './sender.js';
import { type Notice, Sightings } from './sightings.js';

const OUTAGES = new Set(CHECKS.flatMap(({ code, hides }) => (hides?.includes('miss-rate') ? code : [])));

export interface Look {
  readonly findings: readonly Notice[];
  /** The chains of low priority. */
  readonly low: ReadonlySet<string>;
  readonly canSign: boolean;
  /** Since 1970. */
  readonly wallMs: number;
  /** By cosigner. One that sends no alerts answers without a report. */
  readonly reports: ReadonlyMap<string, Report>;
  /** The members that have not answered. */
  readonly unheard: readonly string[];
}

export interface TestResult {
  readonly receiver: Service;
  readonly delivered: boolean;
  readonly problem?: string | undefined;
}

export class Notifier {
  readonly #origin: Origin;
  readonly #deps: SenderDeps;
  readonly #sightings = new Sightings();
  #channels: readonly Channel[] = [];
  #unusable: readonly Unusable[] = [];

  constructor(origin: Origin, deps: SenderDeps) {
    this.#origin = origin;
    this.#deps = deps;
  }

  /** A receiver whose file has become unusable keeps its last token, so that a broken disk is still reported. */
  configure(receivers: readonly (Receiver | Unusable)[]): void {
    const before = this.#channels;
    this.#unusable = receivers.filter((each) => 'problem' in each);
    this.#channels = receivers.flatMap((each) => {
      const old = before.find(({ receiver }) => receiver.service === each.service);
      if ('problem' in each || JSON.stringify(each) === JSON.stringify(old?.receiver)) return old ?? [];
      return new Channel(each, this.#origin, this.#deps, old);
    });
    for (const old of before) if (!this.#channels.includes(old)) old.sender.stop();
  }

  /** Resolves when its requests have ended. The next look need not wait for that. */
  async look({ findings, low, canSign, wallMs, reports, unheard }: Look): Promise<void> {
    const moment = { nowMs: this.#deps.clock.nowMs(), wallMs, unheard, sightings: this.#sightings };
    this.#sightings.look(findings, low, moment.nowMs);
    const heard = [...reports].flatMap(([name, { receivers }]) => receivers.map((each) => ({ ...each, name })));
    await Promise.all(
      this.#channels.map((channel) => {
        const others = heard.filter(({ id }) => id === channel.id);
        for (const { deliveredAgeMs } of others) channel.sender.otherDelivered(deliveredAgeMs);
        return channel.receiver.service === 'heartbeat'
          ? channel.beat(canSign && !this.#isMute(), others)
          : channel.announce(moment, others);
      }),
    );
  }

  report(): Report {
    return { receivers: this.#channels.map((channel) => channel.report()), problems: this.problems() };
  }

  /** Only those that this cosigner has seen too. Another's may stay open for ever, or be a lie. */
  toldOutages(): string[] {
    return this.#channels
      .flatMap((channel) => channel.report().incidents)
      .filter(({ code, severity }) => severity === 'critical' && OUTAGES.has(code))
      .flatMap((incident) => incident.chainIds.filter((id) => this.#sightings.sawLately(incident, id)));
  }

  problems(): Unusable[] {
    const failing = this.#usable().flatMap(({ receiver: { service }, sender }) => {
      const problem = sender.problem ?? sender.outdated;
      return problem === undefined ? [] : { service, problem };
    });
    return [...this.#unusable, ...failing];
  }

  /** @returns each receiver that did not get it, with the reason */
  async announce({ id, what, by, login, reason, urgency }: ActEvent): Promise<string[]> {
    const wakes = urgency === 'wakes';
    const message: Message = {
      ...{ key: keyOf(this.#origin.cluster, id), reminders: 0, state: 'act', code: 'act', chainIds: [] },
      ...this.#origin,
      severity: wakes ? 'critical' : 'warning',
      wakes,
      cause: `${by}${login && ` (${login})`} has given the command ${what}`,
      detail: reason && `Reason: ${reason}`,
      next: wakes ? 'If nobody of your team has done that, see docs/members.md#someone-leaves' : undefined,
    };
    const sent = this.#channels
      .filter(({ receiver }) => receiver.service !== 'heartbeat')
      .map(async (channel) => ({ service: channel.receiver.service, ...(await channel.sendNow(message)) }));
    return (await Promise.all(sent)).flatMap(({ service, problem }) => (problem ? `${service}: ${problem}` : []));
  }

  async test(): Promise<TestResult[]> {
    const tests = this.#usable().map(async (channel) => {
      const { problem } = await channel.test();
      const problems = [problem, channel.sender.outdated].filter((each) => each !== undefined);
      return {
        receiver: channel.receiver.service,
        delivered: problem === undefined,
        problem: problems.join('; ') || undefined,
      };
    });
    const untried = this.#unusable.map(({ service, problem }) => ({ receiver: service, delivered: false, problem }));
    return [...(await Promise.all(tests)), ...untried];
  }

  /** With every receiver broken, a missing heartbeat is the only way left to say so. */
  #isMute(): boolean {
    const channels = this.#channels.filter(({ receiver }) => receiver.service !== 'heartbeat');
    const isMeant = channels.length > 0 || this.#unusable.some(({ service }) => service !== 'heartbeat');
    return isMeant && channels.every(({ sender }) => sender.problem !== undefined);
  }

  #usable(): Channel[] {
    return this.#channels.filter(({ receiver }) => this.#unusable.every(({ service }) => service !== receiver.service));
  }
}
