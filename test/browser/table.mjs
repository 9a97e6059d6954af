// The page with many chains. The server is the real one, and the status is made up.

import { createHttpServer, createMetrics } from '@quorumsign/daemon/status';
import { stopAtEnd } from '../support/fixture.mjs';
import { fleetStatus } from '../support/fleet-status.mjs';
import { ACTIVE, agreeing, judged } from '../support/judged-status.mjs';
import { checkNone } from '../support/suite.mjs';
import { until } from '../support/until.mjs';

/** Nothing is too wide, and the first chain is on the first screen. */
const FITS =
  "document.documentElement.scrollWidth <= innerWidth && document.querySelector('tbody tr')?.getBoundingClientRect().bottom < 600";

export async function lookAtTable({ browser, widths, inspect }) {
  let status = fleetStatus(1);
  const server = await createHttpServer({
    listen: '127.0.0.1:0',
    status: () => judged(status),
    others: async () => agreeing(status),
    metrics: createMetrics({ processMetrics: false }),
  });
  stopAtEnd(server);
  const shows = (expression) => until(expression, async () => (await browser.evaluate(expression)) === true);
  const showsAtEachWidth = async (name, ...expressions) => {
    for (const width of widths) {
      // The query tells this page from the one before, which stays until this one is loaded.
      const query = `?${name}-${width}`;
      await browser.open(`http://${server.address}/${query}`, width);
      await shows([`location.search === '${query}'`, FITS, ...expressions].join(' && '));
      await inspect(`${name}-${width}`);
    }
  };
  for (const count of [60, 256])
    for (const isBadDay of [false, true]) {
      status = fleetStatus(count, { isBadDay });
      await showsAtEachWidth(
        `${count}-chains-${isBadDay ? 'bad' : 'good'}`,
        `document.querySelectorAll('tbody tr').length === ${count}`,
        `document.querySelector('tbody a').text === 'chain-${isBadDay ? 8 : 0}'`,
      );
    }
  await browser.evaluate("document.querySelector('tbody a').click()");
  await shows("document.querySelectorAll('#chain[open] .strip i').length === 100");
  for (const [name, [headline, state]] of Object.entries(badDays())) {
    status = state;
    await showsAtEachWidth(name, `headline.innerText.startsWith('${headline}')`, "!document.querySelector('img')");
  }
  // Details that the reader has opened stay open when the page refreshes itself.
  await browser.evaluate("document.querySelector('#cosigners summary').click()");
  status = fleetStatus(3);
  await shows("headline.innerText.startsWith('signs') && cosigners.open");
  checkNone('the browser has no complaint', browser.complaints);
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
