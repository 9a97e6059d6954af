// A key that release 0.3.0 has split gets its sealed seed, while one cosigner stays on release 0.4.0.

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { renderCometbftKey, seedFileName } from '@quorumsign/home/keystore';
import { Cluster, HEIGHT_JUMP, program } from '../support/cluster.mjs';
import { changeMembers, refreshShares } from '../support/members.mjs';
import { NAMES, roll, stopCosigner } from './operator.mjs';
import { TestChain } from './test-chain.mjs';

const BLOCK_MS = 500;

/** @param {{ maker: string, older: string, keep: boolean }} row - `maker` splits the key */
export async function addedSeed({ maker, older, keep }) {
  const chain = new TestChain('main-1', BLOCK_MS);
  const desk = mkdtempSync(join(tmpdir(), 'quorumsign-desk-'));
  const env = { ...process.env, PATH: `${desk}:${process.env.PATH}` };
  const atDesk = (command, ...args) => promisify(execFile)(command, args, { cwd: desk, env });
  const [keyFile, keyText] = [join(desk, 'key.json'), renderCometbftKey(randomBytes(32))];
  // The first two deal.
  const [first, old, last] = NAMES;
  let cluster;
  try {
    symlinkSync(program, join(desk, 'quorumsign'));
    writeFileSync(keyFile, keyText, { mode: 0o600 });
    const { chainId } = chain;
    const nodes = await chain.listen();
    cluster = await Cluster.create({
      chainId,
      nodes,
      keyFile,
      names: NAMES,
      heightJump: HEIGHT_JUMP,
      command: [maker],
    });
    cluster.useProgram(older);
    await cluster.startAll();
    await roll(cluster, { program, order: [first, last], between: async () => {} });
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
    await stopCosigner(cluster, first);
    await cluster.untilReady(old, last);
    chain.vote();
    await chain.blocks(cluster, 4);
    await chain.contest('the refresh');
    const outcome = await chain.outcome();
    cluster.start(first);
    await cluster.untilReady(...NAMES);

    mkdirSync(join(desk, 'copy'));
    writeFileSync(join(desk, 'pass'), 'correct horse battery\n', { mode: 0o600 });
    await atDesk(older, 'backup', '--out', 'copy', '--passphrase-file', 'pass', '--home', cluster.home(old));
    const backup = join('copy', ...readdirSync(join(desk, 'copy')));
    await atDesk(older, 'backup', 'restore', backup, '--passphrase-file', 'pass', '--home', 'restored');
    ok(existsSync(seedIn(join(desk, 'restored'))), 'the backup of the older release has lost the sealed seed');

    await changeMembers(cluster, { flags: ['--remove', old, '--remove', last, '--threshold', '1'] });
    await stopCosigner(cluster, first);
    await cluster.must(first, 'keys', 'export', '--to', 'cometbft', '--out', join(desk, 'out'), '--yes');
    equal(readFileSync(join(desk, 'out', chainId, 'priv_validator_key.json'), 'utf8'), keyText);
    return outcome;
  } finally {
    await chain.stop();
    await cluster?.stop({ keep: keep || cluster.hasFailed });
    rmSync(desk, { recursive: true });
  }
}
