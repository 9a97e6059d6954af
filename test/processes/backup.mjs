// 3 of 4 cosigners refresh their shares by schedule. Two back up by themselves, and two by hand.
// After the first refresh these two make no backup, and no second refresh may follow. Then their
// machines are lost, and only two shares of the new epoch are left. The backups of the old epoch
// must still be there, and give the key back.

import { equal, ok } from 'node:assert/strict';
import { globSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { generateHomeKey } from '../../packages/home/dist/keystore/home-key.js';
import { killAll, secretFile } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { suite } from '../support/suite.mjs';

const BY_HAND = ['gamma', 'delta'];
const ALL = ['alpha', 'beta', ...BY_HAND];

suite({ parts: ['a refresh waits for backups, and they give the key back'] });
const made = { chainId: 'backup-1', names: ALL, threshold: 3, start: false };
const { cluster, validator, chain, vote, contest } = await signingCluster(made);
const disk = (name) => join(cluster.directory, `${name}-disk`);
const backupOf = (name, epoch) => globSync(join(disk(name), `*-epoch-${epoch}-????????T*age`))[0];
const keyFiles = {};

/** Votes until the leader says that the refresh waits for those that back up by hand. */
async function untilHeldBack(epoch) {
  // The leader names itself first.
  const orders = [BY_HAND, BY_HAND.toReversed()];
  const texts = orders.map((names) => `it waits for a backup of epoch ${epoch} on ${names.join(', ')};`);
  await cluster.until(async () => {
    await vote(1);
    return ALL.some((name) => texts.some((text) => cluster.log(name).includes(text)));
  }, texts[0]);
  await contest(`the start of epoch ${epoch}`);
  await vote(10);
  for (const name of ALL) {
    equal((await cluster.status(name)).epoch, epoch, `${name} has left epoch ${epoch} without its backups`);
    const metrics = await (await fetch(`http://127.0.0.1:${cluster.httpPorts.get(name)}/metrics`)).text();
    const line = `quorumsign_backup_missing{required="true"} ${Number(BY_HAND.includes(name))}`;
    ok(metrics.includes(line), `the metrics of ${name} do not have ${line}`);
  }
}

for (const name of ALL) {
  const { identity, recipient } = await generateHomeKey();
  keyFiles[name] = secretFile(identity);
  mkdirSync(disk(name));
  const backup = BY_HAND.includes(name) ? { required: true } : { directory: disk(name) };
  const lines = `keys: { backup: [${recipient}], refresh: 10s }\nbackup: ${JSON.stringify(backup)}`;
  cluster.configure(/^keys:.*$/m, lines, [name]);
}
await cluster.startAll();
await untilHeldBack(1);
for (const name of BY_HAND) await cluster.must(name, 'backup', '--out', disk(name));
await untilHeldBack(2);
ok(backupOf('alpha', 2) && backupOf('beta', 2), 'alpha or beta has no backup of epoch 2');
// A sentry that still waits would ask again after the recovery, below the floor.
await validator.pending;

// The survivors' homes go too, so that no machine of epoch 2 can sign beside the recovered ones.
await killAll(cluster);
chain.height += 2n;
const flags = ['--floor', `${chain.height}`, ...ALL.flatMap((name) => ['--restored', name, '--destroyed', name])];
for (const name of ALL) {
  rmSync(cluster.home(name), { recursive: true });
  await cluster.must(name, 'backup', 'restore', backupOf(name, 1), '--identity', keyFiles[name]);
}
await Promise.all(ALL.map((name, at) => cluster.must(name, 'recover', '--yes', ...(at === 0 ? flags : []))));
await cluster.startAll();
await contest('the recovery from backups');
await vote(10);
