/**
 * Coordinates signatures: gets a message signed by t members. The leader does this for votes and
 * proposals. Any cosigner does it for the raw bytes of its own nodes.
 *
 * A task goes from `vote-signing.ts` or `raw-signing.ts` to `sessions.ts`, which picks the signer
 * set and puts the shares together.
 */

import type { ParsedSignBytes } from '@quorumsign/sign-state';
import type { ClusterView } from '../cluster/cluster-view.js';
import type { IdleWork } from '../idle-work.js';
import type { ReplicatedLog } from '../replication/replicated-log.js';
import type { Signer } from '../signer/signer.js';
import type { Connection, CoreChain, CoreDeps, CoreMember, CoreOptions } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import { CommitmentPool } from './commitment-pool.js';
import { CommitmentRefill } from './commitment-refill.js';
import { MarkReports } from './mark-reports.js';
import { RawSigning } from './raw-signing.js';
import { Sessions } from './sessions.js';
import { type SignedVote, VoteSigning } from './vote-signing.js';

export interface CoordinatorDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly self: CoreMember;
  /** The connection that this cosigner uses to ask itself. */
  readonly own: Connection;
  readonly signer: Pick<Signer, 'marks' | 'nonces' | 'answers'>;
  readonly log: ReplicatedLog;
  readonly outbox: Outbox;
  readonly idle: IdleWork;
  readonly view: ClusterView;
  readonly chains: ReadonlyMap<string, CoreChain>;
  /** Strict, as `parseSignBytes`. */
  parse(signBytes: Uint8Array): ParsedSignBytes;
  chain(chainId: string): CoreChain | undefined;
  connected(): Iterable<string>;
  isConnection(connection: Connection): boolean;
  isConnected(peer: string): boolean;
  /** A vote has a verified signature. */
  finished(signed: SignedVote): void;
  /** Appends the signatures that are not in the log yet. */
  proposeResults(): void;
}

export class Coordinator {
  readonly reports: MarkReports;
  readonly votes: VoteSigning;
  readonly raw: RawSigning;
  readonly sessions: Sessions;
  readonly refill: CommitmentRefill;

  constructor(coordinator: CoordinatorDeps) {
    const { options, deps, own, signer, log, outbox, view } = coordinator;
    const isConnected = (peer: string) => coordinator.isConnected(peer);
    const pool = new CommitmentPool();
    this.reports = new MarkReports(
      options.name,
      signer.marks,
      (signBytes) => coordinator.parse(signBytes),
      (member, chainId) => view.hasSameResetNumber(member, chainId),
    );
    this.sessions = new Sessions({
      options,
      deps,
      pool,
      view,
      isConnected,
      refill: (signerSet, isUrgent) => this.refill.used(signerSet, isUrgent),
    });
    this.refill = new CommitmentRefill({
      options,
      deps,
      self: coordinator.self,
      own,
      pool,
      nonces: signer.nonces,
      idle: coordinator.idle,
      outbox,
      chains: coordinator.chains,
      connected: () => coordinator.connected(),
      isConnection: (connection) => coordinator.isConnection(connection),
      isConnected,
      isLeader: () => log.isLeader,
      preferred: (names) => this.sessions.preferred(names),
      added: () => this.sessions.nonces(),
    });
    this.votes = new VoteSigning({
      options,
      deps,
      reports: this.reports,
      sessions: this.sessions,
      term: () => log.term,
      ensureIntent: (message) => {
        // A member whose mark moves on cannot sign the vote before again. So it gets that signature
        // first. Otherwise a node that lags would wait for it in vain when this leader is gone.
        coordinator.proposeResults();
        return log.ensureIntent(message);
      },
      isDurable: (index) => log.current.durableIndex >= index,
      requestShare: ({ name }, request, { messages }) => {
        const bound = messages.map((each) => each.bound);
        if (name === own.peer) signer.answers.asked(own, request, bound);
        else if (isConnected(name)) outbox.urgentFrame(name).shareRequests.push(request);
      },
      finished: (signed) => coordinator.finished(signed),
    });
    this.raw = new RawSigning({
      options,
      deps,
      sessions: this.sessions,
      view,
      chain: (chainId) => coordinator.chain(chainId),
      connected: () => [...coordinator.connected()],
      requestShare: ({ name }, request, { messages }) => {
        if (name === own.peer) signer.answers.askedRaw(own, request, messages[0]?.bound);
        else if (isConnected(name)) outbox.urgentFrame(name).rawShareRequests.push(request);
      },
    });
  }
}
