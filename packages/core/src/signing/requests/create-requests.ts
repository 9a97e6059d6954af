/** Builds the components that hold, forward and answer the requests of nodes. */

import type { ClusterView } from '../cluster/cluster-view.js';
import type { LeaderPolicy } from '../cluster/leader-policy.js';
import type { Vitals } from '../cluster/vitals.js';
import type { Coordinator } from '../coordinator/coordinator.js';
import type { OwnStore } from '../fence/own-store.js';
import type { Holds } from '../holds/holds.js';
import type { Doubt } from '../replication/doubt.js';
import type { ReplicatedLog } from '../replication/replicated-log.js';
import type { ReplicatedState } from '../replication/replicated-state.js';
import type { OwnResets } from '../resets/chain-resets.js';
import { safetyMargin } from '../safety-margin.js';
import type { ChainHeights } from '../signer/chain-heights.js';
import type { Connection, CoreChain, CoreDeps, CoreMember, CoreOptions, IncomingRequest } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import { Forwarding } from './forwarding.js';
import { HeightSigns } from './height-signs.js';
import { Leaderless } from './leaderless.js';
import { NodePassing } from './node-passing.js';
import { Requests } from './requests.js';
import { ResultLog } from './result-log.js';
import { ShareCopies } from './share-copies.js';

interface CreateRequestsDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly self: CoreMember;
  readonly coordinator: Pick<Coordinator, 'reports' | 'votes' | 'sessions'>;
  readonly heights: ChainHeights;
  readonly holds: Pick<Holds, 'readings' | 'refusal'>;
  readonly state: ReplicatedState;
  readonly log: ReplicatedLog;
  readonly doubt: Pick<Doubt, 'forwarded'>;
  readonly ownStore: Pick<OwnStore, 'releases'>;
  readonly resets: OwnResets;
  readonly view: ClusterView;
  readonly vitals: Pick<Vitals, 'of'>;
  readonly policy: LeaderPolicy;
  readonly outbox: Outbox;
  readonly connections: ReadonlyMap<string, Connection>;
  chain(chainId: string): CoreChain | undefined;
  isConnection(connection: Connection): boolean;
  /** A follower forwards a request. */
  accept(asked: Omit<IncomingRequest, 'id'>): void;
}

export interface RequestComponents {
  readonly requests: Requests;
  readonly results: ResultLog;
  readonly forwarding: Forwarding;
  readonly copies: ShareCopies;
  readonly leaderless: Leaderless;
  readonly passing: NodePassing;
  readonly signs: HeightSigns;
}

export function createRequests(given: CreateRequestsDeps): RequestComponents {
  const { options, deps, coordinator, heights, state, log, outbox, connections, chain, isConnection } = given;
  const isLeader = () => log.isLeader;
  const leaderless = new Leaderless(deps.monotonicMs(), {
    peers: options.members.length - 1,
    connectedPeers: () => connections.size,
    cpuMs: () => given.vitals.of(options.name)?.cpuMs ?? 0,
  });
  const hasMargin = safetyMargin(options.threshold, options.members.length) > 0;
  const signs = new HeightSigns(heights, hasMargin, given.holds.readings.heightReadings);
  const requests: Requests = new Requests({
    options,
    deps,
    state,
    reports: coordinator.reports,
    heights,
    signs,
    view: given.view,
    isHearing: () => given.ownStore.releases(deps.monotonicMs()) === 'soon',
    votes: coordinator.votes,
    whyPaused: (message, key) => given.holds.refusal(message, key),
    leftBehind: given.holds.readings.leftBehind,
    chain,
    isLeader,
    roundTripMs: () => coordinator.sessions.roundTripMs(),
    term: () => log.term,
    leaderConnection: () => (log.leader === undefined ? undefined : connections.get(log.leader)),
    whyNot: (chainId) => whyUnsigned(given, chainId),
    forward: (request, to) => {
      forwarding.forward(request, to);
      given.doubt.forwarded();
    },
    tellHeight: (asked) => {
      for (const peer of connections.keys()) outbox.frame(peer).askedHeights.push(asked);
    },
  });
  const results: ResultLog = new ResultLog({ deps, state, log, requests, votes: coordinator.votes });
  const forwarding: Forwarding = new Forwarding({
    deps,
    outbox,
    requests,
    state,
    policy: given.policy,
    chain,
    isConnection,
    isLeader,
    resetNumber: (chainId) => given.resets.own(chainId),
    reached: () =>
      options.members
        .filter(({ name }) => name === options.name || connections.has(name))
        .map(({ identifier }) => identifier),
    accept: given.accept,
    signed: () => leaderless.signed(),
  });
  const copies = new ShareCopies({
    options,
    deps,
    self: given.self,
    outbox,
    state,
    requests,
    isConnected: (peer) => connections.has(peer),
    signed: () => leaderless.signed(),
  });
  const passing = new NodePassing(options.name, given.view, (effect) => deps.emit(effect));
  return { requests, results, forwarding, copies, leaderless, passing, signs };
}

/** Tells the operator why a request was not signed in time. */
function whyUnsigned({ options, connections, log, view }: CreateRequestsDeps, chainId: string): string {
  const others = [...connections.keys()].join(' and ') || 'no other cosigner';
  const sick = options.members.flatMap(({ name }) => {
    const ailment = view.ailment(name);
    return ailment === undefined ? [] : `; ${name} is sick (${ailment.cause})`;
  });
  const seen = `${options.name} reaches ${others}, and needs ${options.threshold - 1}${sick.join('')}`;
  if (!log.hasLeader) return `no leader; ${seen}`;
  return (
    view.leaderProblem(log.leader, chainId) ??
    `no ${options.threshold} cosigners signed within ${options.deadlineMs} ms; ${seen}`
  );
}
