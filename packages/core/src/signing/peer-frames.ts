/**
 * Handles frames in both directions. The contents of a peer's frame go to the components that need
 * them. Raft's messages go into the frames for their receivers.
 *
 * Shares come first, because a node waits for them. They are good whatever else their frame says.
 * If the shares complete an answer to a node, that answer leaves first. Only then is the rest of
 * the frame processed, but before any other frame.
 */

import { isProblem, Problem } from '@quorumsign/base';
import { equalBytes } from '@quorumsign/sign-state';
import type { Message } from 'raft-ts';
import type { Frame } from '../gen/cosigner/cosigner.js';
import type { Components } from './components.js';
import { badInput, droppedFor } from './errors.js';
import type { Connection, CoreDeps, CoreMember, CoreOptions } from './types.js';
import { decodeRaftMessage, encodeRaftMessage } from './wire/frame-codec.js';
import { decodeFrame } from './wire/peer-decoding.js';

/**
 * Maximum length of each list in a frame. One step needs far fewer items, and this many are
 * processed in milliseconds.
 */
const ITEMS_MAX = 4096;
/**
 * Maximum length of a node's name, which is its address. Names are kept in memory, and a lying peer
 * must not fill it.
 */
const NAME_MAX = 512;

export interface PeerFramesDeps {
  readonly options: CoreOptions;
  readonly emit: CoreDeps['emit'];
  readonly components: Pick<
    Components,
    | 'fence'
    | 'requests'
    | 'forwarding'
    | 'coordinator'
    | 'signer'
    | 'holds'
    | 'log'
    | 'outbox'
    | 'copies'
    | 'view'
    | 'vitals'
    | 'checkup'
    | 'doubt'
  >;
  isConnected(peer: string): boolean;
  isConnection(connection: Connection): boolean;
  /** The peer is in another epoch, so it is no peer in this one. */
  isElsewhere(connection: Connection): void;
  /** A peer reported new marks of these chains; undefined: of all. */
  marksReported(chainIds: readonly string[] | undefined): void;
}

export class PeerFrames {
  readonly #deps: PeerFramesDeps;
  readonly #epoch: Uint8Array;
  #rest: (() => void) | undefined;

  constructor(deps: PeerFramesDeps) {
    this.#deps = deps;
    this.#epoch = Uint8Array.fromHex(deps.options.epoch.name);
  }

