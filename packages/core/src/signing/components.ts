/**
 * Connects the roles of the core: signer, holds, replication, fence, coordinator and requests. Each
 * role builds its own components, in its own folder.
 */

import type { ParsedSignBytes } from '@quorumsign/sign-state';
import type { Message } from 'raft-ts';
import { Admission } from '../gen/cosigner/cosigner.js';
import { Announcements } from './cluster/announcements.js';
import { Checkup } from './cluster/checkup.js';
import { ClusterView } from './cluster/cluster-view.js';
import { LeaderPolicy } from './cluster/leader-policy.js';
import { Vitals } from './cluster/vitals.js';
import { Coordinator } from './coordinator/coordinator.js';
import { createFence, type FenceComponents } from './fence/create-fence.js';
import { Holds } from './holds/holds.js';
import { IdleWork } from './idle-work.js';
import { keysOf } from './keys/chain-keys.js';
import { ParsedMessages } from './parsed-messages.js';
import { Doubt } from './replication/doubt.js';
import { ReplicatedLog } from './replication/replicated-log.js';
import { ReplicatedState } from './replication/replicated-state.js';
import { createRequests, type RequestComponents } from './requests/create-requests.js';
import { type OwnResets, ownResets } from './resets/chain-resets.js';
import { Signer } from './signer/signer.js';
import { Batches } from './storage/batches.js';
import type { RestoredCore } from './storage/records.js';
import type { Connection, CoreChain, CoreDeps, CoreOptions, IncomingRequest } from './types.js';
import { Outbox } from './wire/outbox.js';

/** The connection id with which this cosigner asks itself. No peer can have it. */
const SELF_CONNECTION = 'self';

/** State and callbacks that belong to the core itself. */
export interface CoreHooks {
  readonly chains: ReadonlyMap<string, CoreChain>;
  readonly connections: ReadonlyMap<string, Connection>;
  post(message: Message): void;
  roleChanged(newTerm: boolean): void;
  beforeHandOver(): void;
  /** The fence lets a peer in. */
  admitted(connection: Connection): void;
  /** A follower forwards a request. */
  accept(asked: Omit<IncomingRequest, 'id'>): void;
}

export interface Components extends FenceComponents, RequestComponents {
  parse(signBytes: Uint8Array): ParsedSignBytes;
  readonly idle: IdleWork;
  readonly batches: Batches;
  readonly outbox: Outbox;
  readonly resets: OwnResets;
  readonly view: ClusterView;
  readonly vitals: Vitals;
  readonly checkup: Checkup;
  readonly announcements: Announcements;
  readonly policy: LeaderPolicy;
  readonly signer: Signer;
  readonly holds: Holds;
  readonly state: ReplicatedState;
  readonly log: ReplicatedLog;
  readonly doubt: Doubt;
  readonly coordinator: Coordinator;
}

