/**
 * Connects the roles of the core: signer, permission, replication, fence, coordinator and requests. Each
 * role builds its own components, in its own folder.
 */

import type { ParsedSignBytes } from '@quorumsign/sign-state';
import type { Message } from 'raft-ts';
import { hexToBytes } from './bytes.js';
import { Coordinator } from './coordinator/coordinator.js';
import { createFence, type FenceComponents } from './fence/create-fence.js';
import { IdleWork } from './idle-work.js';
import { keysOf } from './keys/chain-keys.js';
import { PeerLives } from './lives/peer-lives.js';
import { ParsedMessages } from './parsed-messages.js';
import { PeerChains } from './peer-chains.js';
import { PeerFeatures } from './peer-features.js';
import { Permission } from './permission/permission.js';
import { ReplicatedLog } from './replication/replicated-log.js';
import { ReplicatedState } from './replication/replicated-state.js';
import type { SignStateReplicator } from './replication/sign-state-replicator.js';
import { createRequests, type RequestComponents } from './requests/create-requests.js';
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
  readonly features: PeerFeatures;
  readonly lives: PeerLives;
  readonly served: PeerChains;
  readonly signer: Signer;
  readonly permission: Permission;
  readonly state: ReplicatedState;
  readonly log: SignStateReplicator;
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
  const features = new PeerFeatures(self.identifier, options.features);
  const outbox = new Outbox(hexToBytes(options.epoch.name), features.own);
  const lives = new PeerLives(options, restored.lives, () => connections.keys());
  const served = new PeerChains({ options, chains, outbox, isConnected });
  const common = { options, deps, self, own, outbox, features, lives, served, chains, chain, isConnection };

  const signer: Signer = new Signer(
    {
      batches,
      idle,
      log: () => log,
      state: () => state,
      releases: () => ownStore.releases(deps.monotonicMs()),
      whyPaused: (message, key) => permission.permits.refusal(message, key),
      voted: (chainId) => permission.permits.voted(chainId),
      answerSelf: (reply) => coordinator.sessions.shareReplied(self, reply),
      copy: (released, shares) => requests.copies.released(released, shares),
      ...common,
      // The share of another key signs no raw bytes either.
      chain: (chainId) => (permission.permits.hasWrongKey(chainId) ? undefined : chain(chainId)),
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
    life: (chainId) => lives.own(chainId),
    isPossible: (message) => heights.believes(message),
    verify,
    isValidEnd: (end) => options.isValidEnd?.(end) === true,
  });
  const { ownStore, fence } = createFence(
    {
      batches,
      connections,
      marks,
      raise: (mark) => permission.permits.signed(mark),
      admitted,
      wasReset: (peer, chainId) => coordinator.reports.wasReset(peer, chainId),
      ...common,
    },
    restored,
  );
  const isAdmitted = (): boolean => ownStore.releases(deps.monotonicMs()) === 'yes';
  const permission: Permission = new Permission(
    { batches, signer, state, connections, isAdmitted, verify, ...common },
    restored,
  );
  const log = new ReplicatedLog(
    { options, deps, state, batches, isConnected, mayVote: () => !ownStore.isJoining, post, changed },
    restored.raft,
  );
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
  const requests = createRequests({
    coordinator,
    heights,
    permission,
    state,
    log,
    fence,
    ownStore,
    connections,
    accept,
    ...common,
  });
  return {
    parse,
    idle,
    batches,
    outbox,
    features,
    lives,
    served,
    signer,
    permission,
    state,
    log,
    ownStore,
    fence,
    coordinator,
    ...requests,
  };
}
