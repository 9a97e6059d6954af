/**
 * This cosigner's own side of every signature: its marks, its nonces and its shares. It decides
 * what leaves the cosigner, and when.
 *
 * A request for a share goes from `share-answers.ts` through `share-release.ts`, which asks the
 * rule and moves the mark, to the disk.
 */

import type { MarkRecord, ParsedSignBytes } from '@quorumsign/sign-state';
import type { ShareReply } from '../../gen/cosigner/cosigner.js';
import type { IdleWork } from '../idle-work.js';
import type { ReplicatedLog } from '../replication/replicated-log.js';
import type { ReplicatedState } from '../replication/replicated-state.js';
import type { Batches } from '../storage/batches.js';
import { heightBudgetRecord, type RestoredCore } from '../storage/records.js';
import type { Connection, CoreChain, CoreDeps, CoreMember, CoreOptions } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import { ChainHeights } from './chain-heights.js';
import { EpochClosing } from './epoch-closing.js';
import { raiseToFloor } from './floor.js';
import { MarkReporter } from './mark-reporter.js';
import { MarkedPrecommits } from './marked-precommits.js';
import { Marks } from './marks.js';
import { NonceIssuer } from './nonce-issuer.js';
import { NOT_ADMITTED, ShareAnswers } from './share-answers.js';
import { type PendingRelease, ShareRelease } from './share-release.js';

export interface SignerDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly self: CoreMember;
  /** The connection that this cosigner uses to ask itself. */
  readonly own: Connection;
  readonly batches: Batches;
  readonly outbox: Outbox;
  readonly idle: IdleWork;
  readonly chains: ReadonlyMap<string, CoreChain>;
  log(): ReplicatedLog;
  state(): ReplicatedState;
  chain(chainId: string): CoreChain | undefined;
  isConnection(connection: Connection): boolean;
  /** Whether the fence lets shares leave; `soon`: within a moment. */
  releases(): 'yes' | 'soon' | 'no';
  /** Why the chain's record forbids this message; undefined: it does not. */
  whyPaused(message: ParsedSignBytes, key: Uint8Array): string | undefined;
  /** The mark of a chain has moved to a message. */
  voted?(chainId: string): void;
  /** Takes the reply when this cosigner asked itself. */
  answerSelf(reply: ShareReply): void;
  /** Shares have left for the leader, who wants a copy of them sent to a signer. */
  copy?(released: PendingRelease, shares: readonly Uint8Array[]): void;
}

export class Signer {
  readonly marks: Marks;
  readonly precommits: MarkedPrecommits;
  readonly heights: ChainHeights;
  readonly closing: EpochClosing;
  readonly reporter: MarkReporter;
  readonly nonces: NonceIssuer;
  readonly answers: ShareAnswers;
  readonly #release: ShareRelease;
  readonly #batches: Batches;

  constructor(signer: SignerDeps, restored: Pick<RestoredCore, 'marks' | 'heights' | 'closedFor'>) {
    const { deps, self, batches } = signer;
    this.#batches = batches;
    this.marks = new Marks(restored.marks);
    this.precommits = new MarkedPrecommits(restored.marks);
    this.heights = new ChainHeights(
      {
        mark: (chainId) => this.marks.latest(chainId),
        signed: (chainId) => signer.state().highestResult(chainId)?.message,
        heightJump: (chainId) => signer.chains.get(chainId)?.limits.heightJump ?? 0,
        wallMs: () => deps.wallMs(),
        monotonicMs: () => deps.monotonicMs(),
        remember: (chainId) =>
          batches.piggyback(`height of ${chainId}`, () => heightBudgetRecord(chainId, this.heights.of(chainId))),
      },
      restored.heights,
    );
    this.closing = new EpochClosing(batches, restored.closedFor);
    this.reporter = new MarkReporter(this.marks);
    this.nonces = new NonceIssuer(signer);
    this.#release = new ShareRelease({
      self: self.identifier,
      frost: deps.frost,
      marks: this.marks,
      heights: this.heights,
      nonces: this.nonces.pairs,
      chain: (chainId) => signer.chain(chainId),
      term: () => signer.log().current.term,
      leader: () => signer.log().current.leader,
      termAt: (index) => signer.log().current.termAt(index),
      intentAt: (index) => signer.state().intentAt(index),
      whyNoShares: () => {
        if (this.closing.isClosed) return 'this epoch is closed, and the next one has not begun here';
        return signer.releases() === 'no' ? NOT_ADMITTED : undefined;
      },
      whyPaused: (message, key) => signer.whyPaused(message, key),
      marked: (message) => {
        this.precommits.marked(message);
        signer.voted?.(message.chainId);
      },
      wallMs: () => deps.wallMs(),
    });
    this.answers = new ShareAnswers({
      own: signer.own,
      release: this.#release,
      nonces: this.nonces,
      reporter: this.reporter,
      batches,
      outbox: signer.outbox,
      log: () => signer.log(),
      isConnection: (connection) => signer.isConnection(connection),
      releases: () => signer.releases(),
      answerSelf: (reply) => signer.answerSelf(reply),
      copy: (released, shares) => signer.copy?.(released, shares),
    });
  }

  /** Nothing at or below the floor is signed from now on. */
  raise(floor: MarkRecord): void {
    this.heights.raised(floor.chainId, floor.height);
    raiseToFloor(floor, { marks: this.marks, batches: this.#batches, reporter: this.reporter });
  }

  /** A mistyped floor gives way to this mark. The record that voids it must be in the batch already. */
  lower(mark: MarkRecord): void {
    this.marks.lower(mark);
    this.#batches.writeMark(mark);
    this.reporter.lowered();
    this.precommits.lowered(mark.chainId, mark);
    this.heights.lowered(mark.chainId, mark.height);
  }

  /** An operator confirms the height of a chain. That goes to disk with the current batch. */
  allowHeight(chainId: string, height: bigint): void {
    this.heights.allow(chainId, height);
    this.#batches.write([heightBudgetRecord(chainId, this.heights.of(chainId))]);
  }

  /** A chain was added whose key has never signed. That goes to disk with the current batch. */
  addNeverSigned(chainId: string): void {
    this.heights.added(chainId);
    this.#batches.write([heightBudgetRecord(chainId, this.heights.of(chainId))]);
  }

  /** The record of a mark is on disk. */
  markPersisted(mark: MarkRecord): void {
    this.marks.persisted(mark);
    this.reporter.changed(mark.chainId);
  }

  /** The connection to a peer is gone. Drops the nonces and commitments that belong to it. */
  connectionLost(peer: string): void {
    this.#release.connectionLost(peer);
  }
}
