// Judges what the mock receivers have got in one step.

import { patiently, sleep } from '../../support/patience.mjs';
import { say } from '../operator.mjs';

/** A critical finding has become a message by then. */
const QUIET_MS = 45_000;
/** A second cosigner would have sent the same by then. */
const ECHO_MS = 12_000;
/** The message of a command is no incident. */
const ACT = /has given the command/;
const WAIT_MS_MAX = 480_000;
const SERVICES = ['webhook', 'pagerduty', 'telegram', 'slack', 'discord'];

export class Phone {
  /** By service: how many messages were judged already. */
  #judged = {};

  constructor({ net, cluster, receivers, operator }) {
    this.net = net;
    this.cluster = cluster;
    this.got = receivers.got;
    this.operator = operator;
  }

  async seesVotes() {
    const { height } = await this.net.tip();
    await this.net.until('our votes', async () => {
      const { onChain } = (await this.cluster.status('beta'))?.chains[0] ?? {};
      return Number(onChain?.height) > height && /[sn]{5}$/.test(onChain.blocks);
    });
  }

  async until(what, holds) {
    await patiently(holds, { what: () => what, progress: () => 0, pauseMs: 500, quietMsMax: WAIT_MS_MAX });
  }

  async hears(state, code) {
    const fromMs = performance.now();
    const has = () => this.#fresh('webhook').some((each) => each.state === state && each.code === code);
    await this.until(`${code} ${state}`, has);
    say(`${code} is ${state} after ${Math.round((performance.now() - fromMs) / 1000)} s`);
  }

  /** Nothing has woken anybody, and whatever was announced is over. */
  async staysQuiet() {
    await this.seesVotes();
    await sleep(QUIET_MS);
    const count = (state) => this.#fresh('webhook').filter((each) => each.state === state).length;
    await this.until('the end of every incident', () => count('firing') <= count('resolved'));
    if (count('firing') > 0) await sleep(ECHO_MS);
    this.#judge('nothing that wakes', (all) => !all.some(({ wakes }) => wakes));
  }

  /** Every service has got one message with the cause, one at the end, and no other. */
  async hadIncident({ code, cause, wakes }) {
    await this.hears('resolved', code);
    await sleep(ECHO_MS);
    this.#judge(`${cause} and its end`, ([first, end, ...more]) => {
      if (end === undefined || more.length > 0) return false;
      const isEnd = (end.state === 'resolved' || end.text.startsWith('RESOLVED')) && end.key === first.key;
      return cause.test(first.text) && (first.wakes ?? wakes) === wakes && isEnd && !end.wakes;
    });
  }

  /** Each chat has one message of this command since then. */
  hadAct(command, sinceMs) {
    for (const service of SERVICES.filter((each) => each !== 'pagerduty')) {
      const later = this.got[service].filter(({ atMs }) => atMs > sinceMs);
      const { length } = later.filter(({ text }) => ACT.test(text) && text.includes(command));
      this.operator.expect(length === 1, `${service} has ${length} messages of ${command}`);
    }
  }

  #fresh(service) {
    return this.got[service].slice(this.#judged[service]).filter(({ text }) => !ACT.test(text));
  }

  #judge(wanted, holds) {
    for (const { text } of this.#fresh('slack')) console.log(text.replace(/^/gm, '        | '));
    for (const service of SERVICES) {
      const all = this.#fresh(service);
      this.operator.expect(holds(all), `${service} has ${all.length} messages, and should have ${wanted}`);
      this.#judged[service] = this.got[service].length;
    }
  }
}
