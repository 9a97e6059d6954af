/** Reads the state of a core, for operators and for snapshots of the store. */

import type { Components } from './components.js';
import { sentResetNumber } from './resets/chain-resets.js';
import type { CoreStatus } from './status-types.js';
import type { RestoredCore } from './storage/records.js';

export function restorableOf({
  log,
  signer: { marks, closing, heights },
  fence,
  ownStore,
  resets,
  holds: { keeper },
}: Pick<Components, 'log' | 'signer' | 'fence' | 'ownStore' | 'resets' | 'holds'>): RestoredCore {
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
    ...(resets.all === undefined ? {} : { resets: resets.all }),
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
    resets,
    view,
    holds: { keeper, readings },
  }: Pick<
    Components,
    'log' | 'requests' | 'signer' | 'coordinator' | 'fence' | 'ownStore' | 'signs' | 'view' | 'resets' | 'holds'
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
      resetNumber: sentResetNumber(resets.own(chainId)),
      mismatch: view.mismatch(chainId),
      leaderProblem: view.leaderProblem(log.leader, chainId),
      pause: keeper.of(chainId),
      ...(keeper.record(chainId).unsharedAbove && { hasReturned: true }),
      seen: readings.shownVotes.highest(chainId),
    })),
  };
}
