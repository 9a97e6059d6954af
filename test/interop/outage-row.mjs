// The control of "nothing missed". All cosigners are killed for a few heights, and the check must
// find these heights missed. The other rows use the same check. After the restart the validator
// must be back in every block, without evidence.

import { judge } from '../support/chain/outcome.mjs';
import { dialled, onNet } from '../support/chain/served-row.mjs';

const FIRST = 6;
const DOWN_HEIGHTS = 3;
/**
 * Heights after the restart that are not checked. A sentry waits up to 3 s for a connection and
 * tries again. A vote that it does not get meanwhile is lost with its height.
 */
const BACK_AFTER = 8;
const CHECKED = 8;
const WARM_UP_MS_MAX = 60_000;
/** A round in which nobody proposes takes over 3 s. */
const HEIGHT_MS_MAX = 8000;

export function outage({ program, keep }) {
  return onNet({ program, keep }, async (net, adopt) => {
    const cluster = adopt(await dialled('tcp')(net));
    await cluster.startAll();
    await net.start();
    await net.untilHeight(FIRST, WARM_UP_MS_MAX);
    await Promise.all(cluster.names.map((name) => cluster.kill(name)));
    const down = (await net.height()) + 2;
    await net.untilHeight(down + DOWN_HEIGHTS, (DOWN_HEIGHTS + 2) * HEIGHT_MS_MAX);
    await cluster.startAll();
    const back = (await net.height()) + BACK_AFTER;
    await net.untilHeight(back + CHECKED, (BACK_AFTER + CHECKED) * HEIGHT_MS_MAX);
    const during = await judge(net, down, down + DOWN_HEIGHTS - 1);
    const after = await judge(net, back, back + CHECKED - 1);
    const problems = [
      ...after.missed.map((height) => `missed height ${height}, ${BACK_AFTER} heights after the restart`),
      ...after.evidence,
      ...during.evidence,
      ...after.conflicts,
      ...net.ended,
    ];
    if (during.missed.length !== DOWN_HEIGHTS)
      problems.push(`expected ${DOWN_HEIGHTS} missed heights without a signer, found ${during.missed.length}`);
    console.log(
      `   no signer: heights ${during.missed.join(', ')} missed; from ${back} on: ${after.missed.length} missed`,
    );
    return {
      good: problems.length === 0,
      problems,
      heights: DOWN_HEIGHTS + CHECKED,
      missed: during.missed.length + after.missed.length,
      evidence: during.evidence.length + after.evidence.length,
    };
  });
}
