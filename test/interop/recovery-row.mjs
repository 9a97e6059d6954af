// Two of three disks are gone under a running chain. The steps of
// docs/separate-administrators.md#a-recovery bring the validator back into the blocks, without evidence.
// The floor comes from the chain.

import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { flawless, judge, outcomeOf } from '../support/chain/outcome.mjs';
import { dialled, FIRST, onChain } from '../support/chain/served-row.mjs';
import { changeMembers } from '../support/members.mjs';
import { rpcFlags } from './standby-rows.mjs';

/** A sentry waits up to 3 s for a connection, and tries again. */
const BACK_AFTER = 8;
const CHECKED = 8;
/** A round in which nobody proposes takes over 3 s. */
const HEIGHT_MS_MAX = 8000;

export function recovery({ program, keep }) {
  return onChain({ program, keep, connect: dialled('tcp', rpcFlags) }, async (net, cluster) => {
    const [pass, backups] = ['pass', 'backups'].map((name) => join(cluster.directory, name));
    writeFileSync(pass, 'a passphrase for the backup\n', { mode: 0o600 });
    mkdirSync(backups);
    await cluster.must('beta', 'backup', '--out', backups, '--passphrase-file', pass);
    await Promise.all([cluster.lose('gamma'), cluster.kill('beta')]);
    rmSync(cluster.home('beta'), { recursive: true });
    const lostMs = performance.now();

    await cluster.kill('alpha');
    await cluster.must('beta', 'backup', 'restore', join(backups, readdirSync(backups)[0]), '--passphrase-file', pass);
    const answers = ['--destroyed', 'beta', '--restored', 'beta', '--lost', 'gamma'];
    await Promise.all([
      cluster.must('alpha', 'recover', '--yes', ...answers),
      cluster.must('beta', 'recover', '--yes'),
    ]);
    await cluster.startAll();
    const readySeconds = (performance.now() - lostMs) / 1000;

    const back = (await net.height()) + BACK_AFTER;
    await net.untilHeight(back, BACK_AFTER * HEIGHT_MS_MAX);
    await changeMembers(cluster, { renewed: ['gamma'] });
    const last = (await net.height()) + CHECKED;
    await net.untilHeight(last + 1, (CHECKED + 1) * HEIGHT_MS_MAX);
    const all = await judge(net, FIRST, last);
    console.log(`   ready ${readySeconds.toFixed(0)} s after the loss; heights ${all.missed.join(', ')} missed`);
    return outcomeOf(all, [...all.evidence, ...flawless(await judge(net, back, last), net).problems]);
  });
}
