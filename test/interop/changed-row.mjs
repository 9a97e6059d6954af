// A chain of real nodes goes on while the members of the cluster change, with the commands that an
// operator types. A machine is lost and replaced, the cluster grows to 3-of-5 and to 4-of-5, and
// shrinks back to 2-of-3. Newcomers serve the same sentries.

import { changeMembers } from '../support/members.mjs';
import { Periods } from './periods.mjs';
import { dialled, onChain } from './served-row.mjs';

const CHANGES = [
  { what: 'gamma is lost, delta takes its place', lost: 'gamma', flags: ['--remove', 'gamma'], added: ['delta'] },
  { what: 'from 2-of-3 to 3-of-5', flags: ['--threshold', '3'], added: ['epsilon', 'zeta'] },
  { what: 'from 3-of-5 to 4-of-5', flags: ['--threshold', '4'] },
  { what: 'back to 2-of-3', flags: ['--threshold', '2', '--remove', 'alpha', '--remove', 'epsilon'] },
];

/**
 * @param row `commit`: timeout_commit; `missedMax`: heights that each change may cost
 * @returns what the table shows
 */
export function changed({ program, commit, missedMax, keep }) {
  return onChain({ program, commit, connect: dialled('tcp'), keep }, async (net, cluster) => {
    const periods = new Periods([{ net, commit, missedMax }]);
    for (const { what, lost, ...change } of CHANGES) {
      await periods.begin(what);
      if (lost !== undefined) await cluster.lose(lost);
      console.log(`   ${what}: epoch ${await changeMembers(cluster, change)}`);
    }
    return periods.outcome();
  });
}
