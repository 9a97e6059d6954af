// Opens the page of a cosigner in Chromium while a validator votes, kills the leader, and looks
// whether the page says so without being loaded again. Then every vote is refused. `--screenshots
// DIR` keeps pictures of a good and a bad day.

import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Checker } from '../support/checker.mjs';
import { Cluster, sleep } from '../support/cluster.mjs';
import { Validator } from '../support/validator.mjs';
import { lookAtBlocks } from './blocks.mjs';
import { Chromium, findChromium } from './chromium.mjs';
import { lookAtTable } from './table.mjs';

const WIDTHS = [1000, 400];
const PACE_MS = 200;
/** So far above the chain that no limit allows it. */
const FAR_ABOVE = 100_000_000n;

const { values } = parseArgs({ options: { screenshots: { type: 'string' } } });
const { program, reason } = findChromium();
const problems = [];
if (program === undefined) console.log(`!! SKIPPED the page in a browser: ${reason}`);
else {
  await look(program);
  await lookWithRpc(program);
  for (const each of problems) console.log(`!! ${each}`);
  console.log(`the page in Chromium: ${problems.length === 0 ? 'ok' : 'FAILED'}`);
  process.exitCode = problems.length === 0 ? 0 : 1;
}

async function lookWithRpc(chromium) {
  const browser = await Chromium.start(chromium);
  const picture = async (name) => {
    if (values.screenshots !== undefined) await browser.screenshot(join(values.screenshots, `${name}.png`));
  };
  try {
    problems.push(...(await lookAtBlocks(browser, { widths: WIDTHS, picture })));
    problems.push(...(await lookAtTable(browser, { widths: WIDTHS, picture })));
    problems.push(...browser.complaints.map((each) => `the browser says: ${each}`));
  } finally {
    await browser.stop();
  }
}

async function look(chromium) {
  const validator = new Validator({ chainId: 'page-1', checker: new Checker() });
  const cluster = await Cluster.create({ chainId: 'page-1', nodes: await validator.start() });
  const browser = await Chromium.start(chromium);
  let isVoting = true;
  let voting;
  let above = 0n;
  try {
    await cluster.startAll();
    voting = (async () => {
      for (let height = 1n; isVoting; height++) {
        await validator.vote('precommit', height + above);
        await sleep(PACE_MS);
      }
    })();
    const leader = await cluster.untilLeader();
    const [shown] = cluster.names.filter((name) => name !== leader);
    const url = `http://127.0.0.1:${cluster.httpPorts.get(shown)}/`;
    const text = () => browser.wholeText();
    const shows = (expected, what) =>
      cluster.until(async () => expected.test(await text()), `the page to show ${what}`);
    const picture = async (name) => {
      if (values.screenshots !== undefined) await browser.screenshot(join(values.screenshots, `${name}.png`));
    };
    for (const width of WIDTHS) {
      await browser.open(url, width);
      await cluster.until(
        async () => (await browser.evaluate("document.querySelectorAll('svg rect').length")) > 5,
        'the page to show the last signatures',
      );
      for (const name of cluster.names)
        if (!(await text()).includes(name)) problems.push(`${width} pixels: no ${name}`);
      const overflow = await browser.evaluate('document.documentElement.scrollWidth - innerWidth');
      if (overflow > 0) problems.push(`${width} pixels: the page is ${overflow} pixels too wide`);
      await picture(`good-${width}`);
    }
    await browser.evaluate('window.isStillThere = true');
    await cluster.kill(leader);
    await shows(new RegExp(`${leader}\\s+AWAY`), `that ${leader} is away`);
    await picture('leader-killed');
    above = FAR_ABOVE;
    await shows(/NO VOTES for page-1: its votes are refused[\s\S]*was refused: /, 'that the votes are refused');
    const overflow = await browser.evaluate('document.documentElement.scrollWidth - innerWidth');
    if (overflow > 0) problems.push(`with a silence, the page is ${overflow} pixels too wide`);
    await picture('all-refused');
    if ((await browser.evaluate('window.isStillThere')) !== true) problems.push('the page was loaded again');
    problems.push(...browser.complaints.map((each) => `the browser says: ${each}`));
    await cluster.kill(shown);
    await shows(/This cosigner does not answer/, 'that its own cosigner does not answer');
    const elsewhere = browser.requested.filter((each) => !each.startsWith(url) && each !== 'about:blank');
    problems.push(...elsewhere.map((each) => `the page wants something from ${each}`));
  } finally {
    isVoting = false;
    await browser.stop();
    await validator.stop();
    await voting?.catch(() => {});
    await cluster.stop();
  }
}
