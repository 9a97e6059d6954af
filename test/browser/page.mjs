// Opens the page of a cosigner in Chromium while a validator votes, kills the leader, and looks
// whether the page says so without being loaded again. Then every vote is refused. `--screenshots
// DIR` keeps pictures of a good and a bad day.

import { join } from 'node:path';
import { signingCluster, stopAtEnd } from '../support/fixture.mjs';
import { check, checkNone, skipAllIf, suite, test } from '../support/suite.mjs';
import { lookAtBlocks } from './blocks.mjs';
import { Chromium, findChromium } from './chromium.mjs';
import { lookAtTable } from './table.mjs';

const WIDTHS = [1000, 400];
const PACE_MS = 200;
/** So far above the chain that no limit allows it. */
const FAR_ABOVE = 100_000_000n;

const LOOKS = { 'a killed leader and refused votes': lookAtVotes, blocks: lookAtBlocks, 'the table': lookAtTable };

const { flags, chosen } = suite({ parts: Object.keys(LOOKS), flags: { screenshots: undefined } });
const { program, reason } = findChromium();
await skipAllIf('the page in a browser', reason);
for (const title of chosen)
  await test(title, async () => {
    const browser = stopAtEnd(await Chromium.start(program));
    /** Checks the width of the page as it is now, and keeps its picture. */
    const inspect = async (name) => {
      const overflow = await browser.evaluate('document.documentElement.scrollWidth - innerWidth');
      check(`${name}: the page is not too wide`, overflow <= 0, overflow);
      if (flags.screenshots) await browser.screenshot(join(flags.screenshots, `${name}.png`));
    };
    await LOOKS[title]({ browser, widths: WIDTHS, inspect });
  });

async function lookAtVotes({ browser, widths, inspect }) {
  const { cluster, chain, keepVoting, contest } = await signingCluster({ chainId: 'page-1', mayMiss: true });
  keepVoting(PACE_MS, ['precommit']);
  const leader = await cluster.untilLeader();
  const [shown] = cluster.names.filter((name) => name !== leader);
  const url = `http://127.0.0.1:${cluster.httpPorts.get(shown)}/`;
  const text = () => browser.wholeText();
  const shows = (expected, what) => cluster.until(async () => expected.test(await text()), `the page to show ${what}`);
  for (const width of widths) {
    await browser.open(url, width);
    await cluster.until(
      async () => (await browser.evaluate("document.querySelectorAll('svg rect').length")) > 5,
      'the page to show the last signatures',
    );
    for (const name of cluster.names) check(`${width} pixels: ${name} is shown`, (await text()).includes(name));
    await inspect(`good-${width}`);
  }
  await browser.evaluate('window.isStillThere = true');
  await cluster.kill(leader);
  await shows(new RegExp(`${leader}\\s+AWAY`), `that ${leader} is away`);
  await inspect('leader-killed');
  await contest(`the kill of ${leader}`);
  chain.height += FAR_ABOVE;
  await shows(/NO VOTES for page-1: its votes are refused[\s\S]*was refused: /, 'that the votes are refused');
  await inspect('all-refused');
  check('the page was not loaded again', await browser.evaluate('window.isStillThere'));
  checkNone('the browser has no complaint', browser.complaints);
  await cluster.kill(shown);
  await shows(/This cosigner does not answer/, 'that its own cosigner does not answer');
  const elsewhere = browser.requested.filter((each) => !each.startsWith(url) && each !== 'about:blank');
  checkNone('the page wants nothing from elsewhere', elsewhere);
}