export function createComponents(
  options: CoreOptions,
  deps: CoreDeps,
  restored: RestoredCore,
  hooks: CoreHooks,
): Components {
  const self = options.members.find((member) => member.name === options.name);
  if (self === undefined) throw new Error(`expected ${options.name} among the members`);
  const own: Connection = { peer: self.name, connectionId: SELF_CONNECTION };
  const { chains, connections, post, roleChanged: changed, admitted, accept } = hooks;
  const chain = (chainId: string) => chains.get(chainId);
  const isConnected = (peer: string) => connections.has(peer);
  const isConnection = ({ peer, connectionId }: Connection) => connections.get(peer)?.connectionId === connectionId;
  const parsed = new ParsedMessages();
  const parse = (bytes: Uint8Array) => parsed.parse(bytes);
  const idle = new IdleWork(() => deps.monotonicMs());
  const batches = new Batches();
  const nowMs = (): number => deps.monotonicMs();
  const resets = ownResets(restored.resets);
  const view: ClusterView = new ClusterView({
    options,
    chains,
    resets,
    nowMs,
    isConnected,
    isHeld: (chainId) => holds.keeper.of(chainId) !== undefined,
    isAdmitted: (name) =>
      name === self.name ? !ownStore.isJoining : fence.stores().get(name)?.admission === Admission.ADMITTED,
    delays: (member) => vitals.of(member),
  });
  const outbox = new Outbox(Uint8Array.fromHex(options.epoch.name));
  const vitals: Vitals = new Vitals({ options, outbox, nowMs, workedMs: deps.workedMs });
  const common = { options, deps, self, own, outbox, resets, view, chains, chain, isConnection };

  const signer: Signer = new Signer(
    {
      batches,
      idle,
      log: () => log,
      state: () => state,
      releases: () => ownStore.releases(deps.monotonicMs()),
      whyPaused: (message, key) => holds.refusal(message, key),
      voted: (chainId) => holds.keeper.voted(chainId),
      answerSelf: (reply) => coordinator.sessions.shareReplied(self, reply),
      copy: (released, shares) => requests.copies.released(released, shares),
      ...common,
      // The share of another key signs no raw bytes either.
      chain: (chainId) => (holds.keeper.hasWrongKey(chainId) ? undefined : chain(chainId)),
    },
    restored,
  );
  const { marks, heights } = signer;
  const verify = (chainId: string, message: Uint8Array, signature: Uint8Array): boolean => {
    const known = chain(chainId);
    return known !== undefined && keysOf(known).some((key) => deps.verify(key, message, signature));
  };
  const state = new ReplicatedState({
    parse,
    isOurs: (chainId) => chains.has(chainId),
    resetNumber: (chainId) => resets.own(chainId),
    isPossible: (message) => heights.believes(message),
    verify,
    isValidEnd: (end) => options.isValidEnd?.(end) === true,
  });
  const { ownStore, fence } = createFence(
    {
      batches,
      connections,
      marks: { latest: (chainId) => marks.latest(chainId), all: () => holds.keeper.sureMarks() },
      raise: (mark) => holds.keeper.signed(mark),
      admitted,
      joined: () => {
        for (const chainId of chains.keys()) holds.readings.review(chainId);
      },
      wasReset: (peer, chainId) => coordinator.reports.wasReset(peer, chainId),
      ...common,
    },
    restored,
  );
  const isAdmitted = (): boolean => ownStore.releases(deps.monotonicMs()) !== 'no';
  const holds: Holds = new Holds(
    {
      batches,
      signer,
      state,
      connections,
      isAdmitted,
      verify,
      changed: (chainId) => announcements.recordChanged(chainId),
      ...common,
    },
    restored,
  );
  const announcements: Announcements = new Announcements({ chains, connections, outbox, notes: holds.notes }, nowMs());
  const log: ReplicatedLog = new ReplicatedLog(
    {
      options,
      deps,
      state,
      batches,
      isConnected,
      mayVote: () => !ownStore.isJoining,
      writingMs: () => vitals.writingMs,
      delayMs: () => view.delayMs(self.name) ?? 0,
      hasOlderPeer: () => doubt.hasOlderPeer,
      post,
      changed,
    },
    restored.raft,
  );
  const doubt: Doubt = new Doubt({
    options,
    outbox,
    nowMs,
    peers: () => connections.keys(),
    leader: () => (log.isLeader ? undefined : log.leader),
    roundTripMs: (peer) => vitals.roundTripMs(peer),
    behindMs: (peer) => vitals.pulseOf(peer)?.cpuMs ?? 0,
    isWaiting: () => requests.requests.hasForwarded,
    giveUp: (leader) => log.leaderLost(leader),
  });
  const coordinator: Coordinator = new Coordinator({
    signer,
    log,
    idle,
    parse,
    connected: () => connections.keys(),
    isConnected,
    finished: (signed) => {
      requests.leaderless.signed();
      requests.results.finished(signed);
    },
    proposeResults: () => requests.results.propose(),
    ...common,
  });
  const policy: LeaderPolicy = new LeaderPolicy({
    options,
    view,
    log,
    nowMs,
    isBusy: () => !requests.requests.isEmpty() || !requests.results.isEmpty,
    owesShare: (member) => coordinator.sessions.owesShare(member),
    beforeHandOver: hooks.beforeHandOver,
  });
  const requests = createRequests({
    coordinator,
    heights,
    holds,
    state,
    log,
    doubt,
    policy,
    ownStore,
    connections,
    vitals,
    accept,
    ...common,
  });
  const checkup = new Checkup({
    options,
    view,
    vitals,
    outbox,
    chains,
    nowMs,
    isConnected,
    leader: () => log.leader,
    progress: () => ({ signatures: state.resultEntries, answers: requests.requests.answered }),
    waitsFor: (leader) => requests.requests.waitsFor(leader),
    nodeWaitsMs: () => requests.passing.waitsMs(nowMs()),
    withholds: () => requests.requests.withholds(),
    // Until every peer has judged this store, idle writes could hide that its disk was put back.
    probeDisk: () => isAdmitted() && ownStore.waitsFor.length === 0 && !signer.closing.isClosed && fence.rewrite(),
  });
  return {
    parse,
    idle,
    batches,
    outbox,
    resets,
    view,
    vitals,
    checkup,
    announcements,
    policy,
    signer,
    holds,
    state,
    log,
    doubt,
    ownStore,
    fence,
    coordinator,
    ...requests,
  };
}
