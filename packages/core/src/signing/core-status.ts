/** Reads the state of a core, for operators and for snapshots of the store. */

import type { Components } from './components.js';
import { sentLife } from './resets/chain-lives.js';
import type { CoreStatus } from './status-types.js';
import type { RestoredCore } from './storage/records.js';

export function restorableOf({
  log,
  signer: { marks, closing, heights },
  fence,
  ownStore,
  lives,
  holds: { keeper },
}: Pick<Components, 'log' | 'signer' | 'fence' | 'ownStore' | 'lives' | 'holds'>): RestoredCore {
  return {
    raft: log.restorable(),
    marks: marks.all(),
    peerStores: fence.stores(),
    ...(fence.hearsay.size === 0 ? {} : { hearsay: fence.hearsay }),
    admission: ownStore.admission,
    refusal: ownStore.refusal,
    lost: ownStore.lost,
    closedFor: closing.change,
    heights: heights.all(),
    ...(lives.all === undefined ? {} : { lives: lives.all }),
    ...(keeper.all.size === 0 ? {} : { chainRecords: new Map(keeper.all) }),
  };
}

export function statusOf(
  {
    log,
    requests,
    signer,
    coordinator,
    fence,
    ownStore,
    signs,
    lives,
    view,
    holds: { keeper, sight },
  }: Pick<
    Components,
    'log' | 'requests' | 'signer' | 'coordinator' | 'fence' | 'ownStore' | 'signs' | 'view' | 'lives' | 'holds'
  >,
  chainIds: readonly string[],
  connected: Iterable<string>,
): CoreStatus {
  const nonces = coordinator.refill.available();
  return {
    role: log.role,
    term: log.term,
    leader: log.leader,
    connected: [...connected],
    fenced: fence.fenced(),
    isJoining: ownStore.isJoining,
    position: ownStore.position(),
    hasLeader: log.hasLeader,
    sick: view.sick(),
    signers: view.signers(chainIds),
    held: requests.size,
    nonces: signer.nonces.pairs.size(),
    chains: chainIds.map((chainId) => ({
      chainId,
      mark: signer.marks.durable(chainId),
      nonces,
      heightAlarm: signs.alarm(chainId),
      life: sentLife(lives.own(chainId)),
      mismatch: view.mismatch(chainId),
      leaderProblem: view.leaderProblem(log.leader, chainId),
      pause: keeper.of(chainId),
      ...(keeper.record(chainId).unsharedAbove && { hasReturned: true }),
      seen: sight.sightings.highest(chainId),
    })),
  };
}
