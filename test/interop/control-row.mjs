// The control: two sentries each sign with a copy of the key. Here the check must find evidence.
// The other rows use the same check, so otherwise their "no evidence" would say nothing.

import { judge } from '../support/chain/outcome.mjs';
import { onNet } from '../support/chain/served-row.mjs';

const STEP = 10;
const HEIGHT_MAX = 80;
const STEP_MS_MAX = 60_000;

export function control({ program, keep }) {
  return onNet({ program, keep }, async (net) => {
    net.copyKey();
    await net.start();
    let height = STEP;
    let seen = { evidence: [], conflicts: [] };
    while (seen.evidence.length === 0 && height < HEIGHT_MAX) {
      height += STEP;
      await net.untilHeight(height, STEP_MS_MAX);
      seen = await judge(net, 2, height - 1);
    }
    console.log(`   ${seen.evidence[0] ?? 'no evidence'}; ${seen.conflicts[0] ?? 'no conflicting vote in any log'}`);
    const problems = [];
    if (seen.evidence.length === 0) problems.push(`expected evidence by height ${height}, found none`);
    if (seen.conflicts.length === 0) problems.push('expected conflicting votes in the logs, found none');
    return { good: problems.length === 0, problems, heights: height - 2, evidence: seen.evidence.length };
  });
}
