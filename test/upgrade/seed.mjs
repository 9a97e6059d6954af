// A key that release 0.3.0 has split gets its sealed seed, while one cosigner stays on release 0.4.0.

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { renderCometbftKey, seedFileName } from '@quorumsign/home/keystore';
import { program } from '../support/cluster.mjs';
import { passphraseFlags, secretFile, stopGracefully } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { changeMembers, refreshShares } from '../support/members.mjs';
import { temporaryDirectory } from '../support/suite.mjs';
import { AS_CREATED, NAMES, roll } from './operator.mjs';

/** @param maker - the release that splits the key */
export async function addedSeed(maker, older) {
  const desk = temporaryDirectory('desk');
  symlinkSync(program, join(desk, 'quorumsign'));
  const env = { ...process.env, PATH: `${desk}:${process.env.PATH}` };
  const atDesk = (command, ...args) => promisify(execFile)(command, args, { cwd: desk, env });
  const keyText = renderCometbftKey(randomBytes(32));
  const keyFile = secretFile(keyText);
  // The first two deal.
  const [first, old, last] = NAMES;
  const made = { ...AS_CREATED, chainId: 'main-1', keyFile, command: [maker.program], start: false };
  const { cluster, vote, contest } = await signingCluster(made);
  cluster.useProgram(older.program);
  await cluster.startAll();
  await roll(cluster, program, [first, last]);
  match(await cluster.must(first, 'keys', 'show'), /NO key file/);

  await atDesk(program, 'cluster', 'init', ...NAMES.flatMap((name) => ['--local', cluster.home(name)]));
  await atDesk(program, 'keys', 'add-seed', '--key', keyFile, '-f', 'cluster.yaml');
  rmSync(keyFile);
  const seedIn = (home) => join(home, 'shares', seedFileName(JSON.parse(keyText).address));
  const holders = () => NAMES.filter((name) => existsSync(seedIn(cluster.home(name))));
  deepEqual(holders(), NAMES);
  rmSync(seedIn(cluster.home(last)));
  await refreshShares(cluster);
  deepEqual(holders(), NAMES);

  // No vote can do without the older cosigner now.
  await stopGracefully(cluster, first);
  await cluster.untilReady(old, last);
  await vote(5, ['prevote', 'precommit']);
  await contest('the refresh');
  cluster.start(first);
  await cluster.untilReady(...NAMES);

  mkdirSync(join(desk, 'copy'));
  const lock = passphraseFlags();
  await atDesk(older.program, 'backup', '--out', 'copy', ...lock, '--home', cluster.home(old));
  const backup = join('copy', ...readdirSync(join(desk, 'copy')));
  await atDesk(older.program, 'backup', 'restore', backup, ...lock, '--home', 'restored');
  ok(existsSync(seedIn(join(desk, 'restored'))), 'the backup of the older release has lost the sealed seed');

  await changeMembers(cluster, { flags: ['--remove', old, '--remove', last, '--threshold', '1'] });
  await stopGracefully(cluster, first);
  await cluster.must(first, 'keys', 'export', '--to', 'cometbft', '--out', join(desk, 'out'), '--yes');
  equal(readFileSync(join(desk, 'out', made.chainId, 'priv_validator_key.json'), 'utf8'), keyText);
}
