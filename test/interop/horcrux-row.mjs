// Three real Horcrux processes sign on a chain. Their shards become the shares of our cosigners,
// which sign on and get new shares. The steps are those of docs/move-in.md#from-horcrux.

import { match, ok } from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SENTRIES } from '../support/chain/net.mjs';
import { listenForSigner, onNet } from '../support/chain/served-row.mjs';
import { CHAIN, clusterOfShards, files, importShards, LAST_HEIGHT, runnableHomes } from '../support/horcrux.mjs';
import { refreshShares } from '../support/members.mjs';
import { assertAddress, COMMIT, checkAndStart, floorOf, Move, passphraseFlags } from './move.mjs';
import { resume, rpcFlags, takeOver } from './standby-rows.mjs';
import { needsUs, takeOverHalted } from './state-rows.mjs';

const KEY = files['priv_validator_key.json'];
const INITIAL_HEIGHT = Number(LAST_HEIGHT) + 1;

/** The chain goes on where the state files of Horcrux end. No node gets the secret key. */
function genesis(content) {
  content.chain_id = CHAIN;
  content.initial_height = `${INITIAL_HEIGHT}`;
  content.validators[0].address = KEY.address;
  content.validators[0].pub_key = KEY.pub_key;
}

export function fromHorcrux({ program, horcrux, keep }) {
  return onNet({ program, commit: COMMIT, genesis, keep }, async (net, adopt) => {
    const nodes = listenForSigner(net);
    const lock = passphraseFlags(net);
    const move = new Move(net, KEY.address, INITIAL_HEIGHT);
    const homes = await startHorcrux(net, horcrux, nodes);
    await net.start();
    await move.untilSigned();

    // Steps 1 and 2 without `--rpc`, and step 3 too early.
    const cluster = adopt(await clusterOfShards(homes, nodes));
    const early = await cluster.runBeside('alpha', 'keys', 'import', '--from', 'horcrux', homes[0], ...lock);
    match(early.stderr, /Horcrux still runs/);
    await move.signedByOther('Horcrux');

    // Steps 3 and 4.
    await Promise.all(homes.map((_home, at) => net.end(`horcrux${at}`)));
    await importShards(cluster, homes, lock);
    await assertAddress(cluster, KEY.address);
    const last = await move.lastSigned();
    const floors = await Promise.all(cluster.names.map((name) => floorOf(cluster, name)));
    // Any two cosigners include one of these.
    ok(floors.filter((floor) => floor > last).length >= 2, `expected two floors above ${last}, found ${floors}`);
    await checkAndStart(cluster, lock);
    await move.untilSigned();
    await move.signedByUs('the shards as shares');

    // Steps 6 and 7.
    await refreshShares(cluster);
    for (const home of homes) rmSync(home, { recursive: true });
    await move.signedByUs('during and after the refresh');
    return move.outcome();
  });
}

/** With `--rpc`, all is made and started while Horcrux signs. */
export function besideHorcrux({ program, horcrux, keep, halts = false }) {
  const change = (content) => {
    genesis(content);
    if (halts) needsUs(content);
  };
  return onNet({ program, commit: COMMIT, genesis: change, keep }, async (net, adopt) => {
    const nodes = listenForSigner(net);
    const lock = passphraseFlags(net);
    const move = new Move(net, KEY.address, INITIAL_HEIGHT);
    const homes = await startHorcrux(net, horcrux, nodes);
    await net.start();
    await move.untilSigned();
    const cluster = adopt(await clusterOfShards(homes, nodes, rpcFlags(net)));
    await importShards(cluster, homes, lock);
    await checkAndStart(cluster, lock);
    await move.untilSigned();
    await move.signedByOther('Horcrux, while the cluster stands by');
    if (halts) await Promise.all(SENTRIES.map((at) => net.end(`node${at}`)));
    await Promise.all(homes.map((_home, at) => net.end(`horcrux${at}`)));
    if (halts) return takeOverHalted(net, cluster, move, { state: highestState(homes), nodes: SENTRIES });
    await takeOver(move, resume(cluster, net), await net.height());
    return move.outcome();
  });
}

/** Each machine of Horcrux has this file, and some may be behind. */
function highestState(homes) {
  const states = homes
    .map((home) => join(home, 'state', `${CHAIN}_priv_validator_state.json`))
    .map((file) => ({ file, ...JSON.parse(readFileSync(file, 'utf8')) }));
  return states.sort((a, b) => b.height - a.height || b.round - a.round || b.step - a.step)[0].file;
}

/** Returns the homes. */
async function startHorcrux(net, horcrux, nodes) {
  const homes = await runnableHomes(horcrux, net.directory, () => nodes);
  for (const [at, home] of homes.entries()) net.launch(`horcrux${at}`, horcrux, 'start', '--home', home);
  return homes;
}
