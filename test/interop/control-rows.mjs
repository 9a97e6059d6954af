// The controls. Here `judge` must find evidence, and missed heights. The other rows use it too, so otherwise
// their "no evidence" and "none missed" would say nothing.

import { judge, outcomeOf, totalOf } from '../support/chain/outcome.mjs';
import { onChain, onNet } from '../support/chain/served-row.mjs';
import { check } from '../support/suite.mjs';

const STEP = 10;
const HEIGHT_MAX = 80;
const STEP_MS_MAX = 60_000;
const DOWN_HEIGHTS = 3;
/**
 * Heights after the restart that are not checked. A sentry waits up to 3 s for a connection and
 * tries again. A vote that it does not get meanwhile is lost with its height.
 */
const BACK_AFTER = 8;
const CHECKED = 8;
/** A round in which nobody proposes takes over 3 s. */
const HEIGHT_MS_MAX = 8000;

/** Two sentries each sign with a copy of the key. */
export function keyTwice(row) {
  return onNet(row, async (net) => {
    net.copyKey();
    await net.start();
    let seen;
    for (let height = 2 * STEP; height <= HEIGHT_MAX && !seen?.evidence.length; height += STEP) {
      await net.untilHeight(height, STEP_MS_MAX);
      seen = await judge(net, 2, height - 1);
    }
    check(`a block has evidence: ${seen.evidence[0]}`, seen.evidence.length > 0);
    check(`a log has a conflicting vote: ${seen.conflicts[0]}`, seen.conflicts.length > 0);
    return outcomeOf(seen, []);
  });
}

/** All cosigners are killed for a few heights. After the restart the validator must be back in every block. */
export function outage(row) {
  return onChain(row, async (net, cluster) => {
    await Promise.all(cluster.names.map((name) => cluster.kill(name)));
    const down = (await net.height()) + 2;
    await net.untilHeight(down + DOWN_HEIGHTS, (DOWN_HEIGHTS + 2) * HEIGHT_MS_MAX);
    await cluster.startAll();
    const back = (await net.height()) + BACK_AFTER;
    await net.untilHeight(back + CHECKED, (BACK_AFTER + CHECKED) * HEIGHT_MS_MAX);
    const during = await judge(net, down, down + DOWN_HEIGHTS - 1);
    const after = await judge(net, back, back + CHECKED - 1);
    check('each height without a signer is missed', during.missed.length === DOWN_HEIGHTS, during.missed);
    check('no height is missed after the restart', after.missed.length === 0, after.missed);
    return totalOf([
      outcomeOf(during, during.evidence),
      outcomeOf(after, [...after.evidence, ...after.conflicts, ...net.ended]),
    ]);
  });
}
