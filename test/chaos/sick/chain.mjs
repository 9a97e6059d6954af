// A chain with a block a second that goes on without our validator. The control validator has the same
// power and the same peers as ours, and signs with a key file.
//
// Two validators have nearly all power. One alone would decide before a small one has seen the block,
// and that one would then only vote nil.

import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Chain } from 'quorumsign-chaos';
import { Net, run } from '../../support/chain/net.mjs';

const OURS = 0;
const LARGE = [1, 2];
const CONTROL = 3;
const ALL = [OURS, ...LARGE, CONTROL];
/** The votes take the rest of the second. */
const COMMIT = '800ms';

/**
 * @param {string} program
 * @param {string} signerAddress - where our node waits for its signer
 * @param {string} disk - for the control's sign state, so that it suffers too if the machine delays such disks
 */
export async function createChain(program, signerAddress, disk) {
  const genesis = ({ validators }) => {
    for (const at of ALL) validators[at].power = LARGE.includes(at) ? '1000000' : '1';
  };
  const net = Net.create({ program, commit: COMMIT, genesis, ports: await Net.freePorts() });
  const peers = LARGE.map(
    (at) => `${run(program, 'show-node-id', '--home', net.home(at)).trim()}@127.0.0.1:${net.ports[at]}`,
  );
  for (const at of ALL)
    net.configure(at, {
      log_level: at === OURS ? 'info' : 'error',
      'tx_index.indexer': 'null',
      'p2p.persistent_peers': peers.filter((_peer, index) => LARGE[index] !== at).join(','),
      // A node looks for news twice in a round trip, so it mostly passes a prevote on before the block is decided.
      'p2p.flush_throttle_timeout': '50ms',
      'consensus.peer_gossip_sleep_duration': '50ms',
    });
  net.setSigner(OURS, signerAddress);
  const state = join(disk, 'priv_validator_state.json');
  copyFileSync(join(net.home(CONTROL), 'data', 'priv_validator_state.json'), state);
  net.configure(CONTROL, { priv_validator_state_file: state });
  const control = JSON.parse(readFileSync(join(net.home(CONTROL), 'config', 'priv_validator_key.json'), 'utf8'));
  return {
    net,
    chain: new Chain(net.rpcUrl(LARGE[0]), net.address, control.address),
    // With one thread, Go spends less time on looking for work.
    start: () => {
      for (const at of ALL) net.launch(`node${at}`, 'env', 'GOMAXPROCS=1', program, 'start', '--home', net.home(at));
    },
  };
}
