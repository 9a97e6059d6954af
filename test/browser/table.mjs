// The page with many chains. The server is the real one, and the status is made up.

import { createHttpServer, createMetrics } from '@quorumsign/daemon/status';
import { sleep } from '../support/cluster.mjs';
import { fleetStatus } from '../support/fleet-status.mjs';
import { ACTIVE, agreeing, judged } from '../support/judged-status.mjs';

const LOOKS_MAX = 300;
const LOOK_MS = 100;
/** Nothing is too wide, and the first chain is on the first screen. */
const FITS =
  "document.documentElement.scrollWidth <= innerWidth && document.querySelector('tbody tr')?.getBoundingClientRect().bottom < 600";

/** @returns the problems */
export async function lookAtTable(browser, { widths, picture }) {
  const problems = [];
  const shows = async (what, expression) => {
    for (let looks = 0; looks < LOOKS_MAX; looks++) {
      if ((await browser.evaluate(expression)) === true) return;
      await sleep(LOOK_MS);
    }
    problems.push(`the page does not show ${what}`);
  };
  let status = fleetStatus(1);
  const metrics = createMetrics({ processMetrics: false });
  const server = await createHttpServer({
    listen: '127.0.0.1:0',
    status: () => judged(status),
    others: async () => agreeing(status),
    metrics,
  });
  try {
    for (const [count, isBadDay] of [60, 256].flatMap((each) => [
      [each, false],
      [each, true],
    ])) {
      status = fleetStatus(count, { isBadDay });
      for (const width of widths) {
        const name = `${count}-chains-${isBadDay ? 'bad' : 'good'}-${width}`;
        await browser.open(`http://${server.address}/?${name}`, width);
        await shows(
          name,
          `location.search === '?${name}' && document.querySelectorAll('tbody tr').length === ${count}`,
        );
        await shows(
          `the right chain first in ${name}`,
          `document.querySelector('tbody a').text === 'chain-${isBadDay ? 8 : 0}'`,
        );
        const overflow = await browser.evaluate('document.documentElement.scrollWidth - innerWidth');
        if (overflow > 0) problems.push(`${name}: the page is ${overflow} pixels too wide`);
        await shows(`that it fits a phone, and 60 chains: ${name}`, FITS);
        if (count === 60) await picture(name);
      }
    }
    await browser.evaluate("document.querySelector('tbody a').click()");
    await shows('one chain in full', "document.querySelectorAll('#chain[open] .strip i').length === 100");
    for (const [name, [headline, state]] of Object.entries(badDays()))
      for (const width of widths) {
        status = state;
        await browser.open(`http://${server.address}/?${name}${width}`, width);
        await shows(
          name,
          `location.search === '?${name}${width}' && headline.innerText.startsWith('${headline}') && ${FITS} && !document.querySelector('img')`,
        );
        await picture(`${name}-${width}`);
      }
    await browser.evaluate("document.querySelector('#cosigners summary').click()");
    status = fleetStatus(3);
    await shows('open details after a refresh', "headline.innerText.startsWith('signs') && cosigners.open");
    await browser.open('about:blank', widths[0]);
  } finally {
    await server.stop();
  }
  return problems;
}

/** @returns {Record<string, [headline: string, status: import('@quorumsign/daemon/status').StatusJson]>} */
function badDays() {
  const fleet = fleetStatus(9, { isBadDay: true });
  const [good, lost] = [fleet.chains.slice(0, 2), fleet.chains[8]];
  const day = (validator, last) => {
    const onChain = { ...lost.onChain, active: last !== 'o', blocks: last.repeat(12).padStart(100, 's') };
    return { ...fleet, chains: [...good, { ...lost, onChain, validator: { ...ACTIVE, ...validator } }] };
  };
  const peers = fleet.peers.map((peer) => ({ ...peer, connected: false }));
  return {
    'near-jail': [
      'NEAR JAIL',
      day({ slashing: { window: 1000, missed: 300, left: 200, untilJailMs: 1_200_000 } }, 'm'),
    ],
    jailed: ['JAILED', day({ state: 'jailed', jailedUntil: '2030-01-01T12:00:00Z' }, 'o')],
    tombstoned: ['TOMBSTONED', day({ state: 'tombstoned', moniker: `<img src=x>${'W'.repeat(60)}` }, 'o')],
    upgrade: ['chain-8 has stopped', day({ upgrade: { name: 'v2', height: lost.height } }, 's')],
    'no-quorum': ['CANNOT SIGN', { ...day({}, 'm'), ready: false, peers }],
  };
}