  /**
   * Processes a frame. If a part is invalid, that part and everything after it are dropped. The
   * parts before it count.
   */
  take(connection: Connection, bytes: Uint8Array): void {
    this.takeRest();
    const { options, components } = this.#deps;
    const { fence, requests, coordinator, copies, view } = components;
    const member = options.members.find(({ name }) => name === connection.peer);
    if (member === undefined) return;
    this.#guard(connection, () => {
      const frame = decodeFrame(bytes);
      if (!equalBytes(frame.epoch, this.#epoch)) {
        this.#deps.isElsewhere(connection);
        this.#deps.emit({
          kind: 'event',
          event: { kind: 'elsewhere', peer: connection.peer, epoch: frame.epoch.toHex() },
        });
        return;
      }
      assertBounded(frame);
      view.heard(member.name, frame);
      if (!fence.take(connection, frame)) return;
      if (frame.pulse !== undefined) components.vitals.heard(member.name, frame.pulse);
      components.doubt.heard(member.name, frame);
      if (frame.shareReplies.length > 0) components.checkup.rollCall.answered(member.name);
      const answersBefore = requests.answered;
      for (const reply of frame.shareReplies) coordinator.sessions.shareReplied(member, reply);
      for (const copy of frame.shareCopies?.copies ?? []) copies.received(member, copy);
      if (requests.answered === answersBefore) this.#takeBehindShares(connection, member, frame);
      else this.#rest = () => this.#guard(connection, () => this.#takeBehindShares(connection, member, frame));
    });
  }

  get hasRest(): boolean {
    return this.#rest !== undefined;
  }

  takeRest(): void {
    const rest = this.#rest;
    this.#rest = undefined;
    rest?.();
  }

  /**
   * Invalid input from a peer is reported as an event, and the rest of its frame is dropped. Any
   * other error is a bug in this cosigner, and ends the process.
   */
  #guard(connection: Connection, take: () => void): void {
    if (!this.#deps.isConnection(connection) && !this.#deps.components.fence.isOutside(connection)) return;
    try {
      take();
    } catch (error) {
      if (!isProblem(error, 'peer-input')) throw error;
      this.#deps.emit({ kind: 'event', event: { kind: 'bad-frame', peer: connection.peer, ...droppedFor(error) } });
    }
  }

  #takeBehindShares(connection: Connection, member: CoreMember, frame: Frame): void {
    const { options, components } = this.#deps;
    const { log, coordinator, signer, requests, forwarding } = components;
    const { peer } = connection;
    let missesLeader = frame.probe === true;
    for (const wire of frame.raft) {
      const message = decodeRaftMessage(wire, peer, options.name);
      if (message !== undefined) log.step(message);
      missesLeader ||= message?.type === 'pre-vote';
    }
    // A leader without a majority can sign nothing. Its answer would keep its last followers out of the election.
    const answers = missesLeader && (log.hasLeader || !log.isLeader);
    if (answers) log.heartbeat(peer);
    log.drain();
    if (answers) components.doubt.peerDoubts(peer);
    const { marks } = frame;
    if (marks !== undefined && coordinator.reports.merge(peer, marks))
      this.#deps.marksReported(marks.complete ? undefined : marks.marks.map(({ chainId }) => chainId));
    if (frame.pauses !== undefined) components.holds.heard(peer, frame.pauses.notes);
    signer.answers.retryEarly();
    for (const request of frame.shareRequests) signer.answers.asked(connection, request);
    for (const request of frame.rawShareRequests) signer.answers.askedRaw(connection, request);
    for (const batch of frame.nonceBatches)
      coordinator.refill.published(connection, member, batch, coordinator.sessions.waitsForNonces());
    signer.nonces.requested(connection, frame.nonceRequests);
    if (frame.askedHeights.length > 0) components.view.nodeAsked(peer);
    for (const asked of frame.askedHeights) components.checkup.asked(asked);
    for (const asked of frame.askedHeights) requests.askedOfPeer(peer, asked);
    for (const request of frame.forwardRequests) forwarding.asked(connection, request);
    for (const reply of frame.forwardReplies) forwarding.answered(connection, reply);
    for (const id of frame.forwardWithdrawn) forwarding.withdrawn(connection, id);
  }

  /**
   * Puts a Raft message into its frame; votes and acknowledgements of this term carry the marks.
   */
  post(message: Message): void {
    if (!this.#deps.isConnected(message.to)) return;
    const { outbox, signer, log } = this.#deps.components;
    const mayWait = message.type === 'append' || (message.type === 'append-reply' && message.accepted);
    const frame = mayWait ? outbox.frame(message.to) : outbox.urgentFrame(message.to);
    frame.raft.push(encodeRaftMessage(message));
    const isReply =
      message.type === 'vote-reply' ||
      message.type === 'append-reply' ||
      (message.type === 'heartbeat-reply' && signer.reporter.isOwed(message.to));
    const { term } = log.current;
    if (isReply && message.term === term) frame.marks = signer.reporter.report(message.to, term, frame.marks);
  }
}

/**
 * Limits the items of a frame. A short item costs its sender two bytes, but costs this process the
 * work and the answer.
 *
 * @throws Problem `FRAME_TOO_LONG`, `NAME_REFUSED`
 */
function assertBounded(frame: Frame): void {
  const { forwardRequests, askedHeights } = frame;
  assertShort(frame.raft);
  assertShort(frame.shareRequests);
  assertShort(frame.shareReplies);
  assertShort(frame.rawShareRequests);
  assertShort(frame.nonceRequests);
  assertShort(frame.nonceBatches);
  assertShort(forwardRequests);
  assertShort(frame.forwardReplies);
  assertShort(frame.forwardWithdrawn);
  assertShort(askedHeights);
  assertShort(frame.shareCopies?.copies ?? []);
  assertShort(frame.lives?.chains ?? []);
  assertShort(frame.served?.chainIds ?? []);
  assertShort(frame.served?.priorities?.high ?? []);
  assertShort(frame.served?.priorities?.low ?? []);
  assertShort(frame.pauses?.notes ?? []);
  assertShort(frame.stores?.positions ?? []);
  for (const { reached } of forwardRequests) assertShort(reached);
  const named = forwardRequests.find(hasLongName) ?? askedHeights.find(hasLongName);
  if (named === undefined) return;
  const problem = `expected a node's name of at most ${NAME_MAX} characters, found ${named.node.length}`;
  throw badInput('NAME_REFUSED', problem);
}

function hasLongName({ node }: { readonly node: string }): boolean {
  return node.length > NAME_MAX;
}

function assertShort({ length }: readonly unknown[]): void {
  if (length > ITEMS_MAX)
    throw new Problem('FRAME_TOO_LONG', `expected at most ${ITEMS_MAX} requests or replies of a kind, found ${length}`);
}
