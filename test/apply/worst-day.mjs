// docs/recovery.md: a rehearsal, and then two of three disks are lost.

import { equal, match } from 'node:assert/strict';
import { isVoting } from '../support/chain/outcome.mjs';
import { until } from './hosts.mjs';

const RECOVER = ['recover', '-f', 'cluster.yaml', '--destroyed', 'beta', '--destroyed', 'gamma'];
const EMPTY = 'systemctl stop quorumsign && find /var/lib/quorumsign -mindepth 1 -delete';
const UNINSTALL = [
  'systemctl -q disable quorumsign',
  'rm -r /var/lib/quorumsign /opt/quorumsign* /usr/bin/quorumsign /etc/credstore* /etc/systemd/system/quorumsign*',
  'userdel quorumsign',
  'groupdel quorumsign',
  'systemctl daemon-reload',
].join(' && ');

export async function worstDay({ net, hosts, operator, keys }) {
  match(await operator.looks(...RECOVER, '--rehearse'), /is at height \d+.*The rehearsal has passed/s);
  // The recovery begins one epoch, and the new key shares another.
  const epoch = (await operator.status()).epoch + 2;
  // beta is as a new machine, and gamma has only lost its volume.
  hosts.shell('beta', `${EMPTY} && ${UNINSTALL}`);
  hosts.shell('gamma', EMPTY);
  const height = await net.height();
  await until('blocks without the validator', async () => (await net.height()) > height + 1);
  const printed = await operator.types(...RECOVER, '--yes');
  equal(printed.match(/The validator can double sign/g).length, 1, 'one question');
  for (const name of ['alpha', 'beta', 'gamma'])
    match(printed, new RegExp(`${name}-epoch-${epoch}-2.*every key share fits`));
  await until('votes in the blocks', () => isVoting(net, keys.at(-1).address));
  match((await operator.run(RECOVER)).all, /nothing to recover/);
}
