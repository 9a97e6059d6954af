// One cosigner of 3-of-4 lies in a change of epoch, while two chains of real nodes go on. The others
// must refuse what it says, and name it. `test/chaos/patches.mjs` has the lies.

import { deepEqual, equal } from 'node:assert/strict';
import { useTestBuild } from '../chaos/machines.mjs';
import { changeMembers, proposeChange, refreshShares } from '../support/members.mjs';
import { onTwoChains } from './two-chains.mjs';

/** So slow that the closing of a liar is among the first three. */
const SLOW_WRITE_MS = 100;

export function liars(row) {
  return onTwoChains(row, async ({ cluster, periods }) => {
    await periods.begin('from 2-of-3 to 3-of-4');
    await changeMembers(cluster, { flags: ['--threshold', '3'], added: ['delta'] });
    for (const lie of [asDealer, asNewcomer, asForger, withHighMarks]) {
      await periods.begin(lie.name);
      await lie(cluster, periods);
    }
    return periods.outcome();
  });
}

/** The change stands still. The operators do what `members show` tells them. */
async function asDealer(cluster, periods) {
  await restart(cluster, 'beta', { patches: ['wrong-deals'] });
  const proposed = await proposeChange(cluster, { flags: ['--threshold', '3'] });
  await withdrawFrom(cluster, proposed, 'beta', 'DEAL_REFUSED');
  await periods.begin('the lying dealer is replaced');
  await changeMembers(cluster, { flags: ['--remove', 'beta'], added: ['epsilon'] });
}

async function asNewcomer(cluster) {
  const proposed = await proposeChange(cluster, { flags: ['--remove', 'epsilon'], added: ['zeta'] });
  useTestBuild(cluster, 'zeta', { patches: ['other-shares'] });
  cluster.start('zeta');
  await withdrawFrom(cluster, proposed, 'zeta', 'HOLDERS_REFUSED');
  await cluster.lose('zeta');
}

/** The closings of the three others are enough. */
async function asForger(cluster) {
  await restart(cluster, 'gamma', {});
  await restart(cluster, 'delta', { patches: ['forged-closings'] });
  await refreshBeside(cluster, 'delta', 'to have attested it');
}

async function withHighMarks(cluster) {
  await restart(cluster, 'delta', { patches: ['high-closing'] });
  await refreshBeside(cluster, 'delta', 'near those of the others');
}

async function withdrawFrom(cluster, proposed, liar, code) {
  const { epoch } = await cluster.status('alpha');
  for (const name of proposed.apply) await cluster.must(name, 'members', 'apply', proposed.id, '--detach', '--yes');
  let said;
  await cluster.until(async () => {
    said = /^!! a message of (\S+) was refused: (\w+).*/m.exec(await cluster.must('alpha', 'members', 'show'));
    return said !== null;
  }, 'alpha to name a liar');
  console.log(`   members show: ${said[0]}`);
  deepEqual(said.slice(1), [liar, code]);
  for (const name of proposed.apply) await cluster.must(name, 'members', 'withdraw');
  equal((await cluster.status('alpha')).epoch, epoch);
}

async function refreshBeside(cluster, liar, words) {
  useTestBuild(cluster, 'gamma', { writeMs: SLOW_WRITE_MS });
  const epoch = await refreshShares(cluster);
  useTestBuild(cluster, 'gamma', {});
  const honest = cluster.names.filter((name) => name !== liar);
  const named = honest
    .flatMap((name) => cluster.log(name).split('\n'))
    .filter((line) => line.includes(words))
    .map((line) => JSON.parse(line));
  deepEqual([...new Set(named.map(({ peer }) => peer))], [liar]);
  console.log(`   epoch ${epoch} has begun; the log names ${liar}: ${named[0].reason}`);
}

async function restart(cluster, name, control) {
  await cluster.kill(name);
  useTestBuild(cluster, name, control);
  cluster.start(name);
  await cluster.untilReady(name);
}
