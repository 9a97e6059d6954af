/** Sums up what a home knows, for the planner of a recovery and for the other homes. */

import { epochOf, nameChange } from '../epochs/planning/epoch-change.js';
import { Admission, type EpochChange } from '../gen/cosigner/cosigner.js';
import { resetBatches } from '../signing/resets/chain-resets.js';
import { knownChains } from './known-chains.js';
import { knownRecordsOf } from './known-records.js';
import { sortedBy } from './lists.js';
import type {
  ChangeUnderWay,
  HomeContents,
  HomeKnowledge,
  KnowledgeDeps,
  KnownEpoch,
  KnownMember,
  KnownShares,
  KnownStore,
  ReadStore,
} from './types.js';

const ADMISSIONS = new Map<Admission, KnownStore['admission']>([
  [Admission.ADMITTED, 'admitted'],
  [Admission.FIRST, 'first'],
  [Admission.RECOVERED, 'recovered'],
]);

/** Copies field by field, so that nothing else of a caller's objects gets to another machine. */
export function knowledgeOf(contents: HomeContents, deps: KnowledgeDeps): HomeKnowledge {
  const { cluster, cosigner, shareSets, furtherChains, hasStore, stores } = contents;
  const knownRecords = knownRecordsOf(contents);
  return {
    cluster,
    cosigner,
    shareSets: shareSets.map(publicPart).sort((a, b) => a.epoch.number - b.epoch.number),
    furtherChains: furtherChains.map(({ chainId, keyOf }) => ({ chainId, keyOf })),
    hasStore,
    stores: stores.map((store) => knownStore(store, deps)).sort((a, b) => Number(b.isCurrent) - Number(a.isCurrent)),
    chains: knownChains(contents, deps),
    ...(knownRecords.length === 0 ? {} : { knownRecords }),
  };
}

export function currentStore({ stores }: HomeKnowledge): KnownStore | undefined {
  return stores.find(({ isCurrent }) => isCurrent);
}

function publicPart({ epoch, threshold, members, chains, recoveredFrom, restored }: KnownShares): KnownShares {
  return {
    epoch: { number: epoch.number, name: epoch.name },
    threshold,
    members: members.map(memberOf),
    chains: chains.map(({ chainId, key, sharing }) => ({ chainId, key, sharing })),
    recoveredFrom: recoveredFrom?.map(({ number, name }) => ({ number, name })),
    restored,
  };
}

function knownStore({ place, isCurrent, stand, state }: ReadStore, deps: KnowledgeDeps): KnownStore {
  const { epoch, admission, peerStores } = state;
  const { start, past, changes, agreed } = state.changes;
  const begun = start?.end?.change;
  return {
    place,
    isCurrent,
    stand: { name: stand.name, batches: stand.batches - resetBatches(state) },
    epoch,
    admission: ADMISSIONS.get(admission) ?? 'refused',
    begun: begun && epochsOf(begun, deps).to,
    ended: [start, ...past].flatMap((each) => each?.end?.change ?? []).map(({ from }) => from.toHex()),
    changes: changes.flatMap(({ change, authorised, holds, agreements }) => {
      if (change === undefined) return [];
      const goesOn = authorised || agreements.length > 0 || agreed.toHex() === nameChange(change, deps.sha256).id;
      return { ...epochsOf(change, deps), holds, isWithdrawn: !goesOn };
    }),
    remembered: sortedBy([...peerStores], ([cosigner]) => cosigner).map(([cosigner, { store, batches }]) => ({
      cosigner,
      stand: { name: store.toHex(), batches },
    })),
  };
}

function epochsOf(change: EpochChange, { sha256 }: KnowledgeDeps): Pick<ChangeUnderWay, 'from' | 'to'> {
  const from: KnownEpoch = {
    epoch: { number: change.epoch - 1, name: change.from.toHex() },
    threshold: change.fromThreshold,
    members: change.fromMembers.map(memberOf),
  };
  const epoch = epochOf(change, nameChange(change, sha256).id);
  return { from, to: { epoch, threshold: change.threshold, members: change.members.map(memberOf) } };
}

function memberOf({ name, identifier }: KnownMember): KnownMember {
  return { name, identifier };
}
