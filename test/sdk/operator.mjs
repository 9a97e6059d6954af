// What the operator of the validator sees: the status, the page, and the alerts that wake somebody.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { SCRAPE_SECONDS } from '../monitoring/prometheus.mjs';
import { MISSED_MAX, MONIKER, WINDOW } from './sdk-net.mjs';

const WIDTHS = [1000, 400];
const PAGES = 'ALERTS{alertstate="firing",severity="critical"}';

export function say(text) {
  console.log(`${`${Math.round(performance.now() / 1000)}`.padStart(4)} s  ${text}`);
}

export class Operator {
  /** These fail the suite, but leave the chain fit for the next step. */
  problems = [];
  /** How many pages were judged already. */
  #judged = 0;

  constructor({ net, cluster, prometheus, browser, pictures }) {
    this.net = net;
    this.cluster = cluster;
    this.prometheus = prometheus;
    this.browser = browser;
    this.pictures = pictures;
  }

  expect(holds, problem) {
    if (holds) return;
    say(`!! ${problem}`);
    this.problems.push(problem);
  }

  /** Waits until the chain in the status of every cosigner is as wanted, and returns the first one's. */
  async sees(what, holds) {
    const chain = await this.net.until(`the status to show ${what}`, async () => {
      const all = await Promise.all(
        this.cluster.names.map(async (name) => (await this.cluster.status(name))?.chains[0]),
      );
      return all.every((each) => each?.validator !== undefined && holds(each)) && all[0];
    });
    say(`the status shows ${what}`);
    return chain;
  }

  async seesVotes() {
    const { height } = await this.net.tip();
    return await this.sees(
      'our votes',
      ({ validator, onChain }) =>
        validator.state === 'active' && Number(onChain.height) > height && /[sn]{5}$/.test(onChain.blocks),
    );
  }

  /** Compares with the chain's state at the height of our reading, so the time of asking does not matter. */
  async compare({ validator: { valcons, moniker, height, state, slashing, jailedUntil } }) {
    const info = await this.net.signingInfo(valcons, height);
    assert(info !== undefined, `the chain does not know ${valcons}`);
    const missed = Number(info.missed_blocks_counter);
    assert.deepEqual(
      [moniker, slashing.window, slashing.missed, slashing.left, state === 'tombstoned'],
      [MONIKER, WINDOW, missed, Math.max(0, MISSED_MAX - missed), info.tombstoned],
    );
    if (state === 'jailed') assert(Math.abs(Date.parse(jailedUntil) - Date.parse(info.jailed_until)) <= 1000);
    say(`at height ${height} the chain and we count ${missed} missed blocks`);
  }

  untilSeries(expression) {
    return this.net.until(expression, async () => (await this.prometheus.query(expression)).length > 0);
  }

  untilAlert(name) {
    return this.untilSeries(`ALERTS{alertstate="firing",alertname="Quorumsign${name}"}`);
  }

  untilNoPage() {
    return this.untilSeries(`absent(${PAGES})`);
  }

  /** Waits until the rules have seen the present state of every cosigner. */
  async untilEvaluated(scrapes = 1) {
    await this.untilSeries(`min(timestamp(quorumsign_ready)) > ${Date.now() / 1000 + (scrapes - 1) * SCRAPE_SECONDS}`);
    await this.untilSeries(`timestamp(quorumsign:validator:ready) > ${Date.now() / 1000}`);
  }

  /** Exactly these pages, each with its cause, have begun since the last call. One that comes again counts twice. */
  async wasPaged(...names) {
    const all = await this.prometheus.beginnings(PAGES, performance.timeOrigin);
    const pages = all.slice(this.#judged);
    this.#judged = all.length;
    for (const { labels, atMs } of pages)
      say(
        `paged at ${Math.round((atMs - performance.timeOrigin) / 1000)} s: ${labels.alertname} ${labels.cause ?? ''}`,
      );
    const found = pages.map(({ labels }) =>
      `${labels.alertname.replace('Quorumsign', '')} ${labels.cause ?? ''}`.trim(),
    );
    this.expect(found.join() === names.join(), `expected the pages [${names}], and got [${found}]`);
  }

  /** The command and the page must both say it. */
  async reads(name, pattern) {
    const { stdout } = await this.cluster.runBeside('alpha', 'status');
    console.log(stdout.replace(/^/gm, '        | '));
    this.expect(pattern.test(stdout), `${name}: status does not say ${pattern}`);
    if (this.browser === undefined) return;
    for (const width of WIDTHS) {
      await this.browser.open(`http://127.0.0.1:${this.cluster.httpPorts.get('alpha')}/`, width);
      const shown = await this.net.until('the page', () => this.browser.evaluate('document.body?.innerText'));
      this.expect(pattern.test(shown), `${name}: the page does not say ${pattern}`);
      this.expect(
        (await this.browser.evaluate('document.body.textContent')).includes(MONIKER),
        `${name}: the page lacks the moniker as text`,
      );
      if (this.pictures !== undefined) await this.browser.screenshot(join(this.pictures, `${name}-${width}.png`));
    }
  }
}
