// A chain of real nodes goes on while the members of the cluster change, with the commands that an
// operator types. A machine is lost and replaced, the cluster grows to 3-of-5 and to 4-of-5, and
// shrinks back to 2-of-3. Newcomers serve the same sentries.

import { equal, notEqual } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Periods } from '../support/chain/periods.mjs';
import { onChain } from '../support/chain/served-row.mjs';
import { changeMembers, sharesOf } from '../support/members.mjs';

const CHANGES = [
  { what: 'gamma is lost, delta takes its place', lost: 'gamma', flags: ['--remove', 'gamma'], added: ['delta'] },
  { what: 'from 2-of-3 to 3-of-5', flags: ['--threshold', '3'], added: ['epsilon', 'zeta'] },
  { what: 'from 3-of-5 to 4-of-5', flags: ['--threshold', '4'] },
  { what: 'back to 2-of-3', flags: ['--threshold', '2', '--remove', 'alpha', '--remove', 'epsilon'] },
];
/** Order of the group of Ed25519 (RFC 8032). */
const ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;

/**
 * @param row `commit`: timeout_commit; `missedMax`: heights that each change may cost
 * @returns what the table shows
 */
export function changed({ program, commit, missedMax, keep }) {
  return onChain({ program, commit, keep }, async (net, cluster) => {
    const periods = new Periods([{ net, commit, missedMax }]);
    const before = ['alpha', 'beta'].map((name) => shareOf(cluster, name, '', net.chainId));
    for (const { what, lost, ...change } of CHANGES) {
      await periods.begin(what);
      if (lost !== undefined) await cluster.lose(lost);
      console.log(`   ${what}: epoch ${await changeMembers(cluster, change)}`);
      if (lost !== undefined) assertNotMixable(before, cluster, net.chainId);
    }
    return periods.outcome();
  });
}

/** The two old shares give the same key as the two new ones. One of each gives another. */
function assertNotMixable(before, cluster, chainId) {
  const [oldAlpha, oldBeta] = before;
  const [alpha, beta] = ['alpha', 'beta'].map((name) => {
    const folder = sharesOf(cluster, name).find((each) => each.startsWith('2-'));
    return shareOf(cluster, name, folder, chainId);
  });
  // The line through the shares at 1 and 2, at 0.
  const keyOf = (first, second) => (2n * first - second + ORDER) % ORDER;
  const key = keyOf(oldAlpha, oldBeta);
  equal(keyOf(alpha, beta), key);
  notEqual(keyOf(oldAlpha, beta), key);
  notEqual(keyOf(alpha, oldBeta), key);
  console.log('   two new shares give the key; an old one and a new one do not');
}

function shareOf(cluster, name, folder, chainId) {
  const { share } = JSON.parse(readFileSync(join(cluster.home(name), 'shares', folder, `${chainId}.share`), 'utf8'));
  return BigInt(`0x${Buffer.from(share, 'base64').reverse().toString('hex')}`);
}
