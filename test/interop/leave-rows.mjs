// A key file is split and destroyed on a chain with vote extensions. Then the validator leaves to a
// plain node, or to Horcrux (docs/separate-administrators.md#leaving).

import { equal, notEqual } from 'node:assert/strict';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SENTRIES } from '../support/chain/net.mjs';
import { listenForSigner, onNet } from '../support/chain/served-row.mjs';
import { Cluster, HEIGHT_JUMP } from '../support/cluster.mjs';
import { runnableHomes } from '../support/horcrux.mjs';
import { changeMembers, refreshShares } from '../support/members.mjs';
import { blockOf, testNode } from '../support/validator.mjs';
import { COMMIT, Move } from './move.mjs';

export function toKeyFile(options) {
  return leave(options, 'cometbft', async ({ net, exported, keyText }) => {
    const [at] = SENTRIES;
    equal(readFileSync(exported.key, 'utf8'), keyText);
    await net.end(`node${at}`);
    cpSync(exported.key, join(net.home(at), 'config', 'priv_validator_key.json'));
    cpSync(exported.state, join(net.home(at), 'data', 'priv_validator_state.json'));
    net.setSigner(at, '');
    await net.start([at]);
  });
}

export function toHorcrux({ horcrux, ...options }) {
  return leave(options, 'horcrux', async ({ net, out, exported, nodes }) => {
    const start = async (name, nodesOf) => {
      const homes = await runnableHomes(horcrux, join(net.directory, name), nodesOf);
      return homes.map((home, at) => {
        cpSync(join(out, `cosigner_${at + 1}`), home, { recursive: true });
        net.launch(`${name}${at}`, horcrux, 'start', '--home', home);
        return `${name}${at}`;
      });
    };
    // Honest nodes seldom ask for a conflict. So a test node asks a copy of the homes first.
    const node = testNode(net.chainId);
    await node.start();
    try {
      const names = await start('asked', (at) => (at === 0 ? [node.address] : []));
      await assertRefuses(node, JSON.parse(readFileSync(exported.state, 'utf8')));
      await Promise.all(names.map((name) => net.end(name)));
    } finally {
      await node.stop();
    }
    await start('horcrux', () => nodes);
  });
}

/** Only an answer that names the state counts, because a Horcrux without a leader refuses too. */
async function assertRefuses(node, { height, round, step }) {
  await node.getPublicKey();
  const type = step === 3 ? 'precommit' : 'prevote';
  const last = { type, height: BigInt(height) - (step === 1 ? 1n : 0n), round: Number(round) };
  for (let tries = 0; tries < 20; tries++) {
    const answer = await node.signVote({ ...last, blockId: blockOf('another'), timestamp: { seconds: 1n, nanos: 0 } });
    notEqual(answer.kind, 'signed', `Horcrux has signed another block at height ${last.height}`);
    console.log(`   Horcrux, asked for a conflict: ${JSON.stringify(answer)}`);
    if (/lastSignBytes|Progress already started/.test(JSON.stringify(answer))) return;
    // If Horcrux has dialled its leader before that one listened, it refuses at once until it dials again.
    await sleep(500);
  }
  throw new Error('Horcrux has never named its state');
}

function leave({ program, keep }, to, takeOver) {
  const genesis = (content) => {
    content.consensus_params.abci.vote_extensions_enable_height = '2';
  };
  return onNet({ program, commit: COMMIT, genesis, keep }, async (net, adopt) => {
    const { chainId, keyFile } = net;
    const nodes = listenForSigner(net);
    const move = new Move(net, net.address, 1);
    const keyText = readFileSync(keyFile, 'utf8');
    const cluster = adopt(await Cluster.create({ chainId, nodes, keyFile, heightJump: HEIGHT_JUMP }));
    rmSync(keyFile);
    await cluster.startAll();
    await net.start();
    await move.untilSigned();
    await refreshShares(cluster);

    const out = join(net.directory, 'export');
    const exportKeys = (...flags) => cluster.must('alpha', 'keys', 'export', '--to', to, '--out', out, ...flags);
    await exportKeys('--dry-run');
    await changeMembers(cluster, { flags: ['--remove', 'beta', '--remove', 'gamma', '--threshold', '1'] });
    await exportKeys('--dry-run');
    await move.signedByUs('a refresh, both checks, and the change to alpha alone');
    await cluster.kill('alpha');
    const [exported] = JSON.parse(await exportKeys('--yes', '-o', 'json')).chains;
    await takeOver({ net, out, exported, nodes, keyText });
    await move.untilSigned();
    await move.signedByOther(to);
    return move.outcome();
  });
}
