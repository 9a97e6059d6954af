/** Three notifiers under a clock that the test moves. Their requests reach no network. */

import { silentLogger } from '@quorumsign/base';
import type { Receiver } from '../../../home/src/config/notify-entry.js';
import type { Message } from '../../src/notify/formats.js';
import type { Answer } from '../../src/notify/http.js';
import { Notifier } from '../../src/notify/notifier.js';
import { type Report, reportSchema } from '../../src/notify/report.js';
import type { Notice } from '../../src/notify/sightings.js';

export const NAMES = ['alpha', 'beta', 'gamma'];
export const WEBHOOK: Receiver = { service: 'webhook', secret: 'http://127.0.0.1/webhook' };
export const answer = (status: number, headers = {}, body = ''): Answer => ({ status, headers, body });
export const hang = (): Promise<Answer> => new Promise(() => {});

export function finding(code: string, more: Partial<Notice> = {}): Notice {
  return { code, severity: 'critical', cause: `the cause of ${code}`, next: 'Fix it', hides: [], ...more };
}

export class World {
  readonly cosigners = new Map<string, Notifier>();
  readonly tries: { name: string; url: string; second: number }[] = [];
  readonly messages: Message[] = [];
  readonly low = new Set<string>();
  /** In which of three seconds each looks. Those of one second do not hear each other's claim. */
  phases = [0, 0, 0];
  second = 0;
  canSign = true;
  hears = (_name: string, _other: string): boolean => true;
  answer = (_name: string, _url: string): Answer | Promise<Answer> => answer(200);
  readonly #receivers: Receiver[];

  constructor(receivers = [WEBHOOK]) {
    this.#receivers = receivers;
    for (const name of NAMES) this.start(name);
  }

  get told(): string[] {
    return this.messages.map(({ state, code }) => `${state} ${code}`);
  }

  start(name: string, receivers = this.#receivers): void {
    const notifier = new Notifier(
      { cluster: 'lab', cosigner: name },
      {
        logger: silentLogger,
        clock: { nowMs: () => 1000 * this.second, setTimer: () => () => {} },
        http: async ({ url, body }) => {
          this.tries.push({ name, url, second: this.second });
          const given = await this.answer(name, url);
          if ('status' in given && given.status === 200) this.messages.push(body as Message);
          return given;
        },
      },
    );
    notifier.configure(receivers);
    this.cosigners.set(name, notifier);
  }

  async pass(seconds: number, seen: Notice[] | ((name: string) => Notice[]) = []): Promise<void> {
    for (const end = this.second + seconds; this.second < end; this.second++) {
      const looking = [...this.cosigners].filter(([name]) => this.phases[NAMES.indexOf(name)] === this.second % 3);
      if (looking.length === 0) continue;
      const all = [...this.cosigners].map(([name, each]): [string, Report] => [
        name,
        reportSchema.parse(each.report()),
      ]);
      for (const [name, notifier] of looking) {
        const reports = new Map(all.filter(([other]) => other !== name && this.hears(name, other)));
        const unheard = NAMES.filter((other) => other !== name && !reports.has(other));
        const findings = Array.isArray(seen) ? seen : seen(name);
        // Their clocks are minutes apart.
        const wallMs = 1e12 + 1000 * this.second - 300_000 * NAMES.indexOf(name);
        void notifier.look({ findings, reports, unheard, wallMs, low: this.low, canSign: this.canSign });
      }
      await new Promise(setImmediate);
    }
  }
}
