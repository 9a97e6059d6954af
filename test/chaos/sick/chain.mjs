// A chain that goes on without our validator. The control validator has the same
// power and the same peers as ours, and signs with a key file.
//
// Two validators have nearly all power. One alone would decide before a small one has seen the block,
// and that one would then only vote nil.

import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Chain } from '@quorumsign/testkit/chaos';
import { Net, run, SENTRIES } from '../../support/chain/net.mjs';

const LARGE = [1, 2];
const CONTROL = 3;
/** The votes take this much of a block, and `timeout_commit` the rest. */
const VOTES_MS = 200;

/**
 * @param {string} program
 * @param {string[]} signerAddresses - where each of our nodes waits for its signer
 * @param {string} disk - for the control's sign state, so that it suffers too if the machine delays such disks
 * @param {number} blockMs
 */
export async function createChain(program, signerAddresses, disk, blockMs) {
  const ours = SENTRIES.slice(0, signerAddresses.length);
  const all = [...ours, ...LARGE, CONTROL];
  const genesis = ({ validators }) => {
    for (const [at, validator] of validators.entries()) validator.power = LARGE.includes(at) ? '1000000' : '1';
  };
  const net = Net.create({ program, commit: `${blockMs - VOTES_MS}ms`, genesis, ports: await Net.freePorts() });
  const peers = LARGE.map(
    (at) => `${run(program, 'show-node-id', '--home', net.home(at)).trim()}@127.0.0.1:${net.ports[at]}`,
  );
  for (const at of all)
    net.configure(at, {
      log_level: ours.includes(at) ? 'info' : 'error',
      'tx_index.indexer': 'null',
      'p2p.persistent_peers': peers.filter((_peer, index) => LARGE[index] !== at).join(','),
      // A node looks for news twice in a round trip, so it mostly passes a prevote on before the block is decided.
      'p2p.flush_throttle_timeout': '50ms',
      'consensus.peer_gossip_sleep_duration': '50ms',
    });
  for (const [index, at] of ours.entries()) net.setSigner(at, signerAddresses[index]);
  const state = join(disk, 'priv_validator_state.json');
  copyFileSync(join(net.home(CONTROL), 'data', 'priv_validator_state.json'), state);
  net.configure(CONTROL, { priv_validator_state_file: state });
  const control = JSON.parse(readFileSync(join(net.home(CONTROL), 'config', 'priv_validator_key.json'), 'utf8'));
  return {
    net,
    chain: new Chain(net.rpcUrl(LARGE[0]), net.address, control.address),
    start: () => net.startWithOneThread(all),
  };
}
