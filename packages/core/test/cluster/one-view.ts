/** The view and the policy of cosigner a, in a cluster of 2 of a, b and c with the chains x and y. */

import { ClusterView } from '../../src/signing/cluster/cluster-view.js';
import { LeaderPolicy } from '../../src/signing/cluster/leader-policy.js';
import { ownResets } from '../../src/signing/resets/chain-resets.js';

export function oneView(given = {}) {
  const state = {
    nowMs: 0,
    leader: 'a',
    busy: false,
    lags: false,
    away: '',
    joining: '',
    slow: '',
    slowMs: 100,
    delays: {},
    held: '',
    ...given,
  };
  const options = { name: 'a', threshold: 2, members: [...'abc'].map((name, at) => ({ name, identifier: at + 1 })) };
  const chains = new Map([...'xy'].map((chainId) => [chainId, {}]));
  const nowMs = () => state.nowMs;
  const view = new ClusterView({
    options,
    chains,
    nowMs,
    resets: ownResets(undefined),
    isHeld: (chainId) => state.held.includes(chainId),
    isConnected: (peer) => !state.away.includes(peer),
    isAdmitted: (name) => !state.joining.includes(name),
    delays: (name) => ({
      diskMs: state.slow.includes(name) ? state.slowMs : 1,
      cpuMs: 0,
      linkMs: 1,
      latestMs: 1,
      ...state.delays[name],
    }),
  });
  /** Where the policy has tried to move the leadership. */
  const to: (string | undefined)[] = [];
  const policy = new LeaderPolicy({
    options,
    view,
    nowMs,
    log: {
      get leader() {
        return state.leader;
      },
      hasLeader: true,
      hasAll: () => !state.lags,
      transferLeadership: (name, among) => void to.push(name ?? among?.join()),
      takeOver: () => to.push('a'),
    },
    isBusy: () => state.busy,
    owesShare: () => false,
    beforeHandOver: () => {},
  });
  const serves = (peer: string, chainIds: string) => view.heard(peer, { served: { chainIds: [...chainIds] } });
  const holds = (peer: string, chainId: string, holdsBack = true) =>
    view.heard(peer, { pauses: { notes: [{ pause: { version: 1, chainId, life: 0 }, suspects: [], holdsBack }] } });
  const ask = (through: string, reachesAll = true) => {
    for (const peer of through)
      policy.asked('x', peer === 'a' ? undefined : { peer, connectionId: peer, forwardId: 1n, reachesAll });
  };
  const run = (forMs: number, each = () => {}) => {
    for (let ms = 0; ms < forMs; ms += 100) {
      state.nowMs += 100;
      each();
      view.judge({ slowMs: 200 });
      policy.tick();
    }
  };
  for (const peer of 'bc') serves(peer, 'xy');
  return { state, chains, view, policy, to, serves, holds, ask, run };
}
