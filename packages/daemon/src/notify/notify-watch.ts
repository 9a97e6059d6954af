/** Gives the notifier this cosigner's findings and tokens. No message waits for a file, because the disk may hang. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock, Logger } from '@quorumsign/base';
import { refused } from '@quorumsign/base';
import { type Config, readReceivers, receiverEntries } from '@quorumsign/home';
import type { ActEvent } from '@quorumsign/home/history';
import type { AddressBook } from '@quorumsign/net/dial';
import type { Inside } from '../checks/running/facts.js';
import type { Heard } from '../peer-questions/others.js';
import type { Finding, StatusJson } from '../status/status-schema.js';
import { createHttp } from './http.js';
import { Notifier, type TestResult } from './notifier.js';
import { type Report, reportSchema } from './report.js';

/** The files are read this often, so a new token needs no reload. */
const READ_MS = 15_000;
const READ_MS_MAX = 2000;
/** An open status page brings more looks. A claim needs this long to reach a cosigner whose answers are slow. */
const LOOK_MS_MIN = 2000;

export interface NotifyWatchDeps {
  readonly home: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly addressBook: AddressBook;
  now(): Date;
}

export class NotifyWatch {
  readonly #deps: NotifyWatchDeps;
  readonly #cosigner: string;
  readonly #notifier: Notifier;
  #setting: Config['notify'];
  #reports = new Map<string, Report>();
  #reading: Promise<void> | undefined;
  #readMs = Number.NEGATIVE_INFINITY;
  #lookedMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor({ cluster, cosigner, notify }: Config, deps: NotifyWatchDeps) {
    this.#deps = deps;
    this.#cosigner = cosigner;
    this.#setting = notify;
    this.#notifier = new Notifier({ cluster, cosigner }, { ...deps, http: createHttp(deps) });
  }

  start(): void {
    void this.#read();
  }

  stop(): void {
    this.#isStopped = true;
    this.#notifier.configure([]);
  }

  /** @returns the changes, in words */
  configure({ notify }: Config): string[] {
    const isSame = JSON.stringify(notify) === JSON.stringify(this.#setting);
    this.#setting = notify;
    void this.#read();
    const services = receiverEntries(notify).map(({ service }) => service);
    return isSame ? [] : [`notify sends to ${services.join(', ') || 'nobody'}`];
  }

  report(): Report | undefined {
    return this.#setting && this.#notifier.report();
  }

  /** Also those of the others, because a cosigner that cannot deliver cannot say so. */
  problems(): Inside['notifyProblems'] {
    const all = [[this.#cosigner, { problems: this.#notifier.problems() }] as const, ...this.#reports];
    return all.flatMap(([cosigner, { problems }]) => problems.map((each) => ({ cosigner, ...each })));
  }

  toldOutages(): string[] {
    return this.#notifier.toldOutages();
  }

  look({ findings = [], chains, peers, ready, epoch }: StatusJson, answers: readonly Heard[]): void {
    const nowMs = this.#deps.clock.nowMs();
    if (nowMs - this.#lookedMs < LOOK_MS_MIN) return;
    this.#lookedMs = nowMs;
    this.#reports = new Map();
    for (const { name, notify } of answers) {
      const report = notify === undefined ? undefined : reportSchema.safeParse(notify).data;
      if (report !== undefined) this.#reports.set(name, report);
    }
    if (this.#setting === undefined) return;
    if (nowMs - this.#readMs >= READ_MS || this.#notifier.problems().length > 0) void this.#read();
    // A newcomer that waits for its key shares can say nothing about the cluster.
    if (epoch === 0) return;
    this.#notifier
      .look({
        findings: findings.map((each) => ({ ...each, apart: this.#apart(each) })),
        low: new Set(chains.flatMap(({ chainId, priority }) => (priority === 'low' ? chainId : []))),
        // A cosigner with a hung disk stays ready while the others cannot do without it.
        canSign: ready && !chains.every(({ silence }) => silence?.cause === 'no-quorum'),
        wallMs: this.#deps.now().getTime(),
        reports: this.#reports,
        unheard: peers.flatMap(({ name }) => (answers.some((each) => each.name === name && each.status) ? [] : name)),
      })
      .catch((error: unknown) => this.#failed(error));
  }

  /** Never rejects. @returns each receiver that did not get the message, with the reason */
  async announce(act: ActEvent): Promise<string[]> {
    if (act.urgency === 'silent') return [];
    // The command before may have brought the tokens.
    await Promise.race([this.#read(), sleep(READ_MS_MAX, 0, { ref: false })]);
    return await this.#notifier.announce(act);
  }

  /** @throws Problem `REFUSED` */
  async test(): Promise<TestResult[]> {
    // A reading that is under way may have missed the operator's last edit.
    await this.#reading;
    await this.#read();
    const results = await this.#notifier.test();
    if (results.length > 0) return results;
    const problem = `${this.#cosigner} has no receiver. Set notify, and run quorumsign cluster apply or quorumsign config reload: docs/monitoring.md`;
    throw refused(problem);
  }

  /** Each full disk and each kind of refused request needs its own repair. */
  #apart({ code, reason }: Finding): string | undefined {
    return { 'disk-space': this.#cosigner, 'requests-refused': reason }[code];
  }

  /** A reading that hangs is not begun again, or it would use up the threads that the store needs. */
  #read(): Promise<void> {
    const setting = this.#setting;
    this.#reading ??= readReceivers(this.#deps.home, setting)
      .then((receivers) => this.#notifier.configure(this.#isStopped ? [] : receivers))
      .catch((error: unknown) => this.#failed(error))
      .then(() => {
        this.#reading = undefined;
        this.#readMs = this.#deps.clock.nowMs();
        return setting === this.#setting ? undefined : this.#read();
      });
    return this.#reading;
  }

  #failed(error: unknown): void {
    this.#deps.logger.error({ reason: String(error) }, 'cannot notify');
  }
}
